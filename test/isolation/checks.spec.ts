/** The check routes, with two tenants that use the same cluster name. */
import { type CheckApi, CheckApis } from '../../src/modules/checks/check-api';
import { newId } from '../../src/platform/ids';
import { createTestApi, managedTemplate, TENANTS, type TestApi } from '../support/api';

const CHECKS = 'tenants/acme/clusters/twin/checks';
const CALLS = [
  ['POST', CHECKS],
  ['POST', `${CHECKS}/${newId()}:advance`],
  ['DELETE', `${CHECKS}/${newId()}`],
] as const;
let api: TestApi;
let token: string;

beforeAll(async () => {
  api = await createTestApi();
  token = await api.token('acme', 'operator');
  for (const tenant of TENANTS) {
    await api.send('POST', `tenants/${tenant}/templates:sync`, {
      token: await api.token(tenant, 'admin'),
      body: { template: managedTemplate('twin') },
    });
  }
});
afterAll(() => api.close());

async function callAll(as: string): Promise<unknown[]> {
  const codes: unknown[] = [];
  for (const [method, path] of CALLS) {
    codes.push(
      (await api.send(method, path, { token: as, ...(method === 'POST' && { body: {} }) })).body.code,
    );
  }
  return codes;
}

test('a cluster without a Kubernetes API cannot be checked', async () => {
  expect(await callAll(token)).toEqual(CALLS.map(() => 'CLUSTER_NOT_READY'));
});

test.each([{ image: 'busybox; reboot' }, { timeoutSeconds: 1801 }])(
  'the body %j is refused',
  async (body) => {
    const { errors } = (await api.send('POST', CHECKS, { token, body })).body;
    expect(errors).toMatchObject([{ path: expect.stringContaining(Object.keys(body).join()) }]);
  },
);

test("only an operator's requests go out, to the caller's own cluster, and the start is audited", async () => {
  await api.sql.query('UPDATE clusters SET bootstrapped_at = now()');
  const open = jest.spyOn(api.app.get(CheckApis), 'open');
  expect(await callAll(await api.token('acme', 'viewer'))).toEqual(CALLS.map(() => 'FORBIDDEN'));
  // The cluster has no machines.
  expect(await callAll(token)).toEqual(CALLS.map(() => 'COMPONENT_UNAVAILABLE'));
  expect(open.mock.calls.map(([{ tenantId }]) => tenantId)).toEqual(CALLS.map(() => api.tenantIds.acme));

  open.mockResolvedValue({ nodes: async () => [] } as unknown as CheckApi);
  expect((await api.send('POST', CHECKS, { token, body: {} })).body.status).toBe('not-run');
  const { rows } = await api.sql.query(
    `SELECT tenant_id, object, detail ->> 'image' AS image FROM audit_events WHERE action = 'cluster.check' AND outcome = 'allowed'`,
  );
  expect(rows).toEqual([
    { tenant_id: api.tenantIds.acme, object: 'cluster/twin', image: expect.stringContaining('busybox') },
  ]);
});
