/** Without konnectivity, a hidden API server dials the Node and Service addresses that tenants write from the platform's network. */
import type { ClusterSpec } from '../clusters/cluster-spec';
import type { ManagedDefaults } from '../clusters/installation-profile';
import type { Violation } from '../shared/errors';
import { usesKonnectivity } from './konnectivity';

interface StoredSetting {
  readonly spec: ClusterSpec;
  /** The features with which its control plane last worked. */
  readonly goodFeatures?: { readonly konnectivity: boolean } | null | undefined;
}

/** A cluster that has no konnectivity may stay so, and one on which it has not worked yet may give it up again. */
export function refuseTurningOff(
  spec: ClusterSpec,
  { hiddenNodes, konnectivityDefault }: ManagedDefaults,
  stored: StoredSetting | undefined,
): Violation[] {
  if (!hiddenNodes || usesKonnectivity({ spec, konnectivityDefault })) {
    return [];
  }
  const lacksIt =
    stored !== undefined &&
    (!usesKonnectivity({ spec: stored.spec, konnectivityDefault }) ||
      stored.goodFeatures?.konnectivity === false);
  if (lacksIt) {
    return [];
  }
  return [
    {
      path: 'Cluster.features.konnectivity',
      code: 'KONNECTIVITY_REQUIRED',
      reason:
        'Konnectivity cannot be turned off, because this control plane reaches its workers only through it.',
      remedy: konnectivityDefault ? 'Remove features.konnectivity.' : 'Set features.konnectivity to true.',
    },
  ];
}
