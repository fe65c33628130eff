/** Platform backups store each full range of an audit log once, and a restore has every row or names what is missing. */
import { randomBytes } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import type { Client } from 'pg';
import { v7 } from 'uuid';
import { makePlatformArchive } from '../../src/app/backup-parts';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { DirectoryBackupStore } from '../../src/infrastructure/backup/directory-backup-store';
import { PgPlatformRecords } from '../../src/infrastructure/prisma/platform-backups/export-platform-records';
import { loadConfig } from '../../src/platform/config/config';
import { AuditArchive } from '../../src/reconcile/backup/audit-archive';
import { PlatformBackupWorker } from '../../src/reconcile/backup/platform-backups';
import { readTimeline } from '../../src/reconcile/backup/read-timeline';
import { createTestApi, type TestApi } from '../support/api';
import { tamper, writeAuditChain } from '../support/audit-chain';
import { connectAdmin, createTestDatabase, type TestDatabase } from '../support/database';
import { platformAdmin } from '../support/platform-admin';
import { temporaryDirectory } from '../support/simulated-cloud';

const FIRST_KEY = Buffer.alloc(32, 7).toString('base64');
const HOUR_MS = 3_600_000;

let api: TestApi;
let prisma: SystemPrisma;
let dir: string;
let keys: NodeJS.ProcessEnv;
let cleanups: (() => unknown)[];
let warnings: string[];

beforeAll(async () => {
  api = await createTestApi();
  prisma = new SystemPrisma({ url: api.database.systemUrl, poolSize: 1 });
});
afterAll(() => prisma.$disconnect().finally(() => api.close()));
beforeEach(async () => {
  const temporary = temporaryDirectory();
  ({ dir } = temporary);
  cleanups = [temporary.remove];
  keys = { SECRETS_KEY: FIRST_KEY };
  warnings = [];
  await writeAuditChain(api.sql, api.tenantIds.acme, 2_003);
  await writeAuditChain(api.sql, api.tenantIds.globex, 1_000);
});
afterEach(async () => {
  for (const cleanup of cleanups.reverse()) {
    await cleanup();
  }
});

const envOf = ({ appUrl, systemUrl, adminUrl }: TestDatabase): NodeJS.ProcessEnv => ({
  DATABASE_URL: appUrl,
  DATABASE_SYSTEM_URL: systemUrl,
  DATABASE_OWNER_URL: adminUrl,
  BACKUP_DIR: dir,
  ...keys,
});
const archive = () => makePlatformArchive(loadConfig(envOf(api.database)).values)!;
const backUp = async (): Promise<string> => (await platformAdmin(envOf(api.database), 'backup')).join();
const ranges = (): string[] => readdirSync(path.join(dir, 'audit')).sort();
const fileOf = (name: string): string => path.join(dir, 'audit', name);
const firstOfAcme = (): string => ranges().find((name) => name.includes(`${api.tenantIds.acme}-1000-`))!;
const contents = (): Buffer[] => ranges().map((name) => readFileSync(fileOf(name)));
const ownRows = async (id: string): Promise<number> =>
  (await text(archive().read(id))).split('\n').filter((line) => line.includes('cluster/shop-')).length;
const logOf = async (sql: Client) =>
  (
    await sql.query(
      `SELECT to_jsonb(e)::text FROM audit_events e WHERE actor = 'token:ann' ORDER BY tenant_id, seq`,
    )
  ).rows;

async function restore(...args: string[]) {
  const database = await createTestDatabase();
  const output = (await platformAdmin(envOf(database), 'restore', ...args)).join('\n');
  const sql = await connectAdmin(database);
  cleanups.push(
    () => database.drop(),
    () => sql.end(),
  );
  return { output, log: await logOf(sql), tenants: (await sql.query('SELECT FROM tenants')).rowCount };
}

