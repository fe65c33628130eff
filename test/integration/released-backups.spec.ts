/** The platform backups of releases 0.2 to 0.9 restore whole. `test/fixtures/README.md` describes their clusters. */
import { Logger } from '@nestjs/common';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { Command } from 'commander';
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { declarePlatform } from '../../src/app/admin/platform-commands';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import type { ClusterSnapshot } from '../../src/domain/planner/model/cluster-snapshot';
import { planCluster } from '../../src/domain/planner/plan-cluster';
import { replayBundle } from '../../src/domain/support-bundles/replay-bundle';
import { StoredAccessCa } from '../../src/infrastructure/pki/stored-access-ca';
import { PrismaSecretRepository } from '../../src/infrastructure/prisma/secrets/prisma-secret.repository';
import { ClusterInspector } from '../../src/modules/clusters/ports/cluster-inspector';
import { Lifecycle } from '../../src/platform/lifecycle/lifecycle';
import { BackupArchive } from '../../src/reconcile/backup/backup-archive';
import { BackupKeys } from '../../src/reconcile/backup/backup-keys';
import { startApi, type Answered } from '../support/api';
import { createOwnedDatabase, type OwnedDatabase } from '../support/owned-database';
import { openFixture, readReleasedRows, type Row } from '../support/released-fixture';

/** A restore ends all sessions and leases, forgets what it must observe again, and holds every cluster. */
const CHANGED_BY_RESTORE: readonly string[] = [
  'browser_sessions',
  'clusters.recovery',
  'machine_requests.fencing_token',
  'machine_requests.lease_expires_at',
  'machines.config_hash',
  'machines.facts_at',
  'reconcile_keys.due_at',
  'reconcile_keys.fence',
  'reconcile_keys.lease_expires_at',
  'service_ranges.revision',
  'service_ranges.unverified_since',
  'support_sessions.ended_at',
  'support_sessions.ended_by',
];

/** `older-rows.spec.ts` tests these changes of the rows of releases up to 0.7. */
const CONVERTED: readonly string[] = [
  'clusters.config_revision',
  'clusters.explain',
  'clusters.failed_changes',
  'clusters.good_config_revision',
  'clusters.stuck',
  'events.topic',
  'fleet_upgrade_clusters.cause',
  'fleet_upgrade_clusters.message',
  'machines.installer_run',
  'machines.upgrade',
  'operations.machine_id',
];

let database: OwnedDatabase;

beforeAll(async () => {
  database = await createOwnedDatabase();
  await database.deploy();
  await database.sql.query(`SET TIME ZONE 'UTC'`);
});
afterAll(() => database.drop());

/** Names each column in which the database has another value than `released`, or the table if it lacks a row. */
async function findChanges(table: string, released: readonly Row[]): Promise<string[]> {
  const { rows: keys } = await database.sql.query<{ name: string }>(
    `SELECT attname AS name FROM pg_index JOIN pg_attribute ON attrelid = indrelid AND attnum = ANY (indkey)
     WHERE indrelid = $1::regclass AND indisprimary`,
    [table],
  );
  const { rows } = await database.sql.query<{ row: Row }>(`SELECT to_jsonb(t) AS row FROM ${table} t`);
  return released.flatMap((old) => {
    const found = rows.find(({ row }) => keys.every(({ name }) => row[name] === old[name]))?.row;
    return found === undefined
      ? [table]
      : Object.keys(old).flatMap((name) =>
          isDeepStrictEqual(old[name], found[name]) ? [] : `${table}.${name}`,
        );
  });
}

