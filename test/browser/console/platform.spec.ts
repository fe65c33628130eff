/** The operator's pages for tenants, support sessions, policies and the fleet. */
import { readFileSync } from 'node:fs';
import { READY_MS, until } from '../../e2e/support/installation';
import { barriers, barriersBehind, cutOff, isOnFirstScreen } from '../support/browser';
import { collisions, faultsOf } from '../support/pages';
import { failingMachinesSql } from '../../support/failing-machines';
import { enter, goTo, installation, LONG, order, startConsole } from './fixture';

startConsole();

describe('the platform in the console', () => {
  test("shows a removed machine's kernel log as text", async () => {
    await installation.sql(`
      INSERT INTO machine_links (id, tenant_id, machine_id, address, public_key, kernel_log, removed_at, removal)
      SELECT gen_random_uuid(), id, gen_random_uuid(), 'old', 'removed:old', 'failed to pull <b>image</b>', now(),
             '{"name": "shop-control-plane-3f9c2a7d41be"}'
      FROM tenants WHERE kind = 'platform'`);
    const page = await enter(installation.quickstart.operatorToken);
    expect(await faultsOf(page, '/platform/kernel-logs')).toEqual([]);
    await page.getByRole('link', { name: 'shop-control-plane-3f9c2a7d41be' }).click();
    expect(await page.getByRole('log', { name: 'Kernel log' }).innerText()).toBe(
      'failed to pull <b>image</b>',
    );
  });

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
    // No further request gets an answer, so the page cannot learn it from a poll. Only the open watch can tell it.
    await page.route('**/api/**', () => undefined);
    await installation.api(`/tenants/demo/support-sessions/${session?.id}`, { method: 'DELETE' });
    await page.getByRole('heading', { name: 'Support session ended' }).waitFor();
  });

  test("a cluster's link to a support session shows the form without scrolling, once the page has loaded", async () => {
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

  test('shows operators the fleet health, with links from each figure to its list', async () => {
    await order('counted');
    const page = await enter(installation.quickstart.operatorToken);
    await page.getByRole('heading', { name: 'Fleet' }).waitFor();
    await page.getByRole('region', { name: 'Agents' }).getByText('Healthy').first().waitFor();
    await page
      .getByRole('region', { name: 'Capacity' })
      .getByText(/^\d+ more$/)
      .first()
      .waitFor();
    await page.getByRole('link', { name: 'Slowest operations' }).click();
    await page.getByRole('row').filter({ hasText: 'counted' }).waitFor(LONG);
    expect(await barriers(page)).toEqual([]);
    await page.getByRole('link', { name: 'Fleet' }).first().click();
    await page.getByRole('row').filter({ hasText: 'Kubernetes 1.36.3' }).getByRole('link').last().click();
    await page.getByRole('row').filter({ hasText: 'counted' }).waitFor();
    await page.getByRole('combobox', { name: 'Signal' }).selectOption('Quorum not confirmed');
    await page.getByText('No clusters match the filters').waitFor();
    expect(page.url()).toContain('signal=inquorate');
    const search = page.getByRole('textbox', { name: 'Tenant or cluster' });
    await search.fill('nobody');
    await page.waitForURL('**search=nobody*');
    await page.getByRole('button', { name: 'Show all' }).click();
    await page.getByRole('row').filter({ hasText: 'counted' }).waitFor();
    expect(await search.inputValue()).toBe('');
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
    await page.getByRole('dialog').getByText('The last admin cannot be demoted').waitFor();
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

  test('does not overwrite a concurrent change by another operator', async () => {
    const page = await enter(installation.quickstart.operatorToken, /status of 412/);
    await page.getByRole('link', { name: 'Versions' }).click();
    const change = page.getByRole('button', { name: 'Edit…' });
    const days = page.getByLabel('Grace period (days)');
    await change.click();
    await days.pressSequentially('6o0');
    expect(await days.inputValue()).toBe('60');
    const set = (word: string) =>
      installation.cli('release', 'policy', '--end-of-support', word, '--tenant', 'platform');
    expect(await set('refuse')).toMatchObject({ code: 0 });
    await page.getByRole('button', { name: 'Save', exact: true }).click();
    await page.getByText('Another user changed the policy').waitFor();
    await page.getByRole('button', { name: 'Close' }).last().click();
    await change.click();
    expect(await page.getByLabel('Unsupported versions').inputValue()).toBe('refuse');
    await days.fill('60');
    await page.getByRole('button', { name: 'Save', exact: true }).click();
    await page.getByText('Reject after a 60-day grace period').waitFor();
    expect(await set('')).toMatchObject({ code: 0 });
  });

  test('shows operators an open circuit breaker, and releases it', async () => {
    await installation.sql(failingMachinesSql(3));
    const operator = await enter(installation.quickstart.operatorToken);
    const breakers = async () =>
      (await installation.cli('platform', 'breakers', '--tenant', 'platform')).stdout;
    await until(
      'the breaker opens',
      READY_MS,
      async () => /provider platform\/rack +3 of 3/.exec(await breakers()) ?? undefined,
    );
    await operator.goto(`${installation.quickstart.url}/platform/providers/rack`);
    await operator.getByText('provider platform/rack').waitFor();
    const shown = await installation.cli('provider', 'get', 'rack', '--tenant', 'platform');
    expect(shown.stdout).toContain('Automatic remediation is paused for provider platform/rack');
    await operator.getByRole('link', { name: 'All circuit breakers' }).click();
    await operator.getByRole('heading', { name: 'Fleet' }).waitFor();
    await operator.getByText('provider platform/rack').waitFor();
    expect(await barriers(operator)).toEqual([]);
    await operator.getByRole('button', { name: 'Resume remediation…' }).click();
    await operator.getByLabel('Reason').fill('the rack is lost');
    await operator.getByRole('button', { name: 'Resume', exact: true }).click();
    await operator.getByText('provider platform/rack').waitFor({ state: 'detached' });
    expect(await breakers()).toBe('No circuit breaker is open.\n');
  });

  test("a provider's page shows the command that adds an agent, and revokes a join token", async () => {
    const provider = async (...args: string[]): Promise<string> =>
      (await installation.cli('provider', ...args, '--tenant', 'platform')).stdout;
    const { id } = JSON.parse(await provider('token', 'embedded', '-o', 'json')) as { id: string };
    const operator = await enter(installation.quickstart.operatorToken);
    await operator
      .getByRole('navigation', { name: 'Pages' })
      .getByRole('link', { name: 'Providers' })
      .click();
    await operator.getByRole('link', { name: 'embedded' }).click();
    await operator.getByText('AGENT_PROVIDER=simul').waitFor();
    const row = operator.getByRole('row').filter({ hasText: id });
    await row.waitFor();
    expect(await barriers(operator)).toEqual([]);
    await row.getByRole('button', { name: 'Revoke…' }).click();
    await operator.getByRole('button', { name: 'Revoke', exact: true }).click();
    await row.getByText('Revoked').waitFor();
    expect(await provider('tokens', 'embedded')).toMatch(new RegExp(`${id} +Revoked`));
  });

  test('a provider is declared lost only with both confirmations, and the declaration can be withdrawn', async () => {
    const provider = async (...args: string[]): Promise<string> =>
      (await installation.cli('provider', ...args, '--tenant', 'platform')).stdout;
    await provider('create', 'flooded');
    const operator = await enter(installation.quickstart.operatorToken);
    await operator
      .getByRole('navigation', { name: 'Pages' })
      .getByRole('link', { name: 'Providers' })
      .click();
    await operator.getByRole('link', { name: 'flooded' }).click();
    await operator.getByRole('button', { name: 'Declare lost…' }).click();
    const dialog = operator.getByRole('dialog');
    const declare = dialog.getByRole('button', { name: 'Declare lost', exact: true });
    await dialog.getByLabel('To the provider').selectOption('embedded');
    await dialog.getByLabel('Reason').fill('the basement is under water');
    expect(await declare.isDisabled()).toBe(true);
    await dialog.getByLabel('Type flooded to confirm').fill('flooded');
    await declare.click();
    expect(await provider('get', 'flooded')).not.toContain('Declared lost');
    await dialog.getByLabel('Its machines are off').check();
    expect(await barriers(operator)).toEqual([]);
    await declare.click();
    await operator.getByText('declared this provider lost').waitFor();
    await operator.getByRole('button', { name: 'Withdraw…' }).click();
    await operator.getByRole('button', { name: 'Withdraw', exact: true }).click();
    await operator.getByText('declared this provider lost').waitFor({ state: 'detached' });
    await provider('delete', 'flooded');
  });

  test('freezes changes, and shows every tenant why', async () => {
    const staff = await enter(installation.quickstart.operatorToken);
    const tenant = await enter();
    await staff.getByRole('link', { name: 'Platform' }).click();
    await staff.getByRole('button', { name: 'Freeze changes…' }).click();
    expect(await cutOff(staff)).toEqual([]);
    await staff.getByLabel('Reason').fill('the storage is moved');
    await staff.getByRole('button', { name: 'Freeze', exact: true }).click();
    await staff.getByRole('button', { name: 'Unfreeze changes' }).waitFor();
    expect((await order('too-late')).status).toBe(503);
    await tenant.reload();
    await tenant.getByText('the storage is moved').waitFor();
    expect(await barriers(tenant)).toEqual([]);
    await staff.getByRole('button', { name: 'Unfreeze changes' }).click();
    await staff.getByText('Not frozen').waitFor();
    expect((await order('in-time')).status).toBe(202);
  });

  test('a default fleet upgrade leaves a cluster of the previous minor version alone, and says so', async () => {
    const clusters = { older: ['v1.13.8', 'v1.36.3'], legacy: ['v1.12', 'v1.34'] };
    for (const [name, [talos, kubernetes]] of Object.entries(clusters)) {
      const template = `kind: Cluster\nname: ${name}\nkubernetes: {version: ${kubernetes}}\ntalos: {version: ${talos}}\n---\nkind: ControlPlane\nmanaged: {enabled: true, size: ${name === 'older' ? 'm' : 'xs'}}\n`;
      await installation.api('/tenants/demo/templates:sync', {
        method: 'POST',
        body: JSON.stringify({ template }),
      });
    }
    const read = async (name: string) =>
      (await installation.api(`/tenants/demo/clusters/${name}`)).body as {
        state: string;
        talosVersion: string;
      };
    for (const name of Object.keys(clusters)) {
      await until(`${name} is ready`, READY_MS, async () => (await read(name)).state === 'Ready');
    }
    const page = await enter(installation.quickstart.operatorToken);
    await page.getByRole('link', { name: 'Upgrades' }).click();
    await page.getByRole('button', { name: 'New upgrade' }).click();
    await page.getByLabel('Talos').selectOption('1.13.9');
    await page.getByText('first 1 cluster: demo/older').waitFor();
    await page.getByText(/left alone, because Talos 1\.12.*demo\/legacy/).waitFor();
    await page.getByLabel('Patch releases only').uncheck();
    const warning = page.getByText(/is a minor upgrade, which cannot be undone.*demo\/legacy/);
    await warning.waitFor();
    await page.setViewportSize({ width: 390, height: 844 });
    const above = await warning.boundingBox();
    const below = await page.getByText('Reason').boundingBox();
    expect(above!.y + above!.height).toBeLessThan(below!.y);
    await page.setViewportSize({ width: 1280, height: 800 });
    await page.getByLabel('Patch releases only').check();
    await page.getByText('List 2 clusters').click();
    await page.getByRole('row', { name: /demo\/legacy.*minor.*left alone/ }).waitFor();
    expect([...(await barriers(page)), ...(await cutOff(page))]).toEqual([]);
    // The old preview disappears even though the new one is never answered.
    let previews = 0;
    await page.route('**/fleet/upgrades?dryRun=true', (route) => {
      previews += 1;
      return route.request().postData()?.includes('"demo"') ? undefined : route.continue();
    });
    await page.getByText('Tenants and schedule').click();
    await page.getByLabel('Limit to tenants').first().click();
    await page.getByRole('option', { name: 'demo' }).click();
    await page.getByText('first 1 cluster: demo/older').waitFor({ state: 'hidden' });
    await page.getByRole('option', { name: 'demo' }).click();
    await page.keyboard.press('Tab');
    await page.getByText('first 1 cluster: demo/older').waitFor();
    await page.getByLabel('Reason').fill('a hole in the kernel');
    const previewsBeforeStart = previews;
    await page.getByRole('button', { name: 'Start' }).click();
    await page.getByRole('heading', { name: 'Talos 1.13.9' }).waitFor();
    expect(await barriers(page)).toEqual([]);
    await page.getByText('1 of 1 cluster upgraded').waitFor(LONG);
    // Another preview would be refused, because the upgrade is now in progress.
    expect(previews).toBe(previewsBeforeStart);
    await page.getByText('Succeeded').waitFor();
    await page.getByRole('row', { name: /older.*1\.13\.8 → 1\.13\.9/ }).waitFor();
    expect(await faultsOf(page, new URL(page.url()).pathname)).toEqual([]);
    expect((await read('legacy')).talosVersion).toMatch(/^v?1\.12\./);
    await installation.api('/tenants/demo/clusters/legacy', { method: 'DELETE' });
  });

  test('shows a planned patch upgrade, postpones it once, and starts it', async () => {
    const start = new Date(Date.now() + 6 * 3_600_000).toISOString().slice(11, 16);
    const template = `kind: Cluster\nname: older\nkubernetes: {version: v1.36}\ntalos: {version: v1.13.8}\nmaintenanceWindow: {start: "${start}", timeZone: UTC}\n---\nkind: ControlPlane\nmanaged: {enabled: true, size: m}\n`;
    // A new cluster gets the newest patch release, so it is created with an older one and then follows its minor version.
    for (const text of [template.replace('v1.36', 'v1.36.3'), template]) {
      await installation.api('/tenants/demo/templates:sync', {
        method: 'POST',
        body: JSON.stringify({ template: text }),
      });
    }
    const page = await enter();
    await page.goto(`${installation.quickstart.url}/t/demo/clusters/older/upgrades`);
    await page.getByText('1.36.3, follows v1.36').waitFor();
    await page.getByText('will upgrade the cluster to Kubernetes 1.36.8').waitFor(LONG);
    expect([...(await barriers(page)), ...(await cutOff(page))]).toEqual([]);
    await page.getByRole('button', { name: 'Postpone…' }).click();
    await page.getByRole('button', { name: 'Postpone', exact: true }).click();
    await page.getByRole('button', { name: /^Postpone….*already postponed/ }).waitFor();
    await page.getByRole('button', { name: 'Start now…' }).click();
    await page.getByRole('button', { name: 'Start now', exact: true }).click();
    await page.getByText('1.36.8, follows v1.36').waitFor();
    await until('the upgrade has ended', READY_MS, async () => {
      const { body } = await installation.api('/tenants/demo/clusters/older/upgrade');
      return (body as { state: string }).state === 'Idle' ? true : undefined;
    });
  });

  test('after a rollback, Fleet shows the running version, the tenant is told that the platform acts, and an operator retries', async () => {
    const { url, operatorToken } = installation.quickstart;
    const path = '/tenants/demo/clusters/rolled';
    const reaches = (part: string, state: string): Promise<true> =>
      until(`rolled${part} is ${state}`, READY_MS, async () => {
        const { body } = await installation.api(path + part);
        return (body as { state: string }).state === state ? true : undefined;
      });
    await order('rolled');
    await reaches('', 'Ready');
    const [{ name }] = ((await installation.api(`${path}/machines`)).body as { items: [{ name: string }] })
      .items;
    const machine = (await installation.cloudMachines('platform')).find(({ ref }) =>
      ref.startsWith(name),
    )?.ref;
    await installation.simulator('PUT', '/faults', { machine: machine ?? name, kind: 'roll-back' });
    const body = JSON.stringify({ talosVersion: 'v1.14.7', allowUnprotected: true });
    expect((await installation.api(`${path}/upgrade:start`, { method: 'POST', body })).status).toBe(202);
    await reaches('/upgrade', 'Halted');
    // After its reboot the machine must be healthy again, or the retry would wait for it.
    await reaches('', 'Ready');

    const halt = { name: 'Halted rollout' };
    const tenant = await enter();
    await tenant.goto(`${url}/t/demo/clusters/rolled`);
    await tenant.getByRole('group', halt).getByText('The platform will resolve this halt').waitFor();
    expect(await tenant.getByRole('main').innerText()).not.toContain('Check the machine');
    expect(await faultsOf(tenant, '/t/demo/clusters/rolled/upgrades')).toEqual([]);

    const page = await enter(operatorToken);
    const row = (text: string) => page.getByRole('row').filter({ hasText: text });
    await row('Talos 1.14.7').getByRole('link').waitFor();
    expect(await row('Talos 1.14.7').getByRole('cell').allInnerTexts()).toEqual(['None', '1 cluster']);
    await row('Talos 1.13.9').getByRole('link').first().click();
    await row('demo / rolled').getByText('1.13.9 → 1.14.7').waitFor();
    const cells = await row('demo / rolled').getByRole('cell').allInnerTexts();
    expect(cells.slice(-4)).toEqual(['1.13.9 → 1.14.7', '1.36.3', 'xs', 'embedded']);
    await page.setViewportSize({ width: 390, height: 844 });
    expect(await isOnFirstScreen(row('demo / rolled').getByText('Available, halted'))).toBe(true);
    await page.setViewportSize({ width: 1280, height: 800 });
    await page.getByRole('link', { name: 'demo / rolled' }).click();
    await goTo(page, 'Timeline');
    await page
      .getByText('rebooted into Talos v1.13.9 instead of 1.14.7')
      .or(page.getByText('rebooted into Talos 1.13.9 instead of 1.14.7'))
      .waitFor();
    expect(await barriers(page)).toEqual([]);

    await installation.simulator('PUT', '/faults', { machine: machine ?? name, kind: 'none' });
    await page.getByRole('group', halt).getByRole('button', { name: 'Retry…' }).click();
    await page.getByRole('dialog').getByRole('button', { name: 'Retry', exact: true }).click();
    await page.getByRole('group', halt).waitFor({ ...LONG, state: 'detached' });
    await page.getByText('Talos 1.14.7', { exact: true }).waitFor(LONG);
    await tenant.goto(`${url}/t/demo/clusters/rolled/timeline`);
    await tenant.getByText('a platform operator retried the halted rollout').waitFor();
  });

  test('an operator chooses the size, provider and versions of a standby pool from lists', async () => {
    const page = await enter(installation.quickstart.operatorToken);
    await page.getByRole('link', { name: 'Standbys' }).click();
    await page.getByRole('button', { name: 'New pool', exact: true }).click();
    const dialog = page.getByRole('dialog');
    await dialog.getByLabel('Size').selectOption('s');
    await dialog.getByLabel('Provider').selectOption('embedded (default)');
    await dialog.getByLabel('Talos version').selectOption('1.13.9');
    await dialog.getByLabel('Kubernetes version').selectOption('1.36');
    await dialog.getByLabel('Standbys').fill('1');
    await dialog.getByRole('button', { name: 'Save' }).click();
    await page
      .getByRole('row')
      .filter({ hasText: 'follows 1.36' })
      .getByRole('button', { name: 'Edit…' })
      .click();
    await dialog.getByLabel('Standbys').fill('0');
    await dialog.getByRole('button', { name: 'Save' }).click();
    await page.getByText('No standby pools').waitFor();
  });

  test('an operator adds a size, which tenants can then choose, and retires it', async () => {
    const page = await enter(installation.quickstart.operatorToken);
    const offered = async (): Promise<string> => JSON.stringify((await installation.api('/options')).body);
    await page.getByRole('link', { name: 'Sizes' }).click();
    await page.getByRole('button', { name: 'New size' }).click();
    await page.getByLabel('Name').fill('wide');
    await page.getByLabel('Description').fill('For many custom resources');
    expect([...(await barriers(page)), ...(await collisions(page))]).toEqual([]);
    await page.getByRole('button', { name: 'Save' }).click();
    const row = page.getByRole('row').filter({ hasText: 'wide' });
    await row.getByRole('button', { name: 'Retire…' }).click();
    expect(await offered()).toContain('For many custom resources');
    await page.getByRole('button', { name: 'Retire', exact: true }).click();
    await row.getByText('retired').waitFor();
    expect(await offered()).not.toContain('For many custom resources');
  });
});
