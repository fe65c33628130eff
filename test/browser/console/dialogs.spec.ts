/**
 * Opens every dialog of the console. The crawl presses each button that announces one, on every page. A dialog that needs
 * other steps or a rare state must get them here, or the last test fails. At 1280 × 800, each must show its buttons and its
 * required inputs without scrolling.
 */
import type { Page } from 'playwright-core';
import { READY_MS, until } from '../../e2e/support/installation';
import { aHost } from '../../support/capacity';
import { barriers, cutOff } from '../support/browser';
import { declaredDialogs, DialogTour } from '../support/dialogs';
import { faultsOf, fillIn, open, routePatterns } from '../support/pages';
import { enter, installation, LONG, order, startConsole } from './fixture';

startConsole();

const tour = new DialogTour();
const SHOP = '/t/demo/clusters/shop';
const NOW = new Date().toISOString();
let examples: Record<string, string>;
let ownMachine: string;

/** A response body, of which a test reads or changes a few fields. */
type Body = Record<string, never>;

async function call<T = Body>(path: string, body?: object, token?: string): Promise<T> {
  const answer = await installation.api(path, body && { method: 'POST', body: JSON.stringify(body) }, token);
  expect([path, answer.status < 300 ? 'ok' : answer.body]).toEqual([path, 'ok']);
  return answer.body as T;
}
const asOperator = <T = Body>(path: string, body?: object): Promise<T> =>
  call<T>(path, body, installation.quickstart.operatorToken);

beforeAll(async () => {
  const own = { name: 'own', provider: 'simulated', cpus: 2, memoryBytes: 2 ** 32, diskBytes: 2 ** 35 };
  await call('/tenants/demo/machine-classes', own);
  await order('shop', '---\nkind: Workers\nmachineClass: { name: own, size: 1 }\n');
  await call('/tenants/demo/tokens', { name: 'ci', role: 'viewer' });
  await call('/tenants/demo/invitations', { name: 'ann', role: 'viewer' });
  await call('/tenants/demo/webhooks', { name: 'pager', url: 'http://127.0.0.1:9/', enabled: false });
  await asOperator('/tenants/platform/providers', { name: 'spare' });
  await asOperator('/tenants/platform/providers', { name: 'flooded' });
  await asOperator('/tenants/platform/providers', { name: 'racks' });
  await asOperator('/offered-classes', {
    ...own,
    name: 'rack',
    provider: 'racks',
    acceptSharedNetwork: true,
  });
  const loss = { to: 'spare', reason: 'water in the hall', confirm: 'flooded', machinesAreOff: true };
  const { id: upgrade } = await asOperator<{ id: string }>('/fleet/providers/flooded:declare-lost', loss);
  await until('shop is Ready and has a backup', READY_MS, async () => {
    const { state, backup } = await call<{ state: string; backup: { newestId: string | null } }>(
      '/tenants/demo/clusters/shop',
    );
    return state === 'Ready' && backup.newestId !== null ? true : undefined;
  });
  await asOperator('/tenants/demo/support-sessions', { clusters: ['shop'], reason: 'a support ticket' });
  const first = async (path: string): Promise<{ id: string; name: string }> =>
    (await call<{ items: [{ id: string; name: string }] }>(path)).items[0];
  ownMachine = (await first('/tenants/demo/machines')).id;
  const { name: machine } = await first('/tenants/demo/clusters/shop/machines');
  examples = { tenant: 'demo', account: 'demo', cluster: 'shop', provider: 'embedded', machine, upgrade };
}, READY_MS);

/** Shows the page a state that would take minutes, or another system, to reach. */
async function pretend(page: Page, path: string, change: (body: Body) => object): Promise<void> {
  await page.route(
    ({ pathname }) => pathname === `/api/v1${path}`,
    async (route) => route.fulfill({ json: change((await (await route.fetch()).json()) as Body) }),
  );
}

