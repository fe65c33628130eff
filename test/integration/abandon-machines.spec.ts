/** The step that gives up the control-plane machines of a lost site, with the real statements. */
import assert from 'node:assert';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { readClusterRecords } from '../../src/database/statements/read-cluster-records';
import { rowsOf } from '../../src/database/statements/read-cluster-state';
import { step } from '../../src/domain/planner/model/cluster-step';
import { PrismaClusterStateRepository } from '../../src/infrastructure/prisma/clusters/prisma-cluster-state.repository';
import { newId } from '../../src/platform/ids';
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
      const planned = step('AbandonMachines', 'shop', BECAUSE, { requestIds });
      assert(planned.type === 'AbandonMachines');
      return () => abandonMachines(tools, planned, rows, acquired.lease);
    },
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
  expect(cluster.move).toEqual({ ...shop.loss, overridesWindow: true, state: 'done' });
  expect(cluster.abandoned).toEqual({ nodeIds: expect.any(Array), times: 1 });
  expect((cluster.abandoned as { nodeIds: string[] }).nodeIds.sort()).toEqual(['node-cp-1', 'node-cp-2']);
  expect(new Set(shop.deletedRecords)).toEqual(new Set(['node-cp-1', 'node-cp-2']));
  expect(events).toEqual([{ reason: 'MachinesAbandoned', message: BECAUSE }]);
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
    { kind: 'stale', message: 'another restore was requested meanwhile' },
  ],
  [
    'the restore was withdrawn',
    () => world.sql('UPDATE clusters SET restore = NULL WHERE id = $1', [shop.clusterId]),
    { kind: 'stale', message: 'another restore was requested meanwhile' },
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
