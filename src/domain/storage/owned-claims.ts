/** Kubernetes deletes a PersistentVolumeClaim with its owner, and that owner with its own. */
import { groupOf, isSameObject, type ObjectRef } from '../manifest/read-manifest';

export interface OwnedClaim {
  /** As `namespace/name`. */
  readonly name: string;
  /** Its direct and indirect owners. A cluster-scoped one has no namespace. */
  readonly owners: readonly ObjectRef[];
}

export const claimsOwnedBy = (ref: ObjectRef, claims: readonly OwnedClaim[]): string[] =>
  claims
    .filter(({ owners }) => owners.some((owner) => isSameObject(owner, ref, owner.namespace !== undefined)))
    .map(({ name }) => name);

/** Whether the object is a StatefulSet or a custom resource. Objects of other kinds seldom own a claim. */
export function mayOwnClaims(ref: ObjectRef): boolean {
  const group = groupOf(ref);
  return ref.kind === 'StatefulSet' || (group.includes('.') && !group.endsWith('.k8s.io'));
}
