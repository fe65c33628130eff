/** Tests scheduled backups, and restoring a cluster from them after its machine is lost. */
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { ClusterFixture } from '../support/cluster-fixture';
import { until } from '../support/simulated-cloud';

const HOURLY = 3600;
let world: ClusterFixture;
beforeAll(async () => {
  world = await ClusterFixture.start();
});
afterAll(() => world.stop());

/** Flips one bit of a stored backup. */
function spoil(clusterId: string, backup: string): void {
  const file = path.join(world.env['BACKUP_DIR'] ?? '', clusterId, backup);
  const stored = readFileSync(file);
  stored[stored.length >> 1] = (stored[stored.length >> 1] ?? 0) ^ 1;
  writeFileSync(file, stored);
}

const ready = async (id: string): Promise<void> => {
  await until('Ready', async () => (await world.state(id)) === 'Ready', 60_000).catch(
    async (error: unknown) => {
      throw new Error(`${String(error)}: ${await world.explain(id)}`);
    },
  );
};

test('a lost one-machine control plane is rebuilt from its newest intact backup', async () => {
  const id = await world.create('alone', 'xs', 1, HOURLY);
  await ready(id);
  const [first = ''] = await world.machines(id);
  await world.cloud.memberOf(first).store.put('/kept', 'before the backup');
  await until(
    'the first backup',
    async () => (await world.sql.query('SELECT 1 FROM backup_schedules')).rowCount,
  );
  const good = await world.backUp(id);
  await world.cloud.memberOf(first).store.put('/lost', 'after it');
  const newer = [await world.backUp(id)];
  newer.forEach((backup) => spoil(id, backup));

  // A restore that a user requests verifies the backup before anything is wiped.
  await world.restore(id, newer[0] ?? '');
  expect(await until('its refusal', async () => (await world.events(id, 'RestoreRefused'))[0])).toMatch(
    /cannot be restored: the stored file was modified or truncated; nothing was changed$/,
  );
  expect(await world.machines(id)).toEqual([first]);
  expect(await world.cloud.memberOf(first).store.get('/lost')).toBeDefined();
  newer.push(await world.backUp(id));
  spoil(id, newer[1] ?? '');

  await world.lose(id, first);
  await until('another machine', async () => {
    const [next] = await world.machines(id);
    return next !== undefined && next !== first;
  });
  await ready(id);
  const [second = ''] = await world.machines(id);
  const { store } = world.cloud.memberOf(second);
  expect(await store.get('/kept')).toMatchObject({ value: 'before the backup' });
  expect(await store.get('/lost')).toBeUndefined();
  const told = await until('the loss is told', async () => (await world.events(id, 'Restored'))[0]);
  expect((await world.backups(id)).filter(({ broken }) => broken !== null).map((b) => b.id)).toEqual(
    newer.reverse(),
  );
  expect(await world.events(id, 'BackupBroken')).toEqual(
    expect.arrayContaining([
      expect.stringMatching(/nothing was changed$/),
      expect.stringMatching(/using the one from .* instead$/),
    ]),
  );
  expect((await world.backups(id)).some((b) => b.id === good)).toBe(true);
  expect(told).toMatch(/^etcd was restored to the backup from .*; writes from then until .* are lost$/);
});

