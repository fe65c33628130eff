/** A sync compares a template's subnets with the machines that the platform's provider has reported. */
import { createTestApi, type TestApi } from '../support/api';
import { fixSupportDate } from '../support/support-date';

const template = (name: string, pods: string): string =>
  `kind: Cluster\nname: ${name}\nkubernetes: {version: v1.36.8}\ntalos: {version: v1.14.9}\n` +
  `patches: [{name: pods, inline: {cluster: {network: {podSubnets: [${pods}]}}}}]\n` +
  '---\nkind: ControlPlane\nmanaged: {enabled: true}\n';

let api: TestApi;
let token: string;
const sync = (name: string, pods: string) =>
  api.send('POST', 'tenants/acme/templates:sync', { token, body: { template: template(name, pods) } });

beforeAll(async () => {
  api = await createTestApi();
  fixSupportDate(api);
  token = await api.token('acme', 'operator');
  await sync('stored', '192.168.0.0/16');
  const network = { addresses: ['192.168.7.31'], dependsOn: ['172.20.9.1'] };
  await api.sql.query(
    `INSERT INTO machines (id, tenant_id, provider_id, provider_machine_ref, talos_endpoint, kubernetes_endpoint, facts)
     SELECT gen_random_uuid(), tenant_id, id, 'vm', 'a:1', 'a:2', $1 FROM providers WHERE alias = 'default'`,
    [{ contact: 'maintenance', network }],
  );
});
afterAll(() => api.close());

test('a new cluster whose pod subnet contains their addresses is refused, and learns none of them', async () => {
  const { status, body } = await sync('calico', '192.168.0.0/16');
  expect(status).toBe(422);
  expect(JSON.stringify(body)).toMatch(/SUBNET_OVERLAP.*pod subnet 192\.168\.0\.0\/16/);
  expect(JSON.stringify(body)).not.toContain('168.7');
});

test.each([
  ['stored', '192.168.0.0/16', ['SUBNET_OVERLAP']],
  ['resolver', '172.20.0.0/16', ['SUBNET_OVERLAP']],
  ['stored', '172.21.0.0/16', []],
])('the cluster %s with the pod subnet %s is accepted with the warnings %j', async (name, pods, codes) => {
  const { status, body } = await sync(name, pods);
  expect(status).toBeLessThan(300);
  expect(body.warnings.map(({ code }: { code: string }) => code)).toEqual(codes);
});
