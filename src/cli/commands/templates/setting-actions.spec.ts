import { fakeOperation, problem, type FakeApiServer } from '../../../../test/fakes/api-server';
import { CLUSTER, PREVIEW, useCli } from '../../../../test/fakes/cli';
import type { FakeTerminal } from '../../../../test/fakes/terminal';
import type { ClusterSpec } from '../../../domain/clusters/cluster-spec';
import { parseTemplate } from '../../../domain/templates/parse-template';
import { printTemplate } from '../../../domain/templates/print-template';

let server: FakeApiServer;
let terminal: FakeTerminal;
useCli((cli) => ({ server, terminal } = cli));

const BARE = `kind: Cluster
name: shop
kubernetes: {version: v1.36}
talos: {version: v1.13.9}
patches: [{name: long, inline: {machine: {env: {A: ${'x'.repeat(100_000)}, B: "no"}}}}]
---
kind: ControlPlane
managed: {enabled: true, size: xs}
---
kind: Workers
machineClass: {name: small, size: 2}
`;
const SYNC = 'POST tenants/acme/templates:sync';
const WINDOW = 'window set shop --start 02:00 --time-zone Europe/Berlin';

let stored: ClusterSpec;
beforeEach(() => {
  stored = parseTemplate({ text: BARE }).spec!;
  server.on('GET tenants/acme/clusters/shop', { body: { ...CLUSTER, generation: 1 } });
  server.on('GET tenants/acme/clusters/shop/template', () => ({ body: printTemplate(stored) }));
  server.on(SYNC, ({ path, body }) => {
    const { template: text, files } = body as ReturnType<typeof printTemplate>;
    const { spec, violations: errors } = parseTemplate({ text, files });
    if (spec === undefined) {
      return { status: 422, body: problem(422, 'TEMPLATE_INVALID', 'The template is not valid', { errors }) };
    }
    if (path.includes('dryRun')) {
      return { body: { ...PREVIEW, action: 'update', token: 'seen' } };
    }
    stored = spec;
    return { status: 202, body: { ...fakeOperation(), warnings: [] } };
  });
});

const run = (line: string) => terminal.run('cluster', ...line.split(' '));
const syncs = () => server.asked.filter(({ method, path }) => method === 'POST' && !path.includes('dryRun'));

test.each([
  [
    'set labels shop team=yes a.b/c=010',
    { labels: { team: 'yes', 'a.b/c': '010' } },
    'set labels shop team- a.b/c- other-',
  ],
  [
    'set backups shop --interval 1d',
    { features: { backupIntervalSeconds: 86_400 } },
    'set backups shop --interval default',
  ],
  [
    'set backups shop --interval off',
    { features: { backupIntervalSeconds: 0 } },
    'set backups shop --interval default',
  ],
  ['set audit-log shop bodies', { features: { auditLog: 'bodies' } }, 'set audit-log shop off'],
  [
    'set workload-identity shop on',
    { features: { workloadIdentity: true } },
    'set workload-identity shop off',
  ],
  [
    'set authorized-networks shop 192.0.2.0/24 2001:db8::/32',
    { features: { authorizedNetworks: ['192.0.2.0/24', '2001:db8::/32'] } },
    'set authorized-networks shop all',
  ],
  [
    `${WINDOW} --days sat,sun --duration 90m --exclude-dates 2027-12-24`,
    {
      maintenanceWindow: {
        days: ['sat', 'sun'],
        start: '02:00',
        durationSeconds: 5400,
        excludedDates: ['2027-12-24'],
      },
    },
    'window remove shop',
  ],
])('%s changes that field alone', async (line, changed, undo) => {
  const before = stored;
  expect([await run(line), stored]).toMatchObject([0, changed]);
  expect([await run(undo), stored]).toEqual([0, before]);
});

test('a repeated list flag adds to its earlier values', async () => {
  await run(`${WINDOW} --days sat --days sun,mon`);
  expect([...(stored.maintenanceWindow?.days ?? [])].sort()).toEqual(['mon', 'sat', 'sun']);
});

