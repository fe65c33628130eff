/** Lists, keyboard use, sessions, and what each role sees. */
import type { Request } from 'playwright-core';
import { READY_MS, until } from '../../e2e/support/installation';
import { barriersBehind, visit } from '../support/browser';
import { FAILED_READ, guessesOf } from '../support/missing-reads';
import { browser, enter, installation, LONG, order, startConsole, visitors } from './fixture';

startConsole();

// A sample of missing-reads.spec.ts.
test.each(['/t/demo', '/t/demo/clusters/sampled'])('%s claims nothing that it has not read', async (path) => {
  await order('sampled', '---\nkind: Workers\nmachineClass: { name: small, size: 1 }\n');
  await until('sampled has its worker', READY_MS, async () => {
    const { items } = (await installation.api('/tenants/demo/operations?cluster=sampled')).body as {
      items: { state: string }[];
    };
    return items.every(({ state }) => state === 'Succeeded');
  });
  expect(await guessesOf(await enter(undefined, FAILED_READ), installation.quickstart.url + path)).toEqual(
    [],
  );
});

test.each(['is slow', 'fails'])(
  "a cluster's overview counts no workers while the read of its machines %s",
  async (how) => {
    await order('sampled', '---\nkind: Workers\nmachineClass: { name: small, size: 1 }\n');
    const page = await enter(undefined, /status of 503/);
    await page.route('**/clusters/sampled/machines?*', (route) =>
      how === 'fails' ? route.fulfill({ status: 503 }) : undefined,
    );
    await page.goto(`${installation.quickstart.url}/t/demo/clusters/sampled`);
    await page.getByRole('region', { name: 'Summary' }).getByText('Capacity').waitFor(LONG);
    await page.getByRole('row', { name: /^workers/ }).waitFor();
    if (how === 'fails') {
      await page.getByRole('alert').first().waitFor();
    }
    const text = await page.getByRole('main').innerText();
    expect(text.match(/\b0 ready workers|\b0\/1\b/g)).toBeNull();
  },
);

