/** Deletion protection is set by a request or by the template, and a sync never lifts it as a side effect. */
import type { ClusterSpec } from './cluster-spec';

export interface ProtectedCluster {
  readonly spec: ClusterSpec;
  readonly deletionProtection: boolean;
}

/** `true` in the template always protects. Otherwise a sync lifts the protection only if it changes the field. */
export function protectionAfterSync(
  existing: ProtectedCluster | undefined,
  { features }: ClusterSpec,
): boolean {
  const before = existing?.spec.features.deletionProtection;
  const after = features.deletionProtection;
  const isLifted = before !== after && (after === false || before === true);
  return after === true || (!isLifted && existing?.deletionProtection === true);
}

/** The stored spec to compare a template with. If a request lifted the template's protection, the diff shows its return. */
export const withActualProtection = ({ spec, deletionProtection }: ProtectedCluster): ClusterSpec =>
  spec.features.deletionProtection === true && !deletionProtection
    ? { ...spec, features: { ...spec.features, deletionProtection } }
    : spec;
