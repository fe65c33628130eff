/** The steps that give up the control-plane machines of a lost site and place their successors, with the real statements. */
import assert from 'node:assert';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { readClusterRecords } from '../../src/database/statements/read-cluster-records';
import { rowsOf } from '../../src/database/statements/read-cluster-state';
import { step, type ClusterStep, type StepOf } from '../../src/domain/planner/model/cluster-step';
import { PrismaClusterStateRepository } from '../../src/infrastructure/prisma/clusters/prisma-cluster-state.repository';
import { FleetUpgradeRunRepository } from '../../src/modules/fleet-upgrades/fleet-upgrade-run.repository';
import { newId } from '../../src/platform/ids';
import { executeStep } from '../../src/reconcile/cluster/execute-step';
import { abandonMachines } from '../../src/reconcile/cluster/moves/execute-abandonment';
import { A_SPEC, later, T0 } from '../support/a-cluster';
import { createReconcileFixture, type ReconcileFixture } from '../support/reconcile-fixture';
import { stepTools } from '../support/step-tools';

const BECAUSE = 'the infrastructure of 2 control-plane machines is lost';
const EARLIER = later(-60_000);

let world: ReconcileFixture;
let prisma: SystemPrisma;

beforeAll(async () => {
  world = await createReconcileFixture();
  prisma = new SystemPrisma({ url: world.database.systemUrl, poolSize: 1 });
  world.onClose(() => prisma.$disconnect());
});
afterAll(() => world.close());

/** A cluster that an operator restores. Its machines `cp-1` to `cp-3` are at a provider that was declared lost. */
async function aLostCluster() {
  const tenantId = await world.tenant();
  const { id: clusterId, key } = await world.cluster(tenantId);
  const owner = { tenantId, clusterId };
  const successor = await prisma.provider.create({ data: { id: newId(), tenantId, name: 'new' } });
  const loss = { providerId: successor.id, to: 'new', by: 'ann', reason: 'fire', at: EARLIER.toISOString() };
  const lost = await prisma.provider.create({ data: { id: newId(), tenantId, name: 'old', loss } });
  const restore = {
    backupId: newId(),
    clusterId,
    takenAt: EARLIER.toISOString(),
    at: EARLIER.toISOString(),
    by: 'ann',
    reason: 'fire',
    formerNodes: [],
  };
  await world.sql('UPDATE clusters SET spec = $2, managed = true, restore = $3 WHERE id = $1', [
    clusterId,
    A_SPEC,
    { ...restore, onlyIfDown: true },
  ]);
  const source = { kind: 'managed', provider: 'default', size: 'm' };
  const set = { ...owner, name: 'control-planes', replicas: 3 };
  const { id: machineSetId } = await prisma.machineSet.create({
    data: { ...set, id: newId(), role: 'control-plane', sourceKind: 'managed', source },
  });
  const { id: requestSetId } = await prisma.machineRequestSet.create({
    data: { ...set, id: newId(), machineSetId, providerId: lost.id, shape: {} },
  });
  const ids = { 'cp-1': newId(), 'cp-2': newId(), 'cp-3': newId() };
  for (const [name, id] of Object.entries(ids)) {
    const placed = { ...owner, providerId: lost.id };
    await prisma.machineRequest.create({
      data: { ...placed, id, requestSetId, name, spec: {}, phase: 'Provisioned', fencingToken: 1 },
    });
    await prisma.machine.create({
      data: {
        ...placed,
        id: newId(),
        requestId: id,
        machineSetId,
        hostname: name,
        providerMachineRef: name,
        talosEndpoint: '',
        kubernetesEndpoint: '',
        history: { nodeId: `node-${name}` },
      },
    });
  }
  const acquired = await world.leases.acquire(key, 'me', 60_000);
  if (acquired.is !== 'acquired') {
    throw new Error(acquired.is);
  }
  const deletedRecords: string[] = [];
  const tools = stepTools({
    store: new PrismaClusterStateRepository(prisma, world.writes),
    discovery: { delete: async (_, nodeId) => void deletedRecords.push(nodeId) },
  });
  const ofCluster = { where: { clusterId }, orderBy: { id: 'asc' } } as const;

  return {
    clusterId,
    key,
    ids,
    loss,
    restore,
    lost,
    successor,
    deletedRecords,
    /** Reads the cluster as a reconcile does, and returns the execution of the step that it planned. */
    async plan(...requestIds: string[]): Promise<() => Promise<void>> {
      const rows = rowsOf((await readClusterRecords(prisma, clusterId))!);
      const planned = step('AbandonMachines', 'shop', BECAUSE, {
        requestIds,
        leftRunning: [],
        isRecovery: true,
      });
      assert(planned.type === 'AbandonMachines');
      return () => abandonMachines(tools, planned, rows, acquired.lease);
    },
    read: async () => rowsOf((await readClusterRecords(prisma, clusterId))!),
    async execute(planned: ClusterStep): Promise<void> {
      await executeStep(tools, planned, await this.read(), acquired.lease);
    },
    addProvider: (name: string) => prisma.provider.create({ data: { id: newId(), tenantId, name } }),
    /** Everything that the step may write. */
    async stored() {
      return {
        cluster: await prisma.cluster.findUniqueOrThrow({
          where: { id: clusterId },
          select: { restore: true, move: true, abandoned: true },
        }),
        requestSet: await prisma.machineRequestSet.findUniqueOrThrow({ where: { id: requestSetId } }),
        requests: await prisma.machineRequest.findMany({ ...ofCluster, orderBy: { name: 'asc' } }),
        machines: (await prisma.machine.findMany(ofCluster)).map(({ hostname }) => hostname).sort(),
        events: await prisma.event.findMany({ ...ofCluster, select: { reason: true, message: true } }),
      };
    },
  };
}

