/** Template changes to one running cluster, in order, through the CLI without a terminal. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { FakeTerminal } from '../fakes/terminal';
import { WebhookReceiver } from '../fakes/webhook-receiver';
import { KubeconfigClient } from '../support/kubeconfig-client';
import { Installation, READY_MS, until, type CloudMachine } from './support/installation';

jest.setTimeout(READY_MS);
const terminal = new FakeTerminal();
let installation: Installation;
let receiver: WebhookReceiver;

const fixture = (name: string): string =>
  readFileSync(path.join(__dirname, `../fixtures/templates/steps/${name}.yaml`), 'utf8');
const workers = (): Promise<readonly CloudMachine[]> => installation.cloudMachines('demo-lab');
const shown = async (route: string): Promise<string> =>
  JSON.stringify((await installation.api(`/tenants/demo/${route}`)).body);
const untilShown = (route: string, text: string): Promise<unknown> =>
  until(text, READY_MS / 2, async () => (await shown(route)).includes(text) || undefined);

async function run(command: string, template: string): Promise<string> {
  terminal.stdin = template;
  return `exit ${await terminal.run('template', ...command.split(' '), '-f', '-')}\n${terminal.stderr}${terminal.stdout}`;
}

async function sync(template: string, machines: number): Promise<string> {
  const output = await run('sync --yes --wait', template);
  expect(output).toMatch(/^exit 0/);
  await until(
    `${machines} workers`,
    READY_MS,
    async () => (await workers()).length === machines || undefined,
  );
  return output;
}

beforeAll(async () => {
  installation = await Installation.start({
    SIMULATOR_ETCD: 'modelled',
    SIMULATOR_LATENCY_MS: '0',
    TENANT_BUCKET_NETWORKS: '127.0.0.0/8',
  });
  receiver = await WebhookReceiver.start();
  terminal.env['QUORATE_DATA_DIR'] = installation.dir;
  terminal.pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms).unref());
  await terminal.run(...'machine-class create small --provider simulated --cpus 2 --memory-gib 4'.split(' '));
  await sync(fixture('network-change-1'), 0);
});
afterAll(async () => {
  terminal.remove();
  await installation.remove();
  await receiver.stop();
});

test('the service subnet cannot change', async () => {
  expect(await run('sync', fixture('network-change-2'))).toMatch(
    /^exit [1-9].*changes from 10.96.0.0\/12 to 10.200.0.0\/16/s,
  );
});

test('a value keeps its spelling', async () => {
  const template = fixture('merge-case');
  await run('sync', template.replace(/patches:.*/s, ''));
  expect(await run('diff', template)).toMatch(/\+ +VERBOSE: "TRUE".*updateStrategy/s);
});

test('a worker with its own hostname is drained, and its Node is deleted', async () => {
  await sync(fixture('own-hostname-1'), 1);
  expect(await workers()).toMatchObject([{ hostname: 'storage-1' }]);
  const client = new KubeconfigClient((await installation.cli('cluster', 'kubeconfig', 'orchard')).stdout);
  const node = '/api/v1/nodes/storage-1';
  const pods = '/api/v1/namespaces/default/pods';
  const untilStatus = (route: string, status: number): Promise<unknown> =>
    until(
      `${status} for ${route}`,
      READY_MS / 4,
      async () => (await client.call('GET', route))?.status === status || undefined,
    );
  await untilStatus(node, 200);
  const spec = { nodeName: 'storage-1', containers: [{ name: 'web', image: 'nginx' }] };
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web' }, spec };
  expect(await client.call('POST', pods, pod)).toMatchObject({ status: 201 });
  expect(await sync(fixture('own-hostname-2'), 0)).toMatch(/wiped and released: orchard-workers-/);
  expect(await shown('events')).toMatch(/drain/i);
  await untilStatus(`${pods}/web`, 404);
  await untilStatus(node, 404);
});

test('a wipe needs consent, and --no-destroy refuses it despite --yes', async () => {
  await sync(fixture('wipe-1'), 2);
  expect(await run('sync', fixture('wipe-2'))).toMatch(/^exit 5.*CONSENT_REQUIRED.*--accept destroy/s);
  expect(await run('sync --yes --no-destroy', fixture('wipe-2'))).toMatch(/^exit 1.*would wipe machines/s);
  expect(await run('sync --no-destroy', fixture('wipe-1'))).toMatch(/^exit 0/);
  expect(await workers()).toHaveLength(2);
  expect(await sync(fixture('wipe-2'), 1)).toMatch(/Destroys: 1 machine of pool workers .*orchard-workers-/);
});

test('a failing health check holds a reboot until it passes', async () => {
  const checked = (command: string): string =>
    `${fixture('wipe-2').replace('kubernetes:', `kubernetes:\n  healthchecks: [{name: shop, job: {spec: {template: {spec: {containers: [{command: ['${command}']}]}}}}}]`)}patches: [{name: p, inline: {machine: {env: {A: b}}}}]`;
  await run('sync', checked('false'));
  await untilShown('events', 'HealthCheckFailed');
  await terminal.run('cluster', 'explain', 'orchard');
  expect(terminal.stdout).toContain('health check shop');
  await sync(checked('true'), 1);
});

test('a rejected config stops at the first worker', async () => {
  await terminal.run('webhook', 'create', 'pager', '--url', receiver.url);
  await sync(fixture('rollout-1'), 3);
  for (const { ref } of await workers()) {
    await installation.simulator('PUT', '/faults', { machine: ref, kind: 'reject-config' });
  }
  expect(await run('sync --wait', fixture('rollout-2'))).toMatch(/^exit [1-9]/);
  await untilShown('clusters/orchard', '"type":"ConfigUpToDate","status":"False"');
  await terminal.run('cluster', 'explain', 'orchard');
  expect(terminal.stdout).toContain('the config rollout halted');
  const rejections = (await shown('events')).match(/orchard-workers-\w+ rejected its config/g);
  expect(new Set(rejections).size).toBe(1);
  expect(await run('sync --wait', fixture('rollout-2'))).toMatch(/^exit 8.*is halted \[CONFIG_REJECTED\]/s);
});

test('the rejected config notifies the tenant with its remedy, and the corrected template ends the incident', async () => {
  const notified = (type: string): Promise<string> =>
    until(type, READY_MS / 2, async () =>
      Promise.resolve(receiver.requests.find(({ body }) => body.includes(`"type":"${type}"`))?.body),
    );
  expect(await notified('cluster.action_required')).toMatch(
    /rejected its config.*quorate cluster rollout retry/,
  );
  for (const { ref } of await workers()) {
    await installation.simulator('PUT', '/faults', { machine: ref, kind: 'none' });
  }
  await sync(fixture('rollout-1'), 3);
  expect(await notified('cluster.action_resolved')).toContain('"incident":"tenant-action"');
});
