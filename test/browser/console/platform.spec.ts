/** The operator's pages for the fleet, providers, policies, standbys and sizes. */
import { READY_MS, until } from '../../e2e/support/installation';
import { barriers, cutOff } from '../support/browser';
import { collisions, faultsOf } from '../support/pages';
import { failingMachinesSql } from '../../support/failing-machines';
import { enter, installation, LONG, order, startConsole } from './fixture';

startConsole();

describe('the console', () => {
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

  test("shows the command that adds an agent on a provider's page, and revokes a join token", async () => {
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

  test('declares a provider lost only with both confirmations, and withdraws the declaration', async () => {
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

  test('lets an operator choose the size, provider and versions of a standby pool from lists, and add it only once', async () => {
    const page = await enter(installation.quickstart.operatorToken, /status of 412/);
    await page.getByRole('link', { name: 'Standbys' }).click();
    const dialog = page.getByRole('dialog');
    const add = async (count: string): Promise<void> => {
      await page.getByRole('button', { name: 'New pool', exact: true }).click();
      await dialog.getByLabel('Size').selectOption('s');
      await dialog.getByLabel('Provider').selectOption('embedded (default)');
      await dialog.getByLabel('Talos version').selectOption('1.13.9');
      await dialog.getByLabel('Kubernetes version').selectOption('1.36');
      await dialog.getByLabel('Standbys').fill(count);
      await dialog.getByRole('button', { name: 'Save' }).click();
    };
    await add('1');
    await dialog.waitFor({ state: 'detached' });
    await add('2');
    await dialog.getByText('already exists').first().waitFor();
    await dialog.getByRole('button', { name: 'Cancel' }).click();
    await page
      .getByRole('row')
      .filter({ hasText: 'follows 1.36' })
      .getByRole('button', { name: 'Edit…' })
      .click();
    await dialog.getByLabel('Standbys').fill('0');
    await dialog.getByRole('button', { name: 'Save' }).click();
    await page.getByText('No standby pools').waitFor();
  });

  test('claims no lack of providers for a standby pool while they load', async () => {
    const page = await enter(installation.quickstart.operatorToken);
    await page.route('**/tenants/platform/providers?*', () => undefined);
    await page.goto(`${installation.quickstart.url}/platform/standbys`);
    await page.getByRole('button', { name: /^New pool.*have not loaded/ }).waitFor();
  });

  test('offers the other releases as a replacement, newest first, and keeps the focus after a refusal', async () => {
    const page = await enter(installation.quickstart.operatorToken, /409/);
    await page.route('**/releases/*:withdraw', async (route) => {
      await page.locator('[type="submit"]:disabled').waitFor();
      await route.fulfill({ status: 409 });
    });
    await page.getByRole('link', { name: 'Versions' }).click();
    await page
      .getByRole('row', { name: /^1\.14\.2/ })
      .getByRole('button', { name: 'Withdraw…' })
      .click();
    const replacement = page.getByLabel('Replacement version');
    await replacement.selectOption('1.14.1');
    const offered = await replacement.getByRole('option').allTextContents();
    expect(offered.filter((one) => /^1\.14\.[02]/.test(one))).toEqual(['1.14.0', '1.14.0-rc.1']);
    await page.getByLabel('Reason').fill('it eats disks');
    await page.getByRole('button', { name: 'Withdraw', exact: true }).press('Enter');
    await page.getByRole('dialog').getByRole('alert').waitFor();
    await page.locator('[type="submit"]:focus').waitFor();
  });

  test('adds a size, which tenants can then choose, and retires it', async () => {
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