type LostCluster = Awaited<ReturnType<typeof aLostCluster>>;

let shop: LostCluster;
beforeEach(async () => {
  shop = await aLostCluster();
});

async function abandon(...requestIds: string[]): Promise<void> {
  const execute = await shop.plan(...requestIds);
  await execute();
}

test('the named machines are forgotten and refused, and the cluster gets its next ones at the successor', async () => {
  const before = await shop.stored();
  await abandon(shop.ids['cp-1'], shop.ids['cp-2']);
  const { cluster, requestSet, requests, machines, events } = await shop.stored();
  expect(machines).toEqual(['cp-3']);
  expect(requests.map(({ abandonedAt }) => abandonedAt)).toEqual([T0, T0, null]);
  expect(requests[2]).toEqual(before.requests[2]);
  expect(requestSet.providerId).toBe(shop.successor.id);
  expect(cluster.move).toEqual({
    ...shop.loss,
    lostProviderId: shop.lost.id,
    overridesWindow: true,
    state: 'waiting',
    since: T0.toISOString(),
  });
  expect(cluster.abandoned).toEqual({ nodeIds: expect.any(Array), times: 1 });
  expect((cluster.abandoned as { nodeIds: string[] }).nodeIds.sort()).toEqual(['node-cp-1', 'node-cp-2']);
  expect(new Set(shop.deletedRecords)).toEqual(new Set(['node-cp-1', 'node-cp-2']));
  const advice = `run: quorate cluster rotate-ca c-${shop.clusterId} --replace-signing-key --replace-discovery-identity`;
  expect(events).toEqual([
    { reason: 'KeysExposed', message: expect.stringMatching(`^${BECAUSE}.*${advice}`) },
  ]);
});

test('the restore can no longer be withdrawn once a machine is abandoned', async () => {
  await abandon(shop.ids['cp-1']);
  expect((await shop.stored()).cluster.restore).toEqual(shop.restore);
});

test('a request that an agent holds is fenced, and left to its provider to stop and keep the disk', async () => {
  await prisma.machineRequest.update({
    where: { id: shop.ids['cp-1'] },
    data: {
      phase: 'Provisioning',
      leaseHolder: newId(),
      leaseExpiresAt: later(60_000),
      nextAttemptAt: later(60_000),
      lastError: { message: 'no route' },
      powerAction: 'on',
      onlyIfStopped: true,
    },
  });
  await abandon(shop.ids['cp-1']);
  expect((await shop.stored()).requests[0]).toMatchObject({
    providerId: shop.lost.id,
    keepDisk: true,
    onlyIfStopped: false,
    deprovisionRequestedAt: T0,
    gateOpenedAt: T0,
    gateReason: 'MachineGone',
    fencingToken: 2n,
    leaseHolder: null,
    leaseExpiresAt: null,
    nextAttemptAt: null,
    lastError: null,
    powerAction: null,
  });
});