test('pool set changes the settings of that pool alone, and removes labels and taints again', async () => {
  const before = stored;
  await run(
    'pool set shop workers --class large --max-surge 0 --repair off --repair-after 10m --max-unhealthy 50%',
  );
  await run('pool set shop workers --label a=yes --label b= --taint c=1:NoSchedule,d:NoExecute');
  expect(stored.workers[0]).toMatchObject({
    nodeLabels: { a: 'yes', b: '' },
    nodeTaints: { c: '1:NoSchedule', d: 'NoExecute' },
  });
  await run('pool set shop workers --label a-,b- --taint c:NoSchedule- --taint d-');
  const source = { kind: 'class', className: 'large', size: 2 };
  const repair = { enabled: false, afterSeconds: 600, maxUnhealthy: '50%' };
  expect(stored).toEqual({ ...before, workers: [{ ...before.workers[0], source, maxSurge: 0, repair }] });
});

test('window set keeps the fields that have no flag', async () => {
  await run(`${WINDOW} --days sat`);
  await run('window set shop --start 23:30');
  expect(stored.maintenanceWindow).toMatchObject({
    days: ['sat'],
    start: '23:30',
    timeZone: 'Europe/Berlin',
  });
});

test('a setting shows its preview, and syncs with the token of that preview', async () => {
  await run(WINDOW);
  expect(terminal.stderr).toContain('changes to shop:');
  expect(syncs().map(({ path }) => path)).toEqual(['tenants/acme/templates:sync?previewToken=seen']);
});

test.each([
  [`${WINDOW} --dry-run`, 0, 'would update'],
  ['pool set shop workers', 2, 'nothing to change'],
  ['pool set shop gpu --class large', 4, 'no worker pool "gpu"'],
  ['window set shop --days sat', 2, 'needs --start and --time-zone'],
  ['window set shop', 2, 'nothing to change'],
  ['set authorized-networks shop ,', 2, 'no network specified'],
  ['set workload-identity shop true', 2, 'expected on or off'],
  [`${WINDOW} --days funday`, 1, '\n  --days: "funday" is not a day'],
])('%s exits with %d and syncs nothing', async (line, code, text) => {
  expect([await run(line), syncs()]).toEqual([code, []]);
  expect(terminal.stdout + terminal.stderr).toContain(text);
});

test.each([
  ['yes', 0, 1],
  ['no', 1, 0],
])('on a terminal, the answer %s exits with %d', async (answer, code, count) => {
  Object.assign(terminal, { stdinIsTty: true, stderrIsTty: true, answers: [answer] });
  expect([await run(WINDOW), syncs().length]).toEqual([code, count]);
});

test('set authorized-networks accepts the opening, and does not say that it needs consent', async () => {
  const effects = [{ kind: 'open', what: 'the Kubernetes API to every address' }];
  server.on(SYNC, ({ path }) =>
    path.includes('dryRun')
      ? { body: { ...PREVIEW, action: 'update', effects } }
      : { status: 202, body: { ...fakeOperation(), warnings: [] } },
  );
  expect(await run('set authorized-networks shop all')).toBe(0);
  expect(syncs()).toMatchObject([{ path: expect.stringContaining('accept=open') }]);
  expect(terminal.stderr).not.toContain('needs consent');
});

test('after one change by another request, the edit is made again', async () => {
  const generations = [1];
  server.on('GET tenants/acme/clusters/shop', () => ({
    body: { ...CLUSTER, generation: generations.pop() ?? 2 },
  }));
  expect([await run(WINDOW), syncs().length]).toEqual([0, 1]);
});

test('a change by another request after the export is not undone', async () => {
  let generation = 0;
  server.on('GET tenants/acme/clusters/shop', () => ({ body: { ...CLUSTER, generation: ++generation } }));
  expect([await run(WINDOW), syncs()]).toEqual([5, []]);
});

test('a preview shows a removed document separator, but no file headers', async () => {
  const diff = '--- before\n+++ after\n@@ -1,2 +1 @@\n a: 1\n----\n';
  server.on(SYNC, { body: { ...PREVIEW, groups: [{ machineSet: 'w', machines: 1, reboot: [], diff }] } });
  await run(`${WINDOW} --dry-run`);
  expect(terminal.stdout).toContain('without a reboot\n  @@ -1,2 +1 @@\n   a: 1\n  ----\n');
});
