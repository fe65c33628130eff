/** Data written by release 0.1 (test/fixtures) opens in this one. The schema's owner is no superuser, as in production. */
import { Logger } from '@nestjs/common';
import { Command } from 'commander';
import { randomUUID } from 'node:crypto';
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import type { Client } from 'pg';
import { declarePlatform } from '../../src/app/admin/platform-commands';
import { DirectoryBackupStore } from '../../src/infrastructure/backup/directory-backup-store';
import { importPlatformRecords } from '../../src/infrastructure/prisma/platform-backups/import-platform-records';
import { endLine, headLine, readLines, rowLine } from '../../src/reconcile/backup/platform-records-format';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import {
  MIGRATIONS_DIR,
  MigrationReplay,
} from '../../src/infrastructure/prisma/platform-backups/replay-migrations';
import { WrappingKey } from '../../src/infrastructure/secrets/envelope';
import { PrismaSecretRepository } from '../../src/infrastructure/prisma/secrets/prisma-secret.repository';
import { Lifecycle } from '../../src/platform/lifecycle/lifecycle';
import { BackupArchive } from '../../src/reconcile/backup/backup-archive';
import { BackupKeys } from '../../src/reconcile/backup/backup-keys';
import { PlatformArchive, type WholeFile } from '../../src/reconcile/backup/platform-archive';
import { startApi } from '../support/api';
import { createOwnedDatabase, type OwnedDatabase } from '../support/owned-database';
import { temporaryDirectory } from '../support/simulated-cloud';
import { readClusterRecords } from '../../src/database/statements/read-cluster-records';
import { rowsOf } from '../../src/database/statements/read-cluster-state';

const FIXTURE = path.resolve(__dirname, '../fixtures/release-0.1');
const released = JSON.parse(readFileSync(path.join(FIXTURE, 'installation.json'), 'utf8')) as {
  secretsKey: string;
  token: string;
  migrations: Record<string, string>;
};
const settings = { SECRETS_KEY: released.secretsKey, BACKUP_DIR: path.join(FIXTURE, 'backups') };
const store = new DirectoryBackupStore(settings.BACKUP_DIR);
const wrappingKey = new WrappingKey(Buffer.from(released.secretsKey, 'base64'));

let database: OwnedDatabase;
let sql: Client;
let owner: string;
let ownerUrl: string;
let records: Buffer;

beforeAll(async () => {
  const archive = new PlatformArchive(store, [wrappingKey]);
  records = await buffer(archive.read((await archive.list())[0]?.id ?? ''));
});
beforeEach(async () => {
  database = await createOwnedDatabase();
  ({ sql, owner, ownerUrl } = database);
});
afterEach(() => database.drop());

const deploy = (): Promise<unknown> => database.deploy();
const select = async (text: string): Promise<unknown[]> =>
  (await sql.query({ text, rowMode: 'array' })).rows.flat();

async function applyAsOwner(dir: string, checksums: Record<string, string>): Promise<void> {
  await sql.query(`SET ROLE ${owner}`);
  await new MigrationReplay(sql, dir).apply(Object.keys(checksums));
  await sql.query('RESET ROLE');
  await sql.query(
    `INSERT INTO _prisma_migrations (id, migration_name, checksum, finished_at)
     SELECT gen_random_uuid(), key, value, now() FROM jsonb_each_text($1)`,
    [checksums],
  );
}

async function loadReleasedDatabase(): Promise<void> {
  await applyAsOwner(MIGRATIONS_DIR, released.migrations);
  for await (const line of readLines(Readable.from([records]))) {
    if (line.is === 'row') {
      await sql.query(
        `INSERT INTO ${line.table} SELECT * FROM jsonb_populate_record(NULL::${line.table}, $1)`,
        [line.row],
      );
    }
  }
}

/** Relations with their grants and row-level security, columns, policies and triggers. */
const schema = (): Promise<unknown[]> =>
  select(`
    SELECT concat_ws(' ', relname, relacl, relrowsecurity, relforcerowsecurity, attname, atttypid, attacl)
      FROM pg_class c JOIN pg_attribute ON attrelid = c.oid WHERE relnamespace = 'public'::regnamespace
    UNION SELECT p::text FROM pg_policies p
    UNION SELECT pg_get_triggerdef(oid) FROM pg_trigger WHERE NOT tgisinternal ORDER BY 1`);