test('a restore can be undone, reports the whole loss, and no rebuild brings back what it removed', async () => {
  const id = await world.create('migrated', 'xs', 1, HOURLY);
  await ready(id);
  const [first = ''] = await world.machines(id);
  await until('a schedule', async () => (await world.backups(id)).length > 0);
  const good = await world.backUp(id);
  await world.cloud.memberOf(first).store.put('/bad-migration', 'x');
  await world.backUp(id);
  // The backup after the restore is never due, as if the machine were lost before it. The one before the wipe is.
  await world.sql.query(`
    CREATE FUNCTION postpone() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
      IF EXISTS (SELECT FROM etcd_backups WHERE cluster_id = NEW.cluster_id AND reason = 'restore') THEN
        NEW.due_at = now() + interval '1 hour';
      END IF;
      RETURN NEW;
    END $$;
    CREATE TRIGGER postpone BEFORE UPDATE ON backup_schedules FOR EACH ROW
    WHEN (NEW.cluster_id = '${id}' AND NEW.reason = 'schedule') EXECUTE FUNCTION postpone()`);
  // The event gives whole seconds, so the wipe must come over a second after the restore begins.
  await world.sql.query(`
    CREATE FUNCTION linger() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN PERFORM pg_sleep(1.1); RETURN NEW; END $$;
    CREATE TRIGGER linger BEFORE UPDATE ON clusters FOR EACH ROW
    WHEN (NEW.id = '${id}' AND NEW.restore ? 'begunAt' AND NOT OLD.restore ? 'begunAt') EXECUTE FUNCTION linger()`);

  await world.restore(id, good);
  const restored = await until('Restored', async () => (await world.events(id, 'Restored'))[0], 120_000);
  const [undo] = await world.backups(id);
  expect(undo).toMatchObject({ reason: 'restore' });
  expect(await world.events(id, 'Restoring')).toContainEqual(
    expect.stringContaining(`restore backup ${undo?.id}`),
  );
  const { rows } = await world.sql.query<{ wiped: Date; asked: string }>(
    `SELECT (SELECT max(finished_at) FROM step_journal WHERE cluster_id = c.id AND type = 'ResetMachine') AS wiped,
            backup ->> 'askedAt' AS asked FROM clusters c WHERE id = $1`,
    [id],
  );
  const wiped = rows[0]?.wiped.getTime() ?? NaN;
  expect(Date.parse(/until (\S+) are lost/.exec(restored)?.[1] ?? '')).toBeGreaterThanOrEqual(
    wiped - (wiped % 1000),
  );
  expect(Date.parse(rows[0]?.asked ?? '')).toBeGreaterThan(wiped);

  await ready(id);
  await world.lose(id, first);
  await until('another machine', async () => ![undefined, first].includes((await world.machines(id))[0]));
  await ready(id);
  const [second = ''] = await world.machines(id);
  expect(await world.cloud.memberOf(second).store.get('/bad-migration')).toBeUndefined();
}, 300_000);

test('the newest backup is restored after a store outage', async () => {
  const id = await world.create('patient', 'xs', 1, HOURLY);
  await ready(id);
  const [first = ''] = await world.machines(id);
  await until('a schedule', async () => (await world.backups(id)).length > 0);
  await world.backUp(id);
  await world.cloud.memberOf(first).store.put('/kept', 'before the newest backup');
  await world.backUp(id);
  const folder = path.join(world.env['BACKUP_DIR'] ?? '', id);
  renameSync(folder, `${folder}-away`);

  await world.lose(id, first);
  const tried = `SELECT 1 FROM step_journal WHERE cluster_id = $1 AND type = 'Recover' AND finished_at IS NOT NULL`;
  await until(
    'several attempts',
    async () => ((await world.sql.query(tried, [id])).rowCount ?? 0) > 3,
    60_000,
  );
  renameSync(`${folder}-away`, folder);
  await world.hint(id);
  await ready(id);
  const [second = ''] = await world.machines(id);
  expect(await world.cloud.memberOf(second).store.get('/kept')).toBeDefined();
});

