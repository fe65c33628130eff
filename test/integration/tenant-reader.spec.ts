/** Tests the unit of work's read path, which shares its connections with transactions. */
import { randomUUID } from 'node:crypto';
import { Prisma } from '../../src/generated/prisma/client';
import { AppPrisma } from '../../src/database/prisma/prisma-clients';
import { PrismaTenantUnitOfWork, readRows } from '../../src/database/prisma/prisma-tenant-unit-of-work';
import { withinReach } from '../../src/database/cluster-reach';
import { createTestApi, managedTemplate, type TestApi } from '../support/api';
import { freePort } from '../support/free-port';

let api: TestApi;
let prisma: AppPrisma;
let clusters: Record<string, { id: string; tenantId: string }>;

const read = (
  tenantId: string,
  query = Prisma.sql`SELECT name FROM clusters ORDER BY name`,
  client = prisma,
): Promise<unknown[]> => readRows(new PrismaTenantUnitOfWork(client).reader(tenantId), query);
const tenantOf = (cluster: string): string => clusters[cluster]?.tenantId ?? '';

beforeAll(async () => {
  api = await createTestApi();
  for (const [tenant, name] of [
    ['acme', 'a1'],
    ['acme', 'a2'],
    ['globex', 'g1'],
  ] as const) {
    const sent = { token: await api.token(tenant, 'operator'), body: { template: managedTemplate(name) } };
    await api.send('POST', `tenants/${tenant}/templates:sync`, sent);
  }
  const { rows } = await api.sql.query<{ name: string; id: string; tenantId: string }>(
    'SELECT name, id, tenant_id AS "tenantId" FROM clusters',
  );
  clusters = Object.fromEntries(rows.map((row) => [row.name, row]));
  prisma = new AppPrisma({ url: api.database.appUrl, poolSize: 1, prepares: true });
});
afterAll(async () => {
  await prisma.$disconnect();
  await api.close();
});

test('concurrent reads on one connection each see only their tenant, and leave no tenant or role behind', async () => {
  const reach = {
    of: 'token',
    tenantId: tenantOf('a1'),
    clusterIds: [clusters['a2']?.id ?? ''],
    patterns: [],
    readOnly: false,
  } as const;
  expect(
    await Promise.all([
      read(tenantOf('a1')),
      read(tenantOf('g1')),
      read(randomUUID()),
      withinReach(reach, () => read(tenantOf('a1'))),
    ]),
  ).toEqual([[{ name: 'a1' }, { name: 'a2' }], [{ name: 'g1' }], [], [{ name: 'a2' }]]);
  expect(await prisma.$queryRaw`SELECT current_user::text AS role, count(*)::int AS n FROM clusters`).toEqual(
    [{ role: 'quorate_app', n: 0 }],
  );
});

test('concurrent gets of two tenants and a cluster-scoped token each find only their own clusters', async () => {
  const acme = await api.token('acme', 'admin');
  const globex = await api.token('globex', 'viewer');
  const body = { name: 'for-a2', role: 'viewer', clusters: ['a2'] };
  const scoped = (await api.send('POST', 'tenants/acme/tokens', { token: acme, body })).body.token as string;
  const callers = [
    ['acme', scoped],
    ['acme', acme],
    ['globex', globex],
    ['acme', scoped],
  ] as const;
  const getAll = async (tenant: string, token: string): Promise<unknown[]> =>
    (
      await Promise.all(
        ['a1', 'a2', 'g1'].map((name) => api.send('GET', `tenants/${tenant}/clusters/${name}`, { token })),
      )
    ).map(({ status, body: found }) => (status === 200 ? found.name : status));
  // A token's first use is recorded, which would keep the requests apart.
  await Promise.all(callers.map(([tenant, token]) => getAll(tenant, token)));
  expect(await Promise.all(callers.map(([tenant, token]) => getAll(tenant, token)))).toEqual([
    [404, 'a2', 404],
    ['a1', 'a2', 404],
    [404, 404, 'g1'],
    [404, 'a2', 404],
  ]);
});

test('a write is refused, also for a cluster-scoped token that may write, and the next read works', async () => {
  const write = Prisma.sql`UPDATE clusters SET version = version + 1`;
  const reach = {
    of: 'token',
    tenantId: tenantOf('g1'),
    clusterIds: [clusters['g1']?.id ?? ''],
    patterns: [],
    readOnly: false,
  } as const;
  await expect(read(tenantOf('g1'), write)).rejects.toMatchObject({ code: '25006' });
  await expect(withinReach(reach, () => read(tenantOf('g1'), write))).rejects.toMatchObject({
    code: '25006',
  });
  expect(await read(tenantOf('g1'))).toEqual([{ name: 'g1' }]);
});

test('a lost connection and an unreachable server are reported as unavailable', async () => {
  const away = new AppPrisma({ url: `postgresql://nobody@127.0.0.1:${await freePort()}/none`, poolSize: 1 });
  const ends = Prisma.sql`SELECT pg_terminate_backend(pg_backend_pid())`;
  await expect(read(tenantOf('g1'), ends)).rejects.toMatchObject({ code: 'UNAVAILABLE' });
  await expect(read(tenantOf('g1'), undefined, away)).rejects.toMatchObject({ code: 'UNAVAILABLE' });
  expect(await read(tenantOf('g1'))).toEqual([{ name: 'g1' }]);
});