async function expectUsable(): Promise<void> {
  const app = await startApi(database, settings);
  const prisma = new SystemPrisma({ url: database.systemUrl, poolSize: 1 });
  const headers = { authorization: `Bearer ${released.token}` };
  const get = async (url: string): Promise<unknown> =>
    (await app.inject({ url: `/api/v1/tenants/demo/${url}`, headers })).json();
  try {
    expect(await get('clusters/demo-xs')).toMatchObject({ name: 'demo-xs', state: 'Ready' });
    expect(await get('audit:verify')).toMatchObject({ intact: true });
    const backup = await prisma.etcdBackup.findFirstOrThrow();
    const warn = jest.spyOn(Logger.prototype, 'warn');
    const stored = await readClusterRecords(prisma, backup.clusterId);
    expect(stored && rowsOf(stored).machines[0]?.history.healthyAt).toBeInstanceOf(Date);
    expect(warn).not.toHaveBeenCalled();
    warn.mockRestore();
    expect(await get('backups')).toMatchObject({ items: [{ id: backup.id }] });
    const key = await new BackupKeys(new PrismaSecretRepository(prisma, wrappingKey)).load(backup.clusterId);
    expect(await new BackupArchive(store).verify(backup, key)).toBe(backup.sha256);
  } finally {
    await prisma.$disconnect();
    await app.get(Lifecycle).stop();
    await app.close();
  }
}

test('its database migrates, and its etcd backup opens', async () => {
  await loadReleasedDatabase();
  await deploy();
  await expectUsable();
});

test('its platform backup restores, and leaves the schema and foreign tables as they were', async () => {
  await deploy();
  await sql.query(`CREATE TABLE notes AS SELECT 'kept' AS note; ALTER TABLE notes OWNER TO ${owner}`);
  const before = await schema();
  const program = new Command().exitOverride();
  const logins = {
    DATABASE_URL: database.appUrl,
    DATABASE_SYSTEM_URL: database.systemUrl,
    DATABASE_OWNER_URL: ownerUrl,
  };
  declarePlatform(program, { ...settings, ...logins }, () => undefined);
  await program.parseAsync(['platform', 'restore'], { from: 'user' });
  expect(await schema()).toEqual(before);
  expect(await select('SELECT note FROM notes')).toEqual(['kept']);
  expect(await select('SELECT recovery IS NOT NULL FROM clusters')).toEqual([true]);
  await expect(importPlatformRecords({ ownerUrl }, Readable.from([records]))).rejects.toMatchObject({
    code: 'DATABASE_NOT_EMPTY',
  });
  await expectUsable();
});

test('a later migration that renames a column and rewrites data runs over the restored rows', async () => {
  const { dir, remove } = temporaryDirectory();
  cpSync(MIGRATIONS_DIR, dir, { recursive: true });
  mkdirSync(path.join(dir, '9_future'));
  writeFileSync(
    path.join(dir, '9_future/migration.sql'),
    `ALTER TABLE clusters RENAME name TO label; ALTER TABLE clusters ADD title text;
     ALTER TABLE clusters ALTER title TYPE text USING upper(label)`,
  );
  await deploy();
  await applyAsOwner(dir, { '9_future': '' });
  await importPlatformRecords({ ownerUrl, migrationsDir: dir }, Readable.from([records])).finally(remove);
  expect(await select('SELECT title FROM clusters')).toEqual(['DEMO-XS']);
});

test('journal records from before and after a migration are replayed on their own schemas', async () => {
  const { dir, remove } = temporaryDirectory();
  cpSync(MIGRATIONS_DIR, dir, { recursive: true });
  mkdirSync(path.join(dir, '9_future'));
  writeFileSync(
    path.join(dir, '9_future/migration.sql'),
    'ALTER TABLE tenant_quotas RENAME clusters TO max_clusters',
  );
  await deploy();
  const current = (await select('SELECT migration_name FROM _prisma_migrations')) as string[];
  await applyAsOwner(dir, { '9_future': '' });
  const record = (migrations: string[], row: object): WholeFile => {
    const head = headLine({ at: new Date().toISOString(), migrations, published: '0' }, 'journal');
    const quota = JSON.stringify({ tenant_id: randomUUID(), ...row });
    return { name: 'record', content: Buffer.from(head + rowLine('tenant_quotas', quota) + endLine(1)) };
  };
  const entries = [record(current, { clusters: 1 }), record([...current, '9_future'], { max_clusters: 2 })];
  const backup = Buffer.from(records.toString().replace('"migrations":', '"journal":{},$&'));
  const journal = { read: () => Readable.from(entries), allowGaps: false };
  await importPlatformRecords({ ownerUrl, migrationsDir: dir }, Readable.from([backup]), journal).finally(
    remove,
  );
  expect(await select('SELECT max_clusters FROM tenant_quotas ORDER BY 1')).toEqual([1, 2]);
});

