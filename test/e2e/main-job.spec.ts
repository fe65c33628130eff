/** Tests a tenant's main workflow with the CLI, a template, a kubeconfig and a Kubernetes client, and what stays hidden. */
import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { join } from 'node:path';
import { parse } from 'yaml';
import { Installation, READY_MS } from './support/installation';

let installation: Installation;
beforeAll(async () => {
  installation = await Installation.start({ METRICS_TOKEN: 'scraped' });
}, READY_MS);
afterAll(() => installation.remove(), READY_MS);

interface Kubeconfig {
  readonly clusters: {
    cluster: { server: string; 'certificate-authority-data': string; 'tls-server-name': string };
  }[];
  readonly users: { user: { 'client-certificate-data': string; 'client-key-data': string } }[];
}

const pem = (base64: string): Buffer => Buffer.from(base64, 'base64');

/** Calls the Kubernetes API with a kubeconfig, as any client would. */
function ask(
  file: string,
  path: string,
): Promise<{ status: number; body: { items: { metadata: { name: string; namespace?: string } }[] } }> {
  const { clusters, users } = parse(readFileSync(file, 'utf8')) as Kubeconfig;
  const { cluster } = clusters[0]!;
  const { user } = users[0]!;
  return new Promise((resolve, reject) => {
    request(
      `${cluster.server}${path}`,
      {
        ca: pem(cluster['certificate-authority-data']),
        cert: pem(user['client-certificate-data']),
        key: pem(user['client-key-data']),
        servername: cluster['tls-server-name'],
        headers: { accept: 'application/json' },
      },
      (answer) => {
        let text = '';
        answer.on('data', (chunk: Buffer) => (text += chunk.toString()));
        answer.on('end', () => {
          resolve({ status: answer.statusCode ?? 0, body: JSON.parse(text) as never });
        });
      },
    )
      .on('error', reject)
      .end();
  });
}

const kubectl = (file: string, ...args: string[]): string =>
  execFileSync('kubectl', ['--kubeconfig', file, ...args], { encoding: 'utf8', stdio: 'pipe' });

test.each([
  { template: 'templates/managed-xs.yaml', cluster: 'demo-xs', machines: 1 },
  { template: 'templates/managed-ha.yaml', cluster: 'demo-ha', machines: 3 },
])(
  '$template becomes a cluster of $machines that Kubernetes clients can use',
  async ({ template, cluster, machines }) => {
    const sync = await installation.cli('template', 'sync', '-f', template, '--wait');
    expect(sync).toMatchObject({ code: 0 });

    const file = join(installation.dir, `${cluster}.kubeconfig`);
    expect(await installation.cli('cluster', 'kubeconfig', cluster, '--file', file)).toMatchObject({
      code: 0,
    });
    expect(statSync(file).mode & 0o077).toBe(0);

    const nodes = await ask(file, '/api/v1/nodes');
    expect({ status: nodes.status, nodes: nodes.body.items.length }).toEqual({
      status: 200,
      nodes: machines,
    });
    const pods = await ask(file, '/api/v1/namespaces/kube-system/pods');
    const servers = pods.body.items.filter((pod) => pod.metadata.name.startsWith('kube-apiserver-'));
    expect(servers).toHaveLength(machines);

    const { stderr } = spawnSync('kubectl', ['--kubeconfig', file, 'get', 'nodes'], { encoding: 'utf8' });
    expect(stderr).toMatch(/Warning: .*simulated Kubernetes API.*SIMULATOR_KUBERNETES/);
    const table = kubectl(file, 'get', 'nodes', '-o', 'wide');
    expect(table.match(/\bReady\b.*control-plane/g)).toHaveLength(machines);
    expect(kubectl(file, 'get', 'pods', '-n', 'kube-system')).toContain('kube-apiserver-');
  },
  2 * READY_MS,
);

test('no tenant response reveals the hidden provider, its machine IDs or their addresses', async () => {
  const machines = await installation.cloudMachines('platform');
  const endpoints = await installation.sql<{
    id: string;
    talos_endpoint: string;
    kubernetes_endpoint: string;
  }>('SELECT id, talos_endpoint, kubernetes_endpoint FROM machines');
  const [provider] = await installation.sql<{ id: string }>('SELECT id FROM providers WHERE hidden');
  const secrets = [
    provider!.id,
    ...machines.map((m) => m.machineId),
    ...endpoints.flatMap((m) => [m.id, m.talos_endpoint, m.kubernetes_endpoint]),
  ];
  expect(secrets.length).toBeGreaterThan(8);
  const paths = [
    '/clusters',
    '/clusters/demo-ha',
    '/clusters/demo-ha/machines',
    '/clusters/demo-ha/explain',
    '/machines',
    '/providers',
    '/operations',
    '/events',
    '/machine-classes',
  ];
  for (const path of paths) {
    const { status, body } = await installation.api(`/tenants/demo${path}`);
    expect({ path, status }).toEqual({ path, status: 200 });
    const text = JSON.stringify(body);
    expect({ path, leaks: secrets.filter((secret) => text.includes(secret)) }).toEqual({ path, leaks: [] });
  }
});

test('an invalid template is refused with its file and line, and creates no cluster', async () => {
  const file = join(installation.dir, 'wrong.yaml');
  writeFileSync(
    file,
    'kind: Cluster\nname: wrong\ntalos: { version: v1.8.0 }\nkubernetes: { version: v1.31.1 }\n---\nkind: ControlPlane\nmanaged: { enabled: true, size: huge }\n',
  );
  const { code, stdout, stderr } = await installation.cli('template', 'sync', '-f', file);
  expect({ code: code > 0, stdout }).toEqual({ code: true, stdout: '' });
  expect(stderr).toMatch(/wrong\.yaml:7:\d+.*huge/);
  expect((await installation.api('/tenants/demo/clusters/wrong')).status).toBe(404);
});

test('serves every metric that alerts and dashboards read, given the token', async () => {
  const url = `${installation.quickstart.url}/metrics`;
  expect((await fetch(url)).status).toBe(401);
  const text = await (await fetch(url, { headers: { authorization: 'Bearer scraped' } })).text();
  const there = new Set([...text.matchAll(/^# TYPE (\S+)/gm)].map(([, name]) => name));
  const read = (file: string): string => readFileSync(join(__dirname, '../../monitoring', file), 'utf8');
  const asked = `${read('alerts.yaml')}${read('dashboard.json')}`.match(/\bquorate_[a-z0-9_]+/g) ?? [];
  const names = [...new Set(asked.map((name) => name.replace(/_bucket$/, '')))];
  expect(names.length).toBeGreaterThan(5);
  // This installation has no link role. The chart's contract test reads its metrics.
  expect(names.filter((name) => !there.has(name))).toEqual([
    'quorate_link_peers',
    'quorate_link_certificate_expiry_timestamp_seconds',
  ]);
});
