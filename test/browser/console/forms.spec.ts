/** A form acts only on what it shows. */
import type { Page } from 'playwright-core';
import { READY_MS, until } from '../../e2e/support/installation';
import { enter, installation, order, startConsole } from './fixture';

startConsole();

const POOL = '---\nkind: Workers\nmachineClass: {name: small, size: 2}\n';
const read = async (path: string): Promise<Record<string, unknown>> =>
  (await installation.api(`/tenants/demo/clusters/${path}`)).body as Record<string, unknown>;

async function open(path: string): Promise<Page> {
  const page = await enter(undefined, /status of 422/);
  await page.goto(`${installation.quickstart.url}/t/demo/clusters/${path}`);
  return page;
}

const focused = (page: Page, label: string): Promise<void> =>
  page.getByLabel(label).and(page.locator(':focus')).waitFor();

async function typeTemplate(page: Page, change: (text: string) => string): Promise<void> {
  const editor = page.getByRole('textbox', { name: 'Template for shop' });
  await editor.press('Control+a');
  await editor.press('Delete');
  await page.keyboard.insertText(change(String((await read('shop/template'))['template'])));
}

beforeAll(async () => {
  await order('shop', POOL);
  await order('lab');
  await until('shop is ready', READY_MS, async () => (await read('shop'))['state'] === 'Ready' || undefined);
}, READY_MS);

test.each(['lab', 'another'])("shop's Config tab refuses a template that names %s", async (name) => {
  const page = await open('shop/config');
  await typeTemplate(page, (text) => text.replace('name: shop', `name: ${name}`));
  const apply = page.getByRole('button', { name: /^Apply changes.*This page changes only shop/ });
  await apply.click({ force: true });
  expect([await read('lab'), await read('another')]).toMatchObject([
    { generation: 1 },
    { code: 'CLUSTER_NOT_FOUND' },
  ]);
});

test('an emptied count stays empty, and becomes what is typed', async () => {
  const page = await enter(undefined, /status of 422/);
  await page.getByRole('link', { name: 'Clusters', exact: true }).first().click();
  await page.getByRole('link', { name: 'New cluster' }).click();
  const workers = page.getByRole('textbox', { name: 'Workers' });
  await workers.press('End');
  await workers.press('Backspace');
  await page.getByText('Use 0 to').first().waitFor();
  expect(await workers.inputValue()).toBe('');
  await workers.pressSequentially('1');
  await page.getByText('Creates 1 worker in').waitFor();
  expect(await workers.inputValue()).toBe('1');
});

test('an emptied number of service addresses cannot be applied', async () => {
  const page = await open('shop/settings');
  await page.getByRole('button', { name: 'Edit service addresses' }).click();
  const dialog = page.getByRole('dialog');
  const refused = page.waitForResponse((response) => response.status() === 422);
  await dialog.getByRole('textbox').fill('');
  await refused;
  expect(await dialog.getByRole('button', { name: 'Apply' }).isDisabled()).toBe(true);
});

test('removing a pool and scaling it to zero name its protected worker', async () => {
  const { items } = (await read('shop/machines')) as { items: { name: string; role: string }[] };
  const { name } = items.find(({ role }) => role === 'worker')!;
  const body = JSON.stringify({ reason: 'it has the only copy' });
  await installation.api(`/tenants/demo/clusters/shop/machines/${name}:keep`, { method: 'POST', body });
  const page = await open('shop');
  const dialog = page.getByRole('dialog');
  const named = dialog.getByText(`Wiped although locked or protected: ${name} (protected)`);
  await page.getByRole('button', { name: 'Remove…' }).click();
  await named.waitFor();
  await dialog.getByRole('button', { name: 'Cancel' }).click();
  await page.getByRole('button', { name: 'Scale…' }).click();
  await dialog.getByRole('textbox', { name: 'Workers' }).fill('0');
  await named.waitFor();
  await dialog.getByRole('textbox', { name: 'Workers' }).fill('1');
  await dialog.getByText('1 machine of pool workers wiped').waitFor();
  expect(await named.count()).toBe(0);
});

test("the Machines tab refuses to replace a protected worker, and shows a request's later refusal", async () => {
  const { items } = (await read('shop/machines')) as { items: { name: string; role: string }[] };
  const { name } = items.find(({ role }) => role === 'worker')!;
  const post = (verb: string): Promise<unknown> =>
    installation.api(`/tenants/demo/clusters/shop/machines/${name}:${verb}`, {
      method: 'POST',
      body: JSON.stringify({ reason: 'it has the only copy' }),
    });
  await post('keep');
  const page = await open('shop/machines');
  await page.getByRole('button', { name: `Actions for ${name}` }).click();
  await page.getByRole('menuitem', { name: /^Replace now.*unprotect it first/ }).waitFor();
  await post('remediate');
  await page.getByText(/cannot be replaced: .*unprotect it\.$/).waitFor();
});

test('the Config tab asks before it wipes a pool, and then consents', async () => {
  const page = await open('shop/config');
  await typeTemplate(page, (text) => text.replace(/---\nkind: Workers[^]*/, ''));
  await page.getByRole('list', { name: 'Changed fields' }).waitFor();
  await page.getByRole('button', { name: 'Apply changes', exact: true }).click();
  const dialog = page.getByRole('dialog');
  await dialog.getByText('Destroys: 2 machines of pool workers wiped').waitFor();
  expect(await read('shop')).toMatchObject({ pools: [{ size: 2 }] });
  await dialog.getByRole('button', { name: 'Apply' }).click();
  await dialog.waitFor({ state: 'detached' });
  expect(await read('shop')).toMatchObject({ pools: [] });
});

