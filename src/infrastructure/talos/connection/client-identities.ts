import { LRUCache } from 'lru-cache';
import { createHash } from 'node:crypto';
import { isFromFuture } from '../../../domain/shared/clock-skew';
import { trustedBundle } from '../../../domain/machine-config/secrets/rotate-cas';
import type {
  Authorities,
  CertificateAndKey,
  SecretsBundle,
} from '../../../domain/machine-config/secrets/secrets-bundle';
import { HOUR_MS } from '../../../domain/shared/units';
import { CertificateAuthority, type LeafRequest } from '../../pki/certificate-authority';
import { toStandardLabel } from '../../pki/pem-labels';
import type { ClientIdentity } from './talos-connection';

/** There is no revocation, so no certificate lives longer than a day. */
const TTL_MS = 24 * HOUR_MS;
const RENEW_MS = TTL_MS / 2;
/** Three identities per cluster. Clusters are visited in turn, so a cache smaller than the fleet would never hit. */
const CACHED_IDENTITIES = 15_000;

type Subject = Pick<LeafRequest, 'commonName' | 'organizations' | 'kind'>;

/** Short-lived client certificates for the platform's calls to machines. */
export class ClientIdentities {
  private readonly cache: LRUCache<string, { issued: Promise<ClientIdentity>; at: number }>;

  constructor(private readonly now: () => Date) {
    this.cache = new LRUCache({
      max: CACHED_IDENTITIES,
      ttl: RENEW_MS,
      perf: { now: () => now().getTime() },
      ttlResolution: 0,
    });
  }

  /** A Talos API identity with the role os:admin. */
  talosAdmin(secrets: SecretsBundle): Promise<ClientIdentity> {
    return this.cached(secrets, 'os', { organizations: ['os:admin'], kind: 'ed25519' });
  }

  /** An identity with no rights of its own: each call states the role that it impersonates. */
  talosImpersonator(secrets: SecretsBundle): Promise<ClientIdentity> {
    return this.cached(secrets, 'os', { organizations: ['os:impersonator'], kind: 'ed25519' });
  }

  /** An identity that bypasses RBAC. Talos allows no anonymous access, even to /readyz. */
  kubernetesAdmin(secrets: SecretsBundle): Promise<ClientIdentity> {
    return this.cached(secrets, 'k8s', {
      commonName: 'quorate:probe',
      organizations: ['system:masters'],
      kind: 'p256',
    });
  }

  /** An identity for etcd's metrics and compaction. */
  etcdClient(secrets: SecretsBundle): Promise<ClientIdentity> {
    return this.cached(secrets, 'etcd', { commonName: 'quorate', kind: 'p256' });
  }

  private cached(
    secrets: SecretsBundle,
    of: keyof Authorities | 'etcd',
    subject: Subject,
  ): Promise<ClientIdentity> {
    const trusted = of === 'etcd' ? secrets.certs.etcd.crt : trustedBundle(secrets, of);
    const key = createHash('sha256').update(trusted).update(JSON.stringify(subject)).digest('hex');
    const cached = this.cache.get(key);
    const at = this.now().getTime();
    if (cached !== undefined && !isFromFuture(cached.at, at)) {
      return cached.issued;
    }
    const issued = this.issue(secrets.certs[of], trusted, subject);
    this.cache.set(key, { issued, at });
    issued.catch(() => this.cache.delete(key));
    return issued;
  }

  private async issue(issuer: CertificateAndKey, trusted: string, subject: Subject): Promise<ClientIdentity> {
    const ca = await CertificateAuthority.load(issuer);
    const leaf = await ca.issue({ ...subject, usage: 'client', now: this.now(), ttlMs: TTL_MS });
    return { ca: trusted, crt: leaf.crt, key: toStandardLabel(leaf.key) };
  }
}
