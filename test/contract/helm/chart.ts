import { randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import type { Server } from 'node:net';
import path from 'node:path';
import { Client } from 'pg';
import { parseAllDocuments } from 'yaml';
import { MachineTemplate } from '../../../src/agent/providers/omni/machine-template';
import { readMainOptions } from '../../../src/agent/read-main-options';
import { createTestDatabase, type TestDatabase } from '../../support/database';
import { exposePostgres } from '../../support/expose-postgres';
import { until } from '../../support/simulated-cloud';
import { CHART, ROOT, run, type HostCluster } from './host-cluster';
import { environmentOf, PodProcess, type Container, type Secrets } from './pod-process';

interface Workload {
  metadata: { name: string };
  spec: { replicas: number; template: { spec: { containers: [Container] } } };
  status: { succeeded?: number; failed?: number };
}

interface Service {
  kind: string;
  spec: {
    type?: string;
    selector: Record<string, string>;
    ports: { targetPort: number; protocol: string }[];
  };
}

const ROLES = ['api', 'discovery', 'kube-gateway', 'link', 'providers', 'talos-proxy', 'worker'];
const VALUES = ['--namespace=quorate', '--values', path.join(__dirname, 'values.yaml')];
const DEPLOYMENTS = '/apis/apps/v1/namespaces/quorate/deployments';
const JOB = '/apis/batch/v1/namespaces/quorate/jobs/quorate-migrate';
const token = (prefix: string): string => `${prefix}_${randomBytes(24).toString('hex')}`;
const OPERATOR_TOKEN = token('qt');
const SECRETS_KEY = randomBytes(32).toString('base64');
const METRICS_TOKEN = token('metrics');

/** As the hook runs it. Before Node 24, Jest cannot load the migration engine that this command imports. */
async function checkGatewayPorts(url: string, first: number, count: number): Promise<void> {
  const env = { PATH: process.env['PATH'], DATABASE_URL: url };
  await run('node', ['tools/db.mjs', 'ports', String(first), String(count)], { cwd: ROOT, env });
}

function secretsFor({ files }: HostCluster, database: TestDatabase): Secrets {
  const socket = `?host=${files.dir}`;
  return {
    quorate: {
      DATABASE_URL: database.appUrl + socket,
      DATABASE_SYSTEM_URL: database.systemUrl + socket,
      SECRETS_KEY,
      BACKUP_DIR: path.join(files.dir, 'backups'),
    },
    'quorate-install': {
      DATABASE_OWNER_URL: database.adminUrl + socket,
      QUORATE_APP_PASSWORD: new URL(database.appUrl).password,
      QUORATE_SYSTEM_PASSWORD: new URL(database.systemUrl).password,
      OPERATOR_TOKEN,
      DEMO_TOKEN: token('qt'),
      HIDDEN_PROVIDER_JOIN_TOKEN: token('qj'),
      DEMO_PROVIDER_JOIN_TOKEN: token('qj'),
    },
    extra: { METRICS_TOKEN },
  };
}

/** Does the work of the Job controller and the kubelet, while Helm waits. */
async function runHook({ server: { admin } }: HostCluster, secrets: Secrets): Promise<void> {
  const pending = async (): Promise<Workload | undefined> => {
    const job = await admin.call<Workload>('GET', JOB);
    return (job?.status.succeeded ?? job?.status.failed) === undefined ? job : undefined;
  };
  const { spec } = await until('Helm creates the hook', pending, 90_000);
  const pod = new PodProcess(spec.template.spec.containers[0], secrets);
  const code = await pod.process.exited;
  const now = new Date().toISOString();
  if (code !== 0) {
    const failure = ['FailureTarget', 'Failed'].map((type) => ({ type, status: 'True' }));
    await admin.call('PATCH', `${JOB}/status`, {
      status: { failed: 1, startTime: now, conditions: failure },
    });
    throw new Error(pod.output.join('\n'));
  }
  const conditions = ['SuccessCriteriaMet', 'Complete'].map((type) => ({ type, status: 'True' }));
  await admin.call('PATCH', `${JOB}/status`, {
    status: { succeeded: 1, startTime: now, completionTime: now, conditions },
  });
}

export function describeValues(cluster: HostCluster): void {
  it('pass helm lint', async () => {
    for (const values of [[], VALUES]) {
      expect((await cluster.helm('lint', '--strict', CHART, ...values)).stdout).toContain(
        '0 chart(s) failed',
      );
    }
  });

  it.each([
    ['domain=https://example.com', /domain/],
    ['domain=example.com,machinesService.spec.externalTrafficPolicy=Local', /cannot be Local/],
    ['roles.api.replica=2', /replica.* not allowed/],
    ['settings.HTTP_PORT=80', /HTTP_PORT is set by the chart/],
    ['settings.SECRETS_KEY=a', /move it to existingSecret/],
    ['settings.OUTBOUND_PROXY=http://me:secret@proxy.test', /has a password; move it to existingSecret/],
    ['settings.LISTEN_HOST=127.0.0.1', /:: for IPv6/],
    ['wireguardService.enabled=true', /needs settings.LINK_WIREGUARD_ADDRESS/],
    ['kubevirt.namespace=quorate', /must differ/],
    [
      'omniBridges.a.image=a,omniBridges.a.configSecret=a,omniBridges.a.template.data.a=1',
      /kubevirt and omniBridges.a have the same join token/,
    ],
  ])('reject %s', async (value, message) => {
    await expect(cluster.helm('template', CHART, ...VALUES, '--set', value)).rejects.toThrow(message);
  });

  const render = async (...flags: string[]): Promise<Service[]> =>
    parseAllDocuments((await cluster.helm('template', 'quorate', CHART, ...flags)).stdout).flatMap(
      (document) => (document.toJS() as Service | null) ?? [],
    );
  const portCounts = (objects: Service[]): number[] =>
    objects.filter(({ kind }) => kind === 'Service').map(({ spec }) => spec.ports.length);

  it.each([
    ['settings.MACHINE_STARTUP_MINUTES=soon', /MACHINE_STARTUP_MINUTES/],
    ['settings.QUEUE_URL=redis:6379', /QUEUE_URL must be/],
  ])('with %s fail the hook before it touches the database', async (value, message) => {
    const flags = ['--set', value, '-s', 'templates/migration.yaml'];
    const [job] = (await render(...VALUES, ...flags)) as unknown as [Workload];
    const [container] = job.spec.template.spec.containers;
    const absent = `postgresql://nobody@localhost/none?host=${cluster.files.dir}/absent`;
    const env = environmentOf(container, {
      quorate: { DATABASE_URL: absent, DATABASE_SYSTEM_URL: absent, SECRETS_KEY },
      'quorate-install': { DATABASE_OWNER_URL: absent },
    });
    const [program = '', ...args] = container.command;
    const hook = run(program, args, { cwd: ROOT, env: { ...env, PATH: process.env['PATH'] } });
    await expect(hook).rejects.toMatchObject({ stderr: expect.stringMatching(message) as string });
  });

  it('with a domain and no certificate are rejected, so that the link never falls back to plaintext', async () => {
    await expect(render('--set=domain=example.com')).rejects.toThrow(
      'set certManager.issuerRef or roles.link.tlsSecret',
    );
  });

  it('with a domain and only the certificate of the link are rejected, unless discovery is public', async () => {
    const values = '--set=domain=example.com,roles.link.tlsSecret=tls';
    await expect(render(values)).rejects.toThrow('set certManager.issuerRef or roles.discovery.tlsSecret');
    expect(JSON.stringify(await render(values, '--set=settings.EMBEDDED_DISCOVERY_URL='))).not.toContain(
      'quorate-discovery',
    );
  });

  it('by default give no Service more than 41 ports, and keep 101 in an upgrade that cannot read the release', async () => {
    expect(Math.max(...portCounts(await render()))).toBe(41);
    expect(Math.max(...portCounts(await render('--is-upgrade')))).toBe(101);
  });

  it("in the guide's example expose six ports and an Ingress, with three certificates", async () => {
    const guide = readFileSync(path.join(ROOT, 'docs/how-to/kubernetes.md'), 'utf8');
    const file = path.join(cluster.files.dir, 'production.yaml');
    writeFileSync(file, /# production.yaml[^`]+/.exec(guide)?.[0] ?? '');
    const objects = await render('--values', file);
    expect(
      portCounts(objects.filter(({ kind, spec }) => kind === 'Service' && spec.type === 'LoadBalancer')),
    ).toEqual([1, 1, 4]);
    expect(objects.filter(({ kind }) => kind === 'Certificate' || kind === 'Ingress')).toMatchObject([
      { spec: { tls: [{ hosts: ['quorate.example.com'], secretName: 'quorate-api-tls' }] } },
      { spec: { dnsNames: ['quorate.example.com'], secretName: 'quorate-api-tls' } },
      { spec: { dnsNames: ['discovery.quorate.example.com'], secretName: 'quorate-discovery-tls' } },
      { spec: { dnsNames: ['machines.quorate.example.com'], secretName: 'quorate-link-tls' } },
    ]);
  });

  it('with the omniBridges example from values.yaml render a bridge with valid settings and a valid machine template', async () => {
    const example =
      /^omniBridges: \{\}\n([^]*)/m.exec(readFileSync(`${CHART}/values.yaml`, 'utf8'))?.[1] ?? '';
    const file = path.join(cluster.files.dir, 'bridges.yaml');
    writeFileSync(file, `omniBridges:\n${example.replace(/^#/gm, '')}`);
    const objects = await render('--values', file, '-s', 'templates/omni-bridges.yaml');
    const [{ data }, { spec }] = objects as unknown as [{ data: Record<string, string> }, Workload];
    const [container] = spec.template.spec.containers;
    expect(container).toMatchObject({ image: 'registry.example.com/quorate-proxmox:1' });
    expect(readMainOptions(environmentOf(container, { workers: { token: 'qj_workers' } }))).toMatchObject({
      joinToken: 'qj_workers',
      provider: { kind: 'omni', templateFile: '/etc/quorate/template.yaml' },
    });
    const shape = { cpus: 2, memoryBytes: 2 ** 32, diskBytes: 2 ** 35 };
    const template = new MachineTemplate(data['template.yaml'] ?? '');
    expect(template.render({ name: 'a', talosVersion: '1.13.9', shape }, '')).toMatchObject({ memory: 4096 });
  });

  it('with the proxmoxAgents example from values.yaml render an agent with valid settings and a volume for its identity', async () => {
    const example =
      /^proxmoxAgents: \{\}\n((?:#.*\n)+)/m.exec(readFileSync(`${CHART}/values.yaml`, 'utf8'))?.[1] ?? '';
    const file = path.join(cluster.files.dir, 'proxmox.yaml');
    writeFileSync(file, `proxmoxAgents:\n${example.replace(/^#/gm, '')}`);
    const objects = await render('--values', file, '-s', 'templates/proxmox-agents.yaml');
    expect(objects).toMatchObject([
      { kind: 'PersistentVolumeClaim', spec: { storageClassName: 'standard' } },
      { kind: 'Deployment' },
    ]);
    const [container] = (objects[1] as unknown as Workload).spec.template.spec.containers;
    const secrets = { workers: { token: 'qj_workers' }, proxmox: { token: 'quorate@pve!agent=secret' } };
    expect(readMainOptions(environmentOf(container, secrets))).toMatchObject({
      joinToken: 'qj_workers',
      site: 'platform',
      stateDir: '/var/lib/quorate/agent',
      provider: { kind: 'proxmox', token: 'quorate@pve!agent=secret', gateway: '192.168.1.1' },
    });
  });

  it('with extraCa give every role, the hook and a bridge the CA, and the proxy from the Secret', async () => {
    const values =
      '--set=extraCa.configMap=company,extraCa.key=root.pem,omniBridges.a.image=a,omniBridges.a.configSecret=a,omniBridges.a.template.data.a=1';
    const workloads = (await render('--namespace=quorate', values)).filter(({ kind }) =>
      /^(Deployment|Job)$/.test(kind),
    );
    expect(workloads).toHaveLength(7);
    for (const { spec } of workloads as unknown as Workload[]) {
      const pod = spec.template.spec;
      expect(environmentOf(pod.containers[0], { quorate: { OUTBOUND_PROXY: 'proxy.test' } })).toMatchObject({
        OUTBOUND_PROXY: 'proxy.test',
        NODE_EXTRA_CA_CERTS: '/etc/quorate-ca/ca.crt',
      });
      const mount = { name: 'quorate-ca', mountPath: '/etc/quorate-ca', readOnly: true };
      const volume = {
        name: 'quorate-ca',
        configMap: { name: 'company', items: [{ key: 'root.pem', path: 'ca.crt' }] },
      };
      expect(pod).toMatchObject({
        containers: [{ volumeMounts: expect.arrayContaining([mount]) }],
        volumes: expect.arrayContaining([volume]),
      });
    }
  });

  it('with LISTEN_HOST=:: make every role listen on IPv6', async () => {
    const { stdout } = await cluster.helm(
      'template',
      CHART,
      ...VALUES,
      '--set=settings.LISTEN_HOST=::',
      '-s',
      'templates/roles.yaml',
    );
    expect([...stdout.matchAll(/LISTEN_HOST\s+value: (.*)/g)].map(([, value]) => value)).toEqual(
      ROLES.map(() => '"::"'),
    );
  });

  it('with wireguardService move the UDP port to its own Service, at the advertised port', async () => {
    const values = '--set=wireguardService.enabled=true,settings.LINK_WIREGUARD_ADDRESS=wg.example.com:443';
    const { stdout } = await cluster.helm(
      'template',
      CHART,
      ...VALUES,
      values,
      '-s',
      'templates/services.yaml',
    );
    const udp = parseAllDocuments(stdout)
      .map((document) => (document.toJS() as Service).spec.ports)
      .filter((ports) => ports.some(({ protocol }) => protocol === 'UDP'));
    expect(udp).toEqual([[{ name: 'wireguard', port: 443, targetPort: 50_180, protocol: 'UDP' }]]);
  });
}

export function describeRelease(cluster: HostCluster): void {
  let database: TestDatabase;
  let postgres: Server;
  let secrets: Secrets;
  /** Returns the Pod Security warnings. */
  const release = async (verb: string, ...flags: string[]): Promise<string[]> => {
    const [{ stderr }] = await Promise.all([
      cluster.helm(verb, 'quorate', CHART, ...VALUES, ...flags),
      runHook(cluster, secrets),
    ]);
    return stderr.split('\n').filter((line) => line.includes('PodSecurity'));
  };

  const query = async (text: string): Promise<object[]> => {
    const sql = new Client(database.adminUrl);
    await sql.connect();
    return (await sql.query<object>(text).finally(() => sql.end())).rows;
  };
  const tenants = (): Promise<object[]> => query('SELECT name, profile FROM tenants ORDER BY name');

  beforeAll(async () => {
    database = await createTestDatabase('template0');
    postgres = await exposePostgres(database.adminUrl, cluster.files.dir);
    secrets = secretsFor(cluster, database);
    await cluster.namespace('quorate', { 'pod-security.kubernetes.io/warn': 'restricted' });
    const { crt, key } = cluster.server.secrets.certs.k8s;
    writeFileSync(path.join(cluster.files.dir, 'tls.crt'), crt);
    writeFileSync(path.join(cluster.files.dir, 'tls.key'), key);
    await cluster.namespace('quorate-machines');
    await cluster.define('monitoring.coreos.com/v1', 'ServiceMonitor');
  });
  afterAll(async () => {
    postgres.close();
    await database.drop();
  });

  it('fails to install without a backup store, and leaves the database unseeded', async () => {
    const { BACKUP_DIR: _, ...rest } = secrets['quorate'] ?? {};
    const install = cluster.helm('install', 'quorate', CHART, ...VALUES).catch((error: unknown) => error);
    await expect(runHook(cluster, { ...secrets, quorate: rest })).rejects.toThrow('needs a backup store');
    expect(await install).toMatchObject({ stderr: expect.stringContaining('pre-install') as string });
    expect(await tenants()).toEqual([]);
    await cluster.helm('uninstall', 'quorate', '--namespace=quorate');
  }, 300_000);

  it('installs on an empty database within Pod Security restricted', async () => {
    expect(await release('install', '--set=settings.LINK_URL=,clusterPorts.count=2')).toEqual([]);
    expect(await cluster.get(`${DEPLOYMENTS}/quorate-link`)).toBeUndefined();
    expect(await tenants()).toEqual([{ name: 'platform', profile: 'production' }]);
  }, 300_000);

  it('upgrades with its two gateway ports, and only the link role needs privileges', async () => {
    expect(
      await release('upgrade', '--set=image.tag=next,roles.worker.replicas=0,migration.demoTenant=true'),
    ).toEqual([expect.stringMatching(/link.*NET_ADMIN/)]);
    const replicas = ROLES.map((role) => cluster.get(`${DEPLOYMENTS}/quorate-${role}`, 'spec.replicas'));
    expect(await Promise.all(replicas)).toEqual([2, 2, 2, 2, 2, 2, 0]);
    expect(
      await cluster.get('/api/v1/namespaces/quorate/services/quorate-kube-gateway', 'spec.ports'),
    ).toHaveLength(3);
    expect(await cluster.items('/apis/policy/v1/namespaces/quorate/poddisruptionbudgets')).toHaveLength(6);
  }, 300_000);

  it("with the link role's permissions, a replica moves the serving label to its own pod", async () => {
    const pods = '/api/v1/namespaces/quorate/pods';
    const { admin } = cluster.server;
    for (const [name, serving] of Object.entries({ 1: 'true', 2: 'false' })) {
      const labels = { 'app.kubernetes.io/component': 'link', 'quorate.dev/serving': serving };
      const spec = { serviceAccountName: 'quorate-server', containers: [{ name: 'link', image: 'link' }] };
      await admin.call('POST', pods, { metadata: { name, labels }, spec });
      await admin.call('PATCH', `${pods}/${name}/status`, { status: { podIP: `192.0.2.${name}` } });
    }
    const account = 'system:serviceaccount:quorate:quorate-server';
    const env = { KUBECONFIG: await cluster.kubeconfig(account, 'system:serviceaccounts', 'quorate') };
    const claim = `new (require('./dist/infrastructure/kubernetes/serving-label').ServingLabel)('app.kubernetes.io/component=link', '192.0.2.2').claim()`;
    await run(process.execPath, ['--eval', claim], { cwd: ROOT, env });
    const items = await cluster.items<{ metadata: { labels: Record<string, string> } }>(pods);
    expect(items.map(({ metadata }) => metadata.labels['quorate.dev/serving'])).toEqual(['false', 'true']);
  });

  it('refuses a default range that lacks the port of a stored cluster, and names the count to set', async () => {
    await query(`INSERT INTO clusters (id, tenant_id, name, spec, template_text, created_with_talos, endpoint_host, gateway_port)
      SELECT gen_random_uuid(), id, 'old', '{}', '', '1.13.9', 'old.test', 20040 FROM tenants LIMIT 1`);
    await expect(checkGatewayPorts(database.adminUrl, 20_000, 40)).rejects.toThrow(
      'clusterPorts.count to at least 41',
    );
    await expect(checkGatewayPorts(database.adminUrl, 20_000, 41)).resolves.toBeUndefined();
    await query('DELETE FROM clusters');
  });

  it.each(ROLES)('starts %s, which passes its probes and listens behind its Services', async (role) => {
    const [container] = (await cluster.get(
      `${DEPLOYMENTS}/quorate-${role}`,
      'spec.template.spec.containers',
    )) as [Container];
    const pod = new PodProcess(container, secrets, cluster.files.dir);
    const get = (url: string, bearer: string): Promise<string> =>
      pod.get({ path: url, port: 'http' }, '--oauth2-bearer', bearer);
    try {
      await until('the namespace exists', async () => pod.output.length > 0);
      expect(await get('/readyz', METRICS_TOKEN)).not.toContain('failed');
      await pod.get(container.readinessProbe.httpGet);
      await pod.get(container.livenessProbe.httpGet);
      expect(await get('/metrics', METRICS_TOKEN)).toContain('process_cpu');
      const ports = (await cluster.items<Service>('/api/v1/namespaces/quorate/services'))
        .filter(({ spec }) => spec.selector['app.kubernetes.io/component'] === role)
        // A cluster's port opens when the cluster exists.
        .flatMap(({ spec }) => spec.ports.filter(({ targetPort }) => ![20_000, 20_001].includes(targetPort)));
      expect(ports.length > 0).toBe(role !== 'worker');
      for (const { protocol, targetPort } of ports) {
        expect(await pod.exec('ss', '-ln', `--${protocol.toLowerCase()}`)).toContain(
          `0.0.0.0:${targetPort} `,
        );
      }
      if (role === 'link') {
        const metrics = await get('/metrics', METRICS_TOKEN);
        expect(metrics).toMatch(/^quorate_link_peers\{state="Connected"\} 0$/m);
        expect(metrics).toMatch(/^quorate_link_certificate_expiry_timestamp_seconds \d{10}$/m);
      }
      if (role === 'api') {
        expect(await get('/api/v1/tenants', OPERATOR_TOKEN)).toContain('"demo"');
      }
    } finally {
      await pod.process.stop('kill');
    }
  });

  it('with migration.restore, installs on a new database with the tenants of the named backup', async () => {
    const before = await tenants();
    const env = { PATH: process.env['PATH'], ...secrets['quorate'] };
    const { stdout } = await run('node', ['bin/quorate-admin.mjs', 'platform', 'backup'], { cwd: ROOT, env });
    await cluster.helm('uninstall', 'quorate', '--namespace=quorate');
    await database.drop();
    database = await createTestDatabase('template0');
    secrets = secretsFor(cluster, database);
    await release(
      'install',
      `--set=migration.restore.enabled=true,migration.restore.args={${stdout.trim()}}`,
    );
    expect([before.length, await tenants()]).toEqual([2, before]);
  }, 300_000);

  it('with a domain, an upgrade keeps built-in discovery off if it was off, and on if it was on', async () => {
    const domain = '--set=domain=example.com';
    const derived = '--set-json=settings={"LINK_URL":"grpc://127.0.0.1:8090"}';
    const urlOf = async (): Promise<string | undefined> => {
      const api = await cluster.get(`${DEPLOYMENTS}/quorate-api`, 'spec.template.spec.containers');
      return environmentOf((api as [Container])[0], secrets)['EMBEDDED_DISCOVERY_URL'];
    };
    await release('upgrade', domain, '--set=settings.EMBEDDED_DISCOVERY_URL=');
    await release('upgrade', domain, derived);
    expect(await urlOf()).toBeUndefined();
    await cluster.helm('uninstall', 'quorate', '--namespace=quorate');
    for (const verb of ['install', 'upgrade']) {
      await release(verb, domain, derived);
      expect(await urlOf()).toBe('https://discovery.example.com/');
    }
  }, 300_000);
}
