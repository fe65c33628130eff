/** Tests upgrading a running cluster through the API: plans, ordered operations, and refusals. */
import { createTestApi, type Answered, type TestApi } from '../support/api';

const TEMPLATE = `kind: Cluster
name: rising
kubernetes: {version: v1.35.4}
talos: {version: v1.13.8}
---
kind: ControlPlane
managed: {enabled: true, size: m}
`;

let api: TestApi;
let token: string;
beforeAll(async () => {
  api = await createTestApi();
  token = await api.token('acme', 'operator');
  const body = { template: TEMPLATE };
  expect((await api.send('POST', 'tenants/acme/templates:sync', { token, body })).status).toBe(202);
});
afterAll(() => api.close());

const ask = (verb: 'plan' | 'start', body: object): Promise<Answered> =>
  api.send('POST', `tenants/acme/clusters/rising/upgrade:${verb === 'start' ? 'start?accept=minor' : verb}`, {
    token,
    body,
  });
const both = { talosVersion: 'v1.13.9', kubernetesVersion: 'v1.36.3' };

test('a plan lists operations, checks, consequences and violations', async () => {
  const { status, body } = await ask('plan', both);
  expect(status).toBe(200);
  expect(body).toMatchObject({
    cluster: 'rising',
    allowed: true,
    violations: [],
    operations: ['upgrade', 'upgrade-kubernetes'],
  });
  expect(JSON.stringify(body.consequences)).toMatch(
    /Talos 1\.13\.8 to 1\.13\.9.*Kubernetes 1\.35\.4 to 1\.36\.3/,
  );
  expect(JSON.stringify(body.checks)).toContain('EtcdHealthy');
  const refused = (await ask('plan', { kubernetesVersion: 'v1.37.0' })).body;
  expect(refused).toMatchObject({ allowed: false, violations: [{ code: 'MINOR_SKIPPED' }] });
});

test('upgrading to the current versions starts no operation', async () => {
  const here = { talosVersion: 'v1.13.8', kubernetesVersion: 'v1.35.4' };
  expect((await ask('plan', here)).body).toMatchObject({ allowed: true, operations: [] });
  expect((await ask('start', here)).body).toMatchObject({ kind: 'create', unchanged: true });
});

test('upgrading Talos and Kubernetes together creates two operations and returns the last', async () => {
  const { status, body } = await ask('start', both);
  expect([status, body.kind]).toEqual([202, 'upgrade-kubernetes']);
  expect(body.unchanged).toBe(false);
  const { rows } = await api.sql.query(
    `SELECT kind FROM operations WHERE cluster_name = 'rising' AND state = 'Pending' ORDER BY id`,
  );
  expect(rows).toEqual([{ kind: 'upgrade' }, { kind: 'upgrade-kubernetes' }]);
});

test('a managed Kubernetes upgrade can be reverted only before any machine has the new version', async () => {
  const span = (highest: string): Promise<unknown> =>
    api.sql.query(`UPDATE clusters SET kubernetes_span = $1 WHERE name = 'rising'`, [
      { lowest: '1.35.4', highest },
    ]);
  await span('1.36.3');
  const back = await ask('start', { kubernetesVersion: '1.35.4' });
  expect(back.body.errors).toMatchObject([{ code: 'DOWNGRADE_REFUSED' }]);
  await span('1.35.4');
  expect((await ask('start', { kubernetesVersion: '1.35.4' })).status).toBe(202);
});