async function crawl(page: Page, isPlatform: boolean): Promise<void> {
  const paths = routePatterns()
    .filter((pattern) => pattern.startsWith(isPlatform ? '/platform' : '/t/'))
    .map((pattern) =>
      fillIn(pattern.replace(':tenant/machines/:machine', `:tenant/machines/${ownMachine}`), examples),
    );
  for (const path of paths) {
    await open(page, path);
    await tour.openAll(page);
  }
}

const press = (page: Page, name: string | RegExp): Promise<void> =>
  page.getByRole('button', { name, exact: true }).first().click();

afterEach(async () => {
  expect(tour.errors.splice(0)).toEqual([]);
});

test("no dialog of a tenant's pages shows an error before any input", async () => {
  // The router warns that it cannot block the crawl's way of leaving a page.
  const page = await enter(undefined, /blocker on a POP navigation/);
  await crawl(page, false);
  await open(page, `${SHOP}/upgrades?kubernetes=1.36.8`);
  await tour.openAll(page);
  const lifetime = { expiresAt: NOW, allowedActions: ['extend'], refusedActions: [] };
  await pretend(page, '/tenants/demo/clusters/shop', (body) => ({ ...body, ...lifetime }));
  await page.reload();
  await open(page, SHOP);
  await tour.open(page, () => press(page, 'Extend…'));
  expect(tour.seen.size).toBeGreaterThan(0);
});

test("no dialog of the platform's pages shows an error before any input", async () => {
  // The agent of `spare` would keep it a target for moves.
  await installation.sql(
    `UPDATE providers SET last_heartbeat_at = now() + interval '4 minutes' WHERE name = 'spare'`,
  );
  const page = await enter(installation.quickstart.operatorToken);
  await crawl(page, true);
  await open(page, '/platform/providers/flooded');
  await tour.openAll(page);
  await tour.open(page, () => press(page, 'New join token'));
  expect(tour.errors).toEqual([]);
});

test('an operator follows a control plane from its request to its machine, its patches and the jobs', async () => {
  const page = await enter(installation.quickstart.operatorToken);
  const row = (text: string | RegExp) => page.getByRole('row').filter({ hasText: text }).first();
  const [{ name: agent }] = (
    await asOperator<{ items: [{ name: string }] }>('/tenants/platform/providers/embedded/agents')
  ).items;
  for (const path of ['/platform/clusters/demo/shop/requests', '/platform/providers/embedded/requests']) {
    expect(await faultsOf(page, path)).toEqual([]);
    expect(await row('Provisioned').getByRole('cell').allInnerTexts()).toContain(agent);
  }
  expect(await faultsOf(page, '/platform/clusters/demo/shop/patches')).toEqual([]);
  expect(await row('managed-kubespan').innerText()).toContain('Quorate');
  expect(await faultsOf(page, '/platform/jobs')).toEqual([]);
  await row(/^Sweep\s*OK/).waitFor(LONG);
});

test("a tenant sees its pool's data disk, its worker's config and image, and the platform's settings", async () => {
  const page = await enter();
  await pretend(page, '/tenants/demo/machine-classes', ({ items = [], ...body }) => ({
    ...body,
    items: (items as object[]).map((one) => ({ ...one, dataDiskBytes: 2 ** 36 })),
  }));
  await page.reload();
  for (const path of [SHOP, `${SHOP}/machines`]) {
    expect(await faultsOf(page, path)).toEqual([]);
    await page.getByText('64 GiB data disk each').waitFor();
  }
  await page.getByRole('row').filter({ hasText: 'Current' }).getByRole('link').click();
  await page.getByText('Running image').waitFor();
  expect(await page.getByRole('main').innerText()).toMatch(
    /Wanted image\s+Talos 1\.13\.9[^]*Running image\s+Talos 1\.13\.9/,
  );
  expect(await faultsOf(page, `${SHOP}/settings/platform`)).toEqual([]);
  expect(await page.getByRole('row').filter({ hasText: 'The platform runs etcd' }).innerText()).toContain(
    'cluster.etcd',
  );
});

