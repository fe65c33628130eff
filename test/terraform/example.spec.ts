/** The life of the guide's cluster under real OpenTofu or Terraform. The tests run in order. */
import { KubeconfigClient } from '../support/kubeconfig-client';
import {
  APPLY,
  DESTROY,
  example,
  get,
  installation,
  post,
  startInstallation,
  untilMatch,
  type Body,
} from './fixture';
import type { Workspace } from './tofu';

startInstallation();

describe("the guide's example", () => {
  const SHOP = '/tenants/demo/clusters/shop';
  const workers = async (): Promise<number> =>
    ((await get(`${SHOP}/machines`))['items'] as Body[]).filter(({ role }) => role === 'worker').length;
  let shop: Workspace;
  let workloads: Workspace | undefined;

  async function expectNamespace(status: number): Promise<void> {
    const kubernetes = new KubeconfigClient(String((await post(`${SHOP}/kubeconfig`, {}))['kubeconfig']));
    expect(await kubernetes.call('GET', '/api/v1/namespaces/web')).toMatchObject({ status });
  }

  // The Kubernetes provider can read its objects after every change of the cluster, and while one is pending.
  afterEach(() => workloads?.expectNoChanges());

  test.each([
    ['cluster.yaml', 'size: xs', 'sise: xs', /cluster\.yaml:11:3: .*sise.* Fix: .*size/],
    ['sysctls.yaml', 'sysctls', 'sysctl', /sysctls\.yaml:2:3: .*sysctl.* Fix: .*sysctls/],
    [
      'cluster.yaml',
      'file: sysctls',
      'file: other',
      /cluster\.yaml:19:\d+: .* Fix: Add "other.yaml" to the files/,
    ],
    ['cluster.yaml', 'name: small', 'name: smal', /cluster\.yaml:16:\d+: .* not found\. Fix: .*small/],
  ])(
    '%s with "%s" changed to "%s" fails the plan with the file, line and fix',
    async (file, before, after, error) => {
      const invalid = await example();
      invalid.edit(file, before, after);
      const output = await invalid.tofu('plan');
      expect(output).toMatch(/^exit 1 .*Error: The template was refused/);
      expect(output).toMatch(error);
    },
  );

  test.each([
    [{ QUORATE_TOKEN: '' }, /Missing API token.*Set QUORATE_TOKEN/],
    [{ QUORATE_TOKEN: 'qt_invented' }, /Cannot connect to Quorate.*TOKEN_INVALID/],
    [{ QUORATE_ENDPOINT: 'quorate.test' }, /Missing or invalid endpoint/],
  ])('%j fails the plan', async (env, error) => {
    expect(await (await example()).tofu('plan', env)).toMatch(error);
  });

  test('one apply creates the cluster, and another a namespace in it with the ephemeral credentials', async () => {
    shop = await example();
    // This apply uses TLS to the providers, as a user's does.
    expect(await shop.succeed(APPLY, { TF_DISABLE_PLUGIN_TLS: '' })).toMatch(
      /Warning: Changes to cluster shop .*Creates 2 workers/,
    );
    expect(await get(SHOP)).toMatchObject({
      state: 'Ready',
      id: shop.attributes('quorate_cluster.shop')?.['id'],
    });
    expect(await workers()).toBe(2);
    workloads = await example(['workloads/main.tf']);
    await workloads.succeed(APPLY);
    await expectNamespace(200);
  });

  test('a second plan is empty, and neither it nor the state holds the credentials', async () => {
    await shop.expectNoChanges();
    expect(await workloads?.expectNoChanges('-out=saved')).toMatch(
      /quorate_kubeconfig\.shop: Open(ing)? complete/,
    );
    for (const stored of [workloads?.unzip('saved'), workloads?.read('terraform.tfstate')]) {
      expect(stored).toContain('kubernetes_namespace_v1');
      // PEM, as text and in base64.
      expect(stored).not.toMatch(/-----BEGIN|LS0tLS1CRUdJT/);
    }
  });

  test('a state that has the removed attribute allow_downgrade opens, and gives an empty plan', async () => {
    shop.edit('terraform.tfstate', '"allow_unprotected":', '"allow_downgrade":true,"allow_unprotected":');
    await shop.expectNoChanges();
  });

  test('a reformatted template and patch file give an empty plan', async () => {
    shop.edit('cluster.yaml', 'kind: Cluster\nname: shop\n', '# The shop.\nname: "shop"\nkind: Cluster\n');
    shop.edit(
      'cluster.yaml',
      'managed:\n  enabled: true\n  size: xs',
      'managed: { size: xs, enabled: true }',
    );
    shop.write('sysctls.yaml', 'machine: { sysctls: { vm.max_map_count: "262144" } }\n');
    expect(await shop.expectNoChanges()).not.toContain('Changes to cluster');
  });

  test('the apply that asks for a service address also reads it and its MetalLB objects', async () => {
    shop.edit('cluster.yaml', 'kind: Cluster\n', 'kind: Cluster\nfeatures: { serviceAddresses: 1 }\n');
    shop.write(
      'addresses.tf',
      `data "quorate_service_addresses" "shop" { cluster = quorate_cluster.shop.name }
       output "addresses" { value = data.quorate_service_addresses.shop }`,
    );
    expect(await shop.succeed(APPLY)).toMatch(
      /Assigns 1 service address.*"192\.0\.2\.200".*- 192\.0\.2\.200\/32/,
    );
    shop.remove('addresses.tf');
    shop.edit('cluster.yaml', 'features: { serviceAddresses: 1 }\n', '');
    expect(await shop.succeed(APPLY)).toMatch(
      /Destructive changes to cluster shop .*192\.0\.2\.200 released/,
    );
  });

  test('a scale-down and a reboot are warnings in the plan, and the apply waits for them', async () => {
    shop.edit('cluster.yaml', 'size: 2', 'size: 1');
    shop.edit('sysctls.yaml', 'machine: {', 'machine: { env: { GREETING: hello },');
    expect(await shop.succeed('plan -out=saved')).toMatch(
      /1 to change.*Warning: Destructive changes to cluster shop .*1 machine of pool general wiped.*reboot for machine\.env/,
    );
    await shop.succeed('apply saved');
    expect(await workers()).toBe(1);
    await shop.expectNoChanges();
  });

  test('a change by another client voids a saved plan, shows as drift, and is reverted', async () => {
    shop.edit('cluster.yaml', 'size: 1', 'size: 0');
    await shop.succeed('plan -out=saved');
    await post(`${SHOP}:scale`, { machines: { general: 2 } });
    expect(await shop.tofu('apply saved')).toMatch(/^exit 1 .*The cluster has changed since the plan/);
    shop.edit('cluster.yaml', 'size: 0', 'size: 1');
    expect(await shop.tofu('plan -detailed-exitcode')).toMatch(/^exit 2 .*general\S*\.size changed/);
    await shop.succeed(APPLY);
    expect(await get(SHOP)).toMatchObject({ pools: [{ size: 1 }] });
    expect(await get(`${SHOP}/settings`)).toMatchObject({ lastWriter: { kind: 'terraform' } });
  });

  test('a template that the plan could not preview gets no consent, and the next plan shows its effects', async () => {
    shop.write('late.tf', 'resource "terraform_data" "size" { input = "size: 0" }');
    const before = 'file("${path.module}/cluster.yaml")';
    const after = 'replace(file("cluster.yaml"), "size: 1", terraform_data.size.output)';
    shop.edit('main.tf', before, after);
    expect(await shop.tofu(APPLY)).toMatch(/^exit 1 .*the apply stops before it/);
    expect(await get(SHOP)).toMatchObject({ pools: [{ size: 1 }] });
    expect(await shop.succeed('plan')).toMatch(/effects += \[.*"destroy: 1 machine of pool general wiped/);
    shop.edit('main.tf', after, before);
    shop.remove('late.tf');
    await shop.succeed(APPLY);
  });

  test('an update that times out fails, and the next apply waits for the same operation', async () => {
    await post(`${SHOP}:pause`, { reason: 'holds the operation' });
    shop.edit('sysctls.yaml', '262144', '524288');
    shop.edit('main.tf', '  files = {', '  timeouts { update = "1s" }\n  files = {');
    const [, operation] =
      /^exit 1 .*did not finish within 1s.*operation watch (\S+)/.exec(await shop.tofu(APPLY)) ?? [];
    shop.edit('main.tf', '  timeouts { update = "1s" }\n', '');
    expect(await shop.succeed('plan -out=saved')).toMatch(
      `The apply will wait for it. To see its progress: quorate operation watch ${operation}`,
    );
    await post(`${SHOP}:resume`, {});
    await shop.succeed('apply saved');
    expect(await get(`/tenants/demo/operations/${operation}`)).toMatchObject({ state: 'Succeeded' });
    await shop.expectNoChanges();
  });

  test('another state cannot create the cluster again, and imports it with an empty plan', async () => {
    const other = await example();
    ['cluster.yaml', 'sysctls.yaml'].forEach((name) => other.write(name, shop.read(name)));
    expect(await other.tofu(APPLY)).toMatch(
      /^exit 1 .*Cluster shop already exists\. To manage it, import it/,
    );
    await other.succeed('import quorate_cluster.shop shop');
    await other.expectNoChanges();
  });

  test('an upgrade of Kubernetes is one update', async () => {
    shop.edit('cluster.yaml', 'version: v1.34', 'version: v1.35');
    expect(await shop.succeed(APPLY)).toContain('0 added, 1 changed, 0 destroyed');
  });

  test.each([
    ['a replacement', `${APPLY} -replace=quorate_cluster.shop`],
    ['the end of its lifetime', APPLY],
  ])('after %s, the cluster and its namespace are created again', async (_, apply) => {
    if (apply === APPLY) {
      await installation.api(SHOP, { method: 'DELETE' });
      await untilMatch(SHOP, /CLUSTER_NOT_FOUND/);
      expect(await workloads?.tofu('plan')).toMatch(/^exit 1 .*Cannot get a kubeconfig for cluster shop/);
    }
    await shop.succeed(apply);
    await expectNamespace(404);
    await workloads?.succeed(APPLY);
    await expectNamespace(200);
  });

  test('a new name in the template plans a replacement', async () => {
    shop.edit('cluster.yaml', '"shop"', 'store');
    expect(await shop.succeed('plan')).toContain('quorate_cluster.shop must be replaced');
    shop.edit('cluster.yaml', 'store', 'shop');
  });

  test('an invalid template does not block a destroy without a refresh', async () => {
    shop.edit('cluster.yaml', 'size: xs', 'sise: xs');
    expect(await shop.succeed('plan -destroy -refresh=false')).toContain('1 to destroy');
    shop.edit('cluster.yaml', 'sise: xs', 'size: xs');
  });

  test('with deletion protection, a replacement fails its plan, and a destroy fails and says how to turn protection off', async () => {
    await post(`${SHOP}:protect`, {});
    expect(await shop.tofu('plan -replace=quorate_cluster.shop')).toMatch(
      /^exit 1 .*Cannot delete cluster shop/,
    );
    await shop.succeed('taint quorate_cluster.shop');
    expect(await shop.tofu('plan')).toMatch(/^exit 1 .*Cannot delete cluster shop/);
    await shop.succeed('untaint quorate_cluster.shop');
    expect(await shop.tofu(DESTROY)).toMatch(
      /^exit 1 .*features\.deletionProtection to false.*quorate cluster unprotect shop/,
    );
    shop.edit('cluster.yaml', 'kind: Cluster\n', 'kind: Cluster\nfeatures: { deletionProtection: false }\n');
    await shop.succeed(APPLY);
    expect(await get(SHOP)).toMatchObject({ deletionProtection: false });
  });

  test('an interrupted destroy can be repeated, and ends when the cluster is gone', async () => {
    await workloads?.succeed(DESTROY);
    await expectNamespace(404);
    workloads = undefined;
    await post(`${SHOP}:pause`, { reason: 'holds the deletion' });
    const first = shop.start(DESTROY);
    await untilMatch(SHOP, /"deleteRequestedAt":"/);
    first.signal('SIGINT');
    expect(await first.output).toMatch(/^exit 1 .*The run was interrupted/);
    expect(await shop.succeed('plan -destroy -out=saved')).toContain('1 to destroy');
    await post(`${SHOP}:resume`, {});
    await shop.succeed('apply saved');
    expect(await get(SHOP)).toMatchObject({ code: 'CLUSTER_NOT_FOUND' });
  });
});
