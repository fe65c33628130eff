/** Tests that reset calls are stored as the planner needs them to decide when to skip a machine's wipe. */
import { DomainError } from '../../src/domain/shared/errors';
import { PrismaClusterStateRepository } from '../../src/infrastructure/prisma/clusters/prisma-cluster-state.repository';
import { readClusterRecords } from '../../src/database/statements/read-cluster-records';
import { machineOf } from '../../src/database/statements/machine-row';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { newId } from '../../src/platform/ids';
import { resetMachine } from '../../src/reconcile/cluster/teardown/execute-reset';
import { later } from '../support/a-cluster';
import { aSetRow, clusterRows } from '../support/cluster-rows';
import { createReconcileFixture, type ReconcileFixture } from '../support/reconcile-fixture';
import { stepTools } from '../support/step-tools';

let world: ReconcileFixture;
beforeAll(async () => {
  world = await createReconcileFixture();
});
afterAll(() => world.close());

test('failed and accepted reset calls are stored until the machine gets a new config', async () => {
  const tenant = await world.tenant();
  const { id, key } = await world.cluster(tenant);
  const machineId = newId();
  await world.sql(
    `INSERT INTO machines (id, tenant_id, provider_machine_ref, cluster_id, talos_endpoint, kubernetes_endpoint)
     VALUES ($1, $2, 'm', $3, '', '')`,
    [machineId, tenant, id],
  );
  const acquired = await world.leases.acquire(key, 'me', 60_000);
  if (acquired.is !== 'acquired') {
    throw new Error(acquired.is);
  }
  const prisma = new SystemPrisma({ url: world.database.systemUrl, poolSize: 1 });
  world.onClose(() => prisma.$disconnect());
  const store = new PrismaClusterStateRepository(prisma, world.writes);
  const machine = async () => {
    const records = (await readClusterRecords(prisma, id))!;
    return machineOf(records.machines[0]!, records);
  };
  const stored = async () => {
    const { resetSentAt, resetAttempts } = await machine();
    return { resetSentAt, resetAttempts };
  };
  const resetAt = async (at: Date, reset: () => Promise<void>) => {
    const tools = stepTools({ store, talos: { reset }, now: () => at });
    const rows = clusterRows({
      cluster: { id },
      sets: [aSetRow({ id: '', role: 'worker' })],
      machines: [await machine()],
    });
    return resetMachine(tools, machineId, rows, acquired.lease);
  };
  const failure = new DomainError('unavailable', 'TALOS_UNAVAILABLE', 'connection refused');
  const first = later(1000);
  const second = later(2000);
  const third = later(3000);

  await expect(resetAt(first, () => Promise.reject(failure))).rejects.toBe(failure);
  await expect(resetAt(second, () => Promise.reject(failure))).rejects.toBe(failure);
  expect(await stored()).toEqual({ resetAttempts: { firstAt: first, lastAt: second } });

  await resetAt(third, () => Promise.resolve());
  expect(await stored()).toEqual({ resetSentAt: third, resetAttempts: { firstAt: first, lastAt: third } });

  await store.recordConfig(acquired.lease, machineId, { configHash: 'hash', configAppliedAt: later(4000) });
  expect(await stored()).toEqual({});
});
