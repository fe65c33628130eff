/** Tests a one-machine control plane's Talos patch release by a new machine, on real etcd. */
import type { Type } from '@nestjs/common';
import { FleetUpgradeWorkerModule } from '../../src/app/fleet-upgrade-worker.module';
import { newId } from '../../src/platform/ids';
import { ClusterFixture, LIMIT_MS } from '../support/cluster-fixture';
import { eventually } from '../support/reconcile-fixture';

let world: ClusterFixture;
beforeAll(async () => {
  world = await ClusterFixture.start({}, 'real');
  world.cloud.brokenReleases
    .set(CRASHING, 'crash')
    .set(OVERLOADING, 'out-of-memory')
    .set(CRASHING_LEADER, 'leader-crash');
}, LIMIT_MS);
afterAll(() => world.stop(), LIMIT_MS);

const OLD = { talosVersion: '1.13.8', kubernetesVersion: '1.35.4' };
const NEW = '1.13.9';
/** The simulated API server does not start on these releases. */
const CRASHING = '1.13.10';
const OVERLOADING = '1.13.11';
const CRASHING_LEADER = '1.13.12';
const COREFILE = '/api/v1/namespaces/kube-system/configmaps/coredns';

const rows = async (text: string, id: string): Promise<object[]> =>
  (await world.sql.query<object>(text, [id])).rows;

const versionsOf = (id: string): Promise<object[]> =>
  rows(`SELECT hostname, facts ->> 'talosVersion' AS version FROM machines WHERE cluster_id = $1`, id);

const write = (id: string, Corefile: string): Promise<unknown> =>
  world.kubernetes(id, `${COREFILE}?fieldManager=kubectl`, { data: { Corefile } });

/** Returns the cluster's ID and its machine's hostname. */
async function create(name: string): Promise<{ id: string; old: string }> {
  const id = await world.create(name, 'xs', 1, 3600, undefined, OLD);
  await world.hideNodes(id);
  await eventually('created', async () => (await world.operation(id, 'create')) === 'Succeeded', LIMIT_MS);
  await eventually('backed up', async () => (await world.backups(id)).length > 0, LIMIT_MS);
  const [old = ''] = await world.machines(id);
  return { id, old };
}

/** Stores what an agent of the provider would report. */
async function reportRoom(gibibytes: number): Promise<void> {
  const memory = { id: 'memory', total: 2 ** 40, promised: 0, available: gibibytes * 2 ** 30 };
  await world.sql.query(
    `INSERT INTO provider_agents (id, tenant_id, provider_id, name, software_version, capacity)
     SELECT id, tenant_id, id, 'agent', '', $1 FROM providers
     ON CONFLICT (id) DO UPDATE SET capacity = EXCLUDED.capacity`,
    [{ reportedAt: new Date(), domains: [{ name: '', memory }] }],
  );
}

const settlesOnOneMachine = (id: string): Promise<unknown> =>
  eventually(
    'one machine serves',
    async () => (await versionsOf(id)).length === 1 && (await world.state(id)) === 'Ready',
    LIMIT_MS,
  );

async function startFleetUpgrade(ids: readonly string[], version: string): Promise<void> {
  await world.sql.query('DELETE FROM fleet_upgrade_clusters; DELETE FROM fleet_upgrades');
  // The fleet upgrade syncs the stored spec, which must agree with the machine set.
  await world.sql.query(
    `UPDATE clusters c SET spec = jsonb_set(spec, '{controlPlane,source}', s.source)
       FROM machine_sets s WHERE s.cluster_id = c.id AND c.id = ANY ($1)`,
    [ids],
  );
  await world.sql.query(
    `WITH run AS (
         INSERT INTO fleet_upgrades (id, tenant_id, talos_version, tenants, stages, soak_seconds, at_once, stop_after, reason, by, started_at)
         SELECT gen_random_uuid(), id, $2, '{}', '{1}', 0, 1, 1, 'patch', 'operator', now() FROM tenants WHERE kind = 'platform'
         RETURNING id, tenant_id)
       INSERT INTO fleet_upgrade_clusters (tenant_id, fleet_upgrade_id, position, cluster_id, name)
       SELECT run.tenant_id, run.id, array_position($1::uuid[], c.id), c.id, t.name || '/' || c.name
       FROM run, clusters c JOIN tenants t ON t.id = c.tenant_id WHERE c.id = ANY ($1::uuid[])`,
    [ids, version],
  );
  await world.restartWorker(undefined, FleetUpgradeWorkerModule);
}