describe('navigation in the console', () => {
  test('saves list filters as a named view, and restores them', async () => {
    await order('listed');
    const page = await enter();
    await page.goto(`${installation.quickstart.url}/t/demo/clusters?search=listed`);
    const views = page.getByRole('button', { name: 'Views' });
    const save = page.getByRole('menuitem', { name: 'Save this view…' });
    await views.click();
    await save.click();
    await page.getByRole('dialog').getByLabel('Name').press('Escape');
    await page.getByRole('dialog').waitFor({ state: 'hidden' });
    await page.locator('button:focus').filter({ hasText: 'Views' }).waitFor();
    await views.click();
    await save.click();
    await page.getByRole('dialog').getByLabel('Name').fill('Mine');
    await page.getByRole('button', { name: 'Save' }).click();
    await page.getByRole('button', { name: 'Clear' }).click();
    await page.getByRole('button', { name: 'Views' }).click();
    await page.getByRole('menuitem', { name: 'Mine' }).click();
    await page.getByRole('button', { name: 'Mine' }).waitFor();
    expect(await page.getByRole('textbox', { name: 'Name' }).inputValue()).toBe('listed');
    expect(new URL(page.url()).search).toBe('?search=listed');
    // A saved view can outlive the version that it filters by.
    await page.goto(`${installation.quickstart.url}/t/demo/clusters?talosVersion=1.8.3`);
    await page.getByText('No clusters match the filters').waitFor();
    expect(await page.getByRole('combobox', { name: 'Wanted Talos version' }).inputValue()).toBe('1.8.3');
  });

  test('a disabled action explains itself on keyboard focus and cannot be triggered', async () => {
    const body = JSON.stringify({ name: 'onlooker', role: 'viewer' });
    const made = await installation.api('/tenants/demo/tokens', { method: 'POST', body });
    await order('watched');
    const page = await enter((made.body as { token: string }).token);
    await page.goto(`${installation.quickstart.url}/t/demo/clusters/watched/settings`);
    const remove = page.getByRole('button', { name: /^Delete.*unavailable: / });
    await remove.focus();
    for (const name of ['Access', 'Notifications', 'Audit', 'Config', 'Logs']) {
      expect(await page.getByRole('link', { name, exact: true }).count()).toBe(0);
    }
    await page.getByRole('tooltip').getByText('The role viewer does not allow this').waitFor();
    await page.keyboard.press('Enter');
    expect(await page.getByRole('dialog').count()).toBe(0);
  });

  test('navigates with the command palette, and carries no state between clusters', async () => {
    await Promise.all([order('first-one'), order('other-one')]);
    const page = await enter();
    const palette = page.getByRole('combobox', { name: 'Search pages, clusters and the manual' });
    const goToCluster = async (name: string): Promise<void> => {
      await page.keyboard.press('Control+k');
      await palette.fill(name);
      await page.getByRole('option', { name }).waitFor();
      await palette.press('Enter');
      await page.getByRole('heading', { level: 1, name }).waitFor();
    };
    await page.keyboard.press('Control+k');
    await palette.press('ArrowDown');
    await palette.press('Enter');
    await page.getByRole('heading', { name: 'Clusters' }).waitFor();
    await goToCluster('first-one');
    await page.getByRole('button', { name: 'Kubeconfig', exact: true }).click(LONG);
    await page.getByRole('dialog').getByRole('button', { name: 'Download' }).click();
    await page.getByText('Saved as first-one.kubeconfig').waitFor();
    await goToCluster('other-one');
    expect(await page.getByText('Saved as').count()).toBe(0);
  });

  test('adds a cluster to a filtered list when it starts to match', async () => {
    await order('before');
    const page = await enter();
    await page.goto(`${installation.quickstart.url}/t/demo/clusters?state=Ready`);
    await page.getByRole('row').filter({ hasText: 'before' }).waitFor(LONG);
    await order('afterwards');
    await page.getByRole('row').filter({ hasText: 'afterwards' }).waitFor();
  });

  test('keeps template edits when the cluster changes meanwhile', async () => {
    await order('edited');
    const page = await enter();
    await page.goto(`${installation.quickstart.url}/t/demo/clusters/edited/config`);
    const template = page.getByRole('textbox', { name: 'Template for edited' });
    await template.press('Control+End');
    await template.pressSequentially('# by hand');
    const owner = '{ machine: { nodeAnnotations: { example.com/owner: somebody } } }';
    await order('edited', `patches: [{ name: owner, inline: ${owner} }]\n`);
    await page.getByText('The cluster changed while you were editing').waitFor();
    expect(await template.textContent()).toContain('# by hand');
    await page.getByRole('button', { name: 'Discard changes' }).click();
    await template.getByText('somebody').waitFor();
  });

  test('keeps working in one tab after a new sign-in in another', async () => {
    await order('shared');
    const page = await enter();
    await page.goto(`${installation.quickstart.url}/t/demo/clusters/shared/settings`);
    const pause = page.getByRole('button', { name: 'Pause', exact: true });
    await pause.waitFor();
    const { body } = await installation.api('/sign-in-links', { method: 'POST' });
    const other = await page.context().newPage();
    await other.goto((body as { url: string }).url);
    await other.getByRole('navigation', { name: 'Pages' }).waitFor();
    await pause.click();
    await page.getByLabel('Reason').fill('lunch');
    await page.getByRole('dialog').getByRole('button', { name: 'Pause' }).click();
    await page.getByText('Reconciliation is paused').waitFor();
  });

  test('shows a new token until Done is clicked', async () => {
    const page = await enter();
    await page.getByRole('link', { name: 'Access', exact: true }).click();
    await page.getByRole('button', { name: 'New token' }).click();
    await page.getByRole('dialog').getByLabel('Name').fill('kept-safe');
    await page.getByRole('button', { name: 'Create' }).click();
    await page.getByText('Copy it now').waitFor();
    await page.keyboard.press('Escape');
    await page.getByRole('button', { name: 'Done' }).click();
    await page.getByText('Copy it now').waitFor({ state: 'hidden' });
  });

  test('shows a cluster-scoped user that cluster, with no denied requests', async () => {
    await order('only-this');
    const body = JSON.stringify({ name: 'guest', role: 'viewer', clusters: ['only-this'] });
    const made = await installation.api('/tenants/demo/tokens', { method: 'POST', body });
    const visitor = await visit(browser, installation.quickstart.url, /status of 401/);
    visitors.push(visitor);
    const { page } = visitor;
    await page
      .getByLabel('API token')
      .first()
      .fill((made.body as { token: string }).token);
    await page.getByRole('button', { name: 'Sign in' }).click();
    await page.getByRole('heading', { name: 'Home' }).waitFor();
    expect(await barriersBehind(page, 'Pages')).toEqual([]);
    expect(await page.getByRole('alert').count()).toBe(0);
  });

  test('shows auditors their pages without a denied request', async () => {
    const body = JSON.stringify({ name: 'auditor', role: 'platform-auditor' });
    const { operatorToken } = installation.quickstart;
    const made = await installation.api('/tenants/platform/tokens', { method: 'POST', body }, operatorToken);
    const page = await enter((made.body as { token: string }).token);
    await page.getByRole('heading', { name: 'Audit' }).waitFor();
    expect(await barriersBehind(page, 'Pages')).toEqual([]);
    await page.getByRole('link', { name: 'Tenants' }).click();
    await page.getByRole('link', { name: 'demo' }).click();
    await page.getByRole('region', { name: 'Support sessions' }).waitFor();
    expect(await page.getByRole('alert').count()).toBe(0);
  });

  test('reads each list once when it is opened', async () => {
    const make = async (path: string, body: object): Promise<unknown> => {
      const init = { method: 'POST', body: JSON.stringify(body) };
      return (await installation.api(path, init, installation.quickstart.operatorToken)).body;
    };
    // Nothing happens there that would have to be read again.
    await make('/tenants', { name: 'quiet' });
    const { token } = (await make('/tenants/quiet/tokens', { name: 'first', role: 'admin' })) as {
      token: string;
    };
    // A new watch replays the last seconds, in which this token has changed the tenant's settings.
    await installation.sql(`DELETE FROM outbox WHERE kind IN ('Tenant', 'Token')`);
    const page = await enter(token);
    await page.clock.install();
    const read: string[] = [];
    const nameOf = (request: Request): string[] => request.url().split('/tenants/quiet/').slice(1);
    page.on('request', (request) => read.push(...nameOf(request)));
    // Leaving a page cancels its pending requests.
    page.on('requestfailed', (request) =>
      nameOf(request).forEach((name) => read.splice(read.indexOf(name), 1)),
    );
    const connected = page.waitForResponse('**/watch*');
    await page.goto(`${installation.quickstart.url}/t/quiet/clusters`);
    await connected;
    await page.getByText('No clusters yet').waitFor();
    await page.clock.runFor(5000);
    await page.getByRole('link', { name: 'Home' }).click();
    await page.getByRole('heading', { name: 'Home' }).waitFor();
    expect(read).toContain('clusters:summary');
    expect(read).toEqual([...new Set(read)]);
  });

  test('an unknown address links to the home page', async () => {
    const page = await enter();
    await page.goto(`${installation.quickstart.url}/nowhere`);
    await page.getByRole('link', { name: 'Go to the home page' }).click();
    await page.getByRole('heading', { name: 'Home' }).waitFor();
  });

  test('gives a draft back after the session has ended and its user has signed in again', async () => {
    const page = await enter(undefined, /status of 401/);
    await page.goto(`${installation.quickstart.url}/t/demo/new-cluster`);
    const name = page.getByRole('textbox', { name: 'Name', exact: true });
    await name.fill('half');
    await page.context().clearCookies();
    // Its preview finds the session gone.
    await name.fill('half-done');
    await page.getByText('Your session has ended').waitFor();
    await page.getByLabel('API token').first().fill(installation.quickstart.token);
    await page.keyboard.press('Enter');
    await page.getByText('half-done').first().waitFor({ state: 'attached' });
    expect(await name.inputValue()).toBe('half-done');
  });

  test('tells support staff that a control plane is not managed, with no failure and no link to the audit log', async () => {
    const { url, operatorToken } = installation.quickstart;
    const body = JSON.stringify({ name: 'helpdesk', role: 'platform-support' });
    const made = await installation.api('/tenants/platform/tokens', { method: 'POST', body }, operatorToken);
    const page = await enter((made.body as { token: string }).token, /status of 403/);
    await page.route('**/control-plane', (route) => route.fulfill({ status: 403 }));
    await page.goto(`${url}/platform/clusters/demo/own`);
    await page.getByText('This control plane is not managed').waitFor();
    expect(await page.getByRole('alert').count()).toBe(0);
    await page.getByRole('link', { name: 'demo', exact: true }).click();
    await page.getByRole('region', { name: 'Support sessions' }).waitFor();
    expect(await page.getByRole('link', { name: 'Audit log' }).count()).toBe(0);
  });

  test('signs out of all tabs, and leaves no cookie or stored token', async () => {
    const page = await enter(undefined, /status of 401/);
    const other = await page.context().newPage();
    await other.goto(installation.quickstart.url);
    await other.getByRole('navigation', { name: 'Pages' }).waitFor();
    await page.getByRole('button', { name: /admin/ }).click();
    await page.getByRole('button', { name: 'Sign out' }).click();
    await page.getByLabel('API token').first().waitFor();
    await other.getByText('Your session has ended').waitFor();
    expect(await page.context().cookies()).toEqual([]);
    expect(await page.evaluate('JSON.stringify(localStorage)')).not.toMatch(/q[a-z]_/);
  });
});