test('a request that was already being deprovisioned keeps its times', async () => {
  const times = { deprovisionRequestedAt: EARLIER, gateOpenedAt: EARLIER };
  await prisma.machineRequest.update({ where: { id: shop.ids['cp-1'] }, data: times });
  await abandon(shop.ids['cp-1']);
  expect((await shop.stored()).requests[0]).toMatchObject({ ...times, abandonedAt: T0 });
});

test.each([
  ['no agent has claimed', { phase: 'Pending', fencingToken: 0 }],
  ['is deprovisioned', { phase: 'Deprovisioned' }],
])('a request that %s is deleted, because its provider has nothing to stop', async (_, data) => {
  await prisma.machineRequest.update({ where: { id: shop.ids['cp-1'] }, data });
  await abandon(shop.ids['cp-1'], shop.ids['cp-2']);
  expect((await shop.stored()).requests.map(({ name }) => name)).toEqual(['cp-2', 'cp-3']);
});

test('a repeated step changes no record, and a later one adds to the refused machines', async () => {
  await abandon(shop.ids['cp-1']);
  const once = await shop.stored();
  await abandon(shop.ids['cp-1']);
  expect(await shop.stored()).toEqual(once);
  await abandon(shop.ids['cp-2']);
  expect((await shop.stored()).cluster.abandoned).toEqual({ nodeIds: ['node-cp-1', 'node-cp-2'], times: 2 });
});

test("a step that names another cluster's request leaves that cluster alone", async () => {
  const other = await aLostCluster();
  const before = await other.stored();
  await abandon(other.ids['cp-1']);
  expect(await other.stored()).toEqual(before);
});

test.each<[string, () => Promise<unknown>, object]>([
  [
    'the loss was withdrawn',
    () => world.sql('UPDATE providers SET loss = NULL WHERE id = $1', [shop.lost.id]),
    { kind: 'stale', message: 'the infrastructure is no longer considered lost' },
  ],
  [
    'its second machine turns out to be at a provider that is not lost',
    () =>
      prisma.machineRequest.update({
        where: { id: [shop.ids['cp-1'], shop.ids['cp-2']].sort()[1]! },
        data: { providerId: shop.successor.id },
      }),
    { kind: 'stale', message: 'the infrastructure is no longer considered lost' },
  ],
  [
    'another restore was requested',
    () =>
      world.sql('UPDATE clusters SET restore = restore || $2 WHERE id = $1', [shop.clusterId, { at: T0 }]),
    { kind: 'stale', message: 'the restore was cancelled or superseded meanwhile' },
  ],
  [
    'the restore was withdrawn',
    () => world.sql('UPDATE clusters SET restore = NULL WHERE id = $1', [shop.clusterId]),
    { kind: 'stale', message: 'the restore was cancelled or superseded meanwhile' },
  ],
  [
    'another worker took the lease',
    () =>
      world.sql(`UPDATE reconcile_keys SET owner = 'other', fence = fence + 1 WHERE key = $1`, [shop.key]),
    { name: 'FencedOut' },
  ],
])('a planned step is refused and stores nothing if %s', async (_, meanwhile, refusal) => {
  const execute = await shop.plan(shop.ids['cp-1'], shop.ids['cp-2']);
  await meanwhile();
  const before = await shop.stored();
  const outcome = await execute().catch((error: unknown) => error);
  expect(await shop.stored()).toEqual(before);
  expect(outcome).toMatchObject(refusal);
});