test('Move previews a chosen target once, and is enabled only then', async () => {
  await installation.sql(`UPDATE providers SET last_heartbeat_at = now() WHERE name = 'spare'`);
  const page = await enter(installation.quickstart.operatorToken);
  const dryRuns: string[] = [];
  page.on('request', (request) => dryRuns.push(...(request.url().includes(':move') ? [request.url()] : [])));
  await open(page, '/platform/clusters/demo/shop');
  await press(page, 'Move…');
  const dialog = page.getByRole('dialog');
  const move = dialog.getByRole('button', { name: 'Move', exact: true });
  await dialog.getByRole('option', { name: 'spare' }).waitFor({ state: 'attached' });
  // Not the source, the provider of workers or the lost one.
  expect([await dialog.getByRole('option').allTextContents(), await move.isDisabled()]).toEqual([
    ['', 'spare'],
    true,
  ]);
  await dialog.getByLabel('To the provider').selectOption('spare');
  await dialog.getByText('new machines of the control plane come from spare').waitFor();
  await dialog.getByLabel('Reason').pressSequentially('an old rack');
  expect([dryRuns.length, await move.isDisabled()]).toEqual([1, false]);
});

test("a Proxmox provider's page sets its isolation", async () => {
  const page = await enter(installation.quickstart.operatorToken);
  await pretend(page, '/tenants/platform/providers/racks', (body) => ({ ...body, type: 'proxmox' }));
  await open(page, '/platform/providers/racks');
  await tour.open(page, () => press(page, 'Set isolation…'));
  await press(page, 'Set isolation…');
  await page.getByRole('combobox', { name: 'Isolation' }).selectOption('permissive');
  await press(page, 'Set');
  await page.getByRole('dialog').waitFor({ state: 'detached' });
  expect(await asOperator('/tenants/platform/providers/racks')).toMatchObject({ isolation: 'permissive' });
});

test('with twelve affected clusters, Drain and Declare lost keep their buttons and required inputs in view', async () => {
  await installation.sql(`UPDATE providers SET last_heartbeat_at = now() WHERE name = 'spare'`);
  const page = await enter(installation.quickstart.operatorToken);
  await pretend(page, '/fleet/providers/embedded/preview', ({ clusters = [], ...body }) => ({
    ...body,
    clusters: Array.from({ length: 12 }, (_, index) => ({
      ...(clusters as object[])[0],
      name: `demo/c${index}`,
    })),
  }));
  await open(page, '/platform/providers/embedded');
  for (const button of ['Drain…', 'Declare lost…']) {
    await tour.open(page, async () => {
      await press(page, button);
      await page.getByRole('dialog').getByLabel('To the provider').selectOption('spare');
      await page.getByRole('dialog').getByText('demo/c11').waitFor();
    });
  }
  expect(tour.errors).toEqual([]);
});

test('no dialog that follows a menu, a key, an edit or a creation shows an error', async () => {
  const page = await enter(undefined, /409/);
  await open(page, '/t/demo/clusters?search=shop');
  await tour.open(page, () => page.keyboard.press('Control+k'));
  await press(page, 'Views');
  await tour.open(page, () => page.getByRole('menuitem', { name: 'Save this view…' }).click());

  await open(page, `${SHOP}/machines`);
  await press(page, /^Actions for .*workers/);
  await tour.open(page, () => page.getByRole('menuitem', { name: 'Lock', exact: true }).click());

  const create = async (
    path: string,
    button: string,
    fields: Record<string, string>,
    submit: string,
  ): Promise<void> => {
    await open(page, path);
    await press(page, button);
    for (const [name, value] of Object.entries(fields)) {
      await page.getByRole('dialog').getByRole('textbox', { name }).first().fill(value);
    }
    await tour.open(page, () =>
      page.getByRole('dialog').getByRole('button', { name: submit, exact: true }).click(),
    );
  };
  await create('/t/demo/access', 'New token', { Name: 'second' }, 'Create');
  await create('/t/demo/access', 'Invite', { Name: 'bob' }, 'Create link');
  await create(
    '/t/demo/notifications',
    'New webhook',
    { Name: 'second', URL: 'http://127.0.0.1:9/' },
    'Create',
  );

  await open(page, '/t/demo/machines');
  await tour.open(
    page,
    () =>
      page.getByRole('region', { name: 'Machine classes' }).getByRole('button', { name: 'Delete' }).click(),
    { showsError: true },
  );

  await open(page, `${SHOP}/config`);
  await page.getByText('v1.36.3').first().click();
  await page.keyboard.press('End');
  await page.keyboard.press('Backspace');
  await page.keyboard.type('8');
  await page.locator('section[aria-label="Preview"] button[aria-haspopup="dialog"]').waitFor();
  await tour.openAll(page);
  await tour.open(page, () => page.getByRole('link', { name: 'Overview' }).click());
  expect(tour.errors).toEqual([]);
});

