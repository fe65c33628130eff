import { DomainError } from '../../domain/shared/errors';
import { BackupBuckets, type BucketPlace } from '../../modules/backups/backup-buckets';
import type { AuditBuckets } from '../../modules/logs/audit-delivery';
import { newId } from '../../platform/ids';
import { guardedAgents } from '../../platform/network/guarded-agents';
import type { OpenNetworks } from '../../platform/network/open-networks';
import { within } from '../../platform/within';
import type { BackupStore } from '../../reconcile/ports/backup-store';
import type { SecretRepository } from '../../reconcile/ports/secret.repository';
import type { SystemPrisma } from '../../database/prisma/prisma-clients';
import { ProxyError, type HttpProxy } from '../../platform/network/proxy/http-proxy';
import { S3BackupStore } from './s3-backup-store';

/** Idle timeout, because a hanging backup holds a slot. */
const IDLE_MS = 15_000;
const PROBE_MS = 15_000;
/** Shorter than the claim on the audit events that are being uploaded. */
const DELIVERY_MS = 50_000;

const refuse = (host: string): DomainError =>
  new DomainError('refused', 'BUCKET_REFUSED', `${host} is outside the networks allowed for tenant buckets`);

const secretOf = (bucketId: string): string => `backup-bucket:${bucketId}`;

/** Tracks which backups are in tenant buckets, and connects to them. Works across tenants. */
export class TenantBuckets extends BackupBuckets implements AuditBuckets {
  constructor(
    private readonly prisma: SystemPrisma,
    private readonly secrets: SecretRepository,
    private readonly networks: OpenNetworks,
    private readonly idleMs = IDLE_MS,
    private readonly proxy?: HttpProxy,
  ) {
    super();
  }

  async probe(place: BucketPlace, secretAccessKey: string): Promise<void> {
    const store = this.open(place, secretAccessKey);
    const name = `quorate-check/${newId()}`;
    const tried = (async () => {
      await store.put(name, one(Buffer.from('quorate')));
      for await (const _ of store.get(name)) {
        // Only check that the object can be read.
      }
      await store.delete(name);
    })();
    await within(PROBE_MS, tried).catch((error: unknown) => {
      throw error instanceof DomainError ? error : new DomainError('refused', 'BUCKET_REFUSED', whyOf(error));
    });
  }

  async keepSecret(bucketId: string, secretAccessKey: string): Promise<void> {
    await this.secrets.putIfAbsent(secretOf(bucketId), Buffer.from(secretAccessKey));
  }

  async forgetLeft(): Promise<void> {
    const left = await this.prisma.$queryRaw<{ id: string }[]>`
      SELECT id::text FROM backup_buckets b
      WHERE left_at IS NOT NULL AND NOT EXISTS (SELECT FROM backup_places WHERE bucket_id = b.id)`;
    for (const { id } of left) {
      await this.secrets.delete(secretOf(id));
      await this.prisma.backupBucket.deleteMany({ where: { id } });
    }
  }

  /**
   * Records the bucket for a new backup before the upload; undefined for the platform's store. A retry keeps the same
   * bucket.
   */
  async choose(clusterId: string, backupId: string): Promise<BackupStore | undefined> {
    await this.prisma.$executeRaw`
      INSERT INTO backup_places (backup_id, tenant_id, bucket_id)
      SELECT ${backupId}::uuid, b.tenant_id, b.id FROM clusters c JOIN backup_buckets b ON b.tenant_id = c.tenant_id
      WHERE c.id = ${clusterId}::uuid AND b.left_at IS NULL
        AND NOT EXISTS (SELECT FROM machine_sets s WHERE s.cluster_id = c.id AND s.role = 'control-plane' AND s.source_kind = 'managed')
      ORDER BY b.since DESC LIMIT 1
      ON CONFLICT (backup_id) DO NOTHING`;
    return this.find(backupId);
  }

  /** Returns undefined if the backup is in the platform's store. */
  async find(backupId: string): Promise<BackupStore | undefined> {
    const place = await this.prisma.backupPlace.findUnique({ where: { backupId } });
    if (place === null) {
      return undefined;
    }
    const bucket = await this.prisma.backupBucket.findUnique({ where: { id: place.bucketId } });
    const secret = await this.secrets.get(secretOf(place.bucketId));
    if (bucket === null || secret === undefined) {
      throw new DomainError('not-found', 'BACKUP_MISSING', "the backup's bucket is no longer configured");
    }
    return this.open(bucket, Buffer.from(secret).toString('utf8'));
  }

  async deliver(tenantId: string, name: string, content: Uint8Array): Promise<string | undefined> {
    const bucket = await this.prisma.backupBucket.findFirst({
      where: { tenantId, leftAt: null },
      orderBy: { since: 'desc' },
    });
    const secret = bucket && (await this.secrets.get(secretOf(bucket.id)));
    if (!bucket || !secret) {
      return 'the tenant has no bucket';
    }
    try {
      await within(
        DELIVERY_MS,
        this.open(bucket, Buffer.from(secret).toString('utf8')).put(name, one(content)),
      );
      return undefined;
    } catch (error) {
      return whyOf(error);
    }
  }

  async release(backupId: string): Promise<void> {
    await this.prisma.backupPlace.deleteMany({ where: { backupId } });
    await this.forgetLeft();
  }

  private open({ endpoint, region, bucket, accessKeyId }: BucketPlace, secretAccessKey: string): BackupStore {
    const agents = guardedAgents(new URL(endpoint), { networks: this.networks, refuse, proxy: this.proxy });
    return new S3BackupStore(
      { endpoint, region, bucket, accessKeyId, secretAccessKey },
      { agents, maxAttempts: 2, idleMs: this.idleMs },
    );
  }
}

async function* one(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  yield bytes;
}

/** Reports only the S3 error name, so that a tenant cannot read responses of other services. */
function whyOf(error: unknown): string {
  if (error instanceof ProxyError) {
    return `the bucket is unreachable: ${error.message}`;
  }
  const { name, $metadata } = error as {
    readonly name?: string;
    readonly $metadata?: { httpStatusCode?: number };
  };
  const isS3 = $metadata?.httpStatusCode !== undefined && /^[A-Z][A-Za-z]{3,40}$/.test(name ?? '');
  return isS3 ? `the bucket rejected the request: ${name ?? ''}` : 'the bucket is unreachable';
}
