/** A template may list any machine ID, but a set gets the machine only if it is the tenant's own and is free. */
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { PrismaClusterStateRepository } from '../../src/infrastructure/prisma/clusters/prisma-cluster-state.repository';
import { newId } from '../../src/platform/ids';
import { aClusterRow } from '../support/cluster-rows';
import { createReconcileFixture, type ReconcileFixture } from '../support/reconcile-fixture';

let world: ReconcileFixture;
beforeAll(async () => {
  world = await createReconcileFixture();
});
afterAll(() => world.close());

test.each([
  { name: 'free', row: {}, taken: true },
  { name: "in the platform's control plane", row: { tenant: 'other', cluster_id: newId() }, taken: false },
  { name: "free, and another tenant's", row: { tenant: 'other' }, taken: false },
  { name: "in another cluster of the tenant's", row: { cluster_id: newId() }, taken: false },
  { name: 'provisioned for a request', row: { request_id: newId() }, taken: false },
  { name: 'gone', row: { gone_at: new Date() }, taken: false },
])('a machine that is $name is allocated: $taken', async ({ row, taken }) => {
  const tenantId = await world.tenant();
  const other = await world.tenant();
  const { id, key } = await world.cluster(tenantId);
  const machineId = newId();
  const setId = newId();
  const { tenant, ...more } = { tenant: 'own', ...row };
  const columns = {
    id: machineId,
    tenant_id: tenant === 'own' ? tenantId : other,
    provider_id: newId(),
    provider_machine_ref: 'ref',
    talos_endpoint: '',
    kubernetes_endpoint: '',
    ...more,
  };
  await world.sql(
    `INSERT INTO machines (${Object.keys(columns).join()}) VALUES (${Object.keys(columns)
      .map((_, n) => `$${n + 1}`)
      .join()})`,
    Object.values(columns),
  );
  const acquired = await world.leases.acquire(key, 'test', 30_000);
  if (acquired.is !== 'acquired') {
    throw new Error(acquired.is);
  }
  const prisma = new SystemPrisma({ url: world.database.systemUrl, poolSize: 1 });
  const store = new PrismaClusterStateRepository(prisma, world.writes);
  await store.allocateMachine(acquired.lease, aClusterRow({ id, tenantId }), machineId, setId, 'w-1');
  await prisma.$disconnect();
  const rows = await world.sql('SELECT 1 FROM machines WHERE cluster_id = $1 AND machine_set_id = $2', [
    id,
    setId,
  ]);
  expect(rows).toHaveLength(taken ? 1 : 0);
});
