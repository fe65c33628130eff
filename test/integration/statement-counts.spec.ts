/** Limits the SQL statements of hot paths, because database round trips are a busy installation's first bottleneck. */
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { PrismaClusterStateRepository } from '../../src/infrastructure/prisma/clusters/prisma-cluster-state.repository';
import { FencedOut, type Lease } from '../../src/reconcile/runtime/lease';
import { newId } from '../../src/platform/ids';
import { A_SPEC } from '../support/a-cluster';
import { createTestApi, type TestApi } from '../support/api';
import { createProviderFixture, machine, type ProviderFixture } from '../support/provider-fixture';
import { createReconcileFixture, type ReconcileFixture } from '../support/reconcile-fixture';
import { countStatements } from '../support/count-statements';
import { NOT_PROBED } from '../../src/domain/planner/model/verdict';
import { NONE_RUNNING } from '../../src/domain/versions/running-versions';
import { reportOf } from '../support/a-report';

const TEMPLATE = `kind: Cluster
name: counted
kubernetes: { version: v1.31.1 }
talos: { version: v1.8.2 }
---
kind: ControlPlane
managed: { enabled: true, size: m }
`;

describe('statements of a request', () => {
  let api: TestApi;
  let token: string;
  beforeAll(async () => {
    api = await createTestApi();
    token = await api.token('acme', 'operator');
    const body = { template: TEMPLATE };
    expect((await api.send('POST', 'tenants/acme/templates:sync', { token, body })).status).toBe(202);
  });
  afterAll(() => api.close());

  test.each([
    { path: 'clusters/counted/machines', most: 7 },
    { path: 'operations', most: 5 },
  ])('GET $path: at most $most', async ({ path, most }) => {
    const get = () => api.send('GET', `tenants/acme/${path}`, { token });
    expect((await get()).status).toBe(200); // connections are there, the token is known
    expect(await countStatements(get)).toBeLessThanOrEqual(most);
  });
});

describe('statements of a reconcile pass', () => {
  let world: ReconcileFixture;
  let store: PrismaClusterStateRepository;
  let lease: Lease;
  let prisma: SystemPrisma;
  beforeAll(async () => {
    world = await createReconcileFixture();
    prisma = new SystemPrisma({ url: world.database.systemUrl, poolSize: 1 });
    world.onClose(() => prisma.$disconnect());
    store = new PrismaClusterStateRepository(prisma, world.writes);
    const { id, key } = await world.cluster(await world.tenant());
    await world.sql('UPDATE clusters SET spec = $2 WHERE id = $1', [id, A_SPEC]);
    const acquired = await world.leases.acquire(key, 'me', 60_000);
    if (acquired.is !== 'acquired') {
      throw new Error(acquired.is);
    }
    ({ lease } = acquired);
    // Both pools connect here, because a new connection costs a statement of its own.
    await store.load(lease.id);
    await world.writes.run(lease, () => Promise.resolve());
  });
  afterAll(() => world.close());

  const explain = { summary: '', next: [], waiting: [], refused: [] };
  const status = {
    state: 'Ready',
    conditions: [],
    explain,
    stuck: [],
    verdict: NOT_PROBED,
    runningVersions: NONE_RUNNING,
    changeReport: reportOf({ state: 'Ready', conditions: [] }, new Date()),
    observedGeneration: 1,
    settledChanges: 0,
    operations: [],
  };
  const events = [{ type: 'Normal', reason: 'Ready', message: 'it is' }] as const;

  test.each([
    { what: 'to read the cluster', most: 1, work: () => store.load(lease.id) },
    { what: 'to write what was seen', most: 1, work: () => store.writeFacts(lease, []) },
    {
      what: 'to write its status, and to find that its usage is up to date',
      most: 2,
      work: () => store.writeStatus(lease, { ...status, machines: { put: [], remove: [] }, events }),
    },
    {
      what: 'to update the cluster',
      most: 1,
      work: () => store.changeCluster(lease, { bootstrapSentAt: new Date(), bootstrapBootId: null }),
    },
    {
      what: 'to update a machine with an event',
      most: 1,
      work: () =>
        store.withEvent(events[0]).recordReset(lease, newId(), { firstAt: new Date(), lastAt: new Date() }),
    },
    {
      what: 'for an effect with its event',
      most: 5,
      work: () => store.withEvent(events[0]).recordBootstrapped(lease, lease.id, new Date()),
    },
  ])('$what: at most $most', async ({ most, work }) => {
    expect(await countStatements(work)).toBeLessThanOrEqual(most);
  });

  test('a single-statement update with an old fence writes neither the row nor its event', async () => {
    await store.changeCluster(lease, { bootstrapSentAt: new Date(0), bootstrapBootId: 'current' });
    const stale = { ...lease, fence: lease.fence - 1n };
    const writer = store.withEvent({ ...events[0], reason: 'Stale' });
    await expect(
      writer.changeCluster(stale, { bootstrapSentAt: new Date(), bootstrapBootId: 'stale' }),
    ).rejects.toThrow(FencedOut);
    expect(await prisma.cluster.findUnique({ where: { id: lease.id } })).toMatchObject({
      bootstrapBootId: 'current',
      bootstrapSentAt: new Date(0),
    });
    expect(await prisma.event.count({ where: { reason: 'Stale' } })).toBe(0);
  });
});

describe('statements of an agent', () => {
  let world: ProviderFixture;
  beforeAll(async () => {
    world = await createProviderFixture();
  });
  afterAll(() => world.close());

  test('stay within their budget for the progress and provisioned reports of one machine', async () => {
    const provider = await world.provider(await world.tenant('tenant'));
    const agent = await world.join(provider);
    const requestId = await world.request(provider);
    const fencingToken = await agent.claimToken(requestId);
    const made = machine('vm-1', newId());
    const { machineRef } = made;
    const step = {
      requestId,
      fencingToken,
      step: 'create',
      stepIndex: 1,
      stepCount: 2,
      message: '',
      machineRef,
    };
    const progress = () => countStatements(() => agent.call('reportProgress', step));
    expect({ firstStep: await progress(), nextStep: await progress() }).toEqual({
      firstStep: 9,
      nextStep: 7,
    });
    const provisioned = { requestId, fencingToken, machine: made, patches: [] };
    expect(await countStatements(() => agent.call('reportProvisioned', provisioned))).toBeLessThanOrEqual(11);
  });
});
