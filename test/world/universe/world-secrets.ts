/** Cluster secrets without cryptography. Tracks their owner and CA, and that they are created and destroyed once. */
import { needsSigningKey, rotateCas } from '../../../src/domain/machine-config/secrets/rotate-cas';
import type { RotationScope, SecretsBundle } from '../../../src/domain/machine-config/secrets/secrets-bundle';
import { DomainError } from '../../../src/domain/shared/errors';
import { newId } from '../../../src/platform/ids';
import { ClusterSecrets } from '../../../src/reconcile/ports/cluster-secrets';
import type { MemoryDatabase } from '../database/memory-database';

const authority = (name: string) => ({ crt: `${name}\n`, key: 'key' });
const pair = authority('first');
export const FIRST_AUTHORITY = pair.crt;

export const publicHalf = (signingKey: string): string => `public ${signingKey}`;

/** `cluster.id` of the bundle, which identifies a machine's cluster. */
export const identityOf = (clusterId: string): string => `identity-${clusterId}`;

/** A rotation appends its revision to the ID. */
export const identityIn = ({ cluster }: SecretsBundle): string => cluster.id.replace(/\/.*/, '');

export class WorldSecrets extends ClusterSecrets {
  constructor(
    private readonly database: MemoryDatabase,
    private readonly platformId: string,
    /** Called after each CA rotation phase. */
    private readonly turned: (clusterId: string, next: SecretsBundle) => void,
  ) {
    super();
  }

  async ensure(clusterId: string): Promise<void> {
    if (!(await this.has(clusterId))) {
      const row = { id: newId(), tenantId: this.platformId, clusterId, name: `cluster/${clusterId}` };
      const bundle: SecretsBundle = {
        cluster: { id: identityOf(clusterId), secret: 'secret' },
        bootstrapToken: 'abcdef.0123456789abcdef',
        secretboxEncryptionSecret: 'c2VjcmV0',
        trustdToken: 'abcdef.0123456789abcdef',
        certs: { etcd: pair, k8s: pair, k8sAggregator: pair, k8sServiceAccountKey: 'key', os: pair },
      };
      this.secrets.insert({ ...row, keyId: 'key', envelope: Buffer.from(JSON.stringify(bundle)) });
    }
  }

  async has(clusterId: string): Promise<boolean> {
    return this.secrets.find({ where: { clusterId } }).length > 0;
  }

  async load(clusterId: string, revision?: number): Promise<SecretsBundle> {
    const [row] = this.secrets.find({ where: { clusterId } });
    if (row === undefined) {
      throw new DomainError('not-found', 'CLUSTER_SECRETS_MISSING', 'the cluster has no secrets');
    }
    if (revision !== undefined && row['revision'] !== revision) {
      throw new DomainError('stale', 'CLUSTER_SECRETS_REPLACED', 'the cluster has other secrets by now');
    }
    return JSON.parse(String(row['envelope'])) as SecretsBundle;
  }

  async turn(
    clusterId: string,
    revision: number,
    scope: RotationScope | undefined,
    isUnderstood: (next: SecretsBundle) => Promise<boolean>,
  ): Promise<void> {
    const newest = authority(`authority ${revision}`);
    const token = `${String(revision).padStart(6, '0')}.0123456789abcdef`;
    const bundle = await this.load(clusterId);
    const key = `key ${revision}`;
    const verifyingKeys = { old: publicHalf(bundle.certs.k8sServiceAccountKey), new: publicHalf(key) };
    const fresh = {
      authorities: { os: newest, k8s: newest, k8sAggregator: newest },
      ...(needsSigningKey(bundle, scope) && { signing: { key, verifyingKeys } }),
      crossCertificate: `cross ${revision}\n`,
      bootstrapToken: token,
      trustdToken: token,
      cluster: { id: `${identityOf(clusterId)}/${revision}`, secret: 'secret' },
    };
    const next = rotateCas(bundle, fresh, scope);
    if (next.revision === revision + 1 && (await isUnderstood(next))) {
      const data = { envelope: Buffer.from(JSON.stringify(next)), revision: revision + 1 };
      if (this.secrets.change({ clusterId, revision }, data).length > 0) {
        this.turned(clusterId, next);
      }
    }
  }

  async issueServingCertificate(): Promise<string> {
    return 'issued';
  }

  async destroy(clusterId: string): Promise<void> {
    this.secrets.remove({ clusterId });
  }

  private get secrets() {
    return this.database.table('secret');
  }
}