test('Escape, a click beside a dialog and an example ask before they discard input', async () => {
  const page = await enter(undefined, /blocker on a POP navigation/);
  await open(page, '/t/demo/access');
  await press(page, 'New token');
  const name = page.getByRole('textbox', { name: 'Name' });
  const question = page.getByRole('dialog', { name: 'Discard your changes?' });
  await name.fill('typed');
  await name.press('Escape');
  await question.getByRole('button', { name: 'Keep editing' }).press('Escape');
  await question.waitFor({ state: 'detached' });
  expect(await name.inputValue()).toBe('typed');
  await page.mouse.click(5, 5);
  await press(page, 'Discard');
  await name.waitFor({ state: 'detached' });

  await open(page, '/t/demo/new-cluster');
  await name.fill('typed');
  await page.getByText('Start from an example').click();
  await tour.open(page, () => press(page, /^managed-ha/));
  expect(await name.inputValue()).toBe('typed');
});

test('a halted config is in the list of clusters, and has its remedies on the Overview and the Config tab', async () => {
  const page = await enter();
  const halt = { cause: 'ConfigRolledBack', on: 'shop', message: 'the patch broke etcd', actor: 'tenant' };
  const attention = { ...halt, halted: true };
  const remedies = ['edit-template', 'retry'].map((kind) => ({ kind, machine: null, refused: null }));
  const advice = {
    ...halt,
    waitsFor: halt.cause,
    action: 'Fix it.',
    command: null,
    retryable: true,
    remedies,
  };
  await page.route('**/watch?*', () => undefined);
  await pretend(page, '/tenants/demo/clusters', ({ items = [], ...body }) => ({
    ...body,
    items: (items as object[]).map((one) => ({ ...one, attention })),
  }));
  await pretend(page, '/tenants/demo/clusters/shop', (body) => ({ ...body, attention }));
  await pretend(page, '/tenants/demo/clusters/shop/explain', (body) => ({ ...body, advice: [advice] }));
  await page.goto(`${installation.quickstart.url}/t/demo/clusters`);
  await page
    .getByRole('row', { name: /shop.*halted.*the patch broke etcd/ })
    .getByRole('link')
    .click();
  const notice = page.getByRole('group', { name: 'Halted rollout' });
  await notice.getByRole('link', { name: 'Edit the template' }).click();
  await page.getByRole('textbox', { name: 'Template for shop' }).waitFor();
  await page.route('**/upgrade:retry', (route) => route.fulfill({ status: 202, json: {} }));
  const retried = page.waitForRequest('**/clusters/shop/upgrade:retry');
  await notice.getByRole('button', { name: 'Try again' }).click();
  await retried;
});

test('the Upgrades tab does not call a halted config an upgrade', async () => {
  const page = await enter();
  const halted = { state: 'Halted', changes: ['config'] };
  await pretend(page, '/tenants/demo/clusters/shop/upgrade', (body) => ({ ...body, ...halted }));
  await open(page, `${SHOP}/upgrades`);
  const run = page.getByRole('region').filter({ has: page.getByText('Halted', { exact: true }) });
  expect(await run.getByRole('heading').first().innerText()).toBe('Config rollout');
});

