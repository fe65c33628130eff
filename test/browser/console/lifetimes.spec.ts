/** One cluster with labels and a lifetime, from the form to the usage report. The tests run in order. */
import type { Page } from 'playwright-core';
import { barriers, cutOff } from '../support/browser';
import { collisions } from '../support/pages';
import { enter, installation, isReady, LONG, order, startConsole } from './fixture';

startConsole();

async function open(path: string, expected?: RegExp): Promise<Page> {
  const page = await enter(undefined, expected);
  await page.goto(`${installation.quickstart.url}/t/demo/${path}`);
  return page;
}

const faults = async (page: Page): Promise<string[]> => [
  ...(await barriers(page)),
  ...(await cutOff(page)),
  ...(await collisions(page)),
];

test('the form gives a new cluster labels and a lifetime, which can be extended', async () => {
  const page = await open('new-cluster');
  await page.getByRole('textbox', { name: 'Name' }).first().fill('brief');
  await page.locator('summary', { hasText: 'Cluster labels' }).click();
  await page.getByLabel('Labels', { exact: true }).first().fill('team=shop');
  await page.keyboard.press('Enter');
  await page.locator('summary', { hasText: 'Lifetime' }).click();
  await page.getByLabel('Lifetime').fill('4h');
  await page.getByText(/the cluster expires in 4h/i).waitFor({ state: 'attached' });
  await page.getByRole('button', { name: 'Create brief' }).click();
  await page.getByText(/^Expires in [34] h$/).waitFor(LONG);
  await isReady(page);
  await page.getByRole('button', { name: 'Extend…' }).click();
  await page.getByLabel('Keep it from now').selectOption('7 days');
  await page.getByRole('dialog').getByRole('button', { name: 'Extend' }).click();
  await page.getByText(/^Expires in [67] d$/).waitFor();
  await page.getByRole('dialog').waitFor({ state: 'detached' });
  expect(await faults(page)).toEqual([]);
  const announced = await installation.sql(
    `SELECT count, awaits_ready FROM events JOIN clusters c ON c.id = cluster_id WHERE reason = 'FirstReady'`,
  );
  expect(announced).toEqual([{ count: 1, awaits_ready: null }]);
});

test('the list filters by a selector, and says what is wrong with a bad one', async () => {
  await order('other');
  const page = await open('clusters', /status of 4\d\d/);
  const select = async (selector: string): Promise<void> => {
    await page.getByLabel('Label selector').fill(selector);
    await page.keyboard.press('Enter');
  };
  await page.getByRole('link', { name: 'other' }).waitFor();
  await select('team=shop');
  await page.getByRole('link', { name: 'other' }).waitFor({ state: 'detached' });
  expect(await page.getByRole('row').filter({ hasText: 'brief' }).innerText()).toContain('Expires in');
  expect(await faults(page)).toEqual([]);
  await select('team shop');
  await page.getByText('must be a label selector').waitFor();
});

test('usage is split by a cluster label', async () => {
  const page = await open('usage');
  await page.getByLabel('Split by cluster labels').fill('team');
  await page.keyboard.press('Enter');
  await page.getByRole('row', { name: /team=shop Control plane xs/ }).waitFor();
  expect(await page.getByRole('link', { name: 'Download CSV' }).getAttribute('href')).toContain(
    'clusterLabels=team',
  );
  expect(await faults(page)).toEqual([]);
});

test('the settings remove the lifetime', async () => {
  const page = await open('clusters/brief/settings');
  await page.getByRole('button', { name: 'Edit lifetime' }).click();
  const dialog = page.getByRole('dialog');
  await dialog.getByRole('textbox', { name: 'Lifetime' }).fill('');
  await dialog.getByText(/no longer expires/).waitFor();
  await dialog.getByRole('button', { name: 'Apply' }).click();
  await page.getByText('Unlimited: the cluster does not expire.').waitFor();
  expect((await installation.api('/tenants/demo/clusters/brief')).body).toMatchObject({ expiresAt: null });
});
