/** Everyday work without a mouse. */
import type { Locator, Page } from 'playwright-core';
import { enter, installation, isReady, order, startConsole } from './fixture';

startConsole();

const hasFocus = (element: Locator): Promise<void> => element.and(element.page().locator(':focus')).waitFor();
const button = (within: Page | Locator, name: string): Locator =>
  within.getByRole('button', { name, exact: true });
const create = (what: string, name: string): Promise<unknown> =>
  installation.api(`/tenants/demo/${what}`, {
    method: 'POST',
    body: JSON.stringify({ name, role: 'viewer' }),
  });

async function open(path: string): Promise<Page> {
  const page = await enter();
  await page.goto(`${installation.quickstart.url}/t/demo/${path}`);
  return page;
}

async function search(page: Page, text: string): Promise<void> {
  await page.keyboard.press('Control+k');
  await hasFocus(page.getByRole('combobox', { name: /^Search pages/ }));
  await page.keyboard.type(text);
}

test('the focus moves to the next row when its own is deleted, with or without a dialog', async () => {
  await create('tokens', 'first');
  await create('tokens', 'second');
  await create('invitations', 'ann');
  const page = await open('access');
  const row = (name: string): Locator => page.getByRole('row', { name: new RegExp(`^${name}`) });
  for (const name of ['first', 'ann']) {
    await row(name).getByRole('button', { name: 'Revoke' }).press('Enter');
    if (name === 'first') {
      await hasFocus(button(page, 'Close'));
      await button(page.getByRole('dialog'), 'Revoke').press('Enter');
    }
    await row(name).waitFor({ state: 'detached' });
    await hasFocus(page.getByRole('row'));
  }
});

test('a button keeps the focus through its request, and Escape closes only the topmost dialog', async () => {
  await order('shop');
  const page = await open('clusters/shop');
  await isReady(page);
  await button(page, 'Kubeconfig').press('Enter');
  await hasFocus(button(page, 'Close'));
  await button(page, 'Download').press('Enter');
  await page.getByText('Saved as shop.kubeconfig').waitFor();
  await hasFocus(button(page, 'Download'));

  await button(page, 'the CLI').press('Enter');
  await hasFocus(button(page.getByRole('dialog', { name: 'Get the CLI' }), 'Close'));
  await page.keyboard.press('Escape');
  await hasFocus(button(page, 'the CLI'));
  await page.keyboard.press('Escape');
  await hasFocus(button(page, 'Kubeconfig'));
});

test('the search returns the focus, and asks before it leaves a secret that is shown once', async () => {
  const page = await open('access');
  await button(page, 'New token').press('Enter');
  await hasFocus(page.getByLabel('Name'));
  await page.keyboard.type('kept\n');
  const secret = page.getByRole('dialog').locator('pre');
  await hasFocus(secret);
  await search(page, 'quota');
  await page.keyboard.press('Escape');
  await hasFocus(secret);
  await search(page, 'quota\n');
  await hasFocus(button(page, 'Keep editing'));
  await page.keyboard.press('Escape');
  await hasFocus(secret);
});

test('the search puts the page of that name before those that only mention it', async () => {
  const page = await enter(installation.quickstart.operatorToken);
  await page.getByRole('link', { name: 'Tenants', exact: true }).waitFor();
  await search(page, 'tenants');
  expect(await page.getByRole('option', { selected: true }).innerText()).toMatch(/^Tenants/);
});

test('arrow keys step through the navigation and the tabs, and a chosen page gets the focus', async () => {
  await order('shop');
  const page = await open('clusters/shop');
  const tabs = page.getByRole('navigation', { name: 'Cluster shop' });
  await tabs.getByRole('link', { name: 'Overview' }).press('ArrowLeft');
  await hasFocus(tabs.getByRole('link', { name: 'Settings' }));
  await page.getByRole('link', { name: 'Home' }).press('ArrowDown');
  await page.keyboard.press('Enter');
  await page.getByRole('heading', { level: 1, name: 'Clusters' }).waitFor();
  await hasFocus(page.getByRole('main'));
});

test('a field shows a focus ring, and the sizes are one tab stop', async () => {
  const page = await open('new-cluster');
  await page.getByRole('radio', { checked: true }).press('Tab');
  await hasFocus(page.getByLabel('Autoscale'));
  await page.keyboard.press('Tab');
  await hasFocus(page.getByRole('textbox'));
  expect(await page.evaluate('getComputedStyle(document.activeElement).outlineStyle')).toBe('solid');
});

test('Tab keeps a name that was typed into a multiple choice, and chooses nothing by itself', async () => {
  await order('my-shop');
  await order('shop');
  const page = await enter(installation.quickstart.operatorToken);
  await page.goto(`${installation.quickstart.url}/platform/tenants/demo`);
  // The sections above the form push it off the screen as they load, which hides its choices.
  await page.getByRole('link', { name: 'my-shop', exact: true }).waitFor();
  await page.getByText('Control-plane hours').waitFor();
  await button(page, 'Edit quota…').waitFor();
  const form = page.locator('form').filter({ has: button(page, 'Open for 1 hour') });
  const clusters = form.getByLabel('Clusters').first();
  const chosen = form.locator('input[type=hidden]');
  await clusters.press('ArrowDown');
  await page.getByRole('option', { name: 'shop', exact: true }).waitFor();
  await clusters.press('Tab');
  await hasFocus(button(page, 'Open for 1 hour'));
  expect(await chosen.inputValue()).toBe('');
  await clusters.pressSequentially('shop');
  await clusters.press('Tab');
  await hasFocus(button(page, 'Open for 1 hour'));
  expect(await chosen.inputValue()).toBe('shop');
});
