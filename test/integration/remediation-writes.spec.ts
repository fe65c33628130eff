/** What the start of a machine's replacement stores beside its request, on PostgreSQL. */
import { readNullable } from '../../src/database/statements/json-columns';
import { dropRestore } from '../../src/database/statements/write-restore';
import { RestoreView } from '../../src/domain/planner/model/stored/backups';
import { remediate } from '../../src/infrastructure/prisma/remediation/write-remediation';
import type { ClusterRow } from '../../src/reconcile/cluster/cluster-rows';
import { T0 } from '../support/a-cluster';
import { aClusterRow, aSetRow } from '../support/cluster-rows';
import { createProviderFixture, type ProviderFixture, type TestProvider } from '../support/provider-fixture';

const START = { hostname: 'failed', reason: 'MachineGone', message: '', attempt: 1, arithmetic: {}, at: T0 };
let world: ProviderFixture;
let provider: TestProvider;
beforeAll(async () => {
  world = await createProviderFixture();
});
afterAll(() => world.close());
beforeEach(async () => {
  provider = await world.provider(await world.tenant('tenant'));
});

async function loadCluster(): Promise<ClusterRow> {
  const { tenantId, clusterId: id } = provider;
  const row = await world.system.cluster.findUniqueOrThrow({ where: { id } });
  return aClusterRow({ id, tenantId, restore: readNullable(row, 'restore', RestoreView) });
}

test("a failed stand-in gets a successor beyond its pool's size, which takes its place", async () => {
  const { machineSetId: id, clusterId } = provider;
  await world.request(provider);
  const requestId = await world.request(provider);
  const turnover = { first: ['failed'], standIns: ['failed'] };
  await world.sql('UPDATE machine_sets SET turnover = $2 WHERE id = $1', [id, turnover]);
  const set = aSetRow({ id, role: 'worker', sourceKind: 'class', replicas: 1 });
  const start = { ...START, requestId, standIns: { others: [], isStandIn: true } };
  await remediate(world.system, await loadCluster(), set, start);

  const [successor] = await world.sql(
    'SELECT r.name FROM remediations m JOIN machine_requests r ON r.id = m.replacement_request_id WHERE m.cluster_id = $1',
    [clusterId],
  );
  const names = [successor?.['name']];
  expect(await world.sql('SELECT turnover FROM machine_sets WHERE id = $1', [id])).toEqual([
    { turnover: { first: names, standIns: names } },
  ]);
});

test("a rebuild leaves a person's waiting restore in place, and runs if that fails", async () => {
  const { machineSetId: id, clusterId } = provider;
  const requestId = await world.request(provider);
  const restore = {
    backupId: 'chosen',
    clusterId,
    takenAt: T0,
    formerNodes: [],
    by: 'ann',
    at: new Date(0),
    reason: '',
  };
  await world.sql('UPDATE clusters SET restore = $2 WHERE id = $1', [clusterId, restore]);
  const start = { ...START, requestId, restoreFrom: { id: 'newest', takenAt: T0 } };
  await remediate(world.system, await loadCluster(), aSetRow({ id, replicas: 1 }), start);
  expect((await loadCluster()).restore).toMatchObject({ by: 'ann', backupId: 'chosen' });

  await dropRestore(world.system, await loadCluster(), { code: 'RESTORE_FAILED', message: '' });
  expect((await loadCluster()).restore).toMatchObject({ backupId: 'newest', replaces: requestId });
});
