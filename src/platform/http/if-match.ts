import { DomainError } from '../../domain/shared/errors';
import { etagOf } from './http-response';

/** Checks If-Match (RFC 9110): `*`, or a list of ETags that includes the current one. */
export function refuseOtherVersion(ifMatch: string | undefined, version: number): void {
  if (ifMatch === undefined || ifMatch.trim() === '*') {
    return;
  }
  const tags = ifMatch.split(',').map((tag) => tag.trim());
  if (!tags.includes(etagOf(version))) {
    throw new DomainError('stale', 'VERSION_CONFLICT', 'the object has changed since it was read');
  }
}

/** The header of a route that both adds and changes an object, and has no ETag. */
export const ADD_ONLY_HEADER = {
  'If-Match': 'With "0", the request is refused if the object exists.',
} as const;

/** An object that does not exist has the version 0, so `If-Match: "0"` adds one without overwriting another. */
export function refuseOverwrite(ifMatch: string | undefined, exists: boolean, object: string): void {
  if (exists && ifMatch?.trim() === etagOf(0)) {
    throw new DomainError('stale', 'ALREADY_EXISTS', `${object} already exists`);
  }
}
