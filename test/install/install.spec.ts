/** The image and the chart, installed as docs/tutorial-kubernetes.md says. The tests are the steps of one scenario. */
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { DEFAULT_CHECK_IMAGE } from '../../src/domain/checks/check-job';
import { KONNECTIVITY_IMAGES as IMAGES } from '../../src/domain/konnectivity/konnectivity';
import { METRICS_SERVER_IMAGE } from '../../src/domain/metrics-server/metrics-server-manifest';
import { callSimulator, CLOUD_URL, SIMULATOR_TOKEN, startCloud } from '../network/support/cloud';
import { eventually } from '../network/support/eventually';
import { createNetwork, daemon, Host, QUORATE, run, sh, SUPPORT } from '../network/support/hosts';
import { AddOns } from './support/add-ons';
import { HostCluster } from './support/host-cluster';
import { commandsOf, Shell } from './support/manual';
import {
  BUCKET,
  CA_FILE,
  createCa,
  Database,
  publishImageFactory,
  startBucket,
  startDns,
  ZONE,
} from './support/outside';

jest.setTimeout(15 * 60_000);

const TUTORIAL = 'docs/tutorial-kubernetes.md';
const TESTED = 'docs/tested.md';
const IMAGE = 'localhost/quorate';
const UPGRADE = 'helm upgrade quorate deploy/helm/quorate -n quorate -f production.yaml --wait';
const ADMIN = 'kubectl -n quorate exec deployment/quorate-worker -- quorate-admin';

interface Pod {
  readonly metadata: { readonly name: string };
  readonly spec: { readonly containers: [{ readonly image: string }] };
  readonly status: { readonly containerStatuses?: [{ readonly restartCount: number }] };
}

const cluster = new HostCluster();
const addOns = new AddOns(cluster);
const controlPlane = new Host('control-plane', 0);
const worker = new Host('worker', 1);
const notRun = commandsOf(TUTORIAL);
let shell: Shell;
let database: Database;
let failed = false;

/** A step needs the earlier ones, so those after a failure fail at once. */
function step(title: string, body: () => Promise<void>): void {
  test(title, async () => {
    if (failed) {
      throw new Error('An earlier step failed.');
    }
    await body().catch(async (error: unknown) => {
      failed = true;
      process.stderr.write(await diagnose());
      throw error;
    });
  });
}

const diagnose = (): Promise<string> =>
  shell.run(`set +e; kubectl get pods -A; kubectl -n quorate get events --field-selector type=Warning | tail -n 15
    tail -n 15 /run/sandbox/hosts/*/machine.log /run/tmp/{shell,agent,add-ons}.log | cut -c1-400
    kubectl -n quorate logs -l app.kubernetes.io/name=quorate --prefix --ignore-errors --tail 15 | cut -c1-500`);

/** Takes the commands of a section of the tutorial. */
function section(heading: string): string[] {
  const [key = '', blocks = []] = [...notRun].find(([title]) => title.endsWith(`. ${heading}`)) ?? [];
  if (!notRun.delete(key)) {
    throw new Error(`${TUTORIAL} has no commands under "${heading}".`);
  }
  return blocks;
}

const follow = (heading: string): Promise<string> => shell.run(section(heading).join('\n'));

async function expectPods(tag: string): Promise<void> {
  const pods = await cluster.items<Pod>('/api/v1/namespaces/quorate/pods');
  const states = pods.map(
    ({ spec, status }) =>
      `${spec.containers[0].image}, ${status.containerStatuses?.[0].restartCount} restarts`,
  );
  expect(new Set(states)).toEqual(new Set([`${IMAGE}:${tag}, 0 restarts`]));
}

const expectWorkload = (): Promise<void> => eventually(() => shell.run('quorate cluster check home'));

/** A machine has a new key after each boot. */
const bootKeys = (): Promise<string[]> =>
  Promise.all([controlPlane, worker].map((host) => host.sh('wg show siderolink public-key')));

beforeAll(async () => {
  await createNetwork();
  shell = new Shell(`${__dirname}/support/sandbox-values.yaml`);
  await Promise.all([
    run([
      'bash',
      `${SUPPORT}/images.sh`,
      IMAGES.server,
      IMAGES.agent,
      IMAGES.haproxy,
      DEFAULT_CHECK_IMAGE,
      METRICS_SERVER_IMAGE,
    ]),
    startDns(),
    createCa(),
    startBucket(),
    startCloud([controlPlane, worker], () => controlPlane),
  ]);
  await publishImageFactory();
});

step('an empty cluster has a ready node with the image', async () => {
  [database] = await Promise.all([
    Database.start(),
    cluster.start(process.env['INSTALL_TEST_IMAGE'] ?? '', [`${IMAGE}:first`, `${IMAGE}:second`]),
    ...[controlPlane, worker].map(async (host) => {
      await host.start(`NODE_EXTRA_CA_CERTS=${CA_FILE}`);
      await host.sh(`echo nameserver ${QUORATE} > /etc/resolv.conf`);
    }),
  ]);
  await addOns.start();
  expect(await cluster.kubectl('get nodes')).toContain(' Ready ');
});

step('the chart installs, and no container restarts', async () => {
  await shell.run(`DOMAIN=${ZONE} IMAGE=${IMAGE} TAG=first DATABASE=${database.address} DATABASE_OWNER=${database.owner}
    KUBERNETES_VERSION=v1.34.3
    BUCKET=${BUCKET.name} BUCKET_REGION=local BUCKET_ENDPOINT=${BUCKET.url} BUCKET_KEY_ID=${BUCKET.key} BUCKET_KEY=${BUCKET.key}`);
  await follow('Install Quorate');
  await expectPods('first');
});

