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
});

test('Settings turns automatic patches on, and Quota shows the limits', async () => {
  const page = await open('shop/settings');
  await page.getByRole('button', { name: 'Edit automatic patches' }).click();
  await page.getByRole('checkbox', { name: 'Patch Talos automatically' }).check();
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
  await page.getByLabel('Type demo to confirm').waitFor();
  expect(await page.getByRole('button', { name: 'Revoke anyway' }).isDisabled()).toBe(true);
});
