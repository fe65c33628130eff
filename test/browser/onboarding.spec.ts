/**
 * A tenant's life in the console alone, from its invitation to its deletion. It has its own installation, because only a
 * real control plane schedules pods. The tests are the steps of one scenario.
 */
import { readFileSync } from 'node:fs';
import type { Browser, Page } from 'playwright-core';
import { READY_MS, until, type Installation } from '../e2e/support/installation';
import { startRealInstallation, STEP_MS } from '../e2e/support/real-installation';
import { KubeconfigClient } from '../support/kubeconfig-client';
import { barriers, cutOff, launch, visit, type Visitor } from './support/browser';

jest.setTimeout(STEP_MS);
const LONG = { timeout: READY_MS };

let installation: Installation;
let browser: Browser;
let operator: Page;
let admin: Page;
const visitors: Visitor[] = [];

async function open(url: string, expected?: RegExp): Promise<Page> {
  const visitor = await visit(browser, url, expected);
  visitors.push(visitor);
  return visitor.page;
}
const click = (page: Page, name: string): Promise<void> =>
  page.getByRole('button', { name, exact: true }).click();
const goTo = (page: Page, name: string): Promise<void> =>
  page.getByRole('navigation', { name: 'Pages' }).getByRole('link', { name, exact: true }).click();
const field = (page: Page, name: string) =>
  page.getByRole('dialog').getByRole('textbox', { name, exact: true });
const faultsOf = async (page: Page): Promise<string[]> => [
  ...(await barriers(page)),
  ...(await cutOff(page)),
];

beforeAll(async () => {
  [installation, browser] = await Promise.all([startRealInstallation(), launch()]);
  const { body } = await installation.api(
    '/sign-in-links',
    { method: 'POST' },
    installation.quickstart.operatorToken,
  );
  operator = await open((body as { url: string }).url, /status of (409|422)/);
});
afterEach(() => expect(visitors.flatMap(({ complaints }) => complaints)).toEqual([]));
afterAll(async () => {
  await browser.close();
  await installation.remove();
});

test('an operator creates a tenant, whose admin follows the invitation once', async () => {
  await goTo(operator, 'Tenants');
  await click(operator, 'New tenant');
  await field(operator, 'Name').fill('Acme Inc.');
  await click(operator, 'Create');
  await operator.getByRole('alert').getByText('Name must be lower-case letters').waitFor();
  expect(await field(operator, 'Name').getAttribute('aria-invalid')).toBe('true');
  await field(operator, 'Name').fill('acme');
  await field(operator, 'Labels').fill('customer=C-1042');
  await operator.getByText(/^Quota: /).click();
  await operator.getByLabel('API tokens').fill('33');
  await click(operator, 'Create');
  const link = await operator.getByText('#invitation=').innerText();
  await click(operator, 'Done');
  await operator.getByText('customer=C-1042').waitFor();
  await operator.getByText('0 of 33').waitFor();
  await operator.getByRole('button', { name: 'Invite the first admin' }).waitFor();

  admin = await open('about:blank', /status of 40[14]/);
  const urls: string[] = [];
  admin.on('request', (request) => urls.push(request.url()));
  await admin.goto(link);
  await admin.getByText('You are invited to acme with the role admin').waitFor();
  await click(admin, 'Accept invitation');
  await admin.getByText('Save this token now').waitFor();
  expect(await faultsOf(admin)).toEqual([]);
  await click(admin, 'Continue to the console');
  await admin.getByText('No clusters yet').waitFor();
  const secret = link.split('=')[1] ?? '';
  expect(urls.filter((url) => url.split('#')[0]?.includes(secret))).toEqual([]);
  expect(readFileSync(`${installation.dir}/logs/server.log`, 'utf8')).not.toContain(secret);
  await (await open(link, /status of 404/)).getByText('The invitation is not valid').waitFor();
});

test('the admin creates a cluster with two workers, and downloads a kubeconfig with which a pod is Running', async () => {
  await admin.getByRole('link', { name: 'New cluster' }).click();
  await admin.getByRole('textbox', { name: 'Name' }).fill('shop');
  expect(await admin.getByRole('textbox', { name: 'Workers' }).inputValue()).toBe('2');
  expect(await admin.getByRole('combobox', { name: 'Machine class' }).inputValue()).toBe('small');
  await click(admin, 'Create shop');
  await admin.getByRole('img', { name: '2 running' }).waitFor(LONG);
  await admin.getByRole('button', { name: 'Kubeconfig', exact: true }).click(LONG);
  const download = admin.waitForEvent('download');
  await click(admin, 'Download');
  const kubernetes = new KubeconfigClient(readFileSync(await (await download).path(), 'utf8'));
  await admin.keyboard.press('Escape');

  const pods = '/api/v1/namespaces/default/pods';
  const pod = { metadata: { name: 'web' }, spec: { containers: [{ name: 'web', image: 'nginx' }] } };
  // The namespace has no service account during the first seconds.
  await until('the pod exists', READY_MS, async () =>
    (await kubernetes.call('POST', pods, pod))?.status === 201 ? true : undefined,
  );
  const node = await until('the pod is Running', READY_MS, async () => {
    const found = (await kubernetes.call('GET', `${pods}/web`))?.body as {
      spec: { nodeName: string };
      status: { phase: string };
    };
    return found.status.phase === 'Running' ? found.spec.nodeName : undefined;
  });
  expect(node).toMatch(/^shop-workers-/);

  await admin
    .getByRole('navigation', { name: 'Cluster shop' })
    .getByRole('link', { name: 'Machines' })
    .click();
  await admin.getByRole('link', { name: node }).click();
  await admin.getByRole('region', { name: node }).getByText('Worker in pool workers').waitFor();
  expect(await faultsOf(admin)).toEqual([]);
});

