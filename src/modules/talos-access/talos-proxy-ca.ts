import type { CertificateWithKey } from '../providers/agents/provider-ca';

/** A certificate's identity: one token and one cluster. Permissions are checked on each call. */
export interface TalosCallerId {
  readonly tenantId: string;
  readonly clusterId: string;
  readonly tokenId: string;
  /** Which of the token's secrets got the certificate. A support session has only one. */
  readonly secretId?: string;
}

/**
 * The Talos proxy's CA, for its server and client certificates. No machine trusts it, so tenant certificates work only at
 * the proxy.
 */
export abstract class TalosProxyCa {
  /** The public CA certificate, in PEM. */
  abstract caPem(): Promise<string>;
  /** Issues a server certificate for these DNS names and IP addresses. */
  abstract issueServerCertificate(names: readonly string[]): Promise<CertificateWithKey>;
  abstract issueCallerCertificate(caller: TalosCallerId, ttlSeconds: number): Promise<CertificateWithKey>;
}

export const callerUri = ({ tenantId, clusterId, tokenId }: TalosCallerId): string =>
  `spiffe://quorate/tenant/${tenantId}/cluster/${clusterId}/token/${tokenId}`;

const UUID = '([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})';
const CALLER_URI = new RegExp(`^spiffe://quorate/tenant/${UUID}/cluster/${UUID}/token/${UUID}$`);

export function readCallerUri(uri: string): TalosCallerId | undefined {
  const [, tenantId, clusterId, tokenId] = CALLER_URI.exec(uri) ?? [];
  return tenantId === undefined || clusterId === undefined || tokenId === undefined
    ? undefined
    : { tenantId, clusterId, tokenId };
}

/** The secret is not in the URI, because a proxy of release 0.9.0 accepts only the one form of it. */
export const callerName = ({ tokenId, secretId }: TalosCallerId): string =>
  secretId === undefined ? `token ${tokenId}` : `token ${tokenId} ${secretId}`;

/** @param subject a certificate's subject, with one attribute on each line */
export const readCallerSecret = (subject: string): string | null =>
  /^CN=token \S+ ([0-9a-f]+)$/m.exec(subject)?.[1] ?? null;
