/** A tenant's clusters from creation to deletion, with backups, upgrades and notifications. */
import { unzipSync } from 'fflate';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import S3rver from 's3rver';
import { WebhookReceiver } from '../../fakes/webhook-receiver';
import { barriers, barriersBehind, cutOff, visit, isOnFirstScreen } from '../support/browser';
import { browser, enter, goTo, installation, isReady, LONG, order, startConsole, visitors } from './fixture';

/** The limit on the compressed scripts of the first page. Large dependencies are loaded by the pages that need them. */
const FIRST_SCRIPTS = 250 * 1024;

startConsole({ SIMULATOR_ETCD: 'auto' });

describe('clusters in the console', () => {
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
    await row.getByText('Available', { exact: true }).waitFor();
    await first.page.reload();
    await row.waitFor();
  });

  test('an operation without steps says that it waits to start, and a queued one says why it waits', async () => {
    await order('live');
    const page = await enter();
    const { body } = await installation.api('/tenants/demo/operations?cluster=live');
    const [created] = (body as { items: object[] }).items;
    const open = { ...created, state: 'Pending', finishedAt: null, error: null };
    // The watch would replace the operation with the real one.
    await page.route('**/watch?*', () => undefined);
    for (const [change, text] of [
      [{ steps: [], queued: false, message: '' }, 'Waiting to start'],
      [{ queued: true, message: 'queued and waiting for its turn' }, 'queued and waiting for its turn'],
    ] as const) {
      const json = { items: [{ ...open, ...change }], nextPageToken: '' };
      await page.route('**/operations?*', (route) => route.fulfill({ json }));
      await page.goto(`${installation.quickstart.url}/t/demo/clusters/live`);
      await page.getByRole('list', { name: 'Steps' }).getByText(text).waitFor();
    }
  });

  test('creates a cluster from a starter template, and shows its steps until it is ready', async () => {
    const page = await enter();
    await page.getByRole('link', { name: 'New cluster' }).first().click();
    await page.getByText('Start from an example').click();
    await page.getByRole('button', { name: 'managed-ha' }).click();
    await page.locator('summary', { hasText: 'Versions' }).click();
    // The installation's default, not the template's. A later test upgrades Talos.
    expect(await page.getByRole('textbox', { name: 'Kubernetes' }).inputValue()).toBe('v1.34');
    await page.getByRole('combobox', { name: 'Talos' }).selectOption('v1.13');
    await page.getByRole('combobox', { name: 'Talos' }).selectOption('v1.13.9');
    await page.getByRole('button', { name: 'Create demo-ha' }).click();
    await page.getByRole('list', { name: 'Steps' }).getByText('Starting etcd').waitFor(LONG);
    await isReady(page);
    await page.getByRole('region', { name: 'Conditions' }).waitFor({ ...LONG, state: 'hidden' });
    expect(await page.evaluate('document.documentElement.scrollHeight <= innerHeight')).toBe(true);
    await page.getByRole('button', { name: 'Show diagnostics' }).click();
    await page.getByText('The control plane is ready; no changes are pending').waitFor(LONG);
    await page.goto(`${installation.quickstart.url}/t/demo/new-cluster?template=managed-ha`);
    await page.getByRole('button', { name: 'Create demo-ha-2' }).waitFor();
    await page.getByRole('textbox', { name: 'Name' }).fill('demo-ha');
    await page.getByText('Cluster demo-ha already exists.').first().waitFor();
    // What that cluster would refuse is nobody's question here.
    await page.locator('summary', { hasText: 'Versions' }).click();
    await page.getByRole('combobox', { name: 'Talos' }).selectOption('v1.13');
    await page.getByRole('combobox', { name: 'Talos' }).selectOption('v1.13.8');
    await page.getByText('Talos 1.13.8').first().waitFor({ state: 'hidden' });
    await page.getByText('Cluster demo-ha already exists.').first().waitFor();
  });

  test('shows the backup calendar, offers a restore to a new cluster, exports the cluster and downloads a backup', async () => {
    const small = { name: 'small', provider: 'simulated', cpus: 2, memoryBytes: 2 ** 32, diskBytes: 2 ** 35 };
    await installation.api('/tenants/demo/machine-classes', { method: 'POST', body: JSON.stringify(small) });
    await order('kept', '---\nkind: Workers\nmachineClass: { name: small, size: 2 }\n');
    const page = await enter();
    await page.goto(`${installation.quickstart.url}/t/demo/clusters/kept`);
    await page.getByRole('img', { name: '2 running' }).waitFor(LONG);
    await page.getByText('2 ready workers, 4 CPU and 8 GiB').waitFor();
    await goTo(page, 'Backups');
    await page.getByRole('cell', { name: /backed up$/ }).waitFor(LONG);
    await page.getByRole('button', { name: 'Restore…' }).first().click();
    await page.getByRole('radio', { name: 'This cluster (kept)' }).check();
    await page.getByText(/the restore fails and changes nothing/).waitFor();
    expect(await page.getByRole('button', { name: 'Wipe and restore' }).isDisabled()).toBe(true);
    expect(await barriers(page)).toEqual([]);
    await page.getByRole('radio', { name: 'A new cluster' }).check();
    await page.getByRole('button', { name: 'Review template' }).click();
    await page.getByText('snapshot:').waitFor();

    await page.goto(`${installation.quickstart.url}/t/demo/clusters/kept/backups`);
    await page.getByRole('button', { name: 'Export cluster…' }).click();
    await page.getByRole('button', { name: 'Export', exact: true }).click();
    await page.getByText('Keep this export as secret').waitFor(LONG);
    expect(await barriers(page)).toEqual([]);
    const saved = async (name: string): Promise<Buffer> => {
      const [download] = await Promise.all([
        page.waitForEvent('download'),
        page.getByRole('button', { name }).click(),
      ]);
      return readFileSync(await download.path());
    };
    expect(Object.keys(unzipSync(await saved('Download files')))).toEqual(
      expect.arrayContaining(['README.md', 'talos/secrets-key.yaml', 'template/cluster.yaml']),
    );
    expect((await saved('Download snapshot')).includes('/registry/')).toBe(true);

    await installation.sql("UPDATE etcd_backups SET managed = false, kubernetes_version = '1.35.4'");
    await page.goto(`${installation.quickstart.url}/t/demo/backups`);
    const coming = page.waitForEvent('download');
    await page.getByRole('button', { name: 'Download' }).first().click();
    expect((await coming).suggestedFilename()).toMatch(/^[a-z-]+-\d{8}T\d{6}Z\.db$/);
    // The new cluster gets the backup's versions, not those of the template.
    await page.getByRole('link', { name: 'Restore to new cluster' }).first().click();
    await page.locator('summary', { hasText: 'Kubernetes v1.35.4' }).waitFor();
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
    // Like the server, this answers a repeated idempotency key as it did the first time.
    const keys = new Set<string | undefined>();
    await page.route('**/checks/c1:advance', (route) => {
      keys.add(route.request().headers()['idempotency-key']);
      return route.fulfill({ json: keys.size < 2 ? started : { ...started, status: 'failed', checks } });
    });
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
        Endpoint: endpoint,
        Region: 'us-east-1',
        Bucket: 'own-etcd',
        'Access key': 'S3RVER',
        'Secret key': 'S3RVER',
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
      await page.getByRole('row', { name: /Support session was opened.*Disabled/ }).waitFor();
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
    await page.getByRole('radio', { name: '1.14.9' }).click();
    await page.getByRole('radio', { name: '1.14.9', checked: true }).waitFor();
    await page.getByRole('button', { name: 'Start upgrade…', exact: true }).click();
    await page
      .getByRole('dialog')
      .getByText(/minor upgrade.*cannot be undone/)
      .waitFor();
    await page.getByRole('button', { name: 'Upgrade', exact: true }).click();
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
    await page.getByRole('cell', { name: '1.14.9' }).nth(2).waitFor(LONG);
    await goTo(page, 'Overview');
    await isReady(page);
  });

  test('disables Start upgrade until the plan has loaded', async () => {
    await order('planned');
    const page = await enter();
    await page.goto(`${installation.quickstart.url}/t/demo/clusters/planned/upgrades`);
    const start = page.getByRole('button', { name: 'Start upgrade…' });
    await page.getByRole('radio', { name: '1.14.9' }).click();
    await start.and(page.locator('[aria-disabled="false"]')).waitFor(LONG);
    await page.route('**/upgrade:plan', () => undefined);
    await page.getByRole('radio', { name: '1.37.4' }).click();
    await page.getByRole('radio', { name: '1.37.4', checked: true }).waitFor();
    expect(await start.isDisabled()).toBe(true);
  });

  test('a patch upgrade takes two clicks and a confirmation without scrolling, and then its progress is in view', async () => {
    await order('patched');
    const page = await enter();
    await page.goto(`${installation.quickstart.url}/t/demo/clusters/patched`);
    await isReady(page);
    await goTo(page, 'Upgrades');
    for (const control of [
      page.getByRole('region', { name: 'Kubernetes' }).getByRole('radio', { name: '1.36.8' }),
      page.getByRole('button', { name: 'Start upgrade…', exact: true }),
      page.getByRole('dialog').getByRole('button', { name: 'Upgrade', exact: true }),
    ]) {
      await control.waitFor();
      expect(await isOnFirstScreen(control)).toBe(true);
      await control.click();
    }
    const progress = page.getByRole('region', { name: 'Kubernetes upgrade' });
    await progress.getByRole('row', { name: /Control plane/ }).waitFor();
    expect(await isOnFirstScreen(progress)).toBe(true);
    expect(await page.getByRole('radio').count()).toBe(0);
    await page.getByRole('radio', { name: '1.36.8 (current)' }).waitFor(LONG);
    await installation.api('/tenants/demo/clusters/patched', { method: 'DELETE' });
  });

  test('the Upgrades tab gives the reason for refused versions once, also if a link chooses one', async () => {
    const template = `kind: Cluster\nname: behind\nkubernetes: {version: v1.34.3}\ntalos: {version: v1.13.9}\n---\nkind: ControlPlane\nmanaged: {enabled: true, size: xs}\n`;
    await installation.api('/tenants/demo/templates:sync', {
      method: 'POST',
      body: JSON.stringify({ template }),
    });
    const page = await enter();
    const tab = `${installation.quickstart.url}/t/demo/clusters/behind/upgrades`;
    const reasons = async () => (await page.getByRole('main').textContent())?.match(/skips a minor version/g);
    await page.goto(tab);
    await page
      .getByRole('region', { name: 'Kubernetes' })
      .getByText(/other versions/)
      .click();
    await page.getByRole('radio', { name: '1.36.8', disabled: true }).waitFor();
    expect(await reasons()).toHaveLength(1);
    await page.goto(`${tab}?kubernetes=1.36.8`);
    await page.getByRole('button', { name: /^Start upgrade….*refused/ }).waitFor();
    expect(await reasons()).toHaveLength(1);
    await installation.api('/tenants/demo/clusters/behind', { method: 'DELETE' });
  });

  test('the Upgrades tab warns of a release that has failed on the cluster', async () => {
    await order('warned');
    const failed = { from: '1.14.9', at: '2026-06-01T12:00:00Z', earlierFailure: 'a did not work' };
    await installation.sql(
      `UPDATE clusters SET maintenance = '${JSON.stringify({ talosReturns: [failed] })}' WHERE name = 'warned'`,
    );
    const page = await enter();
    await page.goto(`${installation.quickstart.url}/t/demo/clusters/warned/upgrades`);
    const warning = page.getByRole('region', { name: 'Talos' }).locator('[data-tone="warn"]');
    await warning.getByText(/Talos 1\.14\.9 failed: a did not work/).waitFor(LONG);
    expect(await barriers(page)).toEqual([]);
    await installation.api('/tenants/demo/clusters/warned', { method: 'DELETE' });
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
});
