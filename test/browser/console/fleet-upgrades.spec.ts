/** Upgrades that the platform starts or must resolve: fleet upgrades, automatic patches and rollbacks. */
import { READY_MS, until } from '../../e2e/support/installation';
import { barriers, cutOff, isOnFirstScreen } from '../support/browser';
import { faultsOf } from '../support/pages';
import { enter, goTo, installation, LONG, order, startConsole } from './fixture';

startConsole();

describe('the console', () => {
  test('leaves a cluster of the previous minor version out of a default fleet upgrade, and says so', async () => {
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
    await page.getByText(/skips 1 cluster \(demo\/legacy\): Talos 1\.12/).waitFor();
    await page.getByLabel('Include minor upgrades').check();
    const warning = page.getByText(/is a minor upgrade, which cannot be undone.*demo\/legacy/);
    await warning.waitFor();
    await page.setViewportSize({ width: 390, height: 844 });
    const above = await warning.boundingBox();
    const below = await page.getByText('Reason').boundingBox();
    expect(above!.y + above!.height).toBeLessThan(below!.y);
    await page.setViewportSize({ width: 1280, height: 800 });
    await page.getByLabel('Include minor upgrades').uncheck();
    await page.getByText('List 2 clusters').click();
    await page.getByRole('row', { name: /demo\/legacy.*minor.*Skipped/ }).waitFor();
    expect([...(await barriers(page)), ...(await cutOff(page))]).toEqual([]);
    // The old preview disappears even though the new one is never answered.
    let previews = 0;
    await page.route('**/fleet/upgrades?dryRun=true', (route) => {
      previews += 1;
      return route.request().postData()?.includes('"demo"') ? undefined : route.continue();
    });
    await page.getByText('Tenants and schedule').click();
    await page.getByLabel('Hours between stages').fill('');
    await page.getByText('Enter a number of hours, or 0.').waitFor();
    expect(await page.getByRole('button', { name: 'Start' }).isDisabled()).toBe(true);
    await page.getByLabel('Hours between stages').fill('1');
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
    await page.getByText('1 of 2 clusters upgraded, 1 skipped (would be a minor upgrade: 1)').waitFor(LONG);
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

  test('shows the running version after a rollback, tells the tenant that the platform acts, and lets an operator retry', async () => {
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
    const body = JSON.stringify({ talosVersion: 'v1.14.9', allowUnprotected: true });
    expect(
      (await installation.api(`${path}/upgrade:start?accept=minor`, { method: 'POST', body })).status,
    ).toBe(202);
    await reaches('/upgrade', 'Halted');
    // After its reboot the machine must be healthy again, or the retry would wait for it.
    await reaches('', 'Ready');

    const halt = { name: 'Halted rollout' };
    const tenant = await enter();
    await tenant.goto(`${url}/t/demo/clusters/rolled`);
    await tenant.getByRole('group', halt).getByText('The platform will resolve this halt').waitFor();
    expect(await tenant.getByRole('main').innerText()).not.toContain('Check the machine');
    expect(await faultsOf(tenant, '/t/demo/clusters/rolled/upgrades')).toEqual([]);
    await tenant.goto(`${url}/t/demo/clusters/rolled/upgrades`);
    await tenant.getByText('Return to the running release').waitFor();
    await tenant.getByRole('radio', { name: '1.13.9', exact: true }).click();
    await tenant.getByText('no machine changes, because all of them still run 1.13.9').waitFor();
    await tenant.getByRole('button', { name: 'Give up upgrade…', exact: true }).waitFor();

    const page = await enter(operatorToken);
    const row = (text: string) => page.getByRole('row').filter({ hasText: text });
    await row('Talos 1.14.9').getByRole('link').waitFor();
    expect(await row('Talos 1.14.9').getByRole('cell').allInnerTexts()).toEqual(['None', '1 cluster']);
    await row('Talos 1.13.9').getByRole('link').first().click();
    await row('demo / rolled').getByText('1.13.9 → 1.14.9').waitFor();
    const cells = await row('demo / rolled').getByRole('cell').allInnerTexts();
    expect(cells.slice(-4)).toEqual(['1.13.9 → 1.14.9', '1.36.3', 'xs', 'embedded']);
    await page.setViewportSize({ width: 390, height: 844 });
    expect(await isOnFirstScreen(row('demo / rolled').getByText('Available, halted'))).toBe(true);
    await page.setViewportSize({ width: 1280, height: 800 });
    await page.getByRole('link', { name: 'demo / rolled' }).click();
    await goTo(page, 'Timeline');
    await page
      .getByText('rebooted into Talos v1.13.9 instead of 1.14.9')
      .or(page.getByText('rebooted into Talos 1.13.9 instead of 1.14.9'))
      .waitFor();
    expect(await barriers(page)).toEqual([]);

    await installation.simulator('PUT', '/faults', { machine: machine ?? name, kind: 'none' });
    await page.getByRole('group', halt).getByRole('button', { name: 'Retry…' }).click();
    await page.getByRole('dialog').getByRole('button', { name: 'Retry', exact: true }).click();
    await page.getByRole('group', halt).waitFor({ ...LONG, state: 'detached' });
    await page.getByText('Talos 1.14.9', { exact: true }).waitFor(LONG);
    await tenant.goto(`${url}/t/demo/clusters/rolled/timeline`);
    await tenant.getByText('a platform operator retried the halted rollout').waitFor();
  });

  test('previews the conversion of exposed clusters, starts it, and warns that it is open', async () => {
    // With two clusters, the conversion stays open after its first stage.
    for (const name of ['exposed', 'second']) {
      await order(name);
    }
    for (const name of ['exposed', 'second']) {
      await until(`${name} is ready`, READY_MS, async () => {
        const { body } = await installation.api(`/tenants/demo/clusters/${name}`);
        return (body as { state: string }).state === 'Ready';
      });
    }
    const page = await enter(installation.quickstart.operatorToken);
    const dialog = page.getByRole('dialog');
    const openDialog = async (): Promise<void> => {
      await page.getByRole('navigation', { name: 'Pages' }).getByRole('link', { name: 'Upgrades' }).click();
      await page.getByRole('button', { name: 'Convert exposed clusters' }).click();
    };
    await openDialog();
    await dialog.getByText('the old Nodes are deleted').waitFor();
    await dialog.getByText(/clusters?: .*demo\/exposed/).waitFor();
    expect([...(await barriers(page)), ...(await cutOff(page))]).toEqual([]);
    await dialog.getByLabel('Reason').fill('hardening');
    await dialog.getByRole('button', { name: 'Convert', exact: true }).click();
    await page.getByRole('heading', { name: 'Conversion to hidden nodes' }).waitFor();
    await page.getByText(/1 of \d clusters converted/).waitFor(LONG);
    await page.getByRole('row', { name: /demo.*Converted/ }).waitFor();
    expect(await faultsOf(page, new URL(page.url()).pathname)).toEqual([]);
    await page.setViewportSize({ width: 1280, height: 800 });

    await openDialog();
    await dialog.getByText('has not ended, so this one cannot start').waitFor();
    await page.keyboard.press('Escape');
    expect(await faultsOf(page, '/platform/upgrades')).toEqual([]);
  });
});
