import { DomainError } from '../shared/errors';
import type { ObjectRef } from './read-manifest';

/**
 * - `malformed`: the object does not match its schema.
 * - `rejected`: validation or admission denied it; a change in the cluster may lift that.
 * - `dependency`: it needs something that does not exist yet, such as a namespace or a CRD.
 * - `transient`: the API server or a webhook failed.
 */
export type ObjectFault = 'malformed' | 'rejected' | 'dependency' | 'transient';

/** The API server answered, but did not accept a request about one object. The message is safe to show to viewers. */
export class ObjectError extends DomainError {
  constructor(
    { kind, name }: ObjectRef,
    readonly fault: ObjectFault,
    reason: string,
  ) {
    const isFinal = fault === 'malformed' || fault === 'rejected';
    super(
      isFinal ? 'refused' : 'unavailable',
      isFinal ? 'KUBERNETES_REFUSED' : 'KUBERNETES_UNAVAILABLE',
      `${kind} ${name}: ${reason}`,
    );
  }
}
