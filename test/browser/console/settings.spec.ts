/** A cluster's settings and template: forms, previews and failed actions. */
import type { Page } from 'playwright-core';
import { breakBackups } from '../../e2e/support/break-backups';
import { barriers, cutOff } from '../support/browser';
import { collisions } from '../support/pages';
import { enter, goTo, installation, LONG, order, startConsole } from './fixture';

const FAILURE = {
  status: 500,
  contentType: 'application/problem+json',
  json: { title: 'The server broke', code: 'INTERNAL', help: '', status: 500 },
};

startConsole();

describe('cluster settings in the console', () => {
  async function open(tab: string, expected?: RegExp): Promise<Page> {
    const page = await enter(undefined, expected);
    await page.goto(`${installation.quickstart.url}/t/demo/clusters/formed/${tab}`);
    return page;
  }
  const exported = async (): Promise<string> =>
    ((await installation.api('/tenants/demo/clusters/formed/template')).body as { template: string })
      .template;

  test('sets a maintenance window, the audit log, backups, labels and workload identity without typing YAML', async () => {
    await order('formed');
    const page = await open('settings', /status of 422/);
    const dialog = page.getByRole('dialog');
    const edit = (setting: string): Promise<void> =>
      page.getByRole('button', { name: `Edit ${setting}` }).click();
    const apply = async (changed: string): Promise<void> => {
      await dialog.getByRole('list', { name: 'Changed fields' }).getByText(changed).first().waitFor();
      await dialog.getByRole('button', { name: 'Apply' }).click();
      await dialog.waitFor({ state: 'detached' });
      // The next form must start from the changed cluster.
      await page.reload();
    };
    await edit('maintenance window');
    await dialog.getByLabel('Limit the platform’s maintenance').check();
    await dialog.getByLabel('Sat').uncheck();
    await dialog.getByLabel('Sun').uncheck();
    await dialog.getByText('The window would never open').first().waitFor();
    expect(await dialog.getByRole('button', { name: 'Apply' }).isDisabled()).toBe(true);
    await dialog.getByLabel('Wed').check();
    await dialog.getByLabel('Start').fill('03:30');
    await dialog.getByLabel('Time zone').selectOption('Europe/Berlin');
    await dialog.getByText('maintenanceWindow added').waitFor();
    expect([...(await barriers(page)), ...(await cutOff(page)), ...(await collisions(page))]).toEqual([]);
    await apply('maintenanceWindow');
    await page.getByText('Wed at 03:30 Europe/Berlin, for 4 h').waitFor();

    await edit('backups');
    await dialog.getByLabel('Back up etcd').selectOption('Every 6h');
    await apply('backupConfiguration.interval');
    await edit('labels');
    await dialog.getByLabel('Labels', { exact: true }).last().fill('team=007');
    await page.keyboard.press('Enter');
    await apply('labels.team');
    await edit('workload identity');
    await dialog.getByLabel('Give service-account tokens').check();
    await apply('workloadIdentity');
    await edit('audit log');
    await dialog.getByRole('radio', { name: 'Changes', exact: true }).check();
    await dialog.getByText('The reboots start at once').waitFor();
    await dialog.getByText('Changes to the Talos config').waitFor();
    const button = await dialog.getByRole('button', { name: 'Apply' }).boundingBox();
    expect((button?.y ?? Infinity) + (button?.height ?? 0)).toBeLessThan(page.viewportSize()?.height ?? 0);
    await apply('auditLog');
    await page.getByText('Changes. Records requests').waitFor();
    await page.getByText(/^On\. Lets AWS.*Issuer URL: http.*\/issuers\//).waitFor();

    const template = await exported();
    for (const line of [
      'auditLog: changes',
      'workloadIdentity: true',
      'interval: 6h',
      'team: "007"',
      '- wed',
    ]) {
      expect(template).toContain(line);
    }
  });

  test('a form refuses to apply its draft after another change to the cluster', async () => {
    const page = await open('settings');
    await page.getByRole('button', { name: 'Edit backups' }).click();
    await page.getByLabel('Back up etcd').selectOption('Never');
    const template = (await exported()).replace('team: "007"', 'team: other');
    await installation.api('/tenants/demo/templates:sync?accept=revert', {
      method: 'POST',
      body: JSON.stringify({ template }),
    });
    await page.getByText('The cluster changed while you were editing').waitFor();
    expect(await page.getByRole('button', { name: 'Apply' }).isDisabled()).toBe(true);
  });

  test('Config completes a field, keeps its preview in view, and applies nothing while the preview fails', async () => {
    const page = await open('config', /status of (422|500)/);
    const syncs: string[] = [];
    page.on('request', (request) => request.url().includes('templates:sync') && syncs.push(request.url()));
    await page.route('**/templates:preview', (route) => route.fulfill(FAILURE));
    const template = page.getByRole('textbox', { name: 'Template for formed' });
    await template.press('Control+End');
    await template.pressSequentially('annot');
    await page.getByRole('option', { name: 'annotations' }).click();
    // Unfinished drafts are previewed too, so wait for the failure of the last one.
    const failed = page.waitForResponse(
      (response) => response.request().postData()?.includes('{ owner: me }') === true,
    );
    await template.pressSequentially('{ owner: me }');
    await failed;
    const apply = page.getByRole('button', { name: /^Apply changes.*The preview failed/ });
    await apply.click({ force: true });
    await page.getByText('The server broke').waitFor();
    expect(syncs).toEqual([]);

    await page.unroute('**/templates:preview');
    await page.getByRole('button', { name: 'Try again' }).click();
    const box = await page.getByRole('list', { name: 'Changed fields' }).boundingBox();
    expect(box?.y).toBeGreaterThan(0);
    expect(box?.y).toBeLessThan(700);
    await page.getByRole('button', { name: 'Apply changes', exact: true }).click();
    await page
      .getByRole('region', { name: 'Summary' })
      .getByText(/window/)
      .waitFor();
    expect(syncs).toEqual([expect.stringContaining('previewToken=')]);
    expect(await exported()).toContain('owner: me');
  });

  test('Config says that a file will undo a draft, and asks before another tab discards it', async () => {
    await installation.api('/tenants/demo/templates:sync', {
      method: 'POST',
      headers: { 'x-quorate-writer': 'file' },
      body: JSON.stringify({ template: await exported(), fileName: 'formed.yaml' }),
    });
    const page = await open('config');
    await page.getByText('Last written with the file formed.yaml').waitFor();
    const template = page.getByRole('textbox', { name: 'Template for formed' });
    await template.press('Control+End');
    await template.pressSequentially('# draft');
    await page.getByText('synced from the file formed.yaml, and the next sync undoes this change').waitFor();
    await goTo(page, 'Settings');
    await page.getByRole('button', { name: 'Keep editing' }).click();
    await template.getByText('# draft').waitFor();
    await goTo(page, 'Settings');
    await page.getByRole('button', { name: 'Discard and leave' }).click();
    await page.getByRole('button', { name: 'Edit labels' }).click();
    await page.getByRole('dialog').getByText('the next sync undoes this change').waitFor();
  });

  test('Config asks before it applies another version', async () => {
    const page = await open('config');
    await page.getByRole('textbox', { name: 'Template for formed' }).getByText('v1.36.3').click();
    for (const key of ['End', 'Backspace', '8']) {
      await page.keyboard.press(key);
    }
    await page.getByRole('list', { name: 'Changed fields' }).getByText('kubernetes.version').waitFor();
    await page.getByRole('button', { name: 'Apply changes', exact: true }).click();
    await page.getByRole('dialog').getByText('This cannot be undone').waitFor();
    expect(await exported()).toContain('v1.36.3');
  });

  test('a failed Protect and a failed Sign out show their errors', async () => {
    const page = await open('settings', /status of 500/);
    await page.route('**/formed:protect', (route) => route.fulfill(FAILURE));
    await page.route('**/session', (route) =>
      route.request().method() === 'DELETE' ? route.fulfill(FAILURE) : route.continue(),
    );
    const error = page.getByRole('dialog', { name: 'The action failed' }).getByText('The server broke');
    await page.getByRole('button', { name: 'Protect', exact: true }).click();
    await error.waitFor();
    await page.keyboard.press('Escape');
    await error.waitFor({ state: 'detached' });
    await page.getByRole('button', { name: /admin/ }).click();
    await page.getByRole('button', { name: 'Sign out' }).click();
    await error.waitFor();
  });

  test('the tenant’s Backups page shows a new backup without a reload', async () => {
    const page = await enter();
    await page.getByRole('link', { name: 'Backups' }).click();
    await page
      .getByRole('region', { name: 'etcd backups' })
      .locator('[aria-busy]')
      .waitFor({ state: 'detached' });
    await order('saved');
    await page.getByRole('link', { name: 'saved', exact: true }).first().waitFor(LONG);
    await page.getByText('Estimated expiry').first().waitFor();
    for (const cluster of ['saved', 'formed']) {
      await installation.api(`/tenants/demo/clusters/${cluster}`, { method: 'DELETE' });
    }
  });
});

test('a service address from the settings becomes active, and the overview has its MetalLB objects', async () => {
  await order('served', '---\nkind: Workers\nmachineClass: { name: small, size: 1 }\n');
  const page = await enter();
  await page.goto(`${installation.quickstart.url}/t/demo/clusters/served/settings`);
  await page.getByRole('button', { name: 'Edit service addresses' }).click();
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('Number of service addresses').fill('1');
  await dialog.getByText('Assigns 1 service address').waitFor();
  await dialog.getByRole('button', { name: 'Apply' }).click();
  await dialog.waitFor({ state: 'detached' });
  await goTo(page, 'Overview');
  await page.getByRole('row', { name: /192\.0\.2\.200.*Active/ }).waitFor(LONG);
  await page.getByText('These addresses are simulated').waitFor();
  await page.getByText('MetalLB objects').click();
  await page.getByText('- 192.0.2.200/32').waitFor();
  expect([...(await barriers(page)), ...(await cutOff(page)), ...(await collisions(page))]).toEqual([]);
});

test('deletes a cluster whose first backup has failed only with the waiver', async () => {
  const path = '/tenants/demo/clusters/unsaved';
  await order('unsaved');
  await breakBackups(installation, 'unsaved');
  const page = await enter(undefined, /status of 409/);
  await page.goto(`${installation.quickstart.url}/t/demo/clusters/unsaved/backups`);
  await page.getByText('the backup store cannot be written').first().waitFor(LONG);
  await goTo(page, 'Settings');
  await page.getByRole('button', { name: 'Delete…' }).click();
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('Type unsaved to confirm').fill('unsaved');
  await dialog.getByRole('button', { name: 'Delete cluster' }).click();
  await dialog.getByText('select “Delete without a backup”').waitFor();
  expect((await installation.api(path)).body).not.toMatchObject({ state: 'Deleting' });

  await dialog.getByLabel('Delete without a backup').check();
  await dialog.getByRole('button', { name: 'Delete cluster' }).click();
  await dialog.waitFor({ state: 'detached' });
  await page.getByText('Taking a final backup').first().waitFor(LONG);
});