test('the admin autoscales the pool, and the overview says that the autoscaler is not running', async () => {
  await goTo(admin, 'Home');
  await admin.getByRole('link', { name: 'Get a kubeconfig' }).click(LONG);
  await click(admin, 'Scale…');
  await admin.getByText('Autoscaling cannot be tried here').waitFor();
  await admin.getByRole('checkbox', { name: 'Autoscale' }).check();
  await field(admin, 'Maximum').fill('3');
  await click(admin, 'Scale');
  await admin.getByText('autoscaled from 0 to 3').waitFor(LONG);
  await admin.getByText(/^Autoscaling: cluster-autoscaler does not hold its lease/).waitFor(LONG);
});

test('the admin removes the pool, and Home and the overview say that pods need workers', async () => {
  await click(admin, 'Remove…');
  await field(admin, 'Type workers to confirm').fill('workers');
  await click(admin, 'Remove pool');
  await admin.getByText('Pods stay Pending until you add workers').waitFor(LONG);
  await goTo(admin, 'Home');
  await admin.getByRole('link', { name: 'Add workers to run pods' }).waitFor(LONG);
  await goTo(admin, 'Usage');
  await admin.getByRole('region', { name: 'Workers of offered classes' }).getByText('small').waitFor();
});

test('the operator offers a class only after accepting its shared network', async () => {
  await goTo(operator, 'Providers');
  await click(operator, 'Offer a class');
  await field(operator, 'Name').fill('large');
  await click(operator, 'Offer');
  await operator.getByText('does not isolate clusters from each other').waitFor();
  await operator.getByRole('checkbox', { name: 'Accept a shared network' }).check();
  await click(operator, 'Offer');
  await operator.getByRole('rowheader', { name: 'large' }).waitFor();
  await admin.reload();
  await goTo(admin, 'Machines');
  await admin.getByRole('row').filter({ hasText: 'large' }).getByText('Platform, 0 of 10 in use').waitFor();
});

test('the operator suspends and resumes the tenant, and deletes it once it has no clusters', async () => {
  await goTo(operator, 'Tenants');
  await operator.getByRole('link', { name: 'acme' }).click();
  await click(operator, 'Suspend…');
  await field(operator, 'Reason').fill('the invoice is overdue');
  await click(operator, 'Suspend');
  await operator.getByRole('button', { name: 'Resume' }).waitFor();
  await admin.goto(`${installation.quickstart.url}/t/acme/clusters/shop/settings`);
  await admin.getByText('This tenant is suspended').waitFor();
  await admin.getByRole('button', { name: /^Kubeconfig.*the invoice is overdue/ }).waitFor();
  await click(operator, 'Change export policy…');
  await operator.getByRole('combobox', { name: 'Cluster exports' }).selectOption('allow-suspended');
  await operator.getByRole('dialog').getByRole('button', { name: 'Save' }).click();
  await operator
    .getByText('Allowed, even while the tenant is suspended')
    .and(operator.locator('dd'))
    .waitFor();
  await click(operator, 'Resume');
  // Until then, the tenant's cluster has a button to delete it too.
  await operator
    .getByRole('region', { name: 'Clusters' })
    .getByRole('button', { name: 'Delete…' })
    .waitFor({ state: 'hidden' });

  await click(operator, 'Delete…');
  await field(operator, 'Type acme to confirm').fill('acme');
  await click(operator, 'Delete tenant');
  await operator.getByText('tenant acme still has a cluster').waitFor();
  await admin.reload();
  await click(admin, 'Delete…');
  await field(admin, 'Type shop to confirm').fill('shop');
  await click(admin, 'Delete cluster');
  await admin.getByText('Cluster shop not found').waitFor(LONG);
  await click(operator, 'Delete tenant');
  await operator.getByText('This tenant was deleted').waitFor();
  await admin.getByText('Your session has ended').waitFor(LONG);
  await operator.getByRole('link', { name: 'Audit log' }).click();
  await operator.getByText('tenant.delete').first().waitFor();
});