const membersOf = (version: string): Promise<object[]> =>
  rows(
    `SELECT u.state AS run, m.state, m.message, m.tenant_failure IS TRUE AS "isTenants", c.spec ->> 'talosVersion' AS talos
       FROM fleet_upgrades u JOIN fleet_upgrade_clusters m ON m.fleet_upgrade_id = u.id JOIN clusters c ON c.id = m.cluster_id
       WHERE u.talos_version = $1 ORDER BY m.position`,
    version,
  );

const has = (what: string, text: string, id: string): Promise<unknown> =>
  eventually(what, async () => (await rows(text, id)).length > 0, LIMIT_MS).catch(async (error: unknown) => {
    throw new Error(`${String(error)}: ${await world.explain(id)}`);
  });

/** Waits until the new voter's API server is known to fail, and then lets the time limit for two voters pass. */
async function outlastSuccessor(id: string, evidence: string, ...modules: Type[]): Promise<void> {
  await has(
    'the new voter fails',
    `SELECT FROM machines WHERE cluster_id = $1 AND facts #>> '{etcd,isLearner}' = 'false'
     AND history #> '{outages,serving,confirmed}' IS NOT NULL AND ${evidence}`,
    id,
  );
  await world.restartWorker(() => world.backdate(id, 11), ...modules);
  await has(
    'the upgrade halts',
    `SELECT FROM operations WHERE cluster_id = $1 AND error ->> 'code' = 'ROLLED_BACK'`,
    id,
  );
}

test(
  'a patch release waits for spare room, and arrives on a new machine without a reboot or more usage',
  async () => {
    const { id, old } = await create('patched');
    await write(id, 'mine');
    const usage = `SELECT * FROM usage_periods WHERE cluster_id = $1`;
    const before = await rows(usage, id);
    // One more machine fits, and a repair may need that room.
    await reportRoom(3);
    await world.upgrade(id, { talosVersion: NEW }, 'upgrade');
    await eventually('no room', async () => (await world.explain(id)).includes('waiting for room'), LIMIT_MS);
    await reportRoom(64);
    await eventually(
      'upgraded',
      async () => (await world.operation(id, 'upgrade')) === 'Succeeded',
      LIMIT_MS,
    );
    await settlesOnOneMachine(id);

    expect(await versionsOf(id)).toEqual([{ hostname: expect.not.stringMatching(old), version: NEW }]);
    expect(await world.disruptions(id)).toEqual(['BeginUpgradeReplacement', 'ApplyConfig', 'LeaveEtcd']);
    expect(await world.kubernetes(id, COREFILE)).toMatchObject({ data: { Corefile: 'mine' } });
    expect(
      await rows(`SELECT spec -> 'isRepair' AS repair FROM machine_requests WHERE cluster_id = $1`, id),
    ).toEqual([{ repair: null }]);
    expect(before).toHaveLength(1);
    expect(await rows(usage, id)).toEqual(before);
  },
  3 * LIMIT_MS,
);