test("a pool that is being removed does not offer the control plane's Resize", async () => {
  const page = await enter();
  await page.route('**/watch?*', () => undefined);
  await pretend(page, '/tenants/demo/clusters/shop', (body) => ({ ...body, pools: [] }));
  await page.goto(`${installation.quickstart.url}${SHOP}/machines`);
  const text = await page.getByRole('region', { name: 'workers' }).innerText();
  expect(text).not.toContain('Resize');
  expect(text).toContain('being removed');
});

test('each remedy sends its request, and one that breaks clients of a removed API asks first', async () => {
  const page = await enter();
  const machine = 'worker-1';
  const wait = { cause: 'Kept', on: machine, message: 'it waits', actor: 'tenant' };
  const remedies = [
    ...['unlock', 'unprotect', 'replace', 'force-delete'].map((kind) => ({ kind, machine, refused: null })),
    ...['resume-rollout', 'start-window', 'retry'].map((kind) => ({ kind, machine: null, refused: null })),
  ];
  const advice = { ...wait, waitsFor: 'Kept', action: 'Act.', command: null, retryable: false, remedies };
  const dropped = {
    type: 'KubernetesUpToDate',
    status: 'False',
    reason: 'DroppedApisInUse',
    message: 'clients still use flowschemas',
  };
  await page.route('**/watch?*', () => undefined);
  await pretend(page, '/tenants/demo/clusters/shop', ({ conditions = [], ...body }) => ({
    ...body,
    attention: { ...wait, halted: false },
    conditions: [{ ...(conditions as object[])[0], ...dropped }],
  }));
  await pretend(page, '/tenants/demo/clusters/shop/explain', (body) => ({ ...body, advice: [advice] }));
  await page.route(/\/clusters\/shop\/.*:/, (route) => route.fulfill({ json: { consequences: [] } }));
  await page.goto(`${installation.quickstart.url}${SHOP}`);
  const dialog = page.getByRole('dialog');
  const take = (name: string): Promise<void> =>
    page.getByRole('group', { name: 'Wait' }).getByRole('button', { name }).click();
  await tour.open(page, () => take('Upgrade anyway…'));
  for (const [name, path, inputs] of [
    ['Unlock', `machines/${machine}:unlock`],
    ['Unprotect', `machines/${machine}:unkeep`],
    ['Resume the rollout', 'upgrade:resume'],
    ['Replace now…', `machines/${machine}:remediate`, ['Reason']],
    ['Force removal…', `machines/${machine}:force-end`, ['Reason', 'to confirm']],
    ['Start now…', 'maintenance:start', []],
    ['Upgrade anyway…', 'upgrade:retry', []],
  ] as const) {
    const sent = page.waitForRequest(`**/clusters/shop/${path}`);
    await take(name);
    if (inputs !== undefined) {
      for (const label of inputs) {
        await dialog.getByLabel(label).fill(machine);
      }
      await dialog.locator('[type="submit"]').click();
    }
    expect((await sent).method()).toBe('POST');
    await dialog.waitFor({ state: 'detached' });
  }
  await page.getByRole('link', { name: 'Upgrades' }).click();
  await page.getByRole('region', { name: 'Maintenance' }).waitFor();
  await take('Unlock');
});

test('the Backups page fits, shows IDs and abandoned backups, and restores at the same size, but not for a viewer', async () => {
  await installation.sql(`UPDATE etcd_backups SET abandoned = true, managed = false`);
  const [{ id }] = (await call<{ items: [{ id: string }] }>('/tenants/demo/backups')).items;
  const { token } = await call<{ token: string }>('/tenants/demo/tokens', { name: 'eyes', role: 'viewer' });
  const viewer = await enter(token);
  expect(await faultsOf(viewer, '/t/demo/backups')).toEqual([]);
  await viewer.setViewportSize({ width: 1280, height: 800 });
  const row = viewer.getByRole('row').filter({ hasText: id }).filter({ hasText: 'abandoned' });
  await row.getByRole('button', { name: /^Restore to new cluster/, disabled: true }).waitFor();
  const section = await viewer.getByRole('region', { name: 'etcd backups' }).boundingBox();
  expect((await row.boundingBox())!.width).toBeLessThanOrEqual(section!.width);

  await installation.sql(`UPDATE etcd_backups SET abandoned = false, managed = true`);
  const page = await enter();
  await open(page, '/t/demo/backups');
  await page.getByRole('link', { name: 'Restore to new cluster' }).first().click();
  await page.getByRole('radio', { name: /^xs/, checked: true }).waitFor();
});

