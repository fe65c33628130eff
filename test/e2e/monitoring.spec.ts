/** Metrics, logs and support access on a real control plane, with real Prometheus, kubectl, talosctl and Chromium. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { ClusterMetrics } from '../../src/cli/api/api-types';
import { READY_MS, until, type Installation } from './support/installation';
import { LOG_COMPONENTS } from '../../src/domain/logs/merge-logs';
import { barriers, cutOff, launch, visit } from '../browser/support/browser';
import { type Prometheus, startPrometheus } from './support/prometheus';
import { shell, startRealInstallation, STEP_MS } from './support/real-installation';
import { forwardPort } from '../../src/simulator/link/forward-port';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

jest.setTimeout(STEP_MS);

const INTERVAL_SECONDS = 5;
const CLUSTER = '/tenants/demo/clusters/demo-xs';
let installation: Installation;
let prometheus: Prometheus | undefined;
let machine: string;

const sh = (script: string, files?: Record<string, string>): Promise<string> =>
  shell(installation, script, files);
const metrics = async (): Promise<ClusterMetrics> =>
  (await installation.api(`${CLUSTER}/metrics?range=15m`)).body as ClusterMetrics;
const eventually = (what: string, check: () => Promise<boolean>): Promise<true> =>
  until(what, READY_MS, async () => (await check()) || undefined);
const query = async (expression: string): Promise<number> =>
  (await prometheus?.query(expression))?.[0] ?? NaN;

beforeAll(async () => {
  installation = await startRealInstallation({ MONITORING_INTERVAL_SECONDS: String(INTERVAL_SECONDS) });
  await sh(
    'quorate template sync -f templates/managed-xs.yaml --wait; quorate cluster kubeconfig demo-xs --file kubeconfig',
  );
  machine = ((await installation.api(`${CLUSTER}/machines`)).body as { items: [{ name: string }] }).items[0]
    .name;
  prometheus = await startPrometheus(installation);
});
afterAll(async () => {
  await prometheus?.stop();
  await installation.remove();
});

test('the CLI prints the logs of each component, without addresses', async () => {
  for (const component of LOG_COMPONENTS.filter((name) => name.startsWith('kube-'))) {
    const log = await sh(`quorate cluster logs demo-xs --component ${component} --tail 1000`);
    expect(log).toMatch(/^I\d{4} \d\d:\d\d:\d\d/m);
    expect(log).not.toContain('127.0.0.1');
  }
});

test('support reads with talosctl and kubectl until the tenant ends the session', async () => {
  const scope = '--tenant demo --cluster demo-xs --reason "etcd answers slowly"';
  const { id } = JSON.parse(await sh(`quorate support open ${scope} -o json`)) as { id: string };
  const issue = (kind: string): Promise<string> =>
    sh(`quorate support ${kind} demo-xs --context support-demo --file support.${kind}`);
  const talosctl = (args: string, who = 'support'): Promise<string> =>
    sh(`talosctl --talosconfig ${who}.talosconfig -n ${machine} ${args}`);
  const kubectl = (args: string): Promise<string> => sh(`kubectl --kubeconfig support.kubeconfig ${args}`);

  await issue('talosconfig');
  expect(await talosctl('etcd members')).toContain(machine);
  await expect(talosctl('reboot --wait=false')).rejects.toThrow('read-only');
  await sh('quorate cluster talosconfig demo-xs --file tenant.talosconfig');
  await expect(talosctl('etcd members', 'tenant')).rejects.toThrow('only the platform can access');

  await expect(issue('kubeconfig')).rejects.toThrow('Elevate the session');
  await sh(`quorate support elevate ${id} ${scope}`);
  await issue('kubeconfig');
  await eventually('the proxy sees the elevation', async () =>
    (await kubectl('get namespaces')).includes('kube-system'),
  );
  const watch = kubectl('get configmaps -A --watch >watched || true');
  await expect(kubectl('get secrets -A')).rejects.toThrow('other than Secrets');
  await expect(kubectl('create namespace mine')).rejects.toThrow('read-only');
  await eventually('the watch runs', async () => (await sh('cat watched')) !== '');

  await sh(`quorate support end ${id}`);
  await watch;
  await expect(kubectl('get namespaces')).rejects.toThrow('must be logged in');
  await expect(talosctl('etcd members')).rejects.toThrow('Unauthenticated');
  const audit = JSON.stringify((await installation.api('/tenants/demo/audit')).body);
  expect(audit).toContain('support.support-kubeconfig.create');
  expect(audit).toContain('cluster/demo-xs/api/v1/secrets');
});

test('load from kubectl shows in the metrics, and Prometheus agrees', async () => {
  const REQUESTS = 1000;
  const settle = (): Promise<void> => sleep(2 * INTERVAL_SECONDS * 1000);
  await eventually('all targets are up', async () => (await query('sum(up)')) === 3);
  const from = new Date().toISOString();
  const before = await query('sum(apiserver_request_total)');
  await settle();
  const items = Array.from({ length: REQUESTS }, (_, n) => ({
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: `load-${n}` },
  }));
  await sh('kubectl create --validate=false -f load', {
    load: JSON.stringify({ apiVersion: 'v1', kind: 'List', items }),
  });
  await settle();

  const { times, series, current } = JSON.parse(
    await sh('quorate cluster metrics demo-xs --range 15m -o json'),
  ) as ClusterMetrics;
  const ours = series.requestsPerSecond.reduce<number>(
    (sum, rate, n) => sum + (times[n]! >= from ? (rate ?? 0) * INTERVAL_SECONDS : 0),
    0,
  );
  const theirs = (await query('sum(apiserver_request_total)')) - before;
  expect(theirs).toBeGreaterThanOrEqual(REQUESTS);
  // The two scrape at different moments, and a busy host delays either.
  expect(Math.abs(ours / theirs - 1)).toBeLessThan(0.25);
  expect(Object.values(current)).not.toContain(null);
  expect(
    current.etcdQuotaRatio! /
      (await query('etcd_mvcc_db_total_size_in_bytes / etcd_server_quota_backend_bytes')),
  ).toBeCloseTo(1, 1);
  expect(await query('quorate_control_plane_api_available{tenant="demo",cluster="demo-xs"}')).toBe(1);
  expect(await prometheus?.query('{host=~".*127.0.0.1.*"}')).toEqual([]);
});

test.each([
  ['kube-scheduler', 10_259, 'scheduler_pending_pods'],
  ['kube-controller-manager', 10_257, 'workqueue_depth'],
])('with detail=all, %s is a target, and is scraped on port %i', async (component, port, metric) => {
  // Simulated machines share one address, so their components listen on other ports.
  const command = await sh(
    `ps -ewwo args | grep -e '${machine}/[^ ]*/${component}/' | grep -e --secure-port`,
  );
  const forwarding = new AbortController();
  const to = { host: '127.0.0.1', port: Number(/--secure-port=(\d+)/.exec(command)?.[1]) };
  await forwardPort({ host: '127.0.0.1', port }, to, forwarding.signal);
  const { body } = await installation.api('/tenants/demo/prometheus-targets?detail=all');
  expect(body).toContainEqual(
    expect.objectContaining({ labels: expect.objectContaining({ __param_component: component }) }),
  );
  const { url, token } = installation.quickstart;
  const text = await fetch(`${url}/api/v1${CLUSTER}/prometheus?component=${component}&machine=${machine}`, {
    headers: { authorization: `Bearer ${token}` },
  })
    .then((response) => response.text())
    .finally(() => forwarding.abort());
  expect(text).toContain(`# TYPE ${metric} `);
});

