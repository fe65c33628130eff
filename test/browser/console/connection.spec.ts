/** Lost connections and failed requests. */
import { READY_MS, until } from '../../e2e/support/installation';
import { enter, installation, order, startConsole } from './fixture';

/** Matches the browser's error for an unreachable server. */
const NETWORK_ERROR = /net::ERR_/;

startConsole();

describe('the console’s connection', () => {
  test('reports a lost connection, and catches up after reconnecting', async () => {
    const page = await enter(undefined, NETWORK_ERROR);
    await page.getByRole('link', { name: 'Clusters' }).click();
    await page.getByRole('heading', { name: 'Clusters' }).waitFor();
    // Until the click, so that an automatic retry cannot remove the button first.
    await page.evaluate(`addEventListener('click', () => (window.isClicked = true), true)`);
    await page.route('**/watch*', async (route) =>
      (await page.evaluate('window.isClicked')) === true ? route.continue() : route.abort(),
    );
    await installation.killAndAwaitRestart('server');
    await page.getByText('Live updates paused').waitFor();
    await until('the server is back', READY_MS, async () =>
      (await order('meanwhile')).status < 300 ? true : undefined,
    );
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

  test('says that a write whose answer is lost may have taken effect, and sending it again creates nothing twice', async () => {
    const page = await enter(undefined, NETWORK_ERROR);
    await page.goto(`${installation.quickstart.url}/t/demo/access`);
    await page.route('**/invitations', (route) => route.fetch().then(() => route.abort()), { times: 1 });
    await page.getByRole('button', { name: 'Invite', exact: true }).click();
    const dialog = page.getByRole('dialog');
    await dialog.getByLabel('Name').fill('once');
    await dialog.getByRole('button', { name: 'Create link' }).click();
    await dialog.getByText('The change may have taken effect').waitFor();
    await dialog.getByRole('button', { name: 'Create link' }).click();
    await page.getByRole('dialog').getByText('#invitation=').waitFor();
    expect(await installation.sql("SELECT FROM invitations WHERE name = 'once'")).toHaveLength(1);
  });

  test('two clicks on "Accept invitation" at once show the token', async () => {
    const body = JSON.stringify({ name: 'hasty', role: 'viewer', method: 'token' });
    const made = await installation.api('/tenants/demo/invitations', { method: 'POST', body });
    const page = await enter();
    await page.goto('about:blank');
    await page.goto((made.body as { url: string }).url);
    await page.getByRole('button', { name: 'Accept invitation' }).evaluate((button: { click(): void }) => {
      button.click();
      button.click();
    });
    await page.getByText('Save this token now').waitFor();
  });

  test('retries a failed request automatically', async () => {
    const page = await enter(undefined, NETWORK_ERROR);
    await page.route('**/backups?*', (route) => route.abort());
    await page.getByRole('link', { name: 'Backups' }).click();
    await page.getByText('Cannot connect to Quorate').first().waitFor();
    await page.unroute('**/backups?*');
    await page.getByText('Cannot connect to Quorate').first().waitFor({ state: 'hidden' });
  });

  test('names both versions while a server of another release lacks a route, and shows the page once one of its own answers', async () => {
    await order('mixed');
    const page = await enter(undefined, /status of 404/);
    // Leave first, so that the route gets no request from a page that is closing.
    await page.goto('about:blank');
    await page.route('**/clusters?*', async (route) => {
      const headers = { 'content-type': 'application/problem+json', 'x-quorate-version': '0.1.0' };
      const json = { code: 'ROUTE_NOT_FOUND', title: 'Route not found' };
      const isUpgraded = (await page.evaluate('window.isClicked')) === true;
      await route.fulfill(isUpgraded ? { response: await route.fetch() } : { status: 404, headers, json });
    });
    await page.goto(`${installation.quickstart.url}/t/demo/clusters`);
    // Until the click, so that an automatic retry cannot remove the button first.
    await page.evaluate(`addEventListener('click', () => (window.isClicked = true), true)`);
    const notice = page.getByRole('alert').filter({ hasText: 'but the server is version 0.1.0' });
    await notice.getByRole('button', { name: 'Try again' }).click();
    await page.getByRole('link', { name: 'mixed', exact: true }).waitFor();
    await page.unrouteAll({ behavior: 'wait' });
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
});
