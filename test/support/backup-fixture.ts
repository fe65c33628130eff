/** Clusters with tiny etcd snapshots, the real backup index and archive, and a fake clock. */
import { createHash, randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Client } from 'pg';
import type { SecretsBundle } from '../../src/domain/machine-config/secrets/secrets-bundle';
import { DirectoryBackupStore } from '../../src/infrastructure/backup/directory-backup-store';
import { PrismaBackupScheduleRepository } from '../../src/infrastructure/prisma/backups/prisma-backup-schedule.repository';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { WrappingKey } from '../../src/infrastructure/secrets/envelope';
import { PrismaSecretRepository } from '../../src/infrastructure/prisma/secrets/prisma-secret.repository';
import { newId } from '../../src/platform/ids';
import { BackupArchive } from '../../src/reconcile/backup/backup-archive';
import { BackupKeys } from '../../src/reconcile/backup/backup-keys';
import type { BackupTools } from '../../src/reconcile/backup/take-backup';
import type { BackupStore } from '../../src/reconcile/ports/backup-store';
import type { ClusterSecrets } from '../../src/reconcile/ports/cluster-secrets';
import type { EtcdSnapshots } from '../../src/reconcile/ports/etcd-snapshots';
import { A_SPEC } from './a-cluster';
import { connectAdmin, createTestDatabase, type TestDatabase } from './database';

const PLATFORM = newId();
const BUNDLE = { certs: { k8sServiceAccountKey: 'key' }, secretboxEncryptionSecret: 'box' };

/** Whole blocks that contain `key`, followed by their hash. */
export function snapshotWith(key: string): Buffer {
  const content = randomBytes(512 * 8);
  content.write(key, 990);
  return Buffer.concat([content, createHash('sha256').update(content).digest()]);
}
const SNAPSHOT = snapshotWith('/registry/namespaces/kube-system');

export class BackupFixture {
  readonly store: BackupStore;
  readonly keys: BackupKeys;
  readonly secrets: PrismaSecretRepository;
  readonly repository: PrismaBackupScheduleRepository;
  private time = Date.now();

  private constructor(
    readonly database: TestDatabase,
    readonly sql: Client,
    readonly prisma: SystemPrisma,
    readonly dir: string,
  ) {
    this.store = new DirectoryBackupStore(dir);
    this.secrets = new PrismaSecretRepository(prisma, new WrappingKey(randomBytes(32)));
    this.keys = new BackupKeys(this.secrets);
    this.repository = new PrismaBackupScheduleRepository(prisma);
  }

  static async start(): Promise<BackupFixture> {
    const database = await createTestDatabase();
    const sql = await connectAdmin(database);
    await sql.query(
      `INSERT INTO tenants (id, name, display_name, kind) VALUES ($1, 'platform', 'Platform', 'platform')`,
      [PLATFORM],
    );
    const prisma = new SystemPrisma({ url: database.systemUrl, poolSize: 4 });
    return new BackupFixture(database, sql, prisma, mkdtempSync(join(tmpdir(), 'backup-world-')));
  }

  async stop(): Promise<void> {
    await this.prisma.$disconnect();
    await this.sql.end();
    await this.database.drop();
    rmSync(this.dir, { recursive: true, force: true });
  }

  readonly now = (): Date => new Date(this.time);

  pass(ms: number): void {
    this.time += ms;
  }

  tools(store: BackupStore = this.store, snapshot: Buffer = SNAPSHOT): BackupTools {
    const secrets = { load: async () => BUNDLE as unknown as SecretsBundle } as unknown as ClusterSecrets;
    const snapshots = {
      async *take() {
        yield snapshot.subarray(0, 1000);
        yield snapshot.subarray(1000);
      },
    } as unknown as EtcdSnapshots;
    const { repository, keys, now } = this;
    return { repository, keys, now, secrets, snapshots, archive: new BackupArchive(store), newId };
  }

  /** Clusters with one machine each that are backed up every hour. */
  async addClusters(tenant: string, count: number, kubernetesReady = true): Promise<string[]> {
    const tenantId = newId();
    await this.sql.query(`INSERT INTO tenants (id, name, display_name) VALUES ($1, $2, $2)`, [
      tenantId,
      tenant,
    ]);
    const ids = Array.from({ length: count }, () => newId());
    const spec = { ...A_SPEC, features: { ...A_SPEC.features, backupIntervalSeconds: 3600 } };
    const etcd = { memberId: 'a', leaderId: 'a', isLearner: false, alarms: [], members: [] };
    await this.sql.query(
      `INSERT INTO clusters (id, tenant_id, name, spec, template_text, created_with_talos, endpoint_host, bootstrapped_at)
       SELECT id, $2, 'c' || n, $3, '', '1.13.9', id::text, $4 FROM unnest($1::uuid[]) WITH ORDINALITY AS c (id, n)`,
      [ids, tenantId, spec, this.now()],
    );
    await this.sql.query(
      `INSERT INTO machine_sets (id, tenant_id, cluster_id, name, role, source_kind, source, replicas)
       SELECT id, $2, id, 'control-planes', 'control-plane', 'managed', '{}', 1 FROM unnest($1::uuid[]) id`,
      [ids, tenantId],
    );
    await this.sql.query(
      `INSERT INTO machines (id, tenant_id, provider_id, provider_machine_ref, talos_endpoint, kubernetes_endpoint, cluster_id, machine_set_id, facts)
       SELECT id, $2, $2, id, 'a:1', 'a:2', id, id, $3 FROM unnest($1::uuid[]) id`,
      [ids, PLATFORM, { contact: 'configured', etcd, kubernetesReady }],
    );
    await this.repository.keepSchedules(this.now());
    return ids;
  }

  /** Checks that every listed backup is readable, and that the store holds nothing else. */
  async faults(clusterId: string): Promise<string[]> {
    const { rows } = await this.sql.query<{ id: string }>(
      'SELECT id FROM etcd_backups WHERE cluster_id = $1 AND retired_at IS NULL ORDER BY 1',
      [clusterId],
    );
    const { archive } = this.tools();
    const faults: string[] = [];
    for (const { id } of rows) {
      const key = await this.keys.load(clusterId);
      await archive
        .verify({ clusterId, id }, key)
        .catch((error: unknown) => faults.push(`${id}: ${String(error)}`));
    }
    const stray = (await this.store.list(clusterId)).filter((id) => !rows.some((row) => row.id === id));
    return [...faults, ...stray.map((id) => `${id}: in the store, and not listed`)];
  }
}