test("a drain takes its schedule, a Kubernetes release is restored, and a suspended tenant's cluster can be deleted", async () => {
  await installation.sql(`UPDATE providers SET last_heartbeat_at = now() WHERE name = 'spare'`);
  const page = await enter(installation.quickstart.operatorToken);
  const dialog = page.getByRole('dialog');
  await pretend(page, '/fleet/providers/embedded/preview', (body) => ({ ...body, refusal: null }));
  await page.route('**/embedded:drain', (route) => route.fulfill({ status: 201, json: {} }));
  await open(page, '/platform/providers/embedded');
  await press(page, 'Drain…');
  await dialog.getByLabel('To the provider').selectOption('spare');
  await dialog.getByText('Schedule').click();
  await dialog.getByLabel('Hours between stages').fill('0');
  await dialog.getByLabel('Reason').fill('an old rack');
  const drained = page.waitForRequest('**/embedded:drain');
  await press(page, 'Drain');
  expect((await drained).postDataJSON()).toMatchObject({ stages: ['1', '10%'], soakSeconds: 0 });
  await dialog.waitFor({ state: 'detached' });

  const withdrawal = { method: 'PUT', body: JSON.stringify({ withdrawn: 'it leaks memory' }) };
  await installation.api('/kubernetes-releases/1.36.19', withdrawal, installation.quickstart.operatorToken);
  await open(page, '/platform/versions');
  await press(page, 'Restore 1.36.19');
  await page.getByRole('button', { name: 'Withdraw 1.36.19…' }).waitFor();

  const suspension = { by: 'platform:olga', at: NOW, reason: 'unpaid' };
  await pretend(page, '/tenants/demo', (body) => ({ ...body, suspension }));
  await open(page, '/platform/tenants/demo');
  await tour.open(page, () =>
    page.getByRole('region', { name: 'Clusters' }).getByRole('button', { name: 'Delete…' }).click(),
  );
});

test("no dialog of a tenant's rare states shows an error", async () => {
  const page = await enter();
  const binding = {
    key: 'demo/group/b',
    kind: 'group',
    id: 'b',
    name: 'corp:ops',
    holder: null,
  };
  const bucket = {
    endpoint: 'https://s3.example.com',
    region: 'eu',
    bucket: 'etcd',
    accessKeyId: 'key',
    since: NOW,
  };
  await pretend(page, '/tenants/demo/access', ({ items = [], ...body }) => ({
    ...body,
    items: [{ ...(items as object[])[0], ...binding }],
  }));
  await pretend(page, '/tenants/demo/backup-bucket', () => ({ bucket }));
  await pretend(page, '/tenants/demo/machines', ({ items = [], ...body }) => ({
    ...body,
    items: (items as object[]).map((machine) => ({ ...machine, provider: '', cluster: null })),
  }));
  await pretend(page, '/tenants/demo/clusters/shop/maintenance', (body) => ({
    ...body,
    waiting: ['a reboot waits for the window'],
    allowedActions: ['start-upgrade', 'postpone-upgrade'],
  }));
  await pretend(page, '/tenants/demo/clusters/shop/upgrade', (body) => ({ ...body, state: 'Running' }));
  await pretend(page, '/tenants/demo/clusters/shop', ({ allowedActions = [], ...body }) => ({
    ...body,
    allowedActions: [...allowedActions, 'pause-upgrade', 'cancel-restore'],
  }));
  await page.reload();
  for (const path of ['/t/demo/access', '/t/demo/backups', '/t/demo/machines', `${SHOP}/upgrades`]) {
    await open(page, path);
    await tour.openAll(page);
  }
  expect(tour.errors).toEqual([]);
});