test('the Machines tab shows a pool of zero workers, and offers to add another', async () => {
  const page = await open('lab/machines');
  const body = JSON.stringify({ name: 'spare', machineClass: 'small', autoscale: { min: 0, max: 1 } });
  await installation.api('/tenants/demo/clusters/lab:add-pool', { method: 'POST', body });
  await page.getByRole('region', { name: 'spare' }).getByRole('button', { name: 'Scale…' }).waitFor();
  await page.getByRole('button', { name: 'Add workers…' }).waitFor();
  await page.getByRole('button', { name: 'Scale…' }).press('Enter');
  await focused(page, 'Minimum');
});

test('Settings turns automatic patches on, and Quota shows the limits', async () => {
  const page = await open('shop/settings');
  await page.getByRole('button', { name: 'Edit automatic patches' }).click();
  await focused(page, 'Patch Talos automatically');
  await page.keyboard.press('Space');
  await page.getByRole('button', { name: 'Apply' }).click();
  await page.getByText('On for Talos 1.13.').waitFor();
  await page.getByRole('link', { name: 'Quota' }).click();
  await page.getByRole('row', { name: /^Clusters.*2 of/ }).waitFor();
});

test('an operator for a prefix gets worker fields, with an offered class', async () => {
  const body = JSON.stringify({ name: 'previews', role: 'operator', clusters: ['pr-*'] });
  const created = await installation.api('/tenants/demo/tokens', { method: 'POST', body });
  const page = await enter((created.body as { token: string }).token);
  await page.goto(`${installation.quickstart.url}/t/demo/new-cluster`);
  await page.getByText('Creates 2 workers in').waitFor();
  expect(await page.getByLabel('Machine class').inputValue()).toBe('small');
});

test("the only admin's token is revoked only with the tenant's name", async () => {
  const page = await enter(undefined, /status of 409/);
  await page.getByRole('link', { name: 'Access', exact: true }).click();
  await page
    .getByRole('row', { name: /^admin/ })
    .getByRole('button', { name: 'Revoke…' })
    .click();
  await page.getByRole('button', { name: 'Revoke', exact: true }).click();
  await page.getByText(/would leave demo without an admin/).waitFor();
  await focused(page, 'Type demo to confirm');
  expect(await page.getByRole('button', { name: 'Revoke anyway' }).isDisabled()).toBe(true);
});

test("the browser's Back button asks before it discards a dialog's input or a new secret", async () => {
  const page = await enter();
  const press = (name: string): Promise<void> => page.getByRole('button', { name, exact: true }).click();
  const name = page.getByRole('textbox', { name: 'Name' });
  await page.getByRole('link', { name: 'Access', exact: true }).click();
  await press('New token');
  await name.fill('typed');
  await page.evaluate('history.back()');
  await page.getByRole('button', { name: 'Keep editing' }).press('Escape');
  await page.getByRole('dialog', { name: 'Discard your changes?' }).waitFor({ state: 'detached' });
  expect(await name.inputValue()).toBe('typed');
  await name.press('Enter');
  await page.getByText('Copy it now.').waitFor();
  await page.evaluate('history.back()');
  await page.getByText('The secret or link will not be shown again.').waitFor();
  await press('Discard and leave');
  await page.waitForURL('**/t/demo');
});

test('editing a webhook keeps what somebody else has changed in its other fields', async () => {
  const send = (method: string, path: string, body?: object): Promise<{ body: unknown }> =>
    installation.api(`/tenants/demo/webhooks${path}`, { method, body: JSON.stringify(body) });
  await send('POST', '', { name: 'pager', url: 'http://127.0.0.1:9/old', enabled: false });
  const page = await enter();
  await page.getByRole('link', { name: 'Notifications' }).click();
  await page.getByRole('button', { name: 'Edit…' }).click();
  await page.getByRole('checkbox', { name: 'Enabled' }).waitFor();
  await send('PUT', '/pager', { events: ['cluster.down'] });
  await page.getByRole('textbox', { name: 'URL' }).fill('http://127.0.0.1:9/new');
  await page.getByRole('button', { name: 'Save' }).click();
  await page.getByRole('dialog').waitFor({ state: 'detached' });
  expect((await send('GET', '')).body).toMatchObject({
    items: [{ url: 'http://127.0.0.1:9/new', events: ['cluster.down'], enabled: false }],
  });
});

// It comes last, because it leaves the tenant suspended.
test("an operator deletes a suspended tenant's protected cluster only after choosing to", async () => {
  const { operatorToken, url } = installation.quickstart;
  await installation.api('/tenants/demo/clusters/lab:protect', { method: 'POST' });
  const body = JSON.stringify({ reason: 'unpaid' });
  await installation.api('/tenants/demo:suspend', { method: 'POST', body }, operatorToken);
  const page = await enter(operatorToken, /status of 409/);
  const dialog = page.getByRole('dialog');
  const lab = page.getByRole('region', { name: 'Clusters' }).getByRole('row', { name: /^lab/ });
  await page.goto(`${url}/platform/tenants/demo`);
  await lab.getByRole('button', { name: 'Delete…' }).click();
  await dialog.getByLabel('Delete without a backup').check();
  await dialog.getByLabel('Reason').fill('unpaid');
  await dialog.getByLabel('Type lab to confirm').fill('lab');
  await page.keyboard.press('Enter');
  await dialog.getByText('CLUSTER_PROTECTED').waitFor();
  await dialog.getByLabel('Delete it even if it is protected or paused').check();
  await dialog.getByRole('button', { name: 'Delete cluster' }).click();
  await dialog.waitFor({ state: 'detached' });
  await until(
    'lab is deleted',
    READY_MS,
    async () => (await installation.api('/tenants/demo/clusters/lab')).status === 404 || undefined,
  );
});