/** Each call takes the next hour's backup. */
function hourlyWorker(): () => Promise<void> {
  let time = Date.now();
  const worker = new PlatformBackupWorker({
    records: new PgPlatformRecords(api.database.systemUrl, prisma),
    archive: archive(),
    check: { isCurrent: async () => true },
    now: () => new Date(time),
    newId: () => v7({ msecs: time }),
    log: { warn: (_, message) => warnings.push(message) },
  });
  return () => ((time += HOUR_MS), worker.poll());
}

test('a backup holds only the rows after the full ranges, which are written once, and a restore has all', async () => {
  const first = await backUp();
  const written = contents();
  expect([written.length, await ownRows(first), await ownRows(await backUp())]).toEqual([3, 3, 3]);
  expect(contents()).toEqual(written);
  const { output, log } = await restore();
  expect(output).not.toMatch(/failed|Warning/);
  expect(log).toEqual(await logOf(api.sql));
});

test('a log with holes and impossible numbers is restored as it was', async () => {
  await tamper(api.sql, 'DELETE FROM audit_events WHERE seq IN (1000, 1500)');
  await tamper(
    api.sql,
    `UPDATE audit_events SET seq = (ARRAY[0, -1200, 9223372036854775807, -9223372036854775808])[seq]
     WHERE seq <= 4 AND actor = 'token:ann'`,
  );
  expect(await ownRows((await backUp()).slice(-36))).toBe(3_000);
  expect((await restore()).log).toEqual(await logOf(api.sql));
});

