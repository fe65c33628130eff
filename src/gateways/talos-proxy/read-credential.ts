/** Identifies the caller: the certificate of the connection, or the token that each call carries. */
import { X509Certificate } from 'node:crypto';
import type { IncomingHttpHeaders, ServerHttp2Session } from 'node:http2';
import type { TLSSocket } from 'node:tls';
import { originOf, type Origin } from '../../domain/access/token-secrets';
import { bearerToken } from '../../platform/api-token';
import type { TalosCredential } from '../../modules/talos-access/talos-callers';
import {
  readCallerSecret,
  readCallerUri,
  type TalosCallerId,
} from '../../modules/talos-access/talos-proxy-ca';

/** How long before its issue a certificate without a secret begins. Only releases up to 0.9.0 gave those to tokens. */
const BACKDATED_MS = 3_600_000;

export interface Visitor {
  readonly id: TalosCallerId;
  readonly origin: Origin;
  /** The certificate's expiry, which a connection may outlive. */
  readonly expiresAt: number;
}

/** Reads the client certificate's identity; undefined without a valid one, since TLS treats it as optional. */
export function readVisitor(session: ServerHttp2Session): Visitor | undefined {
  const socket = session.socket as TLSSocket;
  const { raw } = socket.getPeerCertificate() as { readonly raw?: Buffer };
  if (!socket.authorized || raw === undefined) {
    return undefined;
  }
  const { subject, subjectAltName = '', validFrom, validTo } = new X509Certificate(raw);
  const id = subjectAltName.startsWith('URI:') ? readCallerUri(subjectAltName.slice(4)) : undefined;
  const origin = originOf(readCallerSecret(subject), new Date(Date.parse(validFrom) + BACKDATED_MS));
  return id && { id, origin, expiresAt: Date.parse(validTo) };
}

/** Extracts the token from `Bearer`, or from the `Basic` password that a talosconfig sends. */
function tokenIn(header: string | undefined): string | undefined {
  const [, basic] = /^basic +([\w+/=-]+) *$/i.exec(header ?? '') ?? [];
  return basic === undefined
    ? bearerToken(header)
    : Buffer.from(basic, 'base64')
        .toString('utf8')
        .replace(/^[^:]*:/, '');
}

export function readCredential(
  visitor: Visitor | undefined,
  headers: IncomingHttpHeaders,
  now: number,
): TalosCredential | undefined {
  const token = tokenIn(headers.authorization);
  if (token !== undefined) {
    return { kind: 'token', token, cluster: firstOf(headers['context']) };
  }
  return visitor === undefined || visitor.expiresAt <= now
    ? undefined
    : { kind: 'certificate', id: visitor.id, origin: visitor.origin };
}

/** Node joins the values of a repeated header with a comma. */
export const valuesOf = (header: string | string[] | undefined): readonly string[] =>
  [header ?? []].flat().flatMap((value) => value.split(',').map((one) => one.trim()));

export const firstOf = (header: string | string[] | undefined): string | undefined => valuesOf(header)[0];
