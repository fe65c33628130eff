/** Support sessions in a tenant, and the pages that edit a tenant and its tokens. */
import { readFileSync } from 'node:fs';
import { barriers, barriersBehind } from '../support/browser';
import { open, settle } from '../support/pages';
import { enter, installation, order, startConsole, templateOf } from './fixture';

startConsole();

describe('the console', () => {
  test('marks a support session clearly, until its tenant ends it', async () => {
    await order('visited');
    await order('private');
    const page = await enter(installation.quickstart.operatorToken, /status of 401/);
    await page.getByRole('link', { name: 'Tenants' }).click();
    await page.getByRole('link', { name: 'demo', exact: true }).click();
    await page.getByRole('region', { name: 'Clusters' }).getByRole('link', { name: 'private' }).waitFor();
    await page.getByText('Control-plane hours').waitFor();
    const entrance = page.getByRole('region', { name: 'New support session' });
    await entrance.getByRole('textbox', { name: 'Reason' }).fill('etcd answers slowly');
    await entrance.getByLabel('Clusters').first().fill('visited');
    await page.getByRole('option', { name: 'visited' }).click();
    await page.keyboard.press('Escape');
    await entrance.getByRole('button', { name: 'Open for 1 hour' }).click();
    const banner = page.getByRole('complementary', { name: 'Support session' });
    await banner.getByText('Support session in tenant demo (read-only) · etcd answers slowly').waitFor();
    expect(await page.title()).toMatch(/^Support: /);
    await page.getByRole('link', { name: 'Clusters', exact: true }).click();
    const row = page.getByRole('row').filter({ hasText: 'visited' });
    await row.waitFor();
    expect(await page.getByRole('row').filter({ hasText: 'private' }).count()).toBe(0);
    await page.getByRole('button', { name: /^New cluster.*unavailable: / }).waitFor();
    expect(await barriers(page)).toEqual([]);
    await row.getByRole('link', { name: 'visited' }).click();
    await page.getByRole('navigation', { name: 'Cluster visited' }).waitFor();
    expect(await page.getByRole('link', { name: 'Backups' }).count()).toBe(0);
    const [download] = await Promise.all([
      page.waitForEvent('download'),
      page.getByRole('button', { name: 'Support bundle' }).click(),
    ]);
    const bundle = readFileSync(await download.path(), 'utf8');
    expect(JSON.parse(bundle)).toMatchObject({ requester: 'support-session', failed: [] });
    expect(`${download.suggestedFilename()} ${bundle}`).not.toContain('visited');
    await Promise.all([page.waitForResponse(/\/watch\?/), page.goto(`${page.url()}/backups`)]);
    await page.getByText('You do not have permission to view backups').waitFor();
    expect(await barriersBehind(page, 'Pages')).toEqual([]);
    // The other side: the tenant reads who is there, and why, and shows them out.
    const { body } = await installation.api('/tenants/demo/support-sessions');
    const [session] = (body as { items: { id: string; reason: string }[] }).items;
    expect(session?.reason).toBe('etcd answers slowly');
    const elevation = {
      method: 'POST',
      body: JSON.stringify({ clusters: ['visited'], reason: 'to pause it' }),
    };
    const { operatorToken } = installation.quickstart;
    await installation.api(`/tenants/demo/support-sessions/${session?.id}:elevate`, elevation, operatorToken);
    await banner.getByText('(elevated for visited)').waitFor();
    // No further request gets an answer, so the page cannot learn it from a poll. Only the open watch can tell it.
    await page.route('**/api/**', () => undefined);
    await installation.api(`/tenants/demo/support-sessions/${session?.id}`, { method: 'DELETE' });
    await page.getByRole('heading', { name: 'Support session ended' }).waitFor();
  });

  test('leads from a support session to its changes in the audit log, and folds its reads away', async () => {
    await order('helped');
    const post = async (path: string, body: object, token = installation.quickstart.operatorToken) =>
      (await installation.api(`/tenants/demo/${path}`, { method: 'POST', body: JSON.stringify(body) }, token))
        .body as { id: string; token: string };
    const clusters = ['helped'];
    const { id, token } = await post('support-sessions', { clusters, reason: 'ticket 7 is open' });
    await installation.api('/tenants/demo/clusters/helped', {}, token);
    await post(`support-sessions/${id}:elevate`, { clusters, reason: 'it needs a pause' });
    await post('clusters/helped:pause', { reason: 'while we look' }, token);
    await installation.api(`/tenants/demo/support-sessions/${id}`, { method: 'DELETE' });
    await post('invitations', { name: 'bea', role: 'viewer' }, installation.quickstart.token);

    const page = await enter();
    await page.getByRole('link', { name: 'Support access' }).click();
    const session = page.getByRole('row', { name: /ticket 7 is open.*Elevated by .*it needs a pause/ });
    await session.getByRole('link', { name: 'View actions' }).click();
    await page.getByRole('row', { name: /cluster\.pause.*Reason: while we look/ }).waitFor();
    expect(await page.getByText(/support\.cluster\.get|invitation/).count()).toBe(0);
    await page.getByText('Reads of this session').click();
    await page.getByText('support.cluster.get').waitFor();

    await page.getByRole('button', { name: 'Show the whole log' }).click();
    await page.getByRole('link', { name: 'invitation/bea' }).click();
    await page.getByText('while we look').waitFor({ state: 'detached' });
    await page.getByRole('link', { name: 'Audit', exact: true }).click();
    await page.getByText('while we look').waitFor();
    expect(await page.getByLabel('Resource').inputValue()).toBe('');
  });

  test('explains a half-typed filter of the audit log by its label, without an alert', async () => {
    const page = await enter(undefined, /status of 422/);
    await page.getByRole('link', { name: 'Audit', exact: true }).click();
    await page.getByLabel('Resource').fill('clu');
    await page.getByText(/^Resource must be/).waitFor();
    expect(await page.getByRole('alert').count()).toBe(0);
    await page.getByLabel('Resource').fill('');
    await page
      .getByRole('row', { name: /browser-session\.open/ })
      .first()
      .waitFor();
  });

  test('shows a long action in the audit log up to its verb', async () => {
    const action = 'support.cluster-machine.power-cycle';
    const page = await enter();
    await page.route('**/audit?*', async (route) => {
      const body = (await (await route.fetch()).json()) as { items: object[] };
      await route.fulfill({ json: { ...body, items: [{ ...body.items[0], action }] } });
    });
    await page.getByRole('link', { name: 'Audit', exact: true }).click();
    const text = (await page.getByText(action).boundingBox())!;
    const cell = (await page.locator('td, th', { hasText: action }).boundingBox())!;
    expect(text.x + text.width).toBeLessThanOrEqual(cell.x + cell.width);
  });

  test("a tenant's pause delays a deletion, and is not offered to an operator", async () => {
    await order('resting');
    await installation.api('/tenants/demo/clusters/resting:pause', {
      method: 'POST',
      body: '{"reason":"lunch"}',
    });
    const page = await enter();
    await open(page, '/t/demo/clusters/resting/settings');
    await page.getByRole('button', { name: 'Delete…' }).click();
    await page.getByText('the deletion waits until it is resumed').waitFor();

    const operator = await enter(installation.quickstart.operatorToken);
    await open(operator, '/platform/stuck');
    const row = operator.getByRole('row', { name: /resting.*The tenant must act/ });
    await row.getByRole('link', { name: 'Open control plane' }).waitFor();
  });

  test("shows the form behind a cluster's link to a support session without scrolling, once the page has loaded", async () => {
    await order('linked');
    const page = await enter(installation.quickstart.operatorToken);
    await page.goto(`${installation.quickstart.url}/platform/clusters/demo/linked`);
    await page.getByRole('link', { name: 'Open support session' }).first().click();
    await page.getByRole('region', { name: 'Clusters' }).getByRole('link', { name: 'linked' }).waitFor();
    await page.getByText('Control-plane hours').waitFor();
    const firstSection = page.getByRole('main').getByRole('region').first();
    const button = await firstSection.getByRole('button', { name: 'Open for 1 hour' }).boundingBox();
    expect(button!.y + button!.height).toBeLessThan(page.viewportSize()!.height);
  });

  test('hides the notice of a support session when it expires', async () => {
    await order('guested');
    const session = JSON.stringify({ reason: 'for an hour alone', clusters: ['guested'] });
    const { operatorToken } = installation.quickstart;
    await installation.api(
      '/tenants/demo/support-sessions',
      { method: 'POST', body: session },
      operatorToken,
    );
    const page = await enter();
    await page.clock.install();
    await page.reload();
    await page.getByText('for an hour alone').waitFor();
    await page.clock.runFor(62 * 60_000);
    await page.getByText('for an hour alone').waitFor({ state: 'hidden' });
  });

  test("an operator's open page follows a tenant's clusters and a portal's quota, and reads nothing more meanwhile", async () => {
    const { operatorToken, url } = installation.quickstart;
    const send = (
      method: string,
      path: string,
      body: object,
      as = operatorToken,
    ): Promise<{ body: unknown }> =>
      installation.api(`/tenants${path}`, { method, body: JSON.stringify(body) }, as);
    await send('POST', '', { name: 'followed' });
    const { body } = await send('POST', '/followed/tokens', { name: 'first', role: 'admin' });
    const page = await enter(operatorToken);
    await page.clock.install();
    await settle(page, () => page.goto(`${url}/platform/tenants/followed`));
    const row = page.getByRole('region', { name: 'Quota' }).getByRole('row', { name: /^Clusters/ });
    await row.getByText(/^0 of/).waitFor();
    const quotaReads: string[] = [];
    page.on('request', (request) => request.url().endsWith('/quota') && quotaReads.push(request.url()));
    const poll = (): Promise<void> => settle(page, () => page.clock.runFor(31_000));
    await poll();
    expect(quotaReads).toEqual([]);

    await send('PATCH', '/followed/quota', { clusters: 7 });
    await poll();
    await row.getByText('0 of 7').waitFor();
    await send(
      'POST',
      '/followed/templates:sync',
      { template: templateOf('first') },
      (body as { token: string }).token,
    );
    await poll();
    await row.getByText('1 of 7').waitFor();
  });

  test("a tenant's open page shows a webhook that somebody else has added", async () => {
    const page = await enter();
    await settle(page, () => page.getByRole('link', { name: 'Notifications' }).click());
    const body = JSON.stringify({ name: 'theirs', url: 'https://hooks.invalid/quorate', enabled: false });
    await installation.api('/tenants/demo/webhooks', { method: 'POST', body });
    await page.getByText('theirs').waitFor();
  });

  test("edits a tenant's quota, name and labels, and keeps what a portal has changed meanwhile", async () => {
    const { operatorToken, url } = installation.quickstart;
    const patch = (path: string, body: object): Promise<{ body: unknown }> =>
      installation.api(
        `/tenants/demo${path}`,
        { method: 'PATCH', body: JSON.stringify(body) },
        operatorToken,
      );
    const page = await enter(operatorToken);
    const dialog = page.getByRole('dialog');
    await page.goto(`${url}/platform/tenants/demo`);
    await page.getByRole('button', { name: 'Edit quota…' }).click();
    await dialog.getByLabel('API tokens').fill('77');
    await patch('/quota', { machines: 444 });
    await dialog.getByRole('button', { name: 'Save' }).click();
    await page
      .getByRole('row', { name: /^API tokens/ })
      .getByText(/ of 77$/)
      .waitFor();
    await page
      .getByRole('row', { name: /^Machines/ })
      .getByText(/ of 444$/)
      .waitFor();

    await page.getByRole('button', { name: 'Edit…' }).click();
    await dialog.getByLabel('Display name').fill('<b>Demo</b> Ltd.');
    await dialog.getByLabel('Labels').fill('customer=C-1042');
    await patch('', { labels: { plan: 'trial' } });
    await dialog.getByRole('button', { name: 'Save' }).click();
    for (const text of ['<b>Demo</b> Ltd.', 'customer=C-1042', 'plan=trial']) {
      await page.getByRole('region', { name: 'Details' }).getByText(text).waitFor();
    }
    expect(await page.getByRole('button', { name: 'Invite the first admin' }).count()).toBe(0);
  });

  test("changes a token's role, and refuses to demote the last admin", async () => {
    const body = JSON.stringify({ name: 'promoted', role: 'viewer' });
    await installation.api('/tenants/demo/tokens', { method: 'POST', body });
    const page = await enter(undefined, /status of 409/);
    await page.goto(`${installation.quickstart.url}/t/demo/access`);
    const rowOf = (name: string) =>
      page.getByRole('row').filter({ has: page.getByRole('rowheader', { name, exact: true }) });
    const change = async (name: string, role: string): Promise<void> => {
      await rowOf(name).getByRole('button', { name: 'Change role…' }).click();
      await page.getByRole('dialog').getByRole('combobox', { name: 'Role' }).selectOption(role);
      await page.getByRole('dialog').getByRole('button', { name: 'Save' }).click();
    };
    await change('promoted', 'operator');
    await rowOf('promoted').getByText('operator', { exact: true }).waitFor();
    await page.getByRole('dialog').waitFor({ state: 'detached' });
    await change('admin', 'viewer');
    await page.getByRole('dialog').getByText('No other admin would be left').waitFor();
  });

  test("an entry with an end leaves the actions in view in all tenants' access", async () => {
    await installation.cli('token', 'create', 'a-dated-token', '--role', 'viewer');
    await installation.sql(
      `UPDATE api_tokens SET created_by = 'user:corp:bob@example.com', expires_at = now() + interval '30 days'
       WHERE name = 'a-dated-token'`,
    );
    await installation.cli('invitation', 'create', 'guest', '--role', 'viewer');
    const page = await enter(installation.quickstart.operatorToken);
    await page.goto(`${installation.quickstart.url}/platform/access`);
    await page.getByRole('rowheader', { name: 'a-dated-token' }).waitFor();
    const table = await page.getByRole('table').boundingBox();
    const list = await page.getByRole('region', { name: 'Who has access' }).boundingBox();
    expect(table?.width).toBeLessThanOrEqual(list?.width ?? 0);
  });

  test('lists what a revoked token created, and removes it after a preview, apart from a kept token', async () => {
    const create = async (path: string, name: string, token?: string): Promise<string> => {
      const body = JSON.stringify({ name, role: 'admin' });
      const created = await installation.api(`/tenants/demo/${path}`, { method: 'POST', body }, token);
      return (created.body as { token: string }).token;
    };
    const bob = await create('tokens', 'bob');
    await create('tokens', 'pipeline', bob);
    await create('tokens', 'spare', bob);
    await create('invitations', 'friend', bob);
    const page = await enter();
    await page.getByRole('link', { name: 'Access', exact: true }).click();
    const list = page.getByRole('region', { name: 'Who has access' });
    const dialog = page.getByRole('dialog');
    const rowOf = (name: string) =>
      list.getByRole('row').filter({ has: page.getByRole('rowheader', { name, exact: true }) });
    await rowOf('friend').getByText('token:bob').waitFor();
    await rowOf('bob').getByRole('button', { name: 'Revoke…' }).click();
    await dialog.getByRole('button', { name: 'Revoke', exact: true }).click();
    await page.getByText('quorate access revoke token:bob --tenant demo').waitFor();
    await rowOf('friend').waitFor({ state: 'detached' });
    await dialog.waitFor({ state: 'detached' });
    expect(await barriers(page)).toEqual([]);
    await page.getByRole('button', { name: 'End them too…' }).click();
    await dialog.getByRole('checkbox', { name: 'Keep pipeline' }).check();
    await dialog.getByText('They may know the secret of pipeline').waitFor();
    await dialog.getByRole('button', { name: 'Remove', exact: true }).click();
    await page.getByText('Removed token:bob from demo.').waitFor();
    await rowOf('spare').waitFor({ state: 'detached' });
    expect(await rowOf('pipeline').count()).toBe(1);

    const operator = await enter(installation.quickstart.operatorToken);
    await operator.getByRole('link', { name: 'Tenants' }).click();
    await operator.getByRole('link', { name: 'Tenant access' }).click();
    await operator.getByRole('button', { name: 'Remove a person…' }).click();
    await operator.getByRole('textbox', { name: 'Person' }).fill('pipeline');
    await operator.getByRole('button', { name: 'Preview' }).click();
    await operator.getByText('only with a new recovery token').waitFor();
    await operator.getByRole('button', { name: 'Remove', exact: true }).click();
    await operator.getByRole('rowheader', { name: 'pipeline' }).first().waitFor({ state: 'detached' });
    await rowOf('pipeline').waitFor({ state: 'detached' });
  });
});
