/** The manual that the installation serves, and the ways to it. */
import type { Page } from 'playwright-core';
import { until } from '../../e2e/support/installation';
import { barriers, cutOff, visit } from '../support/browser';
import { faultsOf } from '../support/pages';
import { browser, enter, installation, startConsole, visitors } from './fixture';

startConsole();

/** Opens a path without a session. */
async function open(path: string, expected?: RegExp): Promise<Page> {
  const visitor = await visit(browser, installation.quickstart.url + path, expected);
  visitors.push(visitor);
  return visitor.page;
}

/** Waits until the heading is in the upper part of the window. */
const scrolledTo = (page: Page, id: string): Promise<true> =>
  until(`#${id} is in view`, 20_000, async () => {
    const { y = -1 } = (await page.locator(`[id="${id}"]`).boundingBox()) ?? {};
    return (y >= 0 && y < 200) || undefined;
  });

describe('the served manual', () => {
  test('opens from the sign-in page, and its navigation, links and images work without a session', async () => {
    const page = await open('/', /status of 401/);
    await page.getByRole('link', { name: 'Manual' }).click();
    await page.getByRole('heading', { level: 1, name: 'Quorate manual' }).waitFor();
    const requested: string[] = [];
    page.on('request', (request) => requested.push(new URL(request.url()).pathname));
    const contents = page.getByRole('navigation', { name: 'Manual' });
    await contents.getByText('Tenant guide').click();
    await contents.getByRole('link', { name: 'Monitor control planes' }).click();
    await contents.locator('[aria-current="page"]').getByText('Monitor control planes').waitFor();
    // Rejects if the image did not load.
    await page.evaluate('document.querySelector("main img").decode()');
    await page.getByRole('main').getByRole('link', { name: 'konnectivity' }).first().click();
    await scrolledTo(page, 'logs-exec-and-webhooks');
    expect(await page.title()).toBe('Networking · Quorate');
    // This image is an SVG diagram. It moves the headings below it when it loads.
    await page.evaluate('document.querySelector("main img").decode()');
    await page.getByRole('navigation', { name: 'On this page' }).getByText('KubeSpan').click();
    await scrolledTo(page, 'kubespan');
    // No reload, no API call, and no search index before a search.
    expect(requested.filter((path) => !/^\/assets\/(?!search-)/.test(path))).toEqual([]);
  });

  test("shows the API reference without a session, from the server's own document alone", async () => {
    const page = await open('/manual/docs/how-to/api.md');
    await page.getByRole('heading', { level: 1, name: 'Use the REST API' }).waitFor();
    const requested: string[] = [];
    page.on('request', (request) => requested.push(request.url().replace(installation.quickstart.url, '')));
    await page.getByRole('main').getByRole('link', { name: 'API reference' }).click();
    await page.getByRole('link', { name: /^Creates a tenant, with/ }).click();
    await scrolledTo(page, 'create-tenant');
    await page.getByRole('cell', { name: 'FirstQuota', exact: true }).first().waitFor();
    expect(requested.filter((path) => !path.startsWith('/assets/'))).toEqual(['/api/v1/openapi.json']);
    expect(await faultsOf(page, '/manual/api/usage')).toEqual([]);
  });

  test('finds a section with Ctrl-K, and says when nothing matches', async () => {
    const page = await open('/manual/');
    await page.getByRole('heading', { level: 1, name: 'Quorate manual' }).waitFor();
    await page.keyboard.press('Control+k');
    const search = page.getByRole('combobox', { name: 'Search the manual' });
    await search.fill('xqzjvk');
    await page.getByText('No results for “xqzjvk”').waitFor();
    await search.fill('gateway ports');
    await page
      .getByRole('option')
      .first()
      .filter({ hasText: /^Gateway ports/ })
      .waitFor();
    expect([...(await barriers(page)), ...(await cutOff(page))]).toEqual([]);
    await search.press('Enter');
    await scrolledTo(page, 'gateway-ports');
    expect(new URL(page.url()).pathname).toBe('/manual/docs/networking.md');
  });

  test('opens in a new tab from the help link and the palette of the console', async () => {
    const page = await enter(installation.quickstart.operatorToken);
    const follow = async (click: () => Promise<void>): Promise<Page> =>
      (await Promise.all([page.context().waitForEvent('page'), click()]))[0];
    await page.getByRole('list', { name: 'Infrastructure' }).getByRole('link', { name: 'Upgrades' }).click();
    await page.getByRole('heading', { level: 1, name: /upgrades/i }).waitFor();
    // The last entry is visible without scrolling.
    const fits = `(({ scrollHeight, clientHeight }) => scrollHeight <= clientHeight)(document.querySelector('nav'))`;
    expect(await page.evaluate(fits)).toBe(true);
    const help = await follow(() => page.getByRole('link', { name: 'Help for this page' }).click());
    await scrolledTo(help, 'upgrade-the-fleet');
    await page.keyboard.press('Control+k');
    await page.getByRole('combobox', { name: 'Search pages, clusters and the manual' }).fill('kubeconfig');
    const found = await follow(() => page.getByRole('option', { name: /^Exec kubeconfigs/ }).click());
    await scrolledTo(found, 'exec-kubeconfigs-for-daily-use');
    expect(new URL(page.url()).pathname).toBe('/platform/upgrades');
  });

  test('passes axe and has no colliding text: light, dark and at phone width, where a menu has the contents', async () => {
    const page = await open('/manual/nowhere.md');
    await page.getByRole('heading', { name: 'Page not found' }).waitFor();
    const faults = [
      ...(await faultsOf(page, '/manual')),
      ...(await faultsOf(page, '/manual/docs/how-to/backups.md')),
    ];
    expect(faults).toEqual([]);
    await page.getByRole('button', { name: 'Menu' }).click();
    await page.getByRole('link', { name: 'Export a cluster' }).click();
    await page.getByRole('heading', { level: 1, name: 'Export a cluster' }).waitFor();
    expect(await page.getByRole('navigation', { name: 'Manual' }).isVisible()).toBe(false);
  });
});