test(
  'a successor that dies as a voter halts the upgrade, and the writes after the last backup are recovered',
  async () => {
    const { id, old } = await create('recovered');
    // The database ignores the old machine's removal, so that both stay voters until the fault.
    await world.sql.query(`
      CREATE FUNCTION keep_member() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';
      CREATE TRIGGER keep_member BEFORE UPDATE OF deprovision_requested_at ON machine_requests
      FOR EACH ROW WHEN (OLD.name = '${old}') EXECUTE FUNCTION keep_member()`);
    await world.upgrade(id, { talosVersion: NEW }, 'upgrade');
    const serving = `SELECT 1 FROM machines WHERE cluster_id = $1 AND facts ->> 'kubernetesReady' = 'true'`;
    await eventually('both serve', async () => (await rows(serving, id)).length === 2, LIMIT_MS);
    await write(id, 'after the backup');
    await world.lose(id, (await world.machines(id)).find((hostname) => hostname !== old) ?? '');

    await eventually('restored', async () => (await world.events(id, 'Restored')).length > 0, LIMIT_MS);
    await settlesOnOneMachine(id);
    expect(await versionsOf(id)).toEqual([{ hostname: old, version: OLD.talosVersion }]);
    expect(await world.kubernetes(id, COREFILE)).toMatchObject({ data: { Corefile: 'after the backup' } });
    expect(await world.operation(id, 'upgrade')).toBe('Failed');
    // A fleet upgrade counts the failure as the platform's, because it names a managed machine.
    expect(await rows('SELECT stuck FROM clusters WHERE id = $1', id)).toMatchObject([
      { stuck: [{ name: old, waitsFor: 'RolledBack' }] },
    ]);
    expect(await world.events(id, 'RolledBack')).toEqual([expect.stringContaining('stopped answering')]);
  },
  3 * LIMIT_MS,
);

test(
  'a release whose controller manager crashes only as the leader fails on the successor, and the old machine stays',
  async () => {
    const { id, old } = await create('leading');
    await world.upgrade(id, { talosVersion: CRASHING_LEADER }, 'upgrade');
    await eventually('it fails', async () => (await world.operation(id, 'upgrade')) === 'Failed', LIMIT_MS);
    await settlesOnOneMachine(id);

    expect(await versionsOf(id)).toEqual([{ hostname: old, version: OLD.talosVersion }]);
    expect(await world.events(id, 'RolledBack')).toEqual([
      expect.stringContaining('kube-controller-manager keeps crashing'),
    ]);
  },
  3 * LIMIT_MS,
);

test(
  'a patch release with a flag that crashes the controller manager arrives, the flag is rolled back, and the upgrade fails',
  async () => {
    const { id, old } = await create('flagged');
    // A sync records the patches that have worked.
    await world.sql.query(`UPDATE clusters SET good_patches = '[]' WHERE id = $1`, [id]);
    await world.restartWorker(async () => {
      await world.patch(id, 'cluster: {controllerManager: {extraArgs: {feature-gates: NoSuchGate=true}}}');
      await world.upgrade(id, { talosVersion: NEW }, 'upgrade');
    });
    const isRolledBack = async (): Promise<boolean> =>
      (await world.explain(id)).includes('the config rollout halted');
    await eventually('the rollback is verified', isRolledBack, LIMIT_MS);
    await settlesOnOneMachine(id);

    expect(await versionsOf(id)).toEqual([{ hostname: expect.not.stringMatching(old), version: NEW }]);
    expect(await world.operation(id, 'upgrade')).toBe('Failed');
    expect(await world.explain(id)).toContain('kube-controller-manager keeps crashing');
    const [machine] = await rows('SELECT facts FROM machines WHERE cluster_id = $1', id);
    expect(machine).toMatchObject({
      facts: { ready: true, containers: { 'kube-controller-manager': { restarts: 0 } } },
    });
  },
  3 * LIMIT_MS,
);

test(
  'after a release has failed on a successor, a retry without room waits, and a rebuild gets the last working release',
  async () => {
    const { id, old } = await create('retried');
    await world.upgrade(id, { talosVersion: CRASHING }, 'upgrade');
    await outlastSuccessor(id, 'true');
    await settlesOnOneMachine(id);
    expect(await world.operation(id, 'upgrade')).toBe('Failed');

    await world.lose(id, old);
    await eventually('restored', async () => (await world.events(id, 'Restored')).length > 0, LIMIT_MS);
    await settlesOnOneMachine(id);
    const rebuilt = await versionsOf(id);
    expect(rebuilt).toEqual([{ hostname: expect.not.stringMatching(old), version: OLD.talosVersion }]);

    const disruptions = await world.disruptions(id);
    await world.backUp(id);
    await reportRoom(3);
    await world.sql.query('UPDATE clusters SET upgrade_retried_at = now() WHERE id = $1', [id]);
    await world.operate(id, 'upgrade');
    await eventually('no room', async () => (await world.explain(id)).includes('waiting for room'), LIMIT_MS);
    await world.restartWorker(() => world.backdate(id, 11));
    await has(
      'the wait is reported',
      `SELECT FROM clusters WHERE id = $1 AND stuck @> '[{"waitsFor": "NewMachine"}]'`,
      id,
    );

    expect(await versionsOf(id)).toEqual(rebuilt);
    expect(await world.disruptions(id)).toEqual([...disruptions, 'BeginUpgradeReplacement']);
    expect(await world.state(id)).not.toBe('Degraded');
    await world.delete(id);
    await reportRoom(64);
  },
  3 * LIMIT_MS,
);

