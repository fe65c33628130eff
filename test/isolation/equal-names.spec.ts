/** Makes thousands of random calls as two tenants that use the same names. Neither may see the other's data. */
import fc from 'fast-check';
import { TENANT_ROLES } from '../../src/domain/access/roles';
import { createTestApi, TENANTS, type Answered, type TestApi, type TestTenant } from '../support/api';

/** For more calls: ISOLATION_CALLS=10000 npm run test:isolation */
const CALLS = Number(process.env['ISOLATION_CALLS'] ?? 300);
const SEED = Number(process.env['ISOLATION_SEED'] ?? 5);
const UUID = /[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}/g;

jest.setTimeout(60_000 + CALLS * 200);

/** Each tenant's data contains its own marker, because the names are the same. */
const markOf = (tenant: TestTenant): string => `marked-by-${tenant}`;
const template = (tenant: TestTenant): string =>
  `kind: Cluster\nname: shop\nlabels:\n  mark: ${markOf(tenant)}\nkubernetes:\n  version: v1.31.1\ntalos:\n  version: v1.8.2\n---\nkind: ControlPlane\nmanaged:\n  enabled: true\n  provider: default\n  size: xs\n`;

const READS = [
  'clusters',
  'clusters/shop',
  'clusters/shop/machines',
  'clusters/shop/explain',
  'operations',
  'operations?cluster=shop',
  'operations/{id}',
  'events',
  'stuck',
  'machines',
  'providers',
  'machine-classes',
  'tokens',
  'quota',
  'audit',
  'support-sessions',
  'role-bindings',
] as const;
const WRITES = {
  'templates:sync': (tenant: TestTenant) => ({ template: template(tenant) }),
  'clusters/shop:pause': (tenant: TestTenant) => ({ reason: markOf(tenant) }),
  'clusters/shop:resume': () => ({}),
  'clusters/shop:protect': () => ({}),
  'clusters/shop:unprotect': () => ({}),
  'clusters/shop/kubeconfig': () => ({}),
  tokens: () => ({ name: 'ci', role: 'viewer' }),
  providers: () => ({ name: 'rack' }),
} as const;

const oneOf = <T>(values: readonly T[]): fc.Arbitrary<T> => fc.constantFrom(...values);
const anyCall = fc.record({
  by: oneOf(TENANTS),
  role: oneOf(TENANT_ROLES),
  to: fc.oneof({ weight: 3, arbitrary: fc.constant(undefined) }, { weight: 1, arbitrary: oneOf(TENANTS) }),
  path: fc.oneof(
    { weight: 3, arbitrary: oneOf(READS) },
    { weight: 1, arbitrary: oneOf(Object.keys(WRITES) as (keyof typeof WRITES)[]) },
  ),
  /** Which operation of either tenant is asked for. */
  id: fc.nat(),
});

let api: TestApi;
beforeAll(async () => {
  api = await createTestApi();
});
afterAll(() => api.close());

test(`${CALLS} random calls leak no text or ID of the other tenant`, async () => {
  const other = { acme: 'globex', globex: 'acme' } as const;
  const seen = { acme: new Set<string>(), globex: new Set<string>() };
  const tokens = new Map<string, string>();
  for (const tenant of TENANTS) {
    for (const role of TENANT_ROLES) {
      tokens.set(`${tenant} ${role}`, await api.token(tenant, role));
    }
  }
  const send = (call: { by: TestTenant; role: string; path: string; to: TestTenant }): Promise<Answered> => {
    const write = WRITES[call.path as keyof typeof WRITES] as ((by: TestTenant) => object) | undefined;
    const token = tokens.get(`${call.by} ${call.role}`);
    return write === undefined
      ? api.send('GET', `tenants/${call.to}/${call.path}`, { token })
      : api.send('POST', `tenants/${call.to}/${call.path}`, { token, body: write(call.by) });
  };
  const operations: string[] = [];
  for (const by of TENANTS) {
    const synced = await send({ by, role: 'admin', to: by, path: 'templates:sync' });
    operations.push(synced.body.id as string);
  }
  const succeeded = new Set<string>();
  for (const { id, ...asked } of fc.sample(anyCall, { numRuns: CALLS, seed: SEED })) {
    const call = {
      ...asked,
      to: asked.to ?? asked.by,
      path: asked.path.replace('{id}', operations[id % operations.length] ?? ''),
    };
    const answer = await send(call);
    const told = JSON.stringify([answer.text, answer.headers]);
    expect([call, told.includes(markOf(other[call.by]))]).toEqual([call, false]);
    expect([call, answer.status >= 500]).toEqual([call, false]);
    if (call.to !== call.by) {
      expect([call, answer.body.code]).toEqual([call, 'TENANT_NOT_FOUND']);
    }
    if (answer.status < 300) {
      succeeded.add(`${call.by} ${asked.path}`);
    }
    // An error may repeat an ID that the caller sent.
    (told.match(UUID) ?? [])
      .filter((one) => !call.path.includes(one))
      .forEach((one) => seen[call.by].add(one));
  }
  for (const tenant of TENANTS) {
    const owned = await idsOf(api, other[tenant]);
    expect([...seen[tenant]].filter((id) => owned.has(id))).toEqual([]);
    // Check that the random calls reached the routes that return data.
    expect([...succeeded]).toEqual(
      expect.arrayContaining([`${tenant} clusters/shop`, `${tenant} operations/{id}`]),
    );
  }
});

/** Lists the IDs of all of a tenant's rows, in every table. */
async function idsOf(api: TestApi, tenant: TestTenant): Promise<ReadonlySet<string>> {
  const tables = await api.sql.query<{ name: string }>(
    `SELECT table_name AS name FROM information_schema.columns a JOIN information_schema.columns b USING (table_schema, table_name)
     WHERE table_schema = 'public' AND a.column_name = 'tenant_id' AND b.column_name = 'id' AND b.data_type = 'uuid'`,
  );
  const ids = new Set([api.tenantIds[tenant]]);
  for (const { name } of tables.rows) {
    const { rows } = await api.sql.query<{ id: string }>(`SELECT id FROM ${name} WHERE tenant_id = $1`, [
      api.tenantIds[tenant],
    ]);
    rows.forEach(({ id }) => ids.add(id));
  }
  return ids;
}