test("no dialog of the platform's rare states shows an error", async () => {
  const page = await enter(installation.quickstart.operatorToken);
  const breaker = {
    id: 'b',
    scope: 'provider',
    machines: 3,
    failingMachines: 3,
    failingClusters: 1,
    openedAt: NOW,
    recoveredAt: null,
  };
  const stuck = {
    tenant: 'demo',
    cluster: 'shop',
    managed: true,
    kind: 'Machine',
    name: 'old',
    waitsFor: 'DeletionDecision',
    since: NOW,
    message: '',
    actor: 'platform',
    action: '',
    command: null,
    forceable: true,
  };
  await pretend(page, '/remediation-breakers', (body) => ({ ...body, breakers: [breaker] }));
  await pretend(page, '/stuck', (body) => ({ ...body, items: [stuck] }));
  await pretend(page, `/fleet/upgrades/${examples['upgrade']}`, (body) => ({ ...body, state: 'Running' }));
  await pretend(
    page,
    '/tenants/demo/clusters/shop/control-plane',
    ({ machines = [], cluster = {}, explain = {}, ...body }) => ({
      ...body,
      allowedActions: ['restore'],
      cluster: { ...cluster, allowedActions: ['retry-upgrade'], refusedActions: [] },
      explain: { ...explain, advice: [{ ...stuck, on: 'old', retryable: true }] },
      machines: (machines as object[]).map((machine) => ({ ...machine, mayOverride: true })),
    }),
  );
  await page.route(/:(power-cycle|force-end|restore)\?dryRun=true/, (route) =>
    route.fulfill({ json: { consequences: [] } }),
  );
  await page.reload();
  const rollout = `/platform/providers/flooded/rollouts/${examples['upgrade']}`;
  const shop = '/platform/clusters/demo/shop';
  for (const path of ['/platform', '/platform/stuck', rollout, shop, `${shop}/backups`]) {
    await open(page, path);
    await tour.openAll(page);
  }
  expect(tour.errors).toEqual([]);
});

test('a host is closed for the chosen providers after its preview, and reopened for those alone', async () => {
  await installation.sql(
    `INSERT INTO provider_agents (id, tenant_id, provider_id, name, software_version, supports_closed_domains, last_heartbeat_at, capacity)
     SELECT gen_random_uuid(), tenant_id, id, 'pve', '1', true, now(), $1 FROM providers WHERE name IN ('spare', 'racks')`,
    [{ reportedAt: new Date(), domains: [aHost('pve1', 8), aHost('pve2', 8)] }],
  );
  await installation.sql(`UPDATE machines SET failure_domain = 'pve1', provider_id = (SELECT id FROM providers WHERE name = 'spare')
                          WHERE provider_id = (SELECT id FROM providers WHERE name = 'embedded')`);
  const page = await enter(installation.quickstart.operatorToken);
  const dialog = page.getByRole('dialog');
  await open(page, '/platform/providers/spare');
  await tour.open(page, () => press(page, 'Close…'));
  await press(page, 'Close…');
  await dialog.getByLabel('racks').uncheck();
  await dialog.getByText('The provider racks also places machines on this host.').waitFor();
  await dialog.getByText('Its API would be down: it has one machine.').waitFor();
  expect([...(await barriers(page)), ...(await cutOff(page))]).toEqual([]);
  await dialog.getByLabel('Reason').fill('new kernel');
  await press(page, 'Close pve1');
  await page.getByText(/^Closed by .*: new kernel$/).waitFor();
  await press(page, 'Reopen…');
  await dialog.getByText('No machine moves back.').waitFor();
  expect(await dialog.getByRole('checkbox').count()).toBe(0);
  await press(page, 'Reopen pve1');
  await page.getByText('Closed by').waitFor({ state: 'detached' });
});

test('the tests above have opened every dialog in the source', () => {
  expect([...tour.seen].sort()).toEqual(declaredDialogs());
});