test(
  'an image that does not install leaves the old machine serving, and halts a fleet upgrade before the next cluster',
  async () => {
    const [canary, next] = await Promise.all([create('canary'), create('next')]);
    const ids = [canary.id, next.id];
    const put = world.cloud.put.bind(world.cloud);
    const faulty = jest.spyOn(world.cloud, 'put').mockImplementation(async (ref, body) => {
      const created = await put(ref, body);
      await world.cloud.setFault(ref, { kind: 'fail-install' });
      return created;
    });
    await startFleetUpgrade(ids, NEW);
    const stopped = `SELECT FROM fleet_upgrades WHERE talos_version = $1 AND state <> 'Running'`;
    await eventually('the fleet upgrade stops', async () => (await rows(stopped, NEW)).length > 0, LIMIT_MS);
    await settlesOnOneMachine(canary.id);
    faulty.mockRestore();

    expect(await membersOf(NEW)).toMatchObject([
      {
        run: 'Halted',
        state: 'Failed',
        isTenants: false,
        message: expect.stringContaining('could not install'),
      },
      { state: 'Waiting', talos: OLD.talosVersion },
    ]);
    expect(await versionsOf(canary.id)).toEqual([{ hostname: canary.old, version: OLD.talosVersion }]);
    expect(await world.disruptions(canary.id)).toEqual([
      'BeginUpgradeReplacement',
      'ApplyConfig',
      'RecordFailedInstall',
    ]);
  },
  3 * LIMIT_MS,
);

test(
  "one tenant's overloaded successor halts only its cluster, whose tenant is told why, and a second tenant's halts the fleet upgrade",
  async () => {
    const [first, last] = await Promise.all([create('first'), create('last')]);
    world.tenantId = newId();
    await world.sql.query(
      `INSERT INTO tenants (id, name, display_name, kind) VALUES ($1, 'globex', 'Globex', 'tenant')`,
      [world.tenantId],
    );
    const second = await create('second');
    const fail = async (id: string): Promise<void> => {
      await outlastSuccessor(id, `history ? 'overloadedAt'`, FleetUpgradeWorkerModule);
      await has(
        'it has failed',
        `SELECT FROM fleet_upgrade_clusters WHERE cluster_id = $1 AND state = 'Failed'`,
        id,
      );
    };
    await startFleetUpgrade([first.id, second.id, last.id], OVERLOADING);

    await fail(first.id);
    expect((await membersOf(OVERLOADING))[0]).toMatchObject({ run: 'Running', isTenants: true });
    await fail(second.id);

    expect(await membersOf(OVERLOADING)).toMatchObject([
      { run: 'Halted', state: 'Failed', isTenants: true },
      { state: 'Failed', isTenants: true },
      { state: 'Waiting', talos: OLD.talosVersion },
    ]);
    await settlesOnOneMachine(first.id);
    expect(await versionsOf(first.id)).toEqual([{ hostname: first.old, version: OLD.talosVersion }]);
    const told = `SELECT FROM events WHERE cluster_id = $1 AND reason = 'UpgradeTakenBack'`;
    await has('the template is set back', told, first.id);
    expect(await world.events(first.id, 'UpgradeTakenBack')).toEqual([
      expect.stringMatching(/overload|memory/),
    ]);
  },
  3 * LIMIT_MS,
);
