/** A cluster that depends on other resources and variables, or they on it. The tests run in order. */
import { READY_MS } from '../e2e/support/installation';
import { APPLY, configured, get, installation, startInstallation, untilMatch, type Body } from './fixture';
import type { Workspace } from './tofu';

startInstallation();

describe('a cluster among other resources', () => {
  const path = (name: string): string => `/tenants/demo/clusters/${name}`;
  const TEMPLATE = `kind: Cluster
name: \${name}
annotations: { note: \${note} }
kubernetes: { version: v1.34 }
talos: { version: v1.13 }
---
kind: ControlPlane
managed: { enabled: true, size: xs }
`;
  const cluster = (name: string, note = '"none"', more = ''): string =>
    `resource "quorate_cluster" "a" {\n ${more}\n template = templatefile("cluster.tftpl", { name = ${name}, note = ${note} })\n}\n`;
  async function withTemplate(text: string): Promise<Workspace> {
    const created = await configured(text);
    created.write('cluster.tftpl', TEMPLATE);
    return created;
  }

  test('of two resources with one name, one fails, and the state has the cluster once', async () => {
    const twins = await withTemplate(cluster('"twin"', '"none"', 'count = 2'));
    expect(await twins.tofu(APPLY)).toMatch(/^exit 1 .*Cluster twin already exists\. To manage it/);
    expect((await twins.succeed('state list')).match(/quorate_cluster/g)).toHaveLength(1);
  });

  let app: Workspace;
  const APP =
    'resource "terraform_data" "app" {\n input = quorate_cluster.a.name\n lifecycle { create_before_destroy = true }\n}';

  test('a replacement that inherits create_before_destroy fails, and keeps the cluster', async () => {
    app = await withTemplate(`
variable "name" { default = "app" }
variable "note" {
  default   = "first-secret"
  sensitive = true
}
resource "terraform_data" "name" { input = var.name }
${cluster('terraform_data.name.output', 'var.note')}`);
    app.write('app.tf', APP);
    await app.succeed(APPLY);
    const { id } = await get(path('app'));
    expect(await app.tofu(`${APPLY} -replace=quorate_cluster.a`)).toMatch(
      /^exit 1 .*already exists\. To manage it/,
    );
    app.remove('app.tf');
    await app.succeed(APPLY);
    expect(await get(path('app'))).toMatchObject({ id, state: 'Ready' });
  });

  test.each([
    ['second-secret', /^exit 0 .*annotations\.note changed/],
    ['*second-secret', /^exit 1 .*template:3:\d+: .*alias/],
    ['!second-secret', /template:3:\d+/],
    ['[second-secret]', /^exit 1 .*template:3:\d+/],
    ['a}\nmaintenanceWindow: {timeZone: second-secret', /^exit 1 .*template:4:\d+/],
    ['a}\nfeatures: {authorizedNetworks: [second-secret]', /^exit 1 .*template:4:\d+/],
    [
      'a}\npatches: [{name: p, inline: {cluster: {proxy: {disabled: second-secret}}}}]\nlabels: {a: b',
      /^exit 1 .*template:4:\d+/,
    ],
  ])('the sensitive value %j is not printed', async (note, result) => {
    const output = await app.tofu('plan', { TF_VAR_note: note });
    expect(output).toMatch(result);
    expect(output).not.toMatch(/first-secret|second/);
  });

  test(
    'a token for the cluster follows it through a deletion by hand and through a replacement',
    async () => {
      app.write(
        'token.tf',
        'resource "quorate_token" "app" {\n name = "app-ci"\n role = "operator"\n clusters = [quorate_cluster.a.name]\n}',
      );
      const seen = (): Promise<Body> =>
        get(path('app'), String(app.attributes('quorate_token.app')?.['token']));
      await app.succeed(APPLY);
      await installation.api(path('app'), { method: 'DELETE' });
      await untilMatch(path('app'), /CLUSTER_NOT_FOUND/);
      await app.succeed('plan -destroy');
      for (const flags of ['', ' -replace=quorate_cluster.a']) {
        const before = app.attributes('quorate_cluster.a')?.['id'];
        await app.succeed(APPLY + flags);
        const after = app.attributes('quorate_cluster.a')?.['id'];
        expect([after === before, await seen()]).toMatchObject([false, { id: after }]);
      }
      await app.expectNoChanges();
    },
    3 * READY_MS,
  );

  test('a name that is unknown in the plan and then differs fails with the rename, and the next plan replaces', async () => {
    const output = await app.tofu(`${APPLY} -var=name=other`);
    expect(output).toMatch(/^exit 1 .*The template renames the cluster to other/);
    expect(output).not.toContain('bug in the provider');
    expect(await get(path('other'))).toMatchObject({ code: 'CLUSTER_NOT_FOUND' });
    expect(await app.succeed('plan -var=name=other')).toContain('quorate_cluster.a must be replaced');
  });
});
