/** Tests through the API what tenants and the platform do once a Talos upgrade is given up. The tests run in order. */
import { FleetUpgradeWorkerModule } from '../../src/app/fleet-upgrade-worker.module';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { writeUpgradeStart } from '../../src/infrastructure/prisma/upgrades/write-upgrade-start';
import { PatchUpgrades } from '../../src/modules/maintenance/patch-upgrades';
import { UpgradeResets } from '../../src/modules/maintenance/upgrade-resets';
import type { Answered } from '../support/api';
import { ClusterFixture, LIMIT_MS } from '../support/cluster-fixture';
import { eventually } from '../support/reconcile-fixture';
import { serve, type ServedFixture } from '../support/served-fixture';

type Body = Answered['body'];

jest.setTimeout(2 * LIMIT_MS);

const OLD = '1.13.8';
const NEW = '1.13.9';
const NAMES = ['shop', 'blog'] as const;
const reason = 'a test';

let world: ClusterFixture;
let api: ServedFixture;
const ids = new Map<string, string>();
const idOf = (name: string): string => ids.get(name) ?? '';

/** Each value of `ttl` is another patch of the API server. */
const template = (name: string, talos: string, ttl = '1h'): object => ({
  template: `kind: Cluster
name: ${name}
kubernetes: { version: v1.35.4 }
talos: { version: v${talos} }
patches: [{ name: events, inline: { cluster: { apiServer: { extraArgs: { event-ttl: ${ttl} } } } } }]
---
kind: ControlPlane
managed: { enabled: true, size: xs }
`,
});
const sync = (name: string, talos: string, ttl?: string): Promise<Body> =>
  api.tenant('POST', 'templates:sync', template(name, talos, ttl));
const preview = (name: string, talos: string, ttl?: string): Promise<Body> =>
  api.tenant('POST', 'templates:preview', template(name, talos, ttl));
const act = (name: string, action: string, body?: object): Promise<Body> =>
  api.tenant('POST', `clusters/${name}${action}`, body);

const rows = async (text: string, ...values: unknown[]): Promise<Body[]> =>
  (await world.sql.query(text, values)).rows;
const clusterOf = async (name: string): Promise<Body> =>
  (await rows('SELECT * FROM clusters WHERE name = $1', name))[0];
const machineOf = (name: string): ReturnType<ClusterFixture['cloud']['list']>[number] =>
  world.cloud.list('lab').find(({ hostname }) => hostname.startsWith(name))!;
const ttlOf = (name: string): string | undefined =>
  world.cloud.files.readConfig(machineOf(name).ref)?.match(/event-ttl: (\w+)/)?.[1];
const codesOf = (found: Body[]): string[] => found.map(({ code }) => code);
const linesOf = ({ consequences }: Body): string[] => consequences.map(({ what }: Body) => what);

const until = (name: string, what: string, isSo: (cluster: Body) => boolean): Promise<unknown> =>
  eventually(what, async () => isSo(await clusterOf(name)), LIMIT_MS).catch(async (error: unknown) => {
    throw new Error(`${String(error)}: ${await world.explain(idOf(name))}`);
  });
const untilReason = (name: string, type: string, wanted: string): Promise<unknown> =>
  until(
    name,
    `${type} is ${wanted}`,
    (cluster) =>
      cluster.observed_generation === cluster.generation &&
      cluster.conditions.some((one: Body) => one.type === type && one.reason === wanted),
  );

/** No step runs until `work` has ended. */
async function whilePaused<T>(name: string, work: () => Promise<T>): Promise<T> {
  await act(name, ':pause', { reason });
  const result = await work();
  await act(name, ':resume');
  return result;
}

/** Leaves a patch pending as release 0.8.0 did, which had no mark for a halt or an abort. */
const patchAsEarlierRelease = (name: string, ttl: string): Promise<void> =>
  whilePaused(name, async () => {
    await sync(name, NEW, ttl);
    await rows(
      `UPDATE clusters SET takes_back_since = NULL, upgrade_hold = upgrade_hold - 'allowsReboots' WHERE name = $1`,
      name,
    );
  });

