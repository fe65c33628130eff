/** Tests the console in a real browser, against a running embedded installation. */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser, Page, Request } from 'playwright-core';
import S3rver from 's3rver';
import { Installation, READY_MS, until } from '../e2e/support/installation';
import { WebhookReceiver } from '../fakes/webhook-receiver';
import { barriers, barriersBehind, cutOff, launch, visit, type Visitor } from './support/browser';
import { collisions, faultsOf, fillIn, routePatterns } from './support/pages';
import { failingMachinesSql } from '../support/failing-machines';

jest.setTimeout(600_000);
const TEMPLATES = readdirSync(join(__dirname, '../../templates')).map((file) => file.replace('.yaml', ''));
/** The timeout for waits that include booting machines. */
const LONG = { timeout: 120_000 };

/** The limit on the compressed scripts of the first page. Large dependencies are loaded by the pages that need them. */
const FIRST_SCRIPTS = 250 * 1024;
/** Matches the browser's error for an unreachable server. */
const NETWORK_ERROR = /net::ERR_/;

describe('the console', () => {
  let installation: Installation;
  let browser: Browser;
  const visitors: Visitor[] = [];
  beforeAll(async () => {
    [installation, browser] = await Promise.all([
      Installation.start({ TENANT_BUCKET_NETWORKS: '127.0.0.0/8' }),
      launch(),
    ]);
  }, READY_MS);
  afterEach(async () => {
    const ended = visitors.splice(0);
    await Promise.all(ended.map((visitor) => visitor.close()));
    expect(ended.flatMap(({ complaints }) => complaints)).toEqual([]);
  });
  afterAll(async () => {
    await browser.close();
    await installation.remove();
  });

  /** Opens the console with a sign-in link, like the one that `npm start` prints. */
  async function enter(token = installation.quickstart.token, expected?: RegExp): Promise<Page> {
    const { body } = await installation.api('/sign-in-links', { method: 'POST' }, token);
    const visitor = await visit(browser, (body as { url: string }).url, expected);
    visitors.push(visitor);
    await visitor.page.getByRole('navigation', { name: 'Pages' }).waitFor();
    return visitor.page;
  }
  const order = (name: string, more = ''): Promise<{ status: number }> =>
    installation.api('/tenants/demo/templates:sync', {
      method: 'POST',
      body: JSON.stringify({
        template: `kind: Cluster\nname: ${name}\nkubernetes:\n  version: v1.36.3\ntalos:\n  version: v1.13.9\n---\nkind: ControlPlane\nmanaged:\n  enabled: true\n  size: xs\n${more}`,
      }),
    });

  test('signs in with a single-use link, and shows cluster changes live', async () => {
    const { body } = await installation.api('/sign-in-links', { method: 'POST' });
    const { url } = body as { url: string };
    const first = await visit(browser, url);
    const second = await visit(browser, url, /status of 401/);
    visitors.push(first, second);
    await first.page.getByText('No clusters yet').waitFor();
    expect(first.page.url()).not.toContain('sign-in');
    await second.page.getByText('The sign-in link has expired or was already used').waitFor();
    const scripts = await first.page.evaluate<number>(
      `performance.getEntriesByType('resource').filter(({ name }) => name.endsWith('.js')).reduce((sum, { encodedBodySize }) => sum + encodedBodySize, 0)`,
    );
    expect(scripts).toBeGreaterThan(50_000);
    expect(scripts).toBeLessThan(FIRST_SCRIPTS);
    await order('live');
    await first.page.getByRole('link', { name: 'Clusters' }).click();
    const row = first.page.getByRole('row').filter({ hasText: 'live' });
    await row.getByText('Ready', { exact: true }).waitFor({ timeout: 60_000 });
    await first.page.reload();
    await row.waitFor();
  });

  const goTo = (page: Page, name: string): Promise<void> =>
    page
      .getByRole('navigation', { name: /^Cluster / })
      .getByRole('link', { name })
      .click();
  const isReady = (page: Page): Promise<void> =>
    page.getByText('The control plane is ready; no changes are pending').waitFor(LONG);

  test('creates a cluster from a starter template, and shows its steps until it is ready', async () => {
    const page = await enter();
    await page.getByRole('link', { name: 'New cluster' }).first().click();
    await page.getByRole('button', { name: 'managed-ha' }).click();
    await page.getByRole('button', { name: 'Create demo-ha' }).click();
    await page.getByRole('list', { name: 'Steps' }).getByText('Starting etcd').waitFor(LONG);
    await isReady(page);
    await page.getByRole('img', { name: '3 of 3 ready' }).waitFor();
    await page.getByRole('listitem').filter({ hasText: 'etcd leader' }).waitFor();
    await page.goto(`${installation.quickstart.url}/t/demo/new-cluster?template=managed-ha`);
    await page.getByRole('button', { name: 'Create demo-ha-2' }).waitFor();
    await page.getByRole('textbox', { name: 'Name' }).fill('demo-ha');
    await page.getByText('Cluster demo-ha already exists.').first().waitFor();
    // What that cluster would refuse is nobody's question here.
    await page.getByRole('combobox', { name: 'Talos' }).selectOption('v1.13.8');
    await page.getByText('Talos 1.13.8').first().waitFor({ state: 'hidden' });
    await page.getByText('Cluster demo-ha already exists.').first().waitFor();
  });

  test('shows the backup calendar, offers a restore to a new cluster, and downloads a backup', async () => {
    const small = { name: 'small', provider: 'simulated', cpus: 2, memoryBytes: 2 ** 32, diskBytes: 2 ** 35 };
    await installation.api('/tenants/demo/machine-classes', { method: 'POST', body: JSON.stringify(small) });
    await order('kept', '---\nkind: Workers\nmachineClass: { name: small, size: 2 }\n');
    const page = await enter();
    await page.goto(`${installation.quickstart.url}/t/demo/clusters/kept`);
    await page.getByRole('img', { name: '2 running' }).waitFor(LONG);
    await goTo(page, 'Backups');
    await page.getByRole('cell', { name: /backed up$/ }).waitFor(LONG);
    await page.getByRole('button', { name: 'Restore…' }).first().click();
    await page.getByRole('radio', { name: 'This cluster (kept)' }).check();
    expect(await page.getByRole('button', { name: 'Wipe and restore' }).isDisabled()).toBe(true);
    expect(await barriers(page)).toEqual([]);
    await page.getByRole('radio', { name: 'A new cluster' }).check();
    await page.getByRole('button', { name: 'Review template' }).click();
    await page.getByText('snapshot:').waitFor();

    await installation.sql("UPDATE etcd_backups SET managed = false, kubernetes_version = '1.35.4'");
    await page.goto(`${installation.quickstart.url}/t/demo/backups`);
    const coming = page.waitForEvent('download');
    await page.getByRole('button', { name: 'Download' }).first().click();
    expect((await coming).suggestedFilename()).toMatch(/^[a-z-]+-\d{8}T\d{6}Z\.db$/);
    // The new cluster gets the backup's versions, not those of the template.
    await page.getByRole('link', { name: 'Restore to new cluster' }).first().click();
    expect(await page.getByRole('textbox', { name: 'Kubernetes' }).inputValue()).toBe('v1.35.4');
  });

  test('a cluster check on simulated workers says that it cannot run, and a failed one shows its causes', async () => {
    const page = await enter();
    await page.goto(`${installation.quickstart.url}/t/demo/clusters/kept`);
    await page.getByRole('img', { name: '2 running' }).waitFor(LONG);
    await page.getByRole('button', { name: 'Check cluster', exact: true }).click();
    await page.getByRole('button', { name: 'Run check' }).click();
    await page.getByText('The check cannot run on simulated machines.').waitFor();

    const started = {
      id: 'c1',
      status: 'running',
      message: 'Starting a pod on a.',
      workers: ['a'],
      checks: [],
    };
    const checks = [{ name: 'dns', status: 'failed', message: 'No answer.', cause: '<b>CoreDNS</b>' }];
    await page.route('**/checks', (route) => route.fulfill({ json: started }));
    await page.route('**/checks/c1:advance', (route) =>
      route.fulfill({ json: { ...started, status: 'failed', checks } }),
    );
    await page.route('**/checks/c1', (route) => route.fulfill({ status: 204 }));
    const deleted = page.waitForRequest((request) => request.method() === 'DELETE');
    await page.getByRole('button', { name: 'Run check' }).click();
    await Promise.all([deleted, page.getByText('Likely cause: <b>CoreDNS</b>').waitFor()]);
    expect([...(await barriers(page)), ...(await cutOff(page))]).toEqual([]);
  });

  test('configures and removes a tenant bucket without showing its secret key', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'quorate-bucket-'));
    const configureBuckets = [{ name: 'own-etcd', configs: [] }];
    const store = new S3rver({ port: 0, address: '127.0.0.1', silent: true, directory, configureBuckets });
    try {
      const endpoint = `http://127.0.0.1:${(await store.run()).port}`;
      const page = await enter();
      await page.goto(`${installation.quickstart.url}/t/demo/backups`);
      await page.getByRole('button', { name: 'Configure…' }).click();
      const given = {
        ...{ Endpoint: endpoint, Region: 'us-east-1', Bucket: 'own-etcd' },
        ...{ 'Access key': 'S3RVER', 'Secret key': 'S3RVER' },
      };
      for (const [label, value] of Object.entries(given)) {
        await page.getByRole('dialog').getByLabel(label).fill(value);
      }
      await page.getByRole('button', { name: 'Test and save' }).click();
      await page.getByText(`own-etcd at ${endpoint}`).waitFor();
      await page.getByRole('button', { name: 'Edit…' }).click();
      expect(await page.getByRole('dialog').getByLabel('Secret key').inputValue()).toBe('');
      expect(await barriers(page)).toEqual([]);
      await page.getByRole('button', { name: 'Cancel' }).click();
      await page.getByRole('button', { name: 'Remove…' }).click();
      await page.getByRole('button', { name: 'Remove', exact: true }).click();
      await page.getByText('Not configured. All backups').waitFor();
    } finally {
      await store.close();
      rmSync(directory, { recursive: true, force: true });
    }
  });

  test('creates, tests, disables and deletes a webhook', async () => {
    const receiver = await WebhookReceiver.start();
    try {
      const page = await enter();
      const click = (name: string): Promise<void> => page.getByRole('button', { name, exact: true }).click();
      const dialog = page.getByRole('dialog');
      await page.getByRole('link', { name: 'Notifications' }).click();
      await click('New webhook');
      await dialog.getByRole('textbox', { name: 'Name' }).fill('pager');
      await dialog.getByRole('textbox', { name: 'URL' }).fill(receiver.url);
      await dialog.getByLabel('Support session was opened').check();
      expect(await barriers(page)).toEqual([]);
      await click('Create');
      await dialog.getByText('whsec_').waitFor();
      await click('Done');
      await click('Send test');
      await page.getByRole('region', { name: 'Deliveries to pager' }).getByText('HTTP 204').waitFor();
      expect(receiver.requests.map(({ body }) => JSON.parse(body).type)).toEqual(['webhook.test']);
      expect(await barriers(page)).toEqual([]);
      await click('Edit…');
      await dialog.getByLabel('Enabled').uncheck();
      await click('Save');
      await page.getByRole('row', { name: /support_session\.opened.*Disabled/ }).waitFor();
      await click('Delete…');
      await click('Delete');
      await page.getByText('No webhooks yet').waitFor();
    } finally {
      await receiver.stop();
    }
  });

  test('starts, pauses and resumes a Talos upgrade', async () => {
    const page = await enter();
    await page.goto(`${installation.quickstart.url}/t/demo/clusters/demo-ha/upgrades`);
    // `check()` wants it at once, and the choice goes through the address of the page.
    await page.getByRole('radio', { name: '1.14.0' }).click();
    await page.getByRole('radio', { name: '1.14.0', checked: true }).waitFor();
    await page.getByRole('button', { name: 'Start upgrade' }).click();
    await page.getByRole('button', { name: 'Pause…' }).click(LONG);
    await page.getByLabel('Reason').fill('lunch');
    await page.getByRole('button', { name: /^Pause$/ }).click();
    await page.getByText('Paused', { exact: true }).waitFor();
    await page.getByText('lunch').first().waitFor();
    // Meanwhile its pages have the most to show.
    expect(await barriersBehind(page, 'Cluster demo-ha')).toEqual([]);
    await goTo(page, 'Upgrades');
    await page.getByRole('button', { name: 'Resume' }).click();
    await page.getByRole('button', { name: 'Pause…' }).click(LONG);
    await page.getByText('The upgrade has already ended').waitFor(LONG);
    await page.getByRole('button', { name: 'Close' }).last().click();
    await goTo(page, 'Machines');
    await page.getByRole('cell', { name: '1.14.0' }).nth(2).waitFor(LONG);
    await goTo(page, 'Overview');
    await isReady(page);
  });

  test('disables Start upgrade until the plan has loaded', async () => {
    await order('planned');
    const page = await enter();
    await page.goto(`${installation.quickstart.url}/t/demo/clusters/planned/upgrades`);
    const start = page.getByRole('button', { name: 'Start upgrade', exact: true });
    await page.getByRole('radio', { name: '1.14.0' }).click();
    await start.waitFor(LONG);
    expect(await start.isDisabled()).toBe(false);
    await page.route('**/upgrade:plan', () => undefined);
    await page.getByRole('radio', { name: '1.37.4' }).click();
    await page.getByRole('radio', { name: '1.37.4', checked: true }).waitFor();
    expect(await start.isDisabled()).toBe(true);
  });

  test('deletes a cluster after its name is typed', async () => {
    // A deleted cluster answers 404.
    const page = await enter(undefined, /status of 404/);
    await page.goto(`${installation.quickstart.url}/t/demo/clusters/demo-ha/settings`);
    await page.getByRole('button', { name: 'Delete…' }).click();
    await page.getByLabel('Type demo-ha to confirm').fill('demo-ha');
    await page.getByRole('button', { name: 'Delete cluster' }).click();
    await page.getByText('Cluster demo-ha not found').waitFor(LONG);
    await page.getByRole('navigation', { name: 'Pages' }).getByRole('link', { name: 'Clusters' }).click();
    await page.getByRole('row').filter({ hasText: 'live' }).waitFor();
    expect(await page.getByRole('row').filter({ hasText: 'demo-ha' }).count()).toBe(0);
  });

  test('saves list filters as a named view, and restores them', async () => {
    await order('listed');
    const page = await enter();
    await page.goto(`${installation.quickstart.url}/t/demo/clusters?search=listed`);
    const views = page.getByRole('button', { name: 'Views' });
    const save = page.getByRole('menuitem', { name: 'Save this view…' });
    await views.click();
    await save.click();
    await page.getByRole('dialog').getByLabel('Name').press('Escape');
    await page.getByRole('dialog').waitFor({ state: 'hidden' });
    await page.locator('button:focus').filter({ hasText: 'Views' }).waitFor();
    await views.click();
    await save.click();
    await page.getByRole('dialog').getByLabel('Name').fill('Mine');
    await page.getByRole('button', { name: 'Save' }).click();
    await page.getByRole('button', { name: 'Clear' }).click();
    await page.getByRole('button', { name: 'Views' }).click();
    await page.getByRole('menuitem', { name: 'Mine' }).click();
    await page.getByRole('button', { name: 'Mine' }).waitFor();
    expect(await page.getByRole('textbox', { name: 'Name' }).inputValue()).toBe('listed');
    expect(new URL(page.url()).search).toBe('?search=listed');
    // A saved view can outlive the version that it filters by.
    await page.goto(`${installation.quickstart.url}/t/demo/clusters?talosVersion=1.2.3`);
    await page.getByText('No clusters match the filters').waitFor();
    expect(await page.getByRole('combobox', { name: 'Talos version' }).inputValue()).toBe('1.2.3');
  });

  test('a disabled action explains itself on keyboard focus and cannot be triggered', async () => {
    const body = JSON.stringify({ name: 'onlooker', role: 'viewer' });
    const made = await installation.api('/tenants/demo/tokens', { method: 'POST', body });
    await order('watched');
    const page = await enter((made.body as { token: string }).token);
    await page.goto(`${installation.quickstart.url}/t/demo/clusters/watched/settings`);
    const remove = page.getByRole('button', { name: /^Delete.*unavailable: / });
    await remove.focus();
    await page.getByRole('tooltip').getByText('viewer').waitFor();
    await page.keyboard.press('Enter');
    expect(await page.getByRole('dialog').count()).toBe(0);
  });

  test('navigates with the command palette, and carries no state between clusters', async () => {
    await Promise.all([order('first-one'), order('other-one')]);
    const page = await enter();
    const palette = page.getByRole('combobox', { name: 'Search pages and clusters' });
    const goToCluster = async (name: string): Promise<void> => {
      await page.keyboard.press('Control+k');
      await palette.fill(name);
      await page.getByRole('option', { name }).waitFor();
      await palette.press('Enter');
      await page.getByRole('heading', { level: 1, name }).waitFor();
    };
    await page.keyboard.press('Control+k');
    await palette.press('ArrowDown');
    await palette.press('Enter');
    await page.getByRole('heading', { name: 'Clusters' }).waitFor();
    await goToCluster('first-one');
    await page.getByRole('button', { name: 'Kubeconfig', exact: true }).click(LONG);
    await page.getByRole('dialog').getByRole('button', { name: 'Download' }).click();
    await page.getByText('Saved as first-one.kubeconfig').waitFor();
    await goToCluster('other-one');
    expect(await page.getByText('Saved as').count()).toBe(0);
  });

  test('adds a cluster to a filtered list when it starts to match', async () => {
    await order('before');
    const page = await enter();
    await page.goto(`${installation.quickstart.url}/t/demo/clusters?state=Ready`);
    await page.getByRole('row').filter({ hasText: 'before' }).waitFor(LONG);
    await order('afterwards');
    await page.getByRole('row').filter({ hasText: 'afterwards' }).waitFor({ timeout: 60_000 });
  });

  test('keeps template edits when the cluster changes meanwhile', async () => {
    await order('edited');
    const page = await enter();
    await page.goto(`${installation.quickstart.url}/t/demo/clusters/edited/config`);
    const template = page.getByRole('textbox', { name: 'Template for edited' });
    await template.press('Control+End');
    await template.pressSequentially('# by hand');
    const owner = '{ machine: { nodeAnnotations: { example.com/owner: somebody } } }';
    await order('edited', `patches: [{ name: owner, inline: ${owner} }]\n`);
    await page.getByText('The cluster changed while you were editing').waitFor();
    expect(await template.textContent()).toContain('# by hand');
    await page.getByRole('button', { name: 'Discard changes' }).click();
    await template.getByText('somebody').waitFor();
  });

  test('keeps working in one tab after a new sign-in in another', async () => {
    await order('shared');
    const page = await enter();
    await page.goto(`${installation.quickstart.url}/t/demo/clusters/shared/settings`);
    const pause = page.getByRole('button', { name: 'Pause', exact: true });
    await pause.waitFor();
    const { body } = await installation.api('/sign-in-links', { method: 'POST' });
    const other = await page.context().newPage();
    await other.goto((body as { url: string }).url);
    await other.getByRole('navigation', { name: 'Pages' }).waitFor();
    await pause.click();
    await page.getByLabel('Reason').fill('lunch');
    await page.getByRole('dialog').getByRole('button', { name: 'Pause' }).click();
    await page.getByText('Reconciliation is paused').waitFor();
  });

  test('shows a new token until Done is clicked', async () => {
    const page = await enter();
    await page.getByRole('link', { name: 'Access', exact: true }).click();
    await page.getByRole('button', { name: 'New token' }).click();
    await page.getByRole('dialog').getByLabel('Name').fill('kept-safe');
    await page.getByRole('button', { name: 'Create' }).click();
    await page.getByText('Copy it now').waitFor();
    await page.keyboard.press('Escape');
    await page.getByRole('button', { name: 'Done' }).click();
    await page.getByText('Copy it now').waitFor({ state: 'hidden' });
  });

  test('shows a cluster-scoped user that cluster, with no denied requests', async () => {
    await order('only-this');
    const body = JSON.stringify({ name: 'guest', role: 'viewer', clusters: ['only-this'] });
    const made = await installation.api('/tenants/demo/tokens', { method: 'POST', body });
    const visitor = await visit(browser, installation.quickstart.url, /status of 401/);
    visitors.push(visitor);
    const { page } = visitor;
    await page
      .getByLabel('API token')
      .first()
      .fill((made.body as { token: string }).token);
    await page.getByRole('button', { name: 'Sign in' }).click();
    await page.getByRole('heading', { name: 'Home' }).waitFor();
    expect(await barriersBehind(page, 'Pages')).toEqual([]);
    expect(await page.getByRole('alert').count()).toBe(0);
  });

  test('shows auditors their pages without a denied request', async () => {
    const body = JSON.stringify({ name: 'auditor', role: 'platform-auditor' });
    const { operatorToken } = installation.quickstart;
    const made = await installation.api('/tenants/platform/tokens', { method: 'POST', body }, operatorToken);
    const page = await enter((made.body as { token: string }).token);
    await page.getByRole('heading', { name: 'Audit' }).waitFor();
    expect(await barriersBehind(page, 'Pages')).toEqual([]);
    await page.getByRole('link', { name: 'Tenants' }).click();
    await page.getByRole('link', { name: 'demo' }).click();
    await page.getByRole('region', { name: 'Support sessions' }).waitFor();
    expect(await page.getByRole('alert').count()).toBe(0);
  });

  test('reads each list once when it is opened', async () => {
    const make = async (path: string, body: object): Promise<unknown> => {
      const init = { method: 'POST', body: JSON.stringify(body) };
      return (await installation.api(path, init, installation.quickstart.operatorToken)).body;
    };
    // Nothing happens there that would have to be read again.
    await make('/tenants', { name: 'quiet' });
    const { token } = (await make('/tenants/quiet/tokens', { name: 'first', role: 'admin' })) as {
      token: string;
    };
    const page = await enter(token);
    await page.clock.install();
    const read: string[] = [];
    const nameOf = (request: Request): string[] => request.url().split('/tenants/quiet/').slice(1);
    page.on('request', (request) => read.push(...nameOf(request)));
    // Leaving a page cancels its pending requests.
    page.on('requestfailed', (request) =>
      nameOf(request).forEach((name) => read.splice(read.indexOf(name), 1)),
    );
    const connected = page.waitForResponse('**/watch*');
    await page.goto(`${installation.quickstart.url}/t/quiet/clusters`);
    await connected;
    await page.getByText('No clusters yet').waitFor();
    await page.clock.runFor(5000);
    await page.getByRole('link', { name: 'Home' }).click();
    await page.getByRole('heading', { name: 'Home' }).waitFor();
    expect(read).toContain('clusters:summary');
    expect(read).toEqual([...new Set(read)]);
  });

  test('reports a lost connection, and catches up after reconnecting', async () => {
    const page = await enter(undefined, NETWORK_ERROR);
    await page.getByRole('link', { name: 'Clusters' }).click();
    await page.getByRole('heading', { name: 'Clusters' }).waitFor();
    await page.route('**/watch*', (route) => route.abort());
    await installation.killAndAwaitRestart('server');
    await page.getByText('Live updates paused').waitFor();
    await until('the server is back', READY_MS, async () =>
      (await order('meanwhile')).status < 300 ? true : undefined,
    );
    await page.unroute('**/watch*');
    await page.getByRole('button', { name: 'Reconnect' }).click();
    await page.getByRole('row').filter({ hasText: 'meanwhile' }).waitFor();
    await page.getByText('Live updates paused').waitFor({ state: 'hidden' });
  });

  test('reports a lost connection when the watch hangs without an error', async () => {
    const page = await enter(undefined, NETWORK_ERROR);
    await page.clock.install();
    await page.route('**/watch*', () => undefined);
    const connecting = page.waitForRequest('**/watch*');
    await page.goto(`${installation.quickstart.url}/t/demo`);
    await connecting;
    await page.clock.runFor(60_000);
    await page.getByText('Live updates paused').waitFor();
  });

  test('closes its watch connection when the page is hidden by navigation', async () => {
    const page = await enter();
    const ended = page.waitForEvent('requestfailed', (request) => request.url().includes('/watch'));
    await page.evaluate(`dispatchEvent(new PageTransitionEvent('pagehide', { persisted: true }))`);
    await ended;
  });

  test('keeps the session alive in a background tab', async () => {
    const page = await enter();
    await page.clock.install();
    await page.reload();
    await page.getByRole('navigation', { name: 'Pages' }).waitFor();
    await page.evaluate(`
      for (const [name, value] of [['hidden', true], ['visibilityState', 'hidden']]) Object.defineProperty(document, name, { value });
      document.dispatchEvent(new Event('visibilitychange'));`);
    await page.clock.runFor(120_000);
    const asked = page.waitForRequest('**/api/v1/**');
    // The server ends a session that has been idle for an hour.
    await page.clock.runFor(50 * 60_000);
    await asked;
  });

  test('retries a failed request automatically', async () => {
    const page = await enter(undefined, NETWORK_ERROR);
    await page.route('**/backups?*', (route) => route.abort());
    await page.getByRole('link', { name: 'Backups' }).click();
    await page.getByText('Cannot connect to Quorate').first().waitFor();
    await page.unroute('**/backups?*');
    await page.getByText('Cannot connect to Quorate').first().waitFor({ state: 'hidden', timeout: 60_000 });
  });

  test('does not retry a refused next page, and keeps the loaded rows', async () => {
    await order('many');
    const page = await enter(undefined, /status of 400|net::ERR_/);
    // A list is read again when something changes.
    await page.route('**/watch*', (route) => route.abort());
    await page.reload();
    const refusal = { title: 'No more', code: 'PAGE_TOKEN_INVALID', help: '', status: 400 };
    let refusals = 0;
    await page.route('**/clusters?*', async (route) => {
      if (route.request().url().includes('pageToken=next')) {
        refusals++;
        await route.fulfill({ status: 400, contentType: 'application/problem+json', json: refusal });
      } else {
        const response = await route.fetch();
        const read = (await response.json()) as object;
        await route.fulfill({ response, json: { ...read, nextPageToken: 'next' } });
      }
    });
    await page.getByRole('link', { name: 'Clusters', exact: true }).click();
    await page.getByText('No more').waitFor();
    await page.getByRole('link', { name: 'many' }).click();
    await page.getByRole('heading', { name: 'many' }).waitFor();
    expect(refusals).toBe(1);
  });

  test('retries a page whose script failed to load', async () => {
    const page = await enter(undefined, NETWORK_ERROR);
    await page.route('**/assets/audit-page*', (route) => route.abort());
    await page.getByRole('link', { name: 'Audit' }).click();
    await page.getByRole('heading', { name: 'Failed to load page' }).waitFor();
    await page.unroute('**/assets/audit-page*');
    await page.getByRole('heading', { name: 'Audit' }).waitFor();
  });

  test('marks a support session clearly, until its tenant ends it', async () => {
    await order('visited');
    await order('private');
    const page = await enter(installation.quickstart.operatorToken, /status of 401/);
    await page.getByRole('link', { name: 'Tenants' }).click();
    await page.getByRole('link', { name: 'demo', exact: true }).click();
    // Its quota has a field for clusters, too.
    const entrance = page.getByRole('region', { name: 'New support session' });
    await entrance.getByRole('textbox', { name: 'Reason' }).fill('etcd answers slowly');
    await entrance.getByRole('textbox', { name: 'Clusters' }).fill('visited');
    await entrance.getByRole('button', { name: 'Open for 1 hour' }).click();
    const banner = page.getByRole('complementary', { name: 'Support session' });
    await banner.getByText('Support session in tenant demo (read-only) · etcd answers slowly').waitFor();
    expect(await page.title()).toMatch(/^Support: /);
    await page.getByRole('link', { name: 'Clusters', exact: true }).click();
    const row = page.getByRole('row').filter({ hasText: 'visited' });
    await row.waitFor();
    expect(await page.getByRole('row').filter({ hasText: 'private' }).count()).toBe(0);
    await page.getByRole('button', { name: /^New cluster.*unavailable: / }).waitFor();
    expect(await barriers(page)).toEqual([]);
    await row.getByRole('link', { name: 'visited' }).click();
    await goTo(page, 'Backups');
    await page.getByText('You do not have permission to view backups').waitFor();
    expect(await barriersBehind(page, 'Pages')).toEqual([]);
    // The other side: the tenant reads who is there, and why, and shows them out.
    const { body } = await installation.api('/tenants/demo/support-sessions');
    const [session] = (body as { items: { id: string; reason: string }[] }).items;
    expect(session?.reason).toBe('etcd answers slowly');
    await installation.api(`/tenants/demo/support-sessions/${session?.id}`, { method: 'DELETE' });
    await page.getByRole('heading', { name: 'Support session ended' }).waitFor({ timeout: 5000 });
  });

  test('shows operators the fleet health, with links from each figure to its list', async () => {
    await order('counted');
    const page = await enter(installation.quickstart.operatorToken);
    await page.getByRole('heading', { name: 'Fleet' }).waitFor();
    await page.getByRole('region', { name: 'Agents' }).getByText('Healthy').first().waitFor();
    await page.getByRole('link', { name: 'Creation' }).click(LONG);
    await page.getByRole('heading', { name: 'Creation' }).waitFor();
    expect(await barriers(page)).toEqual([]);
    await page.getByRole('link', { name: 'Fleet' }).first().click();
    await page.getByRole('link', { name: 'Kubernetes 1.36.3' }).click();
    await page.getByRole('row').filter({ hasText: 'counted' }).waitFor();
    await page.getByRole('combobox', { name: 'Signal' }).selectOption('Quorum lost');
    await page.getByText('No clusters match the filters').waitFor();
    expect(page.url()).toContain('signal=inquorate');
    const search = page.getByRole('textbox', { name: 'Tenant or cluster' });
    await search.fill('nobody');
    await page.waitForURL('**search=nobody*');
    await page.getByRole('button', { name: 'Show all' }).click();
    await page.getByRole('row').filter({ hasText: 'counted' }).waitFor();
    expect(await search.inputValue()).toBe('');
  });

  test('keeps quota edits while the usage changes', async () => {
    await order('measured');
    const session = JSON.stringify({ reason: 'etcd answers slowly', clusters: ['measured'] });
    const { operatorToken, url } = installation.quickstart;
    await installation.api(
      '/tenants/demo/support-sessions',
      { method: 'POST', body: session },
      operatorToken,
    );
    const page = await enter(operatorToken);
    await page.goto(`${url}/platform/tenants/demo`);
    const tokens = page.getByRole('region', { name: 'Quota' }).getByLabel('Tokens');
    await tokens.fill('77');
    const body = JSON.stringify({ name: 'one-more', role: 'viewer' });
    await installation.api('/tenants/demo/tokens', { method: 'POST', body });
    const readAgain = page.waitForResponse('**/quota');
    await page.getByRole('button', { name: 'End', exact: true }).first().click();
    await readAgain;
    await page.getByRole('button', { name: 'End', exact: true }).waitFor({ state: 'hidden' });
    expect(await tokens.inputValue()).toBe('77');
  });

  test('hides the notice of a support session when it expires', async () => {
    await order('guested');
    const session = JSON.stringify({ reason: 'for an hour alone', clusters: ['guested'] });
    const { operatorToken } = installation.quickstart;
    await installation.api(
      '/tenants/demo/support-sessions',
      { method: 'POST', body: session },
      operatorToken,
    );
    const page = await enter();
    await page.clock.install();
    await page.reload();
    await page.getByText('for an hour alone').waitFor();
    await page.clock.runFor(62 * 60_000);
    await page.getByText('for an hour alone').waitFor({ state: 'hidden' });
  });

  test('does not overwrite a concurrent change by another operator', async () => {
    const page = await enter(installation.quickstart.operatorToken, /status of 412/);
    await page.getByRole('link', { name: 'Versions' }).click();
    const change = page.getByRole('button', { name: 'Edit…' });
    const days = page.getByLabel('Grace period (days)');
    await change.click();
    await days.pressSequentially('6o0');
    expect(await days.inputValue()).toBe('60');
    const set = (word: string) =>
      installation.cli('release', 'policy', '--end-of-support', word, '--tenant', 'platform');
    expect(await set('refuse')).toMatchObject({ code: 0 });
    await page.getByRole('button', { name: 'Save', exact: true }).click();
    await page.getByText('Another user changed the policy').waitFor();
    await page.getByRole('button', { name: 'Close' }).last().click();
    await change.click();
    expect(await page.getByLabel('Unsupported versions').inputValue()).toBe('refuse');
    await days.fill('60');
    await page.getByRole('button', { name: 'Save', exact: true }).click();
    await page.getByText('Reject after a 60-day grace period').waitFor();
    expect(await set('')).toMatchObject({ code: 0 });
  });

  test('shows operators an open circuit breaker, and releases it', async () => {
    await installation.sql(failingMachinesSql(3));
    const operator = await enter(installation.quickstart.operatorToken);
    const breakers = async () =>
      (await installation.cli('platform', 'breakers', '--tenant', 'platform')).stdout;
    await until(
      'the breaker opens',
      READY_MS,
      async () => /provider platform\/rack +3 of 3/.exec(await breakers()) ?? undefined,
    );
    await operator.reload();
    await operator.getByText('provider platform/rack').waitFor();
    expect(await barriers(operator)).toEqual([]);
    await operator.getByRole('button', { name: 'Resume remediation…' }).click();
    await operator.getByLabel('Reason').fill('the rack is lost');
    await operator.getByRole('button', { name: 'Resume', exact: true }).click();
    await operator.getByText('provider platform/rack').waitFor({ state: 'detached' });
    expect(await breakers()).toBe('No circuit breaker is open.\n');
  });

  test('lists and revokes a join token', async () => {
    const provider = async (...args: string[]): Promise<string> =>
      (await installation.cli('provider', ...args, '--tenant', 'platform')).stdout;
    const { id } = JSON.parse(await provider('token', 'embedded', '-o', 'json')) as { id: string };
    const operator = await enter(installation.quickstart.operatorToken);
    await operator
      .getByRole('navigation', { name: 'Pages' })
      .getByRole('link', { name: 'Providers' })
      .click();
    const row = operator.getByRole('row').filter({ hasText: id });
    await row.waitFor();
    expect(await barriers(operator)).toEqual([]);
    await row.getByRole('button', { name: 'Revoke…' }).click();
    await operator.getByRole('button', { name: 'Revoke', exact: true }).click();
    await row.getByText('Revoked').waitFor();
    expect(await provider('tokens', 'embedded')).toMatch(new RegExp(`${id} +Revoked`));
  });

  test('freezes changes, and shows every tenant why', async () => {
    const [staff, tenant] = [await enter(installation.quickstart.operatorToken), await enter()];
    await staff.getByRole('link', { name: 'Platform' }).click();
    await staff.getByRole('button', { name: 'Freeze changes…' }).click();
    expect(await cutOff(staff)).toEqual([]);
    await staff.getByLabel('Reason').fill('the storage is moved');
    await staff.getByRole('button', { name: 'Freeze', exact: true }).click();
    await staff.getByRole('button', { name: 'Unfreeze changes' }).waitFor();
    expect((await order('too-late')).status).toBe(503);
    await tenant.reload();
    await tenant.getByText('the storage is moved').waitFor();
    expect(await barriers(tenant)).toEqual([]);
    await staff.getByRole('button', { name: 'Unfreeze changes' }).click();
    await staff.getByText('Not frozen').waitFor();
    expect((await order('in-time')).status).toBe(202);
  });

  test('previews and starts a fleet upgrade', async () => {
    await installation.api('/tenants/demo/templates:sync', {
      method: 'POST',
      body: JSON.stringify({
        template:
          'kind: Cluster\nname: older\nkubernetes:\n  version: v1.36.3\ntalos:\n  version: v1.13.8\n---\nkind: ControlPlane\nmanaged:\n  enabled: true\n  size: m\n',
      }),
    });
    await until('older is ready', READY_MS, async () => {
      const { body } = await installation.api('/tenants/demo/clusters/older');
      return (body as { state: string }).state === 'Ready' ? true : undefined;
    });
    const page = await enter(installation.quickstart.operatorToken);
    await page.getByRole('link', { name: 'Upgrades' }).click();
    await page.getByRole('button', { name: 'New upgrade' }).click();
    await page.getByLabel('Talos').fill('1.13.9');
    await page.getByText('first 1 cluster: demo/older').waitFor();
    expect([...(await barriers(page)), ...(await cutOff(page))]).toEqual([]);
    // What stands there is of what was typed, and of nothing before.
    await page.route('**/fleet/upgrades?dryRun=true', () => undefined);
    await page.getByLabel('Limit to tenants').fill('globex');
    await page.getByText('first 1 cluster: demo/older').waitFor({ state: 'hidden' });
    await page.unroute('**/fleet/upgrades?dryRun=true');
    await page.getByLabel('Limit to tenants').fill('');
    await page.getByText('first 1 cluster: demo/older').waitFor();
    await page.getByLabel('Reason').fill('a hole in the kernel');
    await page.getByRole('button', { name: 'Start' }).click();
    await page.getByRole('heading', { name: 'Talos 1.13.9' }).waitFor();
    expect(await barriers(page)).toEqual([]);
    await page.getByText('1 of 1 cluster upgraded').waitFor(LONG);
    await page.getByText('Succeeded').waitFor();
  });

  test('shows a planned patch upgrade, postpones it once, and starts it', async () => {
    const start = new Date(Date.now() + 6 * 3_600_000).toISOString().slice(11, 16);
    const template = `kind: Cluster\nname: older\nkubernetes: {version: v1.36}\ntalos: {version: v1.13.8}\nmaintenanceWindow: {start: "${start}", timeZone: UTC}\n---\nkind: ControlPlane\nmanaged: {enabled: true, size: m}\n`;
    // A new cluster gets the newest patch release, so it is created with an older one and then follows its minor version.
    for (const text of [template.replace('v1.36', 'v1.36.3'), template]) {
      await installation.api('/tenants/demo/templates:sync', {
        method: 'POST',
        body: JSON.stringify({ template: text }),
      });
    }
    const page = await enter();
    await page.goto(`${installation.quickstart.url}/t/demo/clusters/older/upgrades`);
    await page.getByText('1.36.3, follows v1.36').waitFor();
    await page.getByText('will upgrade the cluster to Kubernetes 1.36.8').waitFor(LONG);
    expect([...(await barriers(page)), ...(await cutOff(page))]).toEqual([]);
    await page.getByRole('button', { name: 'Postpone…' }).click();
    await page.getByRole('button', { name: 'Postpone', exact: true }).click();
    await page.getByRole('button', { name: /^Postpone….*already postponed/ }).waitFor();
    await page.getByRole('button', { name: 'Start now…' }).click();
    await page.getByRole('button', { name: 'Start now', exact: true }).click();
    await page.getByText('1.36.8, follows v1.36').waitFor();
    await until('the upgrade has ended', READY_MS, async () => {
      const { body } = await installation.api('/tenants/demo/clusters/older/upgrade');
      return (body as { state: string }).state === 'Idle' ? true : undefined;
    });
  });

  test('signs out of all tabs, and leaves no cookie or stored token', async () => {
    const page = await enter(undefined, /status of 401/);
    const other = await page.context().newPage();
    await other.goto(installation.quickstart.url);
    await other.getByRole('navigation', { name: 'Pages' }).waitFor();
    await page.getByRole('button', { name: /admin/ }).click();
    await page.getByRole('button', { name: 'Sign out' }).click();
    await page.getByLabel('API token').first().waitFor();
    await other.getByText('Your session has ended').waitFor();
    expect(await page.context().cookies()).toEqual([]);
    expect(await page.evaluate('JSON.stringify(localStorage)')).not.toMatch(/q[a-z]_/);
  });

  /** A managed cluster of three machines, which the fleet upgrade above has already created if it ran. */
  async function threeMachines(): Promise<string[]> {
    const template =
      'kind: Cluster\nname: older\nkubernetes:\n  version: v1.36.8\ntalos:\n  version: v1.13.9\n---\nkind: ControlPlane\nmanaged:\n  enabled: true\n  size: m\n';
    await installation.api('/tenants/demo/templates:sync', {
      method: 'POST',
      body: JSON.stringify({ template }),
    });
    return until('older has three ready machines', READY_MS, async () => {
      const { body } = await installation.api('/tenants/demo/clusters/older/machines');
      const all = (body as { items: { name: string; state: string; ready: boolean }[] }).items;
      // A replaced machine that hangs stays until its reset times out.
      const items = all.filter(({ state }) => state !== 'Deleting');
      return items.length === 3 && items.every(({ ready }) => ready)
        ? items.map(({ name }) => name)
        : undefined;
    });
  }
  /** Also starts a reconcile, in place of the next idle probe, which can be a minute away. */
  async function setFault(hostname: string, kind: 'hang' | 'die' | 'none'): Promise<void> {
    const machine = (await installation.cloudMachines('platform')).find((one) =>
      one.ref.startsWith(hostname),
    );
    await installation.simulator('PUT', '/faults', { machine: machine?.ref ?? hostname, kind });
    await installation.api('/tenants/demo/clusters/older:pause', {
      method: 'POST',
      body: '{"reason":"probe"}',
    });
    await installation.api('/tenants/demo/clusters/older:resume', { method: 'POST' });
  }

  test('an operator reboots a managed machine, defragments etcd and takes a backup, and the tenant sees why', async () => {
    const [name = ''] = await threeMachines();
    const page = await enter(installation.quickstart.operatorToken);
    await page.goto(`${installation.quickstart.url}/platform/clusters/demo/older`);
    const confirm = async (label: string): Promise<void> => {
      await page.getByLabel('Reason').fill('ticket 7');
      await page.getByRole('dialog').getByRole('button', { name: label, exact: true }).click();
      await page.getByRole('dialog').waitFor({ state: 'detached' });
    };
    const succeeded = (request: string): Promise<void> =>
      page.getByRole('row').filter({ hasText: request }).getByText('Succeeded').waitFor(LONG);
    await page
      .getByRole('group', { name })
      .getByRole('button', { name: 'Restart kubelet…', exact: true })
      .click();
    await confirm('Restart kubelet');
    await succeeded('the kubelet restart of');
    await page.getByRole('group', { name }).getByRole('button', { name: 'Reboot…', exact: true }).click();
    await page.getByText('shuts down cleanly').waitFor();
    await confirm('Reboot');
    await succeeded('the reboot of');
    await page.getByRole('button', { name: 'Defragment…', exact: true }).click(LONG);
    await confirm('Defragment');
    await succeeded('etcd defragmentation');
    await goTo(page, 'Backups');
    await page.getByRole('button', { name: 'Back up…' }).click();
    await confirm('Back up');
    const shown = await installation.cli('fleet', 'control-plane', 'older');
    expect(shown.stdout).toMatch(/power running[^]*etcd: 3\/3 members healthy[^]*defragment Succeeded/);
    const tenant = await enter();
    await tenant.goto(`${installation.quickstart.url}/t/demo/clusters/older/timeline`);
    for (const what of [`a reboot of ${name}`, 'a defragmentation of etcd', 'a backup']) {
      await tenant.getByText(`a platform operator requested ${what}: ticket 7`).waitFor();
    }
  });

  test('an operator replaces a hung machine in three clicks from the fleet page, but not while a second is down', async () => {
    const [, hung = '', second = ''] = await threeMachines();
    const page = await enter(installation.quickstart.operatorToken);
    const named = page
      .getByRole('region', { name: 'Needs attention' })
      .getByRole('link', { name: 'demo / older' });
    const machine = page.getByRole('group', { name: hung });
    const replace = machine.getByRole('button', { name: 'Replace…' });
    await setFault(hung, 'hang');
    await setFault(second, 'die');
    await named.click(LONG);
    const arithmetic = /Replace.* unavailable: .*[01] of 3 etcd members healthy, quorum is 2/;
    await machine.getByRole('listitem').filter({ hasText: arithmetic }).waitFor(LONG);
    expect(await replace.isDisabled()).toBe(true);
    expect(await faultsOf(page, '/platform/clusters/demo/older')).toEqual([]);

    await setFault(second, 'none');
    await page.setViewportSize({ width: 1280, height: 800 });
    await page.getByText('2 of 3 healthy, quorum is 2').waitFor(LONG);
    await page.goto(`${installation.quickstart.url}/platform`);
    await named.click();
    await replace.click();
    await page.getByText(`${hung} is wiped, released and replaced`).waitFor();
    await page.keyboard.type('it hangs');
    await page.getByRole('dialog').getByRole('button', { name: 'Replace', exact: true }).click();
    await page.getByRole('region', { name: 'Status' }).getByText(`${hung} replaced`).waitFor(LONG);
    await page.getByText('3 of 3 healthy, quorum is 2').waitFor(LONG);
    expect(await page.getByRole('region', { name: 'etcd members' }).getByText(hung).count()).toBe(0);
  });

  test('an operator adds a size, which tenants can then choose, and retires it', async () => {
    const page = await enter(installation.quickstart.operatorToken);
    const offered = async (): Promise<string> => JSON.stringify((await installation.api('/options')).body);
    await page.getByRole('link', { name: 'Sizes' }).click();
    await page.getByRole('button', { name: 'New size' }).click();
    await page.getByLabel('Name').fill('wide');
    await page.getByLabel('Description').fill('For many custom resources');
    expect([...(await barriers(page)), ...(await collisions(page))]).toEqual([]);
    await page.getByRole('button', { name: 'Save' }).click();
    const row = page.getByRole('row').filter({ hasText: 'wide' });
    await row.getByRole('button', { name: 'Retire…' }).click();
    expect(await offered()).toContain('For many custom resources');
    await page.getByRole('button', { name: 'Retire', exact: true }).click();
    await row.getByText('retired').waitFor();
    expect(await offered()).not.toContain('For many custom resources');
  });

  test('the layout check finds text that overflows and text that overlaps', async () => {
    const page = await (await browser.newContext()).newPage();
    await page.setContent(
      '<p style="width: 20px; white-space: nowrap">too wide</p><p>below</p><p style="margin-top: -32px">above</p>',
    );
    expect(await collisions(page)).toEqual([
      expect.stringContaining('"too wide" overflows'),
      expect.stringMatching(/overlaps/),
    ]);
    await page.context().close();
  });

  // Minutes long, so only `npm run test:soak` visits every page. Other tests check the pages that they use.
  if (process.env['QUORATE_SOAK'] === '1') {
    test.each([
      { area: 'a tenant', isPlatform: false },
      { area: 'the platform', isPlatform: true },
    ])(
      'every page of $area passes axe and has no colliding text: light, dark and at phone width',
      async ({ isPlatform }) => {
        const [machine = ''] = await threeMachines();
        const { token, operatorToken } = installation.quickstart;
        const [upgrade] = await installation.sql<{ id: string }>('SELECT id FROM fleet_upgrades');
        const examples = {
          tenant: 'demo',
          account: 'demo',
          cluster: 'older',
          machine,
          upgrade: upgrade?.id ?? 'none',
        };
        // A tenant's own machines go by ID.
        const [own] = ((await installation.api('/tenants/demo/machines')).body as { items: { id: string }[] })
          .items;
        const patterns = routePatterns()
          .filter((pattern) => pattern.startsWith('/platform') === isPlatform)
          .map((pattern) =>
            pattern.replace(':tenant/machines/:machine', `:tenant/machines/${own?.id ?? 'none'}`),
          );
        expect(patterns).toContain(
          isPlatform ? '/platform/clusters/:account/:cluster/logs' : '/t/:tenant/clusters/:cluster',
        );
        // Without the earlier tests there is no fleet upgrade to show.
        const page = await enter(isPlatform ? operatorToken : token, /status of 404/);
        const found: string[] = [];
        for (const pattern of patterns) {
          found.push(...(await faultsOf(page, fillIn(pattern, examples))));
        }
        expect(found).toEqual([]);
      },
    );
  }

  test('a menu shows the reason for a disabled item below its label', async () => {
    const [name = ''] = await threeMachines();
    const page = await enter();
    await page.goto(`${installation.quickstart.url}/t/demo/clusters/older/machines`);
    await page.getByRole('button', { name: `Actions for ${name}` }).click();
    expect(await page.getByRole('menuitem').first().innerText()).toMatch(/^Lock\n+machine /);
  });

  test('an unknown address links to the home page', async () => {
    const page = await enter();
    await page.goto(`${installation.quickstart.url}/nowhere`);
    await page.getByRole('link', { name: 'Go to the home page' }).click();
    await page.getByRole('heading', { name: 'Home' }).waitFor();
  });

  const openNewCluster = async (page: Page): Promise<void> => {
    await page.getByRole('link', { name: 'Clusters', exact: true }).first().click();
    await page.getByRole('link', { name: 'New cluster' }).click();
    // The list that is left has a field for a name as well.
    await page.getByRole('heading', { name: 'New cluster' }).waitFor();
  };
  /** A disabled button's accessible name includes the reason. */
  const createIn = (page: Page) => page.getByRole('button', { name: /^Create [\w-]+$/ });

  test('accepts the files that a template names, and shows their errors', async () => {
    const page = await enter(undefined, /status of 422/);
    const patch = (owner: string): string => `machine: { nodeAnnotations: { example.com/owner: ${owner} } }`;
    await openNewCluster(page);
    await page.getByRole('textbox', { name: 'Name' }).fill('filed');
    const template = page.getByRole('textbox', { name: 'Template' });
    await template.press('Control+End');
    await template.pressSequentially('patches: [{ file: patches/owner.yaml }]');
    const chooser = page.waitForEvent('filechooser');
    await page.getByRole('button', { name: 'Choose files…' }).click();
    const buffer = Buffer.from(patch('[shop]'));
    await (await chooser).setFiles({ name: 'owner.yaml', mimeType: 'text/yaml', buffer });
    await page.getByText('patches/owner.yaml line 1').waitFor();
    await page.getByRole('button', { name: 'patches/owner.yaml' }).click();
    const file = page.getByRole('textbox', { name: 'patches/owner.yaml' });
    await file.press('Control+a');
    await file.press('Delete');
    await file.pressSequentially(patch('shop'));
    await createIn(page).click();
    await page.getByRole('list', { name: 'Steps' }).waitFor();
  });

  test('creates a cluster from each starter template, with its prerequisites', async () => {
    // A cluster that is being deleted keeps its name until it is gone.
    const page = await enter(undefined, /status of 40[49]/);
    const create = createIn(page);
    const createClass = page.getByRole('button', { name: 'Create machine class' });
    const backup = page.getByRole('combobox', { name: 'Backup to restore' });
    const begin = async (template: string): Promise<void> => {
      await openNewCluster(page);
      await page
        .getByRole('group', { name: 'Starter templates' })
        .getByRole('button', { name: template })
        .click();
      await create.or(createClass).or(backup).first().waitFor(LONG);
      if (await createClass.isVisible()) {
        await createClass.click();
      }
      if (await backup.isVisible()) {
        await backup.selectOption({ index: 1 });
      }
      await create.click();
      await page.getByRole('list', { name: 'Steps' }).waitFor();
      // That its machines boot would prove nothing new.
      const cluster = page.url().split('/').at(-1);
      await installation.api(`/tenants/demo/clusters/${cluster}`, { method: 'DELETE' });
    };
    for (const template of TEMPLATES) {
      await begin(template).catch((cause: unknown) => {
        throw new Error(`with templates/${template}.yaml: ${String(cause)}`);
      });
    }
  });
});