step('doctor passes in a pod, and the load balancers have the ports that the tutorial lists', async () => {
  expect(await follow('Create the DNS records')).toContain('ok    backups');
  const discovery = 'TCP 8093';
  expect(addOns.listeners.sort()).toEqual([
    'TCP 443',
    'TCP 50000',
    'TCP 8081',
    discovery,
    'TCP 8443',
    'UDP 50180',
  ]);
});

step('the console and the API answer behind the Ingress, and the operator creates a tenant', async () => {
  await eventually(() =>
    expect(sh(`curl -sSf -H accept:text/html --cacert ${CA_FILE} https://${ZONE}/`)).resolves.toContain(
      '<script',
    ),
  );
  await follow('Create a tenant');
});

step('the KubeVirt agent registers from its pod', async () => {
  await eventually(() =>
    expect(cluster.kubectl('-n quorate logs deployment/quorate-kubevirt')).resolves.toContain('registered'),
  );
  // No KubeVirt runs here, so an agent for simulated machines takes its place.
  await cluster.kubectl('-n quorate scale deployment/quorate-kubevirt --replicas=0');
  const token = await cluster.kubectl(
    '-n quorate get secret quorate-install -o jsonpath={.data.HIDDEN_PROVIDER_JOIN_TOKEN}',
  );
  daemon([process.execPath, 'dist/agent/main.js'], '/run/tmp/agent.log', {
    AGENT_NAME: 'simulated',
    AGENT_SITE: 'kubevirt',
    AGENT_LINK: 'true',
    AGENT_ENDPOINT: `machines.${ZONE}:8081`,
    AGENT_CA_URL: `https://${ZONE}/api/v1/provider-ca`,
    AGENT_JOIN_TOKEN: atob(token),
    AGENT_STATE_DIR: '/run/tmp/agent',
    NODE_EXTRA_CA_CERTS: CA_FILE,
    SIMULATOR_URL: CLOUD_URL,
    SIMULATOR_TOKEN,
  });
});

step('a machine behind NAT joins with the printed kernel arguments', async () => {
  const [join = '', list = ''] = section('Join the machine at home');
  const kernelArgs = /^\s*(siderolink\.api=.*)/m.exec(await shell.run(join))?.[1]?.split(' ');
  const body = JSON.stringify({ talosVersion: /--talos (\S+)/.exec(join)?.[1], kernelArgs });
  expect(await callSimulator(worker, 'PUT', '/machines/worker', body)).toContain(201);
  await eventually(() => expect(shell.run(list)).resolves.toContain('Connected'));
});

step('a managed cluster with that worker becomes ready', async () => {
  await follow('Create the cluster');
});

step('the worker runs a pod, and the cluster check passes', async () => {
  expect(await follow('Run a pod')).toMatch(/hello from home[^]*dns/);
});

step('an upgrade replaces every pod while the API answers, and reboots no machine', async () => {
  const before = await bootKeys();
  const token = await shell.run('printf %s "$TOKEN"');
  const state = { isUpgrading: true, answers: new Set<string>() };
  const upgrade = shell
    .run(`${UPGRADE} --set image.tag=second,kubevirt.enabled=false`)
    .finally(() => (state.isUpgrading = false));
  const probe = async (): Promise<void> => {
    while (state.isUpgrading) {
      const curl = `curl -s -m 60 --cacert ${CA_FILE} --oauth2-bearer ${token} -o /dev/null -w '%{http_code}'`;
      state.answers.add(await sh(`${curl} https://${ZONE}/api/v1/tenants/acme/clusters || true`));
      await sleep(500);
    }
  };
  await Promise.all([upgrade, probe()]);
  expect([...state.answers]).toEqual(['200']);
  await eventually(() => expectPods('second'));
  await expectWorkload();
  expect(await bootKeys()).toEqual(before);
});

step(
  'a second release restores the platform into an empty database, and takes the cluster over',
  async () => {
    const before = await bootKeys();
    await shell.run(`${ADMIN} platform backup
    quorate machine-class create journaled --selector site=office`);
    // The journal has the change within a few seconds.
    await sleep(5_000);
    await shell.run(`helm uninstall quorate -n quorate --wait
    kubectl -n quorate wait pods -l quorate.dev/server --for delete --timeout 2m
    sed -i 's/^kubevirt:.*//' production.yaml`);
    await database.empty();
    const [restore = ''] =
      commandsOf('docs/how-to/restore-the-platform.md').get('With Helm or Compose') ?? [];
    expect(await shell.run(restore)).toMatch(/Restored \d+ rows/);
    await eventually(() =>
      expect(shell.run(`${ADMIN} platform clusters`)).resolves.toMatch(/agrees +acme\/home/),
    );
    expect(await shell.run(`${ADMIN} platform release --reason test`)).toContain('home released');
    expect(await shell.run('quorate machine-class list')).toContain('journaled');
    await expectWorkload();
    expect(await bootKeys()).toEqual(before);
  },
);

step('the manual names the tutorial steps whose commands ran here', async () => {
  const [, first, last] =
    /\[install test\]\S+ runs steps (\d+) to (\d+)/.exec(readFileSync(TESTED, 'utf8')) ?? [];
  const isNamed = (heading: string): boolean =>
    parseInt(heading) >= Number(first) && parseInt(heading) <= Number(last);
  const headings = [...commandsOf(TUTORIAL).keys()];
  expect(headings.filter(isNamed)).toEqual(headings.filter((heading) => !notRun.has(heading)));
});
