/**
 * Restores the platform's database from a backup taken before later changes. Running clusters are untouched, all old
 * leases are invalid, and clusters resume only when an operator releases them.
 */
import { Command } from 'commander';
import { rmSync } from 'node:fs';
import path from 'node:path';
import { Client } from 'pg';
import { declarePlatform } from '../../src/app/admin/platform-commands';
import { ClusterFixture } from '../support/cluster-fixture';
import { until } from '../support/simulated-cloud';

const HOURLY = 3600;
let world: ClusterFixture;
beforeAll(async () => {
  world = await ClusterFixture.start();
});
afterAll(() => world.stop());

async function admin(...args: string[]): Promise<string[]> {
  const lines: string[] = [];
  const program = new Command().exitOverride();
  declarePlatform(program, world.env, (line) => lines.push(line));
  await program.parseAsync(['platform', ...args], { from: 'user' });
  return lines;
}
const ready = (id: string): Promise<unknown> =>
  until('Ready', async () => (await world.state(id)) === 'Ready', 60_000);
const count = async (text: string): Promise<number> =>
  Number((await world.sql.query<{ n: string }>(`SELECT count(*) AS n FROM ${text}`)).rows[0]?.n);

const stepsSince = (cluster: string): string =>
  `step_journal WHERE cluster_id = '${cluster}' AND started_at > (SELECT (recovery ->> 'at')::timestamptz FROM clusters WHERE id = '${cluster}')`;
const lookedAt = (): Promise<string[]> =>
  until('all were looked at since', async () => {
    const found = await admin('clusters');
    return found.some((line) => /not been probed|does not respond/.test(line)) ? undefined : found;
  });

/** Counts the rows of every table, across all tenants. */
async function rowsOfAll(url: string): Promise<Record<string, number>> {
  const client = new Client(url);
  await client.connect();
  const { rows } = await client.query<{ name: string }>(
    `SELECT relname AS name FROM pg_class WHERE relnamespace = 'public'::regnamespace AND relkind = 'r'
       AND relname NOT IN ('outbox', '_prisma_migrations')`,
  );
  const counts: Record<string, number> = {};
  for (const { name } of rows) {
    const found = await client.query<{ n: number }>(`SELECT count(*)::int AS n FROM ${name}`);
    counts[name] = found.rows[0]?.n ?? 0;
  }
  await client.end();
  return counts;
}

test('a platform restored from an old backup holds every cluster until it is released, and loses no machine', async () => {
  const calm = await world.create('calm', 'xs', 1);
  const alone = await world.create('alone', 'xs', 1, HOURLY);
  await ready(calm);
  await ready(alone);
  await until('a backup', async () => (await world.backups(alone)).length > 0);
  const before = await rowsOfAll(world.env['DATABASE_OWNER_URL'] ?? '');
  const [id = ''] = await admin('backup');
  expect((await admin('backups')).join()).toContain(id);

  // After the backup, the only machine is replaced and another machine is added.
  const [lost = ''] = await world.machines(alone);
  await world.lose(alone, lost);
  await until('another machine', async () => ![undefined, lost].includes((await world.machines(alone))[0]));
  const orphan = 'orphan';
  await world.cloud.put(orphan, { talosVersion: '1.13.9' });
  await ready(alone);
  const [replacement = ''] = await world.machines(alone);
  await world.cloud.memberOf(replacement).store.put('/kept', 'since the backup');
  const machines = world.cloud.list().map(({ machineId }) => machineId);
  const fences = await world.sql.query<{ key: string; fence: string }>(
    'SELECT key, fence FROM reconcile_keys',
  );

  await world.replacePlatform(async (env) => {
    await admin('restore', id);
    const restored = await rowsOfAll(env['DATABASE_OWNER_URL'] ?? '');
    // The rows were counted just before the backup, and reconciles keep writing their journal and events.
    expect({ ...restored, step_journal: 0, events: 0 }).toEqual({
      ...before,
      step_journal: 0,
      events: 0,
      // Metrics history is not backed up.
      cluster_monitors: 0,
      cluster_samples: 0,
    });
  });
  await world.takeInventory();
  expect(await lookedAt()).toEqual([
    expect.stringMatching(/^DIFFERS {2}acme\/alone: .*the provider has no machine/),
    expect.stringMatching(/^agrees {3}acme\/calm: /),
    ...[orphan, replacement]
      .sort()
      .map((name) => expect.stringContaining(`${name}: created after the backup`)),
    '2 clusters are on hold.',
  ]);
  const { rows } = await world.sql.query<{ key: string; fence: string }>(
    'SELECT key, fence FROM reconcile_keys',
  );
  const grown = new Map(fences.rows.map(({ key, fence }) => [key, BigInt(fence) + 1_000_000n]));
  expect(rows.filter(({ key, fence }) => BigInt(fence) <= (grown.get(key) ?? 0n))).toEqual([]);

  expect(await admin('adopt')).toEqual(
    [`${orphan}: no matching cluster`, `${replacement}: assigned to acme/alone`].sort(),
  );
  await admin('release', '--reason', 'their machines agree');
  await until(
    'a config is sent again',
    async () => (await count(`machines WHERE config_hash = 'unknown'`)) <= 2,
  );
  expect(await admin('clusters')).toContain('1 cluster is on hold.');
  expect(await count(stepsSince(alone))).toBe(0);
  await admin('release', 'acme/alone', '--reason', 'its machine was replaced that day');
  await until(
    'its lost machine is let go',
    async () =>
      (await count(`machine_requests WHERE cluster_id = '${alone}' AND phase <> 'Deprovisioned'`)) === 1,
  );
  await ready(alone);
  await ready(calm);

  expect(world.cloud.list().map(({ machineId }) => machineId)).toEqual(machines);
  expect(await world.cloud.memberOf(replacement).store.get('/kept')).toMatchObject({
    value: 'since the backup',
  });
});

test.each([
  [
    'into a database with tenants',
    async () => undefined,
    /^the database already has tenants|^Quorate processes/,
  ],
  [
    'from a store without a backup',
    async () => rmSync(path.join(world.env['BACKUP_DIR'] ?? '', 'platform'), { recursive: true }),
    /platform backup not found/,
  ],
])('a restore %s is refused', async (_, prepare, message) => {
  await prepare();
  await expect(admin('restore')).rejects.toThrow(message);
});