describe('the placement of the next machine', () => {
  const placement = async (): Promise<string> => (await shop.stored()).requestSet.providerId;
  const advance = (fields: Pick<StepOf<'AdvanceMove'>, 'state' | 'placeWith'>): Promise<void> =>
    shop.execute(step('AdvanceMove', 'shop', 'planned maintenance', fields));

  async function moveTo(name: string): Promise<string> {
    const { id } = await shop.addProvider(name);
    const move = {
      providerId: id,
      to: name,
      by: 'ann',
      reason: '',
      at: T0,
      overridesWindow: false,
      state: 'waiting',
    };
    await world.sql('UPDATE clusters SET move = $2 WHERE id = $1', [shop.clusterId, move]);
    return id;
  }

  test('follows a repeated declaration, and so does the request that the first successor has not served', async () => {
    await abandon(...Object.values(shop.ids));
    const { sets } = await shop.read();
    const { id: setId, requestSet } = sets[0]!;
    const surge = { exist: false, shareClass: false };
    await shop.execute(
      step('CreateRequests', 'shop', '', { setId, requestSetId: requestSet!.id, alive: 1, surge }),
    );
    const third = await shop.addProvider('third');
    const loss = { ...shop.loss, providerId: third.id, to: 'third', at: T0.toISOString() };
    await prisma.provider.update({ where: { id: shop.lost.id }, data: { loss } });
    expect((await shop.read()).cluster.move).toMatchObject({ to: 'new', isRedirected: true });
    const runs = new FleetUpgradeRunRepository(prisma);
    expect(await runs.placedAt(shop.lost.id)).toMatchObject([{ clusterId: shop.clusterId }]);

    await advance({ state: 'waiting', placeWith: 'successor' });
    const [stale] = (await shop.read()).requests;
    expect([await placement(), stale?.placement]).toEqual([third.id, 'former']);
    await shop.execute(step('ReissueRequest', 'shop', '', { requestId: stale!.id, setId, alive: 1 }));
    const active = (await shop.stored()).requests.filter((r) => r.deprovisionRequestedAt === null);
    expect(active.map(({ providerId }) => providerId)).toEqual([third.id]);
  });

  test('stays with a provider that an operator named after the declaration', async () => {
    const named = await moveTo('named');
    await advance({ state: 'waiting', placeWith: 'target' });
    await abandon(shop.ids['cp-1']);
    expect(await placement()).toBe(named);
  });

  test.each([
    ['returns to the former provider after a halt, also when its machines are gone', false],
    ['does not return to a former provider that is lost', true],
  ])('%s', async (_, isLost) => {
    await world.sql('UPDATE providers SET loss = NULL WHERE id = $1', [shop.lost.id]);
    await world.sql('UPDATE machine_requests SET machine_id = id WHERE cluster_id = $1', [shop.clusterId]);
    const named = await moveTo('named');
    await advance({ state: 'waiting', placeWith: 'target' });
    await world.sql('UPDATE machine_requests SET machine_id = NULL WHERE cluster_id = $1', [shop.clusterId]);
    await world.sql('UPDATE providers SET loss = $2 WHERE id = $1', [
      shop.lost.id,
      isLost ? shop.loss : null,
    ]);
    await advance({ state: 'halted', placeWith: 'former' });
    expect(await placement()).toBe(isLost ? named : shop.lost.id);
  });
});

test.each([
  ['without a wipe is refused by the discovery service', 'ResetSkipped', null, { nodeIds: ['node-cp-1'] }],
  ['after a wipe is only forgotten', 'ResetConfirmed', null, null],
  [
    'during a restore can still be found, because it may have the only etcd',
    'MachineGone',
    { begunAt: T0 },
    null,
  ],
  ['by a repair while a restore still waits is refused', 'MachineGone', {}, { nodeIds: ['node-cp-1'] }],
])('a former member that was removed %s', async (_, gateReason, restore, abandoned) => {
  const requestId = shop.ids['cp-1'];
  await prisma.machineRequest.update({
    where: { id: requestId },
    data: { phase: 'Deprovisioned', gateReason },
  });
  await prisma.machine.updateMany({ where: { requestId }, data: { removal: { leftAt: T0.toISOString() } } });
  await world.sql('UPDATE clusters SET restore = restore || $2 WHERE id = $1', [shop.clusterId, restore]);
  await shop.execute(step('ForgetRequest', 'cp-1', '', { requestId, forced: false }));
  expect((await shop.stored()).cluster.abandoned).toEqual(abandoned);
});

test('a request that never got a machine had no keys, so its tenant is not told to replace them', async () => {
  await prisma.machine.deleteMany({ where: { requestId: shop.ids['cp-1'] } });
  await abandon(shop.ids['cp-1']);
  expect((await shop.stored()).events).toEqual([{ reason: 'MachinesAbandoned', message: BECAUSE }]);
});
