/** Request body limits. Only templates may be large, and the access module authenticates their sender first. */
import { isUtf8 } from 'node:buffer';
import { DomainError } from '../../domain/shared/errors';

export const BODY_LIMIT_BYTES = 2 * 1024 * 1024;
/** The template body limit: 32 MiB of files, with room for JSON escapes. */
export const TEMPLATE_BODY_LIMIT_BYTES = 40 * 1024 * 1024;

export const isTemplateRoute = (url = ''): boolean => url.includes('/templates:');

/** Audit events quote the keys of requests. Refusing one such as `__proto__` would let its sender drop the whole batch. */
export const isAuditRoute = (url = ''): boolean => url.includes('/kubernetes-audit/');

export function checkJsonBody(body: Buffer): DomainError | undefined {
  if (!isUtf8(body)) {
    return new DomainError('invalid', 'BODY_MALFORMED', 'the body is not valid UTF-8');
  }
  return body.length > BODY_LIMIT_BYTES && structureBytes(body) > BODY_LIMIT_BYTES / 8
    ? new DomainError('invalid', 'BODY_TOO_LARGE', '')
    : undefined;
}

const [QUOTE, BACKSLASH] = [0x22, 0x5c];

/** Bytes outside strings. Long strings parse quickly, but millions of small values block the process for seconds. */
function structureBytes(json: Buffer): number {
  let bytes = 0;
  for (let i = 0; i < json.length; i += 1) {
    bytes += 1;
    if (json[i] === QUOTE) {
      do {
        i += json[i] === BACKSLASH ? 2 : 1;
      } while (i < json.length && json[i] !== QUOTE);
    }
  }
  return bytes;
}