beforeAll(async () => {
  world = await ClusterFixture.start({ UPGRADE_BY_REPLACEMENT: 'false' });
  api = await serve(world);
  await Promise.all(
    NAMES.map(async (name) => {
      expect(await api.finish(await sync(name, OLD))).toMatchObject({ state: 'Succeeded' });
      ids.set(name, (await clusterOf(name)).id);
      await until(name, 'a backup', ({ backup }) => backup?.newest !== undefined);
    }),
  );
});
afterAll(async () => {
  await api.close();
  await world.stop();
});

describe("a tenant's upgrade", () => {
  test('after a halt, a sync applies its patch, and says that the upgrade stays given up', async () => {
    await world.cloud.setFault(machineOf('shop').ref, { kind: 'roll-back' });
    expect(await api.finish(await sync('shop', NEW))).toMatchObject({ error: { code: 'ROLLED_BACK' } });
    await world.cloud.setFault(machineOf('shop').ref, { kind: 'none' });
    const plan = await act('shop', '/upgrade:plan', { kubernetesVersion: '1.35.5' });
    expect(plan.machines).toMatchObject([{ action: 'restart-components' }]);

    const synced = await sync('shop', NEW, '2h');

    expect(synced.halts).toEqual([]);
    expect(codesOf(synced.warnings)).toContain('CHANGE_HALTED');
    expect(await api.finish(synced)).toMatchObject({
      state: 'Succeeded',
      message: expect.stringContaining(`the upgrade to Talos ${NEW} has stopped`),
    });
    expect([ttlOf('shop'), machineOf('shop').talosVersion]).toEqual(['2h', OLD]);
  });

  test('a halt of release 0.8.0 holds a patch until the same template is synced', async () => {
    await patchAsEarlierRelease('shop', '3h');
    await untilReason('shop', 'ConfigUpToDate', 'RolledBack');
    expect(ttlOf('shop')).toBe('2h');

    expect(await sync('shop', NEW, '3h')).toMatchObject({ unchanged: true });

    await untilReason('shop', 'ConfigUpToDate', 'AllApplied');
    expect([ttlOf('shop'), machineOf('shop').talosVersion]).toEqual(['3h', OLD]);
  });

  test('after a withdrawal, a retry is refused and the CAs are rotated', async () => {
    await api.operator('POST', `releases/${NEW}:withdraw`, { reason, use: OLD });
    await untilReason('shop', 'TalosUpToDate', 'Withdrawn');
    expect(await world.events(idOf('shop'), 'Withdrawn')).toHaveLength(1);
    expect(await act('shop', '/upgrade:retry')).toMatchObject({ code: 'TALOS_WITHDRAWN' });
    expect(await api.finish(await act('shop', ':rotate-ca', { reason }))).toMatchObject({
      state: 'Succeeded',
    });
  });

  test('the return to the running release is offered, and changes no machine', async () => {
    const { talosReturn } = await api.tenant('GET', 'clusters/shop/upgrades');
    expect(talosReturn).toMatchObject({ version: OLD, allowed: true });
    const shown = await preview('shop', OLD, '3h');
    expect(linesOf(shown)).toEqual([expect.stringContaining('no machine changes')]);
    expect(shown).toMatchObject({ effects: [], groups: [{ action: 'none', diff: '' }] });
    expect(await act('shop', '/upgrade:plan', { talosVersion: OLD })).toMatchObject({
      operations: ['update'],
    });
    const disruptions = await world.disruptions(idOf('shop'));

    expect(await api.finish(await sync('shop', OLD, '3h'))).toMatchObject({ state: 'Succeeded' });

    expect(await world.disruptions(idOf('shop'))).toEqual(disruptions);
    expect(await world.events(idOf('shop'), 'TalosUpToDate')).toEqual([]);
    await api.operator('POST', `releases/${NEW}:restore`);
  });

  test('a return either sees an upgrade that starts at the same time, or stops it', async () => {
    const prisma = api.app.get(SystemPrisma);
    const [machine] = await rows('SELECT id, facts FROM machines WHERE cluster_id = $1', idOf('shop'));
    const upgrade = {
      kind: 'upgrade',
      target: NEW,
      bootId: machine.facts.bootId,
      sentAt: new Date(),
    } as const;
    const isBlocked = `SELECT FROM pg_stat_activity WHERE datname = current_database()
                       AND wait_event_type = 'Lock' AND query LIKE 'SELECT id FROM clusters WHERE name%'`;
    await whilePaused('shop', async () => {
      await sync('shop', NEW, '3h');
      const planned = await clusterOf('shop');
      const [late] = await prisma.$transaction(
        async (tx) => {
          await writeUpgradeStart(tx, planned, machine.id, upgrade);
          const waiting = sync('shop', OLD, '3h');
          await eventually('the sync waits', async () => (await rows(isBlocked)).length > 0, LIMIT_MS);
          return [waiting];
        },
        { timeout: LIMIT_MS },
      );
      expect(codesOf((await late).errors)).toEqual(['DOWNGRADE_REFUSED']);

      await rows('UPDATE machines SET upgrade = NULL WHERE id = $1', machine.id);
      expect(await sync('shop', OLD, '3h')).toMatchObject({ kind: 'update' });
      await expect(
        prisma.$transaction((tx) => writeUpgradeStart(tx, planned, machine.id, upgrade)),
      ).rejects.toMatchObject({ code: 'SPEC_CHANGED' });
    });
  });

  test('a return from a minor upgrade that no machine got needs no consent, although its etcd is older', async () => {
    await whilePaused('shop', async () => {
      const started = await api.tenant('POST', 'templates:sync?accept=minor', template('shop', '1.14', '3h'));
      expect(started).toMatchObject({ kind: 'upgrade' });
      expect(await sync('shop', '1.13', '3h')).toMatchObject({ kind: 'update' });
      expect((await clusterOf('shop')).spec.talosVersion).toBe(OLD);
      await sync('shop', OLD, '3h');
    });
  });

  test('after an abort, a sync applies its patch', async () => {
    const started = await whilePaused('shop', async () => {
      const operation = await sync('shop', NEW, '3h');
      await act('shop', '/upgrade:abort', { reason });
      return operation;
    });
    expect(await api.finish(started)).toMatchObject({ error: { code: 'UPGRADE_ABORTED' } });
    expect(await api.finish(await sync('shop', NEW, '4h'))).toMatchObject({ state: 'Succeeded' });
    expect([ttlOf('shop'), machineOf('shop').talosVersion]).toEqual(['4h', OLD]);
  });

  test.each([
    ['abort', '5h', OLD, { reason }],
    ['retry', '6h', NEW, {}],
  ])('an abort of release 0.8.0 holds a patch until the next %s', async (verb, ttl, version, body) => {
    await patchAsEarlierRelease('shop', ttl);
    await untilReason('shop', 'ConfigUpToDate', 'Aborted');
    expect(ttlOf('shop')).not.toBe(ttl);

    await act('shop', `/upgrade:${verb}`, body);

    await untilReason('shop', 'ConfigUpToDate', 'AllApplied');
    expect([ttlOf('shop'), machineOf('shop').talosVersion]).toEqual([ttl, version]);
  });

  test('a release that works is downgraded neither by a tenant nor by an operator', async () => {
    await untilReason('shop', 'TalosUpToDate', 'AllAtVersion');
    const synced = await sync('shop', OLD, '6h');
    const started = await act('shop', '/upgrade:start', { talosVersion: OLD });
    expect(codesOf([...synced.errors, ...started.errors])).toEqual([
      'DOWNGRADE_REFUSED',
      'DOWNGRADE_REFUSED',
    ]);
    expect(await api.tenant('GET', 'clusters/shop/upgrades')).not.toHaveProperty('talosReturn');
    const fleet = await api.operator('POST', 'fleet/upgrades', { talosVersion: OLD, reason });
    expect(fleet).toMatchObject({ code: 'FLEET_UPGRADE_EMPTY' });
  });
});

