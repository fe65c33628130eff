/** Request body limits. A large body is read only after its sender is authenticated. */
import type { FastifyRequest } from 'fastify';
import { isUtf8 } from 'node:buffer';
import { DomainError } from '../../domain/shared/errors';
import { endOfToken } from './json-bytes';

declare module 'fastify' {
  interface FastifyContextConfig {
    /** The route takes no API token. */
    readonly isPublic?: boolean;
  }
}

export const ANONYMOUS_BODY_LIMIT_BYTES = 64 * 1024;
export const BODY_LIMIT_BYTES = 2 * 1024 * 1024;
/** The template body limit: 32 MiB of files, with room for JSON escapes. */
export const TEMPLATE_BODY_LIMIT_BYTES = 40 * 1024 * 1024;
/** An API server's batch has up to 200 events of 100 KiB. */
export const AUDIT_BODY_LIMIT_BYTES = 21 * 1024 * 1024;

/** A body of unknown length may have any size. */
export const mayExceed = ({ headers }: FastifyRequest, bytes: number): boolean =>
  headers['transfer-encoding'] !== undefined || Number(headers['content-length']) > bytes;

export const isTemplateRoute = (url = ''): boolean => url.includes('/templates:');

export const isAuditRoute = (url = ''): boolean => url.includes('/kubernetes-audit/');

export function checkJsonBody(body: Buffer): DomainError | undefined {
  if (!isUtf8(body)) {
    return new DomainError('invalid', 'BODY_MALFORMED', 'the body is not valid UTF-8');
  }
  return body.length > BODY_LIMIT_BYTES && structureBytes(body) > BODY_LIMIT_BYTES / 8
    ? new DomainError('invalid', 'BODY_TOO_LARGE', '')
    : undefined;
}

/** Bytes outside strings. Long strings parse quickly, but millions of small values block the process for seconds. */
function structureBytes(json: Buffer): number {
  let bytes = 0;
  for (let i = 0; i < json.length; i += 1) {
    bytes += 1;
    i = endOfToken(json, i);
  }
  return bytes;
}
