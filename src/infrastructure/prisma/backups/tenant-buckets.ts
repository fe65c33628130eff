import { DomainError } from '../../../domain/shared/errors';
import { BackupBuckets, type BucketPlace } from '../../../modules/backups/backup-buckets';
import type { AuditBuckets } from '../../../modules/logs/audit-delivery';
import { newId } from '../../../platform/ids';
import { guardedAgents } from '../../../platform/network/guarded-agents';
import type { OpenNetworks } from '../../../platform/network/open-networks';
import { readAtMost } from '../../../platform/plumbing/read-at-most';
import { within } from '../../../platform/within';
import type { BackupStore } from '../../../reconcile/ports/backup-store';
import type { SecretRepository } from '../../../reconcile/ports/secret.repository';
import type { SystemPrisma } from '../../../database/prisma/prisma-clients';
import type { HttpProxy } from '../../../platform/network/proxy/http-proxy';
import { S3BackupStore } from '../../backup/s3-backup-store';
import { asBucketError, TenantBucketStore } from '../../backup/tenant-bucket-store';
import { describeBackupFailure } from '../../../domain/backups/describe-failure';
import { Prisma } from '../../../generated/prisma/client';

/** Idle timeout, because a hanging backup holds a slot. */
const IDLE_MS = 15_000;
const PROBE_MS = 15_000;
/** Shorter than the claim on the audit events that are being uploaded. */
const DELIVERY_MS = 50_000;

const refuse = (host: string): DomainError =>
  new DomainError('refused', 'BUCKET_REFUSED', `${host} is outside the networks allowed for tenant buckets`);

const secretOf = (bucketId: string): string => `backup-bucket:${bucketId}`;

/** Each setting of a bucket is a row. This selects the newest one of the same bucket as the row `used`. */
const NEWEST_SETTING = Prisma.sql`(
  SELECT n.id FROM backup_buckets n
  WHERE n.tenant_id = used.tenant_id AND n.bucket = used.bucket
    AND lower(rtrim(n.endpoint, '/')) = lower(rtrim(used.endpoint, '/'))
  ORDER BY n.left_at DESC NULLS FIRST, n.since DESC LIMIT 1)`;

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
      const content = Buffer.from(newId());
      await store.put(name, one(content));
      const read = await readAtMost(store.get(name), content.length);
      await store.delete(name);
      if (read?.equals(content) !== true) {
        throw new DomainError('refused', 'BUCKET_REFUSED', 'the bucket returned other data than was written');
      }
    })();
    await within(PROBE_MS, tried).catch((error: unknown) => {
      const failure = asBucketError(error);
      throw failure.code === 'BUCKET_FAILED'
        ? new DomainError('refused', 'BUCKET_REFUSED', failure.message)
        : failure;
    });
  }

  async keepSecret(bucketId: string, secretAccessKey: string): Promise<void> {
    await this.secrets.putIfAbsent(secretOf(bucketId), Buffer.from(secretAccessKey));
  }

  /** A bucket's newest key stays for as long as the bucket has a backup, even one that an older key wrote. */
  async forgetLeft(): Promise<void> {
    const left = await this.prisma.$queryRaw<{ id: string }[]>`
      SELECT id::text FROM backup_buckets b
      WHERE left_at IS NOT NULL AND NOT EXISTS (
        SELECT FROM backup_buckets used
        WHERE used.tenant_id = b.tenant_id AND b.id IN (used.id, ${NEWEST_SETTING})
          AND EXISTS (SELECT FROM backup_places WHERE bucket_id = used.id))`;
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
    const [bucket] = await this.prisma.$queryRaw<(BucketPlace & { id: string })[]>`
      SELECT b.id::text, b.endpoint, b.region, b.bucket, b.access_key_id AS "accessKeyId"
      FROM backup_buckets used JOIN backup_buckets b ON b.id = ${NEWEST_SETTING}
      WHERE used.id = ${place.bucketId}::uuid`;
    const secret = bucket && (await this.secrets.get(secretOf(bucket.id)));
    if (bucket === undefined || secret === undefined) {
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
      return describeBackupFailure(asBucketError(error));
    }
  }

  async release(backupId: string): Promise<void> {
    await this.prisma.backupPlace.deleteMany({ where: { backupId } });
    await this.forgetLeft();
  }

  private open({ endpoint, region, bucket, accessKeyId }: BucketPlace, secretAccessKey: string): BackupStore {
    const agents = guardedAgents(new URL(endpoint), { networks: this.networks, refuse, proxy: this.proxy });
    const place = { endpoint, region, bucket, accessKeyId, secretAccessKey };
    return new TenantBucketStore(new S3BackupStore(place, { agents, maxAttempts: 2, idleMs: this.idleMs }));
  }
}

async function* one(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  yield bytes;
}
