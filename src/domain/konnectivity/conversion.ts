/** The conversion of an exposed control plane to hidden nodes with konnectivity. See ADR 20. */
import type { ClusterSpec } from '../clusters/cluster-spec';
import type { ManagedDefaults } from '../clusters/installation-profile';
import { usesKonnectivity } from './konnectivity';
import type { Violation } from '../shared/errors';

/** Whether the tenant of a managed cluster can run pods on the platform's machines, or make them dial its network. */
export const isExposed = ({
  spec,
  hiddenNodes,
  konnectivityDefault,
}: ManagedDefaults & { readonly spec: ClusterSpec }): boolean =>
  !hiddenNodes || !usesKonnectivity({ spec, konnectivityDefault });

export const optsOut = (spec: ClusterSpec): boolean => spec.features.konnectivity === false;

export function withoutOptOut(spec: ClusterSpec): ClusterSpec {
  const { konnectivity: _off, ...features } = spec.features;
  return optsOut(spec) ? { ...spec, features } : spec;
}

/** The file of a converted cluster may still turn konnectivity off, and must go on syncing. */
export const OPT_OUT_IGNORED: Violation = {
  path: 'Cluster.features.konnectivity',
  code: 'KONNECTIVITY_KEPT',
  reason: 'Konnectivity stays on, because the platform has converted this control plane to hidden nodes.',
  remedy: 'Remove features.konnectivity.',
};

/** What a tenant is told before and when its conversion is requested. */
export const CONVERSION_FOR_TENANTS =
  'The new machines are not Nodes and use konnectivity, so let the pods that select control-plane Nodes run on workers';