test('a truncated backup, or one of a newer release, changes nothing', async () => {
  await deploy();
  const before = await schema();
  const newer = Buffer.from(records.toString().replace('"migrations":[', '$&"9_future",'));
  for (const [bytes, code] of [
    [records.subarray(0, -5), 'RECORDS_CUT'],
    [newer, 'OTHER_SCHEMA'],
  ] as const) {
    await expect(importPlatformRecords({ ownerUrl }, Readable.from([bytes]))).rejects.toMatchObject({ code });
  }
  expect([await schema(), await select('SELECT id FROM tenants')]).toEqual([before, []]);
});

test('stored manifest errors lose the values that they quote, and small backups are read back', async () => {
  await loadReleasedDatabase();
  const harmless = 'Pod web: namespaces "shop" not found';
  const messages = [
    'Secret db: failed to create typed patch object (/db; /v1, Kind=Secret): .stringData: expected map, got &{"\\hunter2}',
    'Secret db: admission webhook "a" denied the request: hunter2',
    harmless,
    'Job a: Job.batch "a" is invalid: spec.template: Invalid value: {"value":"hunter2',
  ];
  const list = JSON.stringify(messages.map((message) => ({ message })));
  await sql.query(
    `UPDATE clusters SET conditions = $1, explain = jsonb_build_object('waiting', $1::jsonb),
       manifests = jsonb_set(manifests, '{settings,failure}', $1::jsonb -> 0)`,
    [list],
  );
  await sql.query('UPDATE operations SET error = $1::jsonb -> 1', [list]);
  await sql.query(
    `INSERT INTO events (id, tenant_id, cluster_id, type, reason, message)
     SELECT gen_random_uuid(), tenant_id, id, 'Normal', 'Waiting', m FROM clusters, unnest($1::text[]) m`,
    [messages],
  );
  await sql.query(`UPDATE etcd_backups SET snapshot_bytes = 20512, read_due_at = 'infinity'`);
  await deploy();
  for (const table of ['clusters', 'operations', 'events']) {
    expect((await select(`SELECT t::text FROM ${table} t`)).join()).not.toContain('hunter2');
  }
  expect(await select(`SELECT jsonb_array_elements(conditions) ->> 'message' FROM clusters`)).toEqual([
    'Secret db: details removed',
    'Secret db: details removed',
    harmless,
    'Job a: details removed',
  ]);
  expect(await select('SELECT read_due_at <= now() FROM etcd_backups')).toEqual([true]);
});

test('stored Talos errors lose their config excerpts, also when two events differ in nothing else', async () => {
  await loadReleasedDatabase();
  const messages = ['a', 'b'].map((key) => `unknown keys found during decoding: ${key}: hunter2`);
  const error = { code: 'CONFIG_REJECTED', message: messages[0] };
  await sql.query('UPDATE machines SET config_rejection = $1', [error]);
  await sql.query('UPDATE operations SET error = $1', [error]);
  await sql.query(
    `INSERT INTO events (id, tenant_id, cluster_id, type, reason, message)
     SELECT gen_random_uuid(), tenant_id, id, 'Warning', 'ConfigRejected', m FROM clusters, unnest($1::text[]) m`,
    [messages],
  );
  await deploy();
  for (const table of ['machines', 'operations', 'events']) {
    const text = (await select(`SELECT t::text FROM ${table} t`)).join();
    expect(text).toContain('unknown keys found during decoding');
    expect(text).not.toContain('hunter2');
  }
  expect(await select(`SELECT id FROM events WHERE reason = 'ConfigRejected'`)).toHaveLength(2);
});
