/** Tests what is stored of a machine's reset calls and reboots, and what its release clears. */
import { MACHINE_COLUMNS } from '../../src/domain/planner/model/stored/columns';
import { DomainError } from '../../src/domain/shared/errors';
import { PrismaClusterStateRepository } from '../../src/infrastructure/prisma/clusters/prisma-cluster-state.repository';
import { columnOf } from '../../src/database/statements/json-columns';
import { readClusterRecords } from '../../src/database/statements/read-cluster-records';
import { machineOf } from '../../src/database/statements/machine-row';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { newId } from '../../src/platform/ids';
import { resetMachine } from '../../src/reconcile/cluster/teardown/execute-reset';
import { later } from '../support/a-cluster';
import { GOOD, TIMED_OUT } from '../support/a-given-up-upgrade';
import { aSetRow, clusterRows } from '../support/cluster-rows';
import { createReconcileFixture, type ReconcileFixture } from '../support/reconcile-fixture';
import { stepTools } from '../support/step-tools';

let world: ReconcileFixture;
beforeAll(async () => {
  world = await createReconcileFixture();
});
afterAll(() => world.close());

async function aLeasedMachine() {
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
  return { id, machineId, lease: acquired.lease, prisma, store };
}

test('failed and accepted reset calls are stored until the machine gets a new config', async () => {
  const { id, machineId, lease, prisma, store } = await aLeasedMachine();
  const machine = async () => {
    const records = (await readClusterRecords(prisma, id))!;
    return machineOf(
      records.machines[0]!,
      records.requests.find(({ id }) => id === records.machines[0]!.requestId),
      records,
    );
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
    return resetMachine(tools, machineId, rows, lease);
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

  await store.recordConfig(lease, machineId, { configHash: 'hash', configAppliedAt: later(4000) });
  expect(await stored()).toEqual({});
});

test('a failed upgrade is still stored after a reboot for a config', async () => {
  const { id, machineId, lease, prisma, store } = await aLeasedMachine();
  const stored = async () => {
    const records = (await readClusterRecords(prisma, id))!;
    return machineOf(
      records.machines[0]!,
      records.requests.find(({ id }) => id === records.machines[0]!.requestId),
      records,
    ).upgrade;
  };
  const reboot = { kind: 'config', target: GOOD, bootId: 'third', sentAt: later(1000) } as const;
  await store.changeMachine(lease, machineId, { upgrade: { ...reboot, failedUpgrade: TIMED_OUT } });
  expect(await stored()).toEqual({ ...reboot, failedUpgrade: TIMED_OUT });

  await store.recordUpgradeEnd(lease, machineId, null);
  expect(await stored()).toEqual(TIMED_OUT);
});

test('a released machine keeps only its installer run and its repair, and its other columns are SQL nulls', async () => {
  const { machineId, lease, prisma, store } = await aLeasedMachine();
  const fields = Object.keys(MACHINE_COLUMNS);
  // Text, time and JSON columns all accept this value.
  const filled = Object.fromEntries(fields.map((field) => [field, later(0).toISOString()]));
  await store.changeMachine(lease, machineId, filled);

  await store.releaseMachine(lease, machineId);

  const [isSet = {}] = await prisma.$queryRawUnsafe<Record<string, boolean>[]>(
    `SELECT ${fields.map((field) => `${columnOf(field)} IS NOT NULL AS "${field}"`).join()} FROM machines WHERE id = $1::uuid`,
    machineId,
  );
  expect(fields.filter((field) => isSet[field]).sort()).toEqual(['installerRun', 'repair']);
});
