/** Chooses a cluster's discovery service. The choice changes only at creation or with the template. */
import type { ClusterSpec } from '../clusters/cluster-spec';
import type { CheckVerdict } from '../shared/errors';

export interface DiscoveryOptions {
  readonly hasEmbedded: boolean;
  /** The external discovery service is Sidero's public one. */
  readonly isPublic: boolean;
}

export interface DiscoveryChoice extends CheckVerdict {
  readonly embedded: boolean;
}

type Features = Pick<ClusterSpec, 'features'>;
const FLAGS = ['disablePublicDiscoveryService', 'useEmbeddedDiscoveryService'] as const;

export function chooseDiscovery(
  { features }: Features,
  existing: { readonly spec: Features; readonly embeddedDiscovery: boolean } | undefined,
  { hasEmbedded, isPublic }: DiscoveryOptions,
): DiscoveryChoice {
  const kept = { embedded: existing?.embeddedDiscovery ?? hasEmbedded, violations: [], warnings: [] };
  const asked = FLAGS.filter(
    (flag) => features[flag] === true && (isPublic || flag === 'useEmbeddedDiscoveryService'),
  );
  if (kept.embedded || asked.length === 0) {
    return kept;
  }
  const added = asked.find((flag) => existing?.spec.features[flag] !== true);
  const path = `Cluster.features.${added ?? asked[0]}`;
  if (!hasEmbedded) {
    const missing = { path, ...NOT_SET_UP };
    return added === 'disablePublicDiscoveryService'
      ? { ...kept, violations: [{ ...missing, code: 'FIELD_UNAVAILABLE' }] }
      : { ...kept, warnings: [missing] };
  }
  return added === undefined
    ? { ...kept, warnings: [{ path, ...NOT_MOVED }] }
    : { ...kept, embedded: true, warnings: [{ path, ...MOVES }] };
}

const NOT_SET_UP = {
  code: 'FIELD_WITHOUT_EFFECT',
  reason: 'The built-in discovery service is not set up in this installation.',
  remedy: 'Remove the field, or ask the operator to set EMBEDDED_DISCOVERY_URL.',
};

const NOT_MOVED = {
  code: 'FIELD_WITHOUT_EFFECT',
  reason: 'This field predates the built-in discovery service, so the cluster keeps its current service.',
  remedy: 'To move the cluster, sync once without the field and then with it.',
};

const MOVES = {
  code: 'DISCOVERY_MOVES',
  reason:
    'The cluster moves to the built-in discovery service permanently. KubeSpan between moved and unmoved machines is down until all have moved.',
  remedy: 'If the cluster is managed or uses KubeSpan, sync in a maintenance window.',
};