test('Prometheus has every metric that the alerts and the dashboard use', async () => {
  const files = ['alerts.yaml', 'dashboard.json'].map((name) =>
    readFileSync(join(__dirname, `../../monitoring/control-plane-${name}`), 'utf8'),
  );
  const names = new Set(files.join().match(/\b(?:quorate_control_plane|apiserver|etcd)_\w+/g));
  expect(await query(`count(count by (__name__) ({__name__=~"${[...names].join('|')}"}))`)).toBe(names.size);
});

if (process.env['QUORATE_SOAK'] === '1') {
  test('a two-minute outage is downtime, and two minutes without Quorate are unknown', async () => {
    const availabilityAfter = async (
      interrupt: (isOn: boolean) => unknown,
    ): Promise<ClusterMetrics['availability']> => {
      await interrupt(true);
      await sleep(120_000);
      await interrupt(false);
      await eventually('the API is available', async () => (await metrics()).current.available === true);
      return (await metrics()).availability;
    };
    const paused = await availabilityAfter((isOn) =>
      process.kill(installation.pidOf('server')!, isOn ? 'SIGSTOP' : 'SIGCONT'),
    );
    expect(paused.unknownSeconds).toBeGreaterThanOrEqual(110);
    expect(paused.downSeconds).toBe(0);
    const outage = await availabilityAfter((isOn) =>
      installation.simulator('PUT', '/faults', { kind: isOn ? 'unreachable' : 'none' }),
    );
    expect(outage.downSeconds).toBeGreaterThanOrEqual(110);
  });
}

test('the console draws the charts and follows the log, accessibly in both themes', async () => {
  const browser = await launch();
  try {
    const { body } = await installation.api('/sign-in-links', { method: 'POST' });
    const { page, complaints } = await visit(browser, (body as { url: string }).url);
    await page.getByRole('navigation', { name: 'Pages' }).waitFor();
    const pages = {
      'clusters/demo-xs/monitoring?range=15m': page
        .getByRole('img', { name: /Requests: .*peak [1-9]/ })
        .locator('canvas'),
      usage: page.getByRole('rowheader', { name: 'demo-xs' }),
      'clusters/demo-xs/logs': page
        .getByRole('log')
        .getByText(/I\d{4} /)
        .first(),
    };
    for (const [path, content] of Object.entries(pages)) {
      await page.goto(`${installation.quickstart.url}/t/demo/${path}`);
      for (const colorScheme of ['light', 'dark'] as const) {
        await page.emulateMedia({ colorScheme });
        await page.locator(`html[data-mantine-color-scheme=${colorScheme}]`).waitFor();
        await content.waitFor();
        expect([...(await barriers(page)), ...(await cutOff(page))]).toEqual([]);
      }
    }
    await sh('kubectl create service clusterip followed --tcp 80');
    await page.getByRole('log').getByText('default/followed').waitFor();
    expect(complaints).toEqual([]);
  } finally {
    await browser.close();
  }
});
