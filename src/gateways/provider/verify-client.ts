/** Client certificates are optional in TLS, for Register, so their chain is verified on each call. */
import { X509Certificate } from 'node:crypto';
import type { TLSSocket } from 'node:tls';
import type { ServerUnaryCall } from '@grpc/grpc-js';
import { LRUCache } from 'lru-cache';

export type AnyCall = Pick<ServerUnaryCall<unknown, unknown>, 'getAuthContext'>;
type PeerCertificate = ReturnType<TLSSocket['getPeerCertificate']>;

interface VerifiedCertificate {
  readonly caPem: string;
  readonly uri: string;
  readonly validFrom: Date;
  readonly validTo: Date;
}

/** Verified certificates by fingerprint. Only the signature check is cached, not expiry or revocation. */
const verified = new LRUCache<string, VerifiedCertificate>({
  max: 10_000,
  ttl: 3_600_000,
});

/** The URI that names the caller. Undefined unless it presents a current certificate from this CA. */
export function verifiedUri(call: AnyCall, caPem: string, now: Date): string | undefined {
  const presented = (call.getAuthContext() as { sslPeerCertificate?: PeerCertificate }).sslPeerCertificate;
  const found = presented?.raw === undefined ? undefined : verifyCertificate(presented, caPem);
  return found !== undefined && found.validFrom <= now && now < found.validTo ? found.uri : undefined;
}

interface CallWithSocket {
  readonly call: { readonly stream: { readonly session?: { readonly socket: TLSSocket } } };
}

/**
 * Like `verifiedUri`, for any certificate from this CA that was not yet expired at `since`. grpc-js hides a certificate
 * that TLS did not accept, so this reads its socket. The handshake has still proven that the caller has the key.
 */
export function lapsedUri(call: AnyCall, caPem: string, since: Date): string | undefined {
  const presented = (call as unknown as CallWithSocket).call.stream.session?.socket.getPeerCertificate();
  const found = presented?.raw === undefined ? undefined : verifyCertificate(presented, caPem);
  return found !== undefined && since < found.validTo ? found.uri : undefined;
}

function verifyCertificate(
  { raw, fingerprint256 }: PeerCertificate,
  caPem: string,
): VerifiedCertificate | undefined {
  const known = verified.get(fingerprint256);
  if (known?.caPem === caPem) {
    return known;
  }
  const certificate = new X509Certificate(raw);
  const ca = new X509Certificate(caPem);
  const isOurs = certificate.checkIssued(ca) && certificate.verify(ca.publicKey);
  const [uri, ...others] = (certificate.subjectAltName ?? '')
    .split(', ')
    .flatMap((name) => (name.startsWith('URI:') ? [name.slice(4)] : []));
  if (!isOurs || uri === undefined || others.length > 0) {
    return undefined;
  }
  const result = {
    caPem,
    uri,
    validFrom: new Date(certificate.validFrom),
    validTo: new Date(certificate.validTo),
  };
  verified.set(fingerprint256, result);
  return result;
}