test.each([
  'DELETE FROM audit_events WHERE seq BETWEEN 400 AND 599',
  'DELETE FROM audit_events WHERE seq = 1',
  `UPDATE audit_events SET action = 'cluster.resume' WHERE seq = 500`,
  `UPDATE audit_events SET at = 'infinity' WHERE seq = 500`,
])('after %s, that range is not stored, so a log that was repaired is restored whole', async (statement) => {
  await tamper(api.sql, `${statement} AND tenant_id = $1`, [api.tenantIds.acme]);
  expect(await backUp()).toMatch(/^Warning: cannot store a range.*is broken in the database/);
  expect([ranges().length, firstOfAcme()]).toEqual([2, undefined]);
  await writeAuditChain(api.sql, api.tenantIds.acme, 2_003);
  await backUp();
  const withoutIds = (log: { to_jsonb: string }[]) =>
    log.map((row) => row.to_jsonb.replace(/"id": "[^"]+"/, ''));
  expect(withoutIds((await restore()).log)).toEqual(withoutIds(await logOf(api.sql)));
});

test('a range that the store refuses to read is named, and is no obstacle with --allow-gaps', async () => {
  await backUp();
  const name = firstOfAcme();
  rmSync(fileOf(name));
  mkdirSync(fileOf(name));
  expect((await restore()).output).toMatch(
    new RegExp(`the audit log is incomplete.*audit/${name} cannot be read`, 's'),
  );
  expect((await restore('--allow-gaps')).log).toHaveLength(2_003);
  expect(await backUp()).toMatch(/^Warning: cannot store a range/);
  expect((await restore()).log).toEqual(await logOf(api.sql));
});

test('an outage of the store fails a restore, also with --allow-gaps, and costs no range', async () => {
  await backUp();
  const { get } = DirectoryBackupStore.prototype;
  const outage = jest.spyOn(DirectoryBackupStore.prototype, 'get').mockImplementation(async function* (
    this: DirectoryBackupStore,
    name,
  ) {
    if (name.endsWith(firstOfAcme())) {
      throw Object.assign(new Error('the store is down'), { code: 'ECONNREFUSED' });
    }
    yield* get.call(this, name);
  });
  const { output, tenants } = await restore('--allow-gaps').finally(() => outage.mockRestore());
  expect([output, tenants]).toEqual([
    expect.stringContaining(`failed: audit/${firstOfAcme()} cannot be read`),
    0,
  ]);
  expect((await restore('--allow-gaps')).log).toEqual(await logOf(api.sql));
});

test('a log that went another way gets ranges of its own, and each backup restores its own', async () => {
  const first = await backUp();
  const original = await logOf(api.sql);
  await writeAuditChain(api.sql, api.tenantIds.acme, 1_500, { reason: 'another history' });
  await backUp();
  expect((await restore(first)).log).toEqual(original);
  expect((await restore()).log).toEqual(await logOf(api.sql));
});

test.each([
  ['missing', (file: string) => rmSync(file)],
  ['truncated', (file: string) => truncateSync(file, 5_000)],
  [
    'swapped',
    (file: string) =>
      writeFileSync(
        file,
        contents().find((other) => !other.equals(readFileSync(file)))!,
      ),
  ],
])(
  'a %s range is named, costs only its own rows, and is stored again by the next backup',
  async (_, damage) => {
    const id = await backUp();
    const name = firstOfAcme();
    damage(fileOf(name));

    const refused = await restore('--skip-journal');
    expect(refused.output).toMatch(
      new RegExp(`the audit log is incomplete, so nothing was restored:\\s+audit/${name} `),
    );
    expect(refused.tenants).toBe(0);
    const partial = await restore('--skip-journal', '--allow-gaps');
    expect(partial.output).toContain(`Warning: audit/${name} cannot be read`);
    expect([partial.log.length, partial.tenants]).toEqual([
      2_003,
      (await api.sql.query('SELECT FROM tenants')).rowCount,
    ]);

    await backUp();
    expect((await restore(id)).log).toEqual(await logOf(api.sql));
  },
);

test('hourly backups repair every damaged range within a day, and their retention deletes none', async () => {
  const nextHour = hourlyWorker();
  await nextHour();
  ranges().forEach((name) => truncateSync(fileOf(name), 5_000));
  for (let hour = 0; hour < 24; hour += 1) {
    await nextHour();
  }
  const [newest] = await archive().list();
  expect([ranges().length, await new AuditArchive(archive()).findGaps(newest!.id)]).toEqual([3, []]);
});

test('if ranges cannot be stored, the backup holds their rows, with a warning', async () => {
  writeFileSync(path.join(dir, 'audit'), 'not a folder');
  // The job fails after its backup, when it prunes the ranges.
  await expect(hourlyWorker()()).rejects.toMatchObject({ code: 'ENOTDIR' });
  expect(warnings).toEqual([expect.stringContaining('cannot store a range')]);
  expect((await restore()).log).toEqual(await logOf(api.sql));
});

test('each backup needs only its own key, and the copies under an old key go with its last backup', async () => {
  const old = await backUp();
  const second = randomBytes(32).toString('base64');
  keys = { SECRETS_KEY: second, SECRETS_KEY_SECOND: FIRST_KEY };
  const rotated = await backUp();
  keys = { SECRETS_KEY: second };
  await new AuditArchive(archive()).prune();
  expect((await restore(rotated)).log).toEqual(await logOf(api.sql));
  keys = { SECRETS_KEY: FIRST_KEY };
  expect((await restore(old)).log).toEqual(await logOf(api.sql));

  keys = { SECRETS_KEY: second };
  truncateSync(path.join(dir, 'platform', old), 5);
  await new AuditArchive(archive()).prune();
  expect(ranges()).toHaveLength(6);
  await archive().delete(old);
  await hourlyWorker()();
  expect([ranges().length, await new AuditArchive(archive()).findGaps(rotated)]).toEqual([3, []]);
});

test('the preview of what a restore discards sees the rows of ranges', async () => {
  await backUp();
  const [{ timeline }] = (await api.sql.query('SELECT timeline FROM journal_state')).rows;
  const { tables } = await readTimeline(archive(), timeline, {
    tables: new Map([['audit_events', 'id']]),
    keeps: (_, row) => row['actor'] === 'token:ann',
  });
  expect(tables.get('audit_events')?.size).toBe(3_003);
});

test('the audit log has the columns of the stored ranges, which no migration reaches', async () => {
  const { fields } = await api.sql.query('SELECT * FROM audit_events LIMIT 0');
  expect(fields.map(({ name }) => name).join()).toBe(
    'id,tenant_id,seq,at,actor,action,object,outcome,request_id,detail,prev_hash,hash',
  );
});