describe("the platform's upgrade", () => {
  const CRASHING = '1.13.10';
  const membersOf = async (id: string): Promise<Body[]> =>
    (await api.operator('GET', `fleet/upgrades/${id}/clusters`)).items;

  test('an automatic patch that halts is set back, fails no sync, and is not planned again', async () => {
    await api.finish(await sync('blog', '1.13'));
    const patches = api.app.get(PatchUpgrades);
    const resets = api.app.get(UpgradeResets);
    await patches.plan(new Date());
    await world.cloud.setFault(machineOf('blog').ref, { kind: 'roll-back' });
    await act('blog', '/maintenance:start');
    await untilReason('blog', 'TalosUpToDate', 'RolledBack');
    await until(
      'blog',
      'the failure is recorded',
      (cluster) => cluster.failed_changes?.release !== undefined,
    );
    await world.cloud.setFault(machineOf('blog').ref, { kind: 'none' });
    const failed = (await clusterOf('blog')).spec.talosVersion;
    expect((await sync('blog', '1.13')).halts).toMatchObject([{ requester: 'platform' }]);

    const own = await whilePaused('blog', async () => {
      await resets.run();
      expect((await clusterOf('blog')).spec.talosVersion).toBe(failed);
      const operation = await sync('blog', '1.13', '2h');
      await untilReason('blog', 'TalosUpToDate', 'RolledBack');
      return operation;
    });
    const isSetBack = async (): Promise<boolean> => {
      await resets.run();
      return (await clusterOf('blog')).spec.talosVersion === OLD;
    };
    await eventually('the template is set back', isSetBack, LIMIT_MS);

    expect(await clusterOf('blog')).toMatchObject({
      spec: { follows: ['talosVersion'] },
      failed_changes: { release: { talosVersion: failed } },
    });
    expect(await api.finish(own)).toMatchObject({ state: 'Succeeded' });
    expect(await sync('blog', '1.13', '2h')).toMatchObject({ unchanged: true, halts: [] });
    expect(await world.events(idOf('blog'), 'UpgradeTakenBack')).toEqual([expect.stringContaining(failed)]);
    const { items: audited } = await api.tenant('GET', 'audit?action=cluster.update');
    expect(audited).toContainEqual(expect.objectContaining({ actor: 'platform:automatic' }));

    // The rollout's first look at the cluster comes after the reset.
    await world.restartWorker(undefined, FleetUpgradeWorkerModule);
    const [{ id }] = await rows('SELECT id FROM fleet_upgrades');
    const halted = `SELECT FROM fleet_upgrades WHERE state = 'Halted'`;
    await eventually('the rollout halts', async () => (await rows(halted)).length > 0, LIMIT_MS);
    expect(await membersOf(id)).toMatchObject([
      { state: 'Failed', message: expect.stringContaining('booted its previous image') },
    ]);
    await api.operator('POST', `fleet/upgrades/${id}:resume`);
    const open = 'SELECT FROM fleet_upgrades WHERE ended_at IS NULL';
    await eventually('the rollout ends', async () => (await rows(open)).length === 0, LIMIT_MS);
    await patches.plan(new Date());
    expect(await rows(open)).toEqual([]);
  });

  test('a release whose leading controller manager crashes halts the first stage, and its canary serves again', async () => {
    await api.finish(await sync('blog', OLD, '2h'));
    world.cloud.brokenReleases.set(CRASHING, 'leader-crash');
    const run = await api.operator('POST', 'fleet/upgrades', {
      talosVersion: CRASHING,
      reason,
      stages: ['1'],
    });
    const [canary = '', next = ''] = (await membersOf(run.id)).map(({ name }) =>
      String(name).replace('acme/', ''),
    );
    const version = machineOf(canary).talosVersion;
    const ttl = ttlOf(canary);
    await until(canary, 'the upgrade starts', ({ spec }) => spec.talosVersion === CRASHING);
    const unchanged = await sync(canary, version, ttl);

    await until(canary, 'the template is set back', ({ spec }) => spec.talosVersion === version);

    await untilReason(canary, 'TalosUpToDate', 'AllAtVersion');
    expect(await api.finish(unchanged)).toMatchObject({ state: 'Succeeded' });
    expect([await world.state(idOf(canary)), machineOf(canary).talosVersion]).toEqual(['Ready', version]);
    expect(await world.events(idOf(canary), 'TalosRolledBack')).toHaveLength(1);
    expect(await api.operator('GET', `fleet/upgrades/${run.id}`)).toMatchObject({ state: 'Halted' });
    expect(await membersOf(run.id)).toMatchObject([{ state: 'Failed' }, { state: 'Waiting' }]);
    expect((await clusterOf(next)).spec.talosVersion).not.toBe(CRASHING);
    const stale = await sync(canary, version, ttl);
    const updated = await sync(canary, CRASHING, ttl);
    expect([stale.unchanged, updated.unchanged]).toEqual([true, true]);
    expect(codesOf(stale.warnings)).not.toContain('UPGRADED_BY_PLATFORM');
    expect(codesOf(updated.warnings)).toContain('UPGRADED_BY_PLATFORM');
  });
});
