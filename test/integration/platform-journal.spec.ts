/** The journal between platform backups: what the API changes is in the store, and a restore has it or says what is missing. */
import { readdirSync, renameSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { Readable } from 'node:stream';
import { v7 } from 'uuid';
import { Client } from 'pg';
import { makePlatformArchive } from '../../src/app/backup-parts';
import {
  NOT_KEPT,
  PgPlatformRecords,
} from '../../src/infrastructure/prisma/platform-backups/export-platform-records';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { DirectoryBackupStore } from '../../src/infrastructure/backup/directory-backup-store';
import { isIdentityConfirmed } from '../../src/domain/machines/confirm-identity';
import { loadConfig } from '../../src/platform/config/config';
import { PgJournalChecks } from '../../src/infrastructure/prisma/platform-backups/pg-journal-checks';
import { DatabaseCheck } from '../../src/reconcile/backup/database-check';
import { JournalArchive } from '../../src/reconcile/backup/journal-archive';
import { JournalWriter } from '../../src/reconcile/backup/journal-writer';
import { PlatformBackupWorker } from '../../src/reconcile/backup/platform-backups';
import { endLine } from '../../src/reconcile/backup/platform-records-format';
import { createTestApi, managedTemplate, type TestApi } from '../support/api';
import { createTestDatabase, type TestDatabase } from '../support/database';
import { platformAdmin } from '../support/platform-admin';
import { silent } from '../support/reconcile-fixture';
import { temporaryDirectory } from '../support/simulated-cloud';

/** A restore clears these tables, or the servers fill them again. Events and the step journal are only history. */
const NOT_JOURNALED = [
  'backup_downloads',
  'browser_sessions',
  'discovery_affiliates',
  'events',
  'idempotency_keys',
  'reconcile_keys',
  'release_feeds',
  'remediation_breakers',
  'step_journal',
  ...NOT_KEPT,
];
const HOUR_MS = 3_600_000;

let dir: string;
let aheadMs: number;
let cleanups: (() => unknown)[];
beforeEach(() => {
  const temporary = temporaryDirectory();
  dir = path.join(temporary.dir, 'store');
  aheadMs = 0;
  cleanups = [temporary.remove];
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
  SECRETS_KEY: Buffer.alloc(32, 7).toString('base64'),
  BACKUP_DIR: dir,
});
const files = (folder: string): string[] =>
  readdirSync(path.join(dir, folder))
    .sort()
    .map((name) => path.join(dir, folder, name));

/** Starts an API on a new database, with the backup jobs that a worker would run. */
async function install() {
  const api = await createTestApi();
  // Test databases are copies of one template, and would share its timeline.
  await api.sql.query('UPDATE journal_state SET timeline = gen_random_uuid()');
  const prisma = new SystemPrisma({ url: api.database.systemUrl, poolSize: 1 });
  cleanups.push(
    () => api.close(),
    () => prisma.$disconnect(),
  );
  const archive = makePlatformArchive(loadConfig(envOf(api.database)).values);
  if (archive === undefined) {
    throw new Error('no store');
  }
  const records = new PgPlatformRecords(api.database.systemUrl, prisma);
  const now = (): Date => new Date(Date.now() + aheadMs);
  const check = new DatabaseCheck({ database: new PgJournalChecks(prisma), archive, now, log: silent });
  const backups = new PlatformBackupWorker({
    records,
    archive,
    check,
    now,
    newId: () => v7({ msecs: now().getTime() }),
  });
  const newWriter = (): JournalWriter =>
    new JournalWriter(records, { backups, check, journal: new JournalArchive(archive) });
  const writer = newWriter();
  const token = await api.token('acme', 'admin');
  const call = async (method: 'POST' | 'DELETE', url: string, body?: object) => {
    const answer = await api.send(method, `tenants/acme/${url}`, { token, body });
    expect([url, answer.status < 300 ? 'ok' : answer.text]).toEqual([url, 'ok']);
    return answer.body;
  };
  const create = async (name: string): Promise<void> => {
    await call('POST', 'templates:sync', { template: managedTemplate(name) });
    await writer.flush();
  };
  return { api, archive, records, backups, writer, newWriter, call, create };
}

/** Restores into a new database. */
async function restore(...args: string[]) {
  const database = await createTestDatabase();
  const output = (await platformAdmin(envOf(database), 'restore', ...args)).join('\n');
  const sql = new Client(database.adminUrl);
  await sql.connect();
  cleanups.push(
    () => database.drop(),
    () => sql.end(),
  );
  const clusters = (await sql.query<{ name: string }>('SELECT name FROM clusters ORDER BY 1')).rows.map(
    ({ name }) => name,
  );
  return { output, sql, clusters, env: envOf(database) };
}

const TRIGGERS = `
  SELECT relname AS name, string_to_array(encode(tgargs, 'escape'), '\\000') AS args,
         ARRAY(SELECT attname::text FROM pg_attribute WHERE attrelid = c.oid) AS columns,
         ARRAY(SELECT attname FROM pg_index JOIN pg_attribute ON attrelid = indrelid AND attnum = ANY (indkey)
               WHERE indrelid = c.oid AND indisprimary)::text AS key
  FROM pg_class c LEFT JOIN pg_trigger ON tgrelid = c.oid AND tgname = 'journal' AND tgenabled = 'O'
  WHERE relnamespace = 'public'::regnamespace AND relkind = 'r' AND relname <> ALL ($1) ORDER BY 1`;

async function journaledTables(sql: Client) {
  type Row = { name: string; args: string[] | null; columns: string[]; key: string };
  return (await sql.query<Row>(TRIGGERS, [NOT_JOURNALED])).rows.map(({ args, ...table }) => ({
    ...table,
    triggerKey: args?.[0],
    ignored: Object.keys(JSON.parse(args?.[1] ?? '{}') as object),
  }));
}

/** The rows of all journaled tables, without the columns that the journal ignores and the hold that a restore adds. */
async function contents(sql: TestApi['sql']): Promise<Record<string, unknown[]>> {
  const all: Record<string, unknown[]> = {};
  for (const { name, ignored } of await journaledTables(sql)) {
    const text = `SELECT to_jsonb(t) - $1::text[] AS row FROM ${name} t ORDER BY 1`;
    all[name] = (await sql.query(text, [[...ignored, 'recovery']])).rows;
  }
  return all;
}

test('every table is journaled by its primary key; a new one needs journal_table() in its migration', async () => {
  const tables = await journaledTables((await install()).api.sql);
  expect(tables.length).toBeGreaterThan(30);
  expect(tables.filter(({ key, triggerKey }) => key !== triggerKey).map(({ name }) => name)).toEqual([]);
  expect(tables.flatMap(({ ignored, columns }) => ignored.filter((one) => !columns.includes(one)))).toEqual(
    [],
  );
});

test('suspensions, deleted tenants and used invitations since the backup are restored, and open invitations end', async () => {
  const { api, writer, call, create } = await install();
  const used = await call('POST', 'invitations', { name: 'used', role: 'viewer' });
  await call('POST', 'invitations', { name: 'open', role: 'viewer' });
  await create('before');
  const token = await api.token('platform', 'platform-admin');
  await api.send('POST', 'invitations:accept', { body: { code: (used.url as string).split('=')[1] } });
  await api.send('POST', 'tenants/acme:suspend', { token, body: { reason: 'unpaid' } });
  await api.send('DELETE', 'tenants/globex', { token });
  await writer.flush();

  const { sql } = await restore();
  const tenants = `SELECT suspension ->> 'reason' AS reason, deleted_at IS NOT NULL AS deleted FROM tenants WHERE kind = 'tenant' ORDER BY name`;
  expect((await sql.query(tenants)).rows).toEqual([
    { reason: 'unpaid', deleted: false },
    { reason: null, deleted: true },
  ]);
  const invitations = `SELECT name, accepted_at IS NOT NULL AS accepted, revoked_at IS NOT NULL AS revoked FROM invitations ORDER BY name`;
  expect((await sql.query(invitations)).rows).toEqual([
    { name: 'open', accepted: false, revoked: true },
    { name: 'used', accepted: true, revoked: false },
  ]);
});

test('tenants, clusters, pauses, deletions, rotations and revocations since the backup are restored', async () => {
  const { api, writer, call, create } = await install();
  await call('POST', 'tokens', { name: 'revoked', role: 'viewer' });
  await call('POST', 'tokens', { name: 'rotated', role: 'viewer' });
  await call('POST', 'providers', { name: 'lab' });
  const joinToken = await call('POST', 'providers/lab/join-tokens', {});
  await api.sql.query(
    `INSERT INTO role_bindings (id, tenant_id, issuer, "group", role, created_by, created_at) VALUES ($1, $1, 'i', 'g', 'viewer', 'test', now())`,
    [api.tenantIds.acme],
  );
  await call('POST', 'templates:sync', { template: managedTemplate('reused') });
  await create('paused');

  await call('DELETE', 'tokens/revoked');
  await call('POST', 'tokens/rotated:rotate', { keepFormerSeconds: 0 });
  await call('POST', 'tokens/rotated:reissue', { role: 'operator' });
  await call('DELETE', `providers/lab/join-tokens/${joinToken.id}`);
  await call('DELETE', `role-bindings/${api.tenantIds.acme}`);
  await call('POST', 'clusters/paused:pause', { reason: 'maintenance' });
  await api.sql.query(`UPDATE clusters SET bootstrapped_at = now()`);
  await writer.flush();
  await api.send('POST', 'tenants', {
    token: await api.token('platform', 'platform-admin'),
    body: { name: 'initech' },
  });
  await call('POST', 'templates:sync', { template: managedTemplate('paused').replace('xs', 's') });
  // One record deletes a cluster and creates another with its name.
  await api.sql.query(`DELETE FROM clusters WHERE name = 'reused'`);
  await create('reused');

  const { output, sql } = await restore();
  expect(output).toContain('Replayed 3 journal records.');
  const restored = await contents(sql);
  // A restore revokes the new tenant's open invitation.
  expect(restored).toEqual({ ...(await contents(api.sql)), invitations: [expect.anything()] });
  expect([restored['tenants']?.length, restored['role_bindings']?.length]).toEqual([4, 0]);
  expect((await restore('--skip-journal')).clusters).toEqual(['paused', 'reused']);
});

test("a provider's state since the backup is restored, and its lease ends", async () => {
  const { api, writer, call } = await install();
  await call('POST', 'providers', { name: 'rack' });
  await writer.flush();
  await api.sql.query(`
    INSERT INTO provider_states (provider_id, tenant_id, lease_holder, lease_expires_at, fencing_token, secret_revision)
      SELECT id, tenant_id, id, 'infinity', 1, 3 FROM providers WHERE name = 'rack';
    INSERT INTO provider_state_entries (provider_id, tenant_id, key, sealed)
      SELECT provider_id, tenant_id, key, 'vm' FROM provider_states, unnest('{kept,deleted}'::text[]) key`);
  await writer.flush();
  await api.sql.query("DELETE FROM provider_state_entries WHERE key = 'deleted'");
  await writer.flush();
  const { sql } = await restore();
  const { rows } = await sql.query(
    `SELECT key, sealed, lease_holder, secret_revision, fencing_token > 1 AS is_fenced
     FROM provider_states JOIN provider_state_entries USING (provider_id)`,
  );
  expect(rows).toEqual([
    { key: 'kept', sealed: Buffer.from('vm'), lease_holder: null, secret_revision: 3, is_fenced: true },
  ]);
});

test('heartbeats and status updates write no record', async () => {
  const { api, records, create } = await install();
  await create('shop');
  await api.sql.query(
    `UPDATE providers SET last_heartbeat_at = now(); UPDATE clusters SET explain = '{"a": 1}', name = name`,
  );
  expect(await records.backlogSeconds()).toBeUndefined();
});

test('a change that commits while a record is written goes into the next one', async () => {
  const { api, archive, records, writer, create } = await install();
  await create('shop');
  await api.sql.query(`BEGIN; UPDATE clusters SET name = 'renamed'`);
  const journal = new JournalArchive(archive);
  await records.takeChanges(async (changes) => {
    await api.sql.query('COMMIT');
    await journal.append(changes, new AbortController().signal);
  });
  expect((await restore()).clusters).toEqual(['shop']);
  await writer.flush();
  expect((await restore()).clusters).toEqual(['renamed']);
});

test.each(['journal', 'journal-markers'])(
  'a record that a worker appends just after a restore has listed %s is no gap',
  async (folder) => {
    const { create } = await install();
    await create('first');
    const { list } = DirectoryBackupStore.prototype;
    const listing = jest.spyOn(DirectoryBackupStore.prototype, 'list');
    cleanups.push(() => listing.mockRestore());
    let isAppending = false;
    let appended = 0;
    listing.mockImplementation(async function (this: DirectoryBackupStore, name) {
      const ids = await list.call(this, name);
      if (name === folder && !isAppending && appended < 5) {
        isAppending = true;
        appended += 1;
        await create(`later-${appended}`);
        isAppending = false;
      }
      return ids;
    });
    const { output, clusters } = await restore();
    expect(output).not.toMatch(/failed|missing/);
    expect([clusters[0], appended > 0]).toEqual(['first', true]);
  },
);

test('each record gets a marker of a new name, and only the newest marker is kept', async () => {
  const { create } = await install();
  const seen: string[] = [];
  for (const name of ['a', 'b', 'c']) {
    await create(name);
    seen.push(...files('journal-markers').map((file) => path.basename(file)));
  }
  expect(seen).toEqual(files('journal').map((file) => path.basename(file)));
});

test.each(['former', 'current', 'current, former'])(
  'a journal of 0.3.0 that workers continue (%s) restores, and its missing newest record is noticed',
  async (order) => {
    const workers = order.split(', ');
    const { archive, records, backups, call, create } = await install();
    const journal = archive.in('journal');
    const { signal } = new AbortController();
    const createAsFormer = async (name: string): Promise<void> => {
      await call('POST', 'templates:sync', { template: managedTemplate(name) });
      await backups.ensureBase(signal);
      await records.takeChanges(async ({ timeline, number, head, lines }) => {
        await journal.write(`${timeline}-${String(number).padStart(12, '0')}`, lines, signal);
        await journal.write(`${timeline}-newest`, Readable.from([Buffer.from(head + endLine(0))]), signal);
      });
    };
    await createAsFormer('first');
    const names = workers.map((_, index) => `next-${index}`);
    for (const [index, name] of names.entries()) {
      await (workers[index] === 'former' ? createAsFormer(name) : create(name));
    }
    expect((await restore()).clusters).toEqual(['first', ...names]);
    const newest = files('journal').findLast((file) => /\d$/.test(file)) ?? '';
    rmSync(newest);
    expect((await restore()).output).toContain(`${path.basename(newest)} is missing`);
  },
);

test('several workers that record and back up during writes lose no change', async () => {
  const { api, records, backups, writer, call, create, newWriter } = await install();
  await create('shop');
  const writers = [writer, newWriter(), newWriter()];
  await Promise.all(
    writers.map(async (one, index) => {
      for (let round = 0; round < 8; round += 1) {
        await call('POST', 'tokens', { name: `t${index}-${round}`, role: 'viewer' });
        aheadMs += index === 0 && round % 3 === 0 ? HOUR_MS : 0;
        await Promise.all([one.flush(), index === 0 && backups.poll()]);
      }
    }),
  );
  expect(await records.backlogSeconds()).toBeUndefined();
  expect(await contents((await restore()).sql)).toEqual(await contents(api.sql));
});

test('missing and damaged records are named, and nothing is restored without --allow-gaps', async () => {
  const { api, create } = await install();
  for (const name of ['a', 'b', 'c', 'd', 'e', 'f']) {
    // This deletion is in a record that goes missing, so the restore sees two clusters named a.
    await api.sql.query(`DELETE FROM clusters WHERE name = 'a' AND $1`, [name === 'b']);
    await create(name === 'e' ? 'a' : name);
  }
  const [, b = '', , d = '', , f = ''] = files('journal');
  rmSync(b);
  truncateSync(d, 400);
  rmSync(f);
  const gaps = [
    /000000000002 is missing/,
    /000000000004 cannot be read: the stored file was modified or truncated/,
    /000000000005 has a row of clusters that conflicts/,
    /000000000006 is missing/,
  ];
  const refused = await restore();
  const allowed = await restore('--allow-gaps');
  gaps.forEach((gap) => expect(allowed.output).toMatch(gap));
  // The refusal comes before any row is loaded, so it names the files but not the conflict that follows from them.
  expect(gaps.map((gap) => gap.test(refused.output))).toEqual(
    gaps.map(({ source }) => !source.includes('conflicts')),
  );
  expect([refused.clusters, allowed.clusters]).toEqual([[], ['a', 'c']]);
  files('journal-markers').forEach((marker) => rmSync(marker));
  expect((await restore()).output).toMatch(
    /journal-markers\S+ is missing or damaged, so later records may be missing too/,
  );
});

test('changes during a store outage are recorded after it, and the failed attempts leave no gap', async () => {
  const { records, writer, call, create } = await install();
  await create('before');
  renameSync(dir, `${dir}.away`);
  writeFileSync(dir, '');
  await expect(create('during')).rejects.toThrow('ENOTDIR');
  await call('POST', 'clusters/before:pause', { reason: 'the API still works' });
  expect([await writer.tryFlush(), await records.backlogSeconds()]).toEqual([false, expect.any(Number)]);
  rmSync(dir);
  renameSync(`${dir}.away`, dir);
  await writer.flush();
  expect(await records.backlogSeconds()).toBeUndefined();
  expect((await restore()).clusters).toEqual(['before', 'during']);
});

test('without a store changes are discarded, which a later restore reports', async () => {
  const { records, call, create } = await install();
  await create('before');
  await call('POST', 'templates:sync', { template: managedTemplate('unrecorded') });
  await new JournalWriter(records, undefined).flush();
  expect(await records.backlogSeconds()).toBeUndefined();
  await create('after');
  expect((await restore()).output).toMatch(/failed: the journal is incomplete[^]*000000000002 is missing/);
});

test('records are kept for the backups of the last day, and an older backup reports that they are gone', async () => {
  const { backups, create } = await install();
  await create('a');
  await create('b');
  for (const [name, hours] of [
    ['c', 2],
    ['d', 25],
  ] as const) {
    aheadMs = hours * HOUR_MS;
    await backups.poll();
    await create(name);
  }
  expect(files('journal').map((file) => file.slice(-1))).toEqual(['3', '4']);
  const [oldest = '', recent = ''] = files('platform').map((file) => path.basename(file));
  expect((await restore(recent)).clusters).toEqual(['a', 'b', 'c', 'd']);
  expect((await restore(oldest)).output).toContain('000000000002 is missing');
});

test('a new installation on the same store neither shadows nor deletes the backups of the lost one', async () => {
  const lost = await install();
  await lost.writer.flush();
  await lost.create('shop');
  const needed = [...files('platform'), ...files('journal')];

  const mistaken = await install();
  aheadMs = 2 * HOUR_MS;
  await mistaken.writer.flush();
  await expect(mistaken.backups.poll()).rejects.toThrow('the store has backups of an earlier one');
  expect([...files('platform'), ...files('journal')]).toEqual(needed);
  // Earlier releases do back up an empty installation.
  await platformAdmin(envOf(mistaken.api.database), 'backup');
  expect(await restore()).toMatchObject({
    output: expect.stringMatching(/^Skipped backup/),
    clusters: ['shop'],
  });

  await mistaken.create('new');
  for (let days = 1; days <= 4; days += 1) {
    aheadMs = days * 24 * HOUR_MS;
    await mistaken.backups.poll();
  }
  expect([...files('platform'), ...files('journal')]).toEqual(expect.arrayContaining(needed));
  expect((await restore()).output).toMatch(/^failed: the store has backups of two installations/);
  expect((await restore(path.basename(needed[0] ?? ''))).clusters).toEqual(['shop']);
});

test('a cluster that differs is released only with the code of its current differences and steps', async () => {
  await (await install()).create('shop');
  const { sql, env } = await restore();
  const release = (...args: string[]) =>
    platformAdmin(env, 'release', 'acme/shop', '--reason', 'reviewed', ...args);
  const plan = (target: string) =>
    sql.query('UPDATE clusters SET conditions = $1, explain = $2', [
      JSON.stringify([{ type: 'MatchesItsRecords', status: 'False', message: 'too many machines' }]),
      { refused: [{ action: 'RequestDeprovision', target, reason: 'PlatformRestored' }] },
    ]);
  const codeIn = (lines: string[]): string => /--confirm (\w+)/.exec(lines.join())?.[1] ?? '';
  expect(await release()).toEqual([
    expect.stringContaining('not been probed'),
    expect.stringMatching(/^failed: nothing was released/),
  ]);
  await plan('a');
  const seen = await release();
  expect(seen).toContain('  would run: RequestDeprovision a (the machine is then wiped and destroyed)');
  await plan('b');
  const changed = await release('--confirm', codeIn(seen));
  expect(changed.at(-1)).toMatch(/^failed: nothing was released/);
  expect(await release('--confirm', codeIn(changed))).toEqual(['acme/shop released']);
});

test('a restore from an empty store, or into a database that is in use, is refused', async () => {
  expect((await restore()).output).toBe('failed: platform backup not found');
  const { api, create } = await install();
  await create('shop');
  expect(await platformAdmin(envOf(api.database), 'restore')).toEqual([
    expect.stringMatching(/^failed: Quorate processes/),
  ]);
});

test('a restore withdraws the restart of a machine that may have installed Talos since', async () => {
  const { api, create } = await install();
  const id = v7();
  await api.sql.query(`
    INSERT INTO machine_requests (id, tenant_id, cluster_id, request_set_id, provider_id, name, spec, can_rejoin, rejoin_asked_at)
    VALUES ('${id}', '${api.tenantIds.acme}', '${id}', '${id}', '${id}', 'a', '{}', true, now())`);
  await create('shop');
  const { rows } = await (await restore()).sql.query('SELECT phase, can_rejoin FROM machine_requests');
  expect(rows).toEqual([{ phase: 'Provisioned', can_rejoin: false }]);
});

test('a restore ends the approval and the reset that would let a provider delete by a reused ID', async () => {
  const { api, create } = await install();
  const id = v7();
  await api.sql.query(`
    INSERT INTO machine_requests (id, tenant_id, cluster_id, request_set_id, provider_id, name, spec,
                                  deprovision_requested_at, gate_opened_at, gate_reason, deletion_approved_at)
    VALUES ('${id}', '${api.tenantIds.acme}', '${id}', '${id}', '${id}', 'a', '{}', now(), now(), 'ResetSkipped', now());
    INSERT INTO machines (id, tenant_id, request_id, provider_machine_ref, talos_endpoint, kubernetes_endpoint, reset_sent_at)
    VALUES ('${id}', '${api.tenantIds.acme}', '${id}', 'a', '', '', now())`);
  await create('shop');
  const isConfirmed = async (sql: Client): Promise<boolean[]> => {
    const { rows } = await sql.query(
      'SELECT deletion_approved_at, reset_sent_at FROM machine_requests r JOIN machines m ON m.request_id = r.id',
    );
    const [{ deletion_approved_at: approvedAt, reset_sent_at: resetSentAt }] = rows;
    return [{ approvedAt: approvedAt ?? undefined }, { resetSentAt }].map((one) =>
      isIdentityConfirmed(one, new Date()),
    );
  };
  expect(await isConfirmed(api.sql)).toEqual([true, true]);
  expect(await isConfirmed((await restore()).sql)).toEqual([false, false]);
});
