/** The installation and the browser that the tests of one spec file share. */
import type { Browser, Page } from 'playwright-core';
import { Installation, READY_MS } from '../../e2e/support/installation';
import { launch, visit, type Visitor } from '../support/browser';

/** The timeout for waits that include booting machines. */
export const LONG = { timeout: 120_000 };

export let installation: Installation;
export let browser: Browser;
/** Closed after each test, which fails if one of them logged an unexpected error. */
export const visitors: Visitor[] = [];

/** etcd is modelled unless `settings` says otherwise, because a real one takes CPU time for each idle machine. */
export function startConsole(
  settings: NodeJS.ProcessEnv | ((port: number) => Promise<NodeJS.ProcessEnv>) = {},
): void {
  jest.setTimeout(600_000);
  beforeAll(async () => {
    [installation, browser] = await Promise.all([
      Installation.start(async (port) => ({
        TENANT_BUCKET_NETWORKS: '127.0.0.0/8',
        SIMULATOR_ETCD: 'modelled',
        ...(typeof settings === 'function' ? await settings(port) : settings),
      })),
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
}

/** Opens the console with a sign-in link, like the one that `npm start` prints. */
export async function enter(token = installation.quickstart.token, expected?: RegExp): Promise<Page> {
  const { body } = await installation.api('/sign-in-links', { method: 'POST' }, token);
  const visitor = await visit(browser, (body as { url: string }).url, expected);
  visitors.push(visitor);
  await visitor.page.getByRole('navigation', { name: 'Pages' }).waitFor();
  return visitor.page;
}
export const templateOf = (name: string, more = ''): string =>
  `kind: Cluster\nname: ${name}\nkubernetes:\n  version: v1.36.3\ntalos:\n  version: v1.13.9\n---\nkind: ControlPlane\nmanaged:\n  enabled: true\n  size: xs\n${more}`;
export const order = (name: string, more = ''): Promise<{ status: number }> =>
  installation.api('/tenants/demo/templates:sync', {
    method: 'POST',
    body: JSON.stringify({
      template: templateOf(name, more),
    }),
  });

export const goTo = (page: Page, name: string): Promise<void> =>
  page
    .getByRole('navigation', { name: /^Cluster / })
    .getByRole('link', { name })
    .click();
/** Waits until a cluster's overview shows it available, with no operation under way. */
export async function isReady(page: Page): Promise<void> {
  await page
    .getByRole('region', { name: 'Health' })
    .getByText('The Kubernetes API is serving.')
    .waitFor(LONG);
  await page.getByText('Last operation').waitFor();
  await page.getByRole('list', { name: 'Steps' }).waitFor({ ...LONG, state: 'hidden' });
}