describe.each(['0.2', '0.3', '0.4', '0.5', '0.6', '0.7', '0.8', '0.9'])(
  'the backup of release %s',
  (release) => {
    const fixture = openFixture(release);
    const hasLostSite = release >= '0.5';
    const names = ['blog', ...(hasLostSite ? ['lab', 'mail'] : []), 'news', 'shop', 'wiki'];
    let app: NestFastifyApplication;
    let prisma: SystemPrisma;

    async function send(token: string, url: string, payload?: object): Promise<Answered['body']> {
      const headers = { authorization: `Bearer ${token}` };
      const body = payload && { method: 'POST' as const, payload };
      const response = await app.inject({ url: `/api/v1/${url}`, headers, ...body });
      expect([url, response.statusCode === 200 || response.body]).toEqual([url, true]);
      return response.json();
    }
    const asTenant = (url: string, payload?: object): Promise<Answered['body']> =>
      send(fixture.token, `tenants/demo/${url}`, payload);
    const asOperator = (url: string): Promise<Answered['body']> => send(fixture.operatorToken, url);

    async function snapshotOf(name: string): Promise<ClusterSnapshot> {
      const { id } = await prisma.cluster.findFirstOrThrow({ where: { name } });
      const inspected = await app.get(ClusterInspector).inspect(id);
      if (inspected === undefined) {
        throw new Error(`there is no cluster ${name}`);
      }
      return { ...inspected.snapshot, now: (await fixture.archive.list())[0]?.takenAt ?? new Date(0) };
    }

    async function rolloutOf(kind: string): Promise<unknown> {
      const { items } = await asOperator('fleet/upgrades');
      const { id, state } = items.find((one: Row) => one['kind'] === kind);
      const members: { name: string }[] = (await asOperator(`fleet/upgrades/${id}/clusters`)).items;
      return { state, members: members.sort((a, b) => a.name.localeCompare(b.name)) };
    }

    beforeAll(async () => {
      const { sql, appUrl, systemUrl, ownerUrl } = database;
      // A restore needs a database without tenants, and rebuilds its schema.
      await sql.query(
        'SET session_replication_role = replica; DELETE FROM tenants; RESET session_replication_role',
      );
      const logins = { DATABASE_URL: appUrl, DATABASE_SYSTEM_URL: systemUrl, DATABASE_OWNER_URL: ownerUrl };
      const program = new Command().exitOverride();
      declarePlatform(program, { ...fixture.settings, ...logins }, () => undefined);
      await program.parseAsync(['platform', 'restore'], { from: 'user' });
      app = await startApi(database, fixture.settings);
      prisma = new SystemPrisma({ url: systemUrl, poolSize: 1 });
    });
    afterAll(async () => {
      await prisma.$disconnect();
      await app.get(Lifecycle).stop();
      await app.close();
    });

    test('keeps every row and value of the backup and its journal', async () => {
      const changes: string[] = [];
      for (const [table, rows] of await readReleasedRows(fixture)) {
        changes.push(...(await findChanges(table, rows)));
      }
      const allowed = [...CHANGED_BY_RESTORE, ...(release <= '0.7' ? CONVERTED : [])];
      expect([...new Set(changes)].filter((name) => !allowed.includes(name))).toEqual([]);
      // The class was created after the backup, and release 0.2 had no journal.
      expect(await prisma.machineClass.count({ where: { name: 'late' } })).toBe(release === '0.2' ? 0 : 1);
    });

    test('has secrets and an etcd backup that open, and intact audit chains', async () => {
      const secrets = new PrismaSecretRepository(prisma, fixture.key);
      for (const { name } of await prisma.secret.findMany()) {
        expect((await secrets.get(name))?.length).toBeGreaterThan(0);
      }
      const backup = await prisma.etcdBackup.findFirstOrThrow({
        where: { clusterName: 'shop' },
        orderBy: { takenAt: 'asc' },
      });
      const key = await new BackupKeys(secrets).load(backup.clusterId);
      expect(await new BackupArchive(fixture.store).verify(backup, key)).toBe(backup.sha256);
      expect(await asTenant('audit:verify')).toMatchObject({ intact: true });
      expect(await asOperator('tenants/platform/audit:verify')).toMatchObject({ intact: true });
    });

    test('has clusters that are planned without a faulty record, and whose exported templates change nothing', async () => {
      const warn = jest.spyOn(Logger.prototype, 'warn');
      try {
        expect((await asTenant('clusters')).items.map(({ name }: Row) => name)).toEqual(names);
        for (const name of names) {
          planCluster(await snapshotOf(name));
          await asTenant(`clusters/${name}/explain`);
          const preview = await asTenant('templates:preview', await asTenant(`clusters/${name}/template`));
          expect(preview).toMatchObject({ cluster: name, action: 'none', changes: [] });
        }
        expect(warn).not.toHaveBeenCalled();
      } finally {
        warn.mockRestore();
      }
    });

    test('has an upgrade that blog has halted, and a fleet upgrade that names nobody of the paused wiki', async () => {
      const [state, blog, target] =
        release === '0.9' ? ['Running', 'Done', '1.13.11'] : ['Halted', 'Failed', '1.13.9'];
      expect(await rolloutOf('versions')).toMatchObject({
        state,
        members: [
          { name: 'demo/blog', state: blog },
          { name: 'demo/wiki', state: 'Waiting', message: expect.stringMatching(/^paused by the tenant/) },
        ],
      });
      const fault = release >= '0.7' ? 'could not install Talos' : 'booted its previous image';
      expect(planCluster(await snapshotOf('blog')).conditions).toContainEqual(
        expect.objectContaining({
          type: 'TalosUpToDate',
          reason: 'RolledBack',
          message: expect.stringContaining(`${fault}; the upgrade to ${target} has halted`),
        }),
      );
    });

    test('has an upgrade of news that was sent and has not ended', async () => {
      const snapshot = await snapshotOf('news');
      expect(snapshot.machines).toMatchObject([
        { upgrade: { kind: 'upgrade', target: expect.stringMatching(/^1\.14\./) } },
      ]);
      expect(planCluster(snapshot).state).toBe('Upgrading');
      const [{ upgrade, installerRun } = {}] = snapshot.machines;
      expect(installerRun).toMatchObject({ bootId: upgrade?.bootId, version: upgrade?.target });
    });

    test('has a worker of shop whose drain goes on beside its successor', async () => {
      const { machines } = await snapshotOf('shop');
      const leaving = machines.filter(({ departure }) => departure.state !== 'InService');
      // Up to release 0.5, a requested replacement was stored as a repair.
      const reason = release <= '0.5' ? 'Repair' : 'Replacement';
      expect(leaving).toMatchObject([
        { role: 'worker', departure: { state: 'Draining', reason }, drain: { left: ['default/db'] } },
      ]);
      expect(machines).toHaveLength(3);
      const open = await prisma.operation.findMany({ where: { kind: 'remediate', state: 'Running' } });
      expect(open).toMatchObject(release <= '0.5' ? [] : [{ machineId: leaving[0]?.requestId }]);
    });

    test("shows operators neither the tenant's reason for a pause nor its budget", async () => {
      for (const url of [
        'stuck',
        'fleet/clusters',
        'tenants/demo/clusters/wiki/explain',
        'tenants/demo/clusters/shop/explain',
      ]) {
        expect(JSON.stringify(await asOperator(url))).not.toMatch(/our audit week|default\/db/);
      }
    });

    if (hasLostSite) {
      test('has the recovery of a lost site, which replaced any drain', async () => {
        // Release 0.5 did not record whether a cluster was restored.
        const label = release === '0.5' ? 'Done' : 'Restored';
        expect(await rolloutOf('lost-site')).toMatchObject({
          members: [
            { name: 'demo/lab', state: 'Skipped', label: 'Not restored' },
            { name: 'demo/mail', state: 'Done', label },
          ],
        });
        const drains = (await asOperator('fleet/upgrades')).items.filter(({ kind }: Row) => kind === 'drain');
        expect(drains).toMatchObject(release === '0.9' ? [] : [{ state: 'Aborted' }]);
      });
    }

    if (release >= '0.9') {
      test("has an audit range, and the access CA that opens a kubeconfig's certificate", async () => {
        expect(await prisma.auditEvent.count({ where: { action: 'template.export' } })).toBeGreaterThan(999);
        const accessCa = new StoredAccessCa(
          new PrismaSecretRepository(prisma, fixture.key),
          () => new Date(),
        );
        const opened = await accessCa.open(
          new X509Certificate(readFileSync(path.join(fixture.dir, 'access-shop.crt'))),
        );
        const { id } = await prisma.cluster.findFirstOrThrow({ where: { name: 'shop' } });
        expect(opened?.grant).toMatchObject({ clusterId: id });
      });
    }
  },
);

test.each([
  ['0.7', 'blog', 'Condition: TalosUpToDate=False RolledBack'],
  ['0.7', 'news', 'State: Upgrading'],
  ['0.8', 'blog', 'Condition: TalosUpToDate=False RolledBack'],
  ['0.8', 'news', 'State: Upgrading'],
  ['0.9', 'blog', 'Condition: TalosUpToDate=False RolledBack'],
  ['0.9', 'news', 'State: Upgrading'],
])('the support bundle that release %s wrote of %s replays with "%s"', (release, name, line) => {
  const text = readFileSync(path.join(openFixture(release).dir, `bundle-${name}.json`), 'utf8');
  expect(replayBundle(JSON.parse(text))?.text).toContain(line);
});