test('a restore deletes stale Nodes, re-registers newer workers and reapplies manifests', async () => {
  const id = await world.create('shrunk', 'xs', 1, HOURLY);
  await ready(id);
  const [machine = ''] = await world.machines(id);
  const { store } = world.cloud.memberOf(machine);
  const item = await store.get(`/registry/nodes/${machine}`);
  const own = JSON.parse(item?.value ?? '{}') as { metadata: object };
  const left = 'shrunk-cp-0123456789ab';
  const theirs = 'virtual-kubelet';
  for (const name of [left, theirs]) {
    await store.put(
      `/registry/nodes/${name}`,
      JSON.stringify({ ...own, metadata: { ...own.metadata, name } }),
    );
  }
  await until('a schedule', async () => (await world.backups(id)).length > 0);
  const backup = await world.backUp(id);
  const manifest = 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: once, namespace: default}\n';
  await world.sql.query(`UPDATE clusters SET spec = jsonb_set(spec, '{manifests}', $2) WHERE id = $1`, [
    id,
    JSON.stringify([{ name: 'once', mode: 'one-time', content: manifest }]),
  ]);
  await world.addWorker(id, 'late');
  await world.hint(id);
  const isApplied = async (): Promise<boolean> => {
    const list = await world.kubernetes(id, '/api/v1/namespaces/default/configmaps').catch(() => undefined);
    return ((list?.['items'] ?? []) as unknown[]).length === 1;
  };
  await until('a manifest that the backup does not know', isApplied);
  const nodes = async (): Promise<string[]> => {
    const list = await world.kubernetes(id, '/api/v1/nodes').catch(() => undefined);
    const items = (list?.['items'] ?? []) as { metadata: { name: string } }[];
    return items.map(({ metadata }) => metadata.name).sort();
  };
  const late = await until('a worker that the backup does not know', async () =>
    (await nodes()).find((name) => name.startsWith('shrunk-late')),
  );
  const registered = `SELECT FROM machines WHERE hostname = $1 AND history ? 'registeredKubelet'`;
  await until(
    'a probe has seen its Node',
    async () => {
      await world.hint(id);
      return (await world.sql.query(registered, [late])).rowCount === 1;
    },
    60_000,
  );
  await world.restore(id, backup);
  await until('Restored', async () => (await world.events(id, 'Restored'))[0], 120_000);
  await until('the worker is a Node again', async () => (await nodes()).includes(late), 120_000);
  await until('the manifest is applied again', isApplied);
  expect(await nodes()).toEqual([machine, late, theirs].sort());
  expect(await world.events(id, 'RegisteringNode')).toEqual([expect.stringContaining(late)]);
}, 300_000);

test('a cluster that loses all three machines is reported as lost, and a restore recovers it', async () => {
  const id = await world.create('three', 'm', 3, HOURLY);
  await ready(id);
  const machines = await world.machines(id);
  await world.cloud.memberOf(machines[0] ?? '').store.put('/kept', 'before the backup');
  await until(
    'a schedule',
    async () =>
      (await world.sql.query('SELECT 1 FROM backup_schedules WHERE cluster_id = $1', [id])).rowCount,
  );
  const backup = await world.backUp(id);
  for (const hostname of machines) {
    await world.lose(id, hostname);
  }

  await until('it is known to be lost', async () =>
    (await world.explain(id)).includes('etcd members are lost'),
  );
  await world.restore(id, backup);
  await until('other machines', async () => {
    const now = await world.machines(id);
    return now.length === 3 && !now.some((name) => machines.includes(name));
  });
  await ready(id);
  const [one = ''] = await world.machines(id);
  expect(await world.cloud.memberOf(one).store.get('/kept')).toMatchObject({ value: 'before the backup' });
});

test('a new cluster restores the final backup of a deleted one, without its old Nodes', async () => {
  const id = await world.create('old', 'xs', 1, HOURLY);
  await ready(id);
  const [old = ''] = await world.machines(id);
  await until('the first backup', async () => (await world.backups(id)).length > 0);
  await world.cloud.memberOf(old).store.put('/kept', 'right before the end');
  await world.delete(id);
  await until('all cluster resources are removed', async () => (await world.state(id)) === undefined, 60_000);
  const [last] = await world.backups(id);
  expect(last).toMatchObject({ reason: 'deletion' });

  const next = await world.create('new', 'xs', 1, HOURLY, last?.id);
  await ready(next);
  const [machine = ''] = await world.machines(next);
  expect(await world.cloud.memberOf(machine).store.get('/kept')).toMatchObject({
    value: 'right before the end',
  });
  await until('the Nodes of the old one are gone', async () => {
    const nodes = await world.kubernetes(next, '/api/v1/nodes');
    const names = (nodes?.['items'] as { metadata: { name: string } }[]).map(({ metadata }) => metadata.name);
    return names.join() === machine;
  });
});
