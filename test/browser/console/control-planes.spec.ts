/** Repairs of a three-machine control plane, and the layout of the pages that need one. */
import type { Page } from 'playwright-core';
import { READY_MS, until } from '../../e2e/support/installation';
import { collisions, faultsOf, fillIn, routePatterns } from '../support/pages';
import { browser, enter, goTo, installation, LONG, order, startConsole } from './fixture';

startConsole({ SIMULATOR_ETCD: 'auto' });

describe('control planes in the console', () => {
  /** Creates the cluster on first use, and returns the names of its three machines when they are ready. */
  async function threeMachines(): Promise<string[]> {
    const template =
      'kind: Cluster\nname: older\nkubernetes:\n  version: v1.36.8\ntalos:\n  version: v1.13.9\n---\nkind: ControlPlane\nmanaged:\n  enabled: true\n  size: m\n';
    await installation.api('/tenants/demo/templates:sync', {
      method: 'POST',
      body: JSON.stringify({ template }),
    });
    return until('older has three ready machines', READY_MS, async () => {
      const { body } = await installation.api('/tenants/demo/clusters/older/machines');
      const all = (body as { items: { name: string; state: string; ready: boolean }[] }).items;
      // A replaced machine that hangs stays until its reset times out.
      const items = all.filter(({ state }) => state !== 'Deleting');
      return items.length === 3 && items.every(({ ready }) => ready)
        ? items.map(({ name }) => name)
        : undefined;
    });
  }
  /** Also starts a reconcile, in place of the next idle probe, which can be a minute away. */
  async function setFault(hostnames: readonly string[], kind: 'hang' | 'none' | 'destroy'): Promise<void> {
    const machines = await installation.cloudMachines('platform');
    for (const hostname of hostnames) {
      const ref = machines.find((one) => one.ref.startsWith(hostname))?.ref ?? hostname;
      await (kind === 'destroy'
        ? installation.simulator('DELETE', `/machines/${encodeURIComponent(ref)}`)
        : installation.simulator('PUT', '/faults', { machine: ref, kind }));
    }
    // Recent probes and power operations would put off the next ones.
    await installation.sql('UPDATE machines SET event_at = now()');
    await installation.sql('UPDATE machine_requests SET power_asked_at = NULL WHERE power_action IS NULL');
    await installation.api('/tenants/demo/clusters/older:pause', {
      method: 'POST',
      body: '{"reason":"probe"}',
    });
    await installation.api('/tenants/demo/clusters/older:resume', { method: 'POST' });
  }

  async function confirmByName(page: Page, label: string): Promise<void> {
    const button = page.getByRole('dialog').getByRole('button', { name: label, exact: true });
    await page.getByLabel('Reason').fill('ticket 8');
    expect(await button.isDisabled()).toBe(true);
    await page.getByLabel('Type older to confirm').fill('older');
    await button.click();
    await page.getByRole('dialog').waitFor({ state: 'detached' });
  }

  test('a large pool shows its first machines and those that are not ready, and the others on request', async () => {
    await threeMachines();
    const page = await enter();
    await page.route('**/clusters/older/machines?*', async (route) => {
      const { items } = await (await route.fetch()).json();
      const workers = Array.from({ length: 60 }, (_, n) => ({
        ...items[0],
        id: `id-${n}`,
        name: `worker-${n}`,
        set: 'many',
        role: 'worker',
        managed: false,
        ready: n !== 57,
      }));
      await route.fulfill({ json: { items: [...items, ...workers], nextPageToken: '' } });
    });
    await page.goto(`${installation.quickstart.url}/t/demo/clusters/older/machines`);
    const workers = page.getByRole('link', { name: /^worker-/ });
    await page.getByText('59 of 60 ready').waitFor();
    expect((await workers.allTextContents()).slice(49)).toEqual(['worker-49', 'worker-57']);
    await page.getByRole('button', { name: 'Show all 60 machines' }).click();
    await workers.nth(59).waitFor();
    await page.unrouteAll({ behavior: 'ignoreErrors' });
  });

  test('an operator reboots a managed machine, defragments etcd and takes a backup, and the tenant sees why', async () => {
    const [name = ''] = await threeMachines();
    const page = await enter(installation.quickstart.operatorToken);
    await page.goto(`${installation.quickstart.url}/platform/clusters/demo/older`);
    const confirm = async (label: string): Promise<void> => {
      await page.getByLabel('Reason').fill('ticket 7');
      await page.getByRole('dialog').getByRole('button', { name: label, exact: true }).click();
      await page.getByRole('dialog').waitFor({ state: 'detached' });
    };
    const succeeded = (request: string): Promise<void> =>
      page.getByRole('row').filter({ hasText: request }).getByText('Succeeded').waitFor(LONG);
    await page
      .getByRole('group', { name })
      .getByRole('button', { name: 'Restart kubelet…', exact: true })
      .click();
    await confirm('Restart kubelet');
    await succeeded('the kubelet restart of');
    await page.getByRole('group', { name }).getByRole('button', { name: 'Reboot…', exact: true }).click();
    await page.getByText('shuts down cleanly').waitFor();
    await confirm('Reboot');
    await succeeded('the reboot of');
    await page.getByRole('button', { name: 'Defragment…', exact: true }).click(LONG);
    await confirm('Defragment');
    await succeeded('etcd defragmentation');
    await goTo(page, 'Backups');
    await page.getByRole('button', { name: 'Back up…' }).click();
    await confirm('Back up');
    const shown = await installation.cli('fleet', 'control-plane', 'older');
    expect(shown.stdout).toMatch(/power running[^]*etcd: 3\/3 members healthy[^]*defragment Succeeded/);
    const tenant = await enter();
    await tenant.goto(`${installation.quickstart.url}/t/demo/clusters/older/timeline`);
    for (const what of [`a reboot of ${name}`, 'a defragmentation of etcd', 'a backup']) {
      await tenant.getByText(`a platform operator requested ${what}: ticket 7`).waitFor();
    }
  });

  test('with two machines hung, an operator overrides the power cycle of one, and then replaces the other from the fleet page', async () => {
    const [, hung = '', second = ''] = await threeMachines();
    const page = await enter(installation.quickstart.operatorToken);
    const named = page
      .getByRole('region', { name: 'Needs attention' })
      .getByRole('link', { name: 'demo / older' });
    const machine = page.getByRole('group', { name: hung });
    const replace = machine.getByRole('button', { name: 'Replace…' });
    await setFault([hung, second], 'hang');
    await named.click(LONG);
    const arithmetic = /Replace.*unavailable: .*[01] of 3 etcd members healthy, quorum is 2/;
    await machine.getByRole('button', { name: arithmetic }).waitFor(LONG);
    expect(await replace.isDisabled()).toBe(true);
    expect(await faultsOf(page, '/platform/clusters/demo/older')).toEqual([]);

    await page.setViewportSize({ width: 1280, height: 800 });
    const advice = page.getByRole('group', { name: 'Suggested action' }).filter({ hasText: second });
    await advice.getByRole('button', { name: 'Power-cycle anyway…' }).click(LONG);
    await page.getByText(`the Kubernetes API may be down until ${second} is back`).waitFor();
    await confirmByName(page, 'Power-cycle anyway');
    await page.getByText(`the power cycle of ${second} is complete`).first().waitFor(LONG);
    await page.getByText('2 of 3 healthy, quorum is 2').waitFor(LONG);
    await page.goto(`${installation.quickstart.url}/platform`);
    await named.click();
    await replace.click();
    await page.getByText(`${hung} is wiped, released and replaced`).waitFor();
    await page.keyboard.type('it hangs');
    await page.getByRole('dialog').getByRole('button', { name: 'Replace', exact: true }).click();
    await page.getByRole('region', { name: 'Status' }).getByText(`${hung} replaced`).waitFor(LONG);
    await page.getByText('3 of 3 healthy, quorum is 2').waitFor(LONG);
    expect(await page.getByRole('region', { name: 'etcd members' }).getByText(hung).count()).toBe(0);
    // The replaced machine would otherwise stay until its reset times out.
    await setFault([hung], 'none');
  });

  test('two destroyed machines offer a restore to the tenant and the operator, whose restore brings the cluster back', async () => {
    const [, ...lost] = await threeMachines();
    const { url, operatorToken } = installation.quickstart;
    const tenant = await enter();
    const operator = await enter(operatorToken);
    const offer = { name: 'Restore newest backup…', exact: true };
    const loss = /changes to Kubernetes objects from .* are lost/;
    await tenant.goto(`${url}/t/demo/clusters/older`);
    await setFault(lost, 'destroy');
    await tenant.getByRole('button', offer).click(LONG);
    await tenant.getByText(loss).waitFor();
    await tenant.getByRole('button', { name: 'Cancel' }).click();
    expect(await tenant.getByRole('main').innerText()).not.toMatch(/\d\dT\d\d:/);

    await tenant.goto(`${url}/t/demo`);
    const rows = tenant.getByRole('region', { name: 'Needs attention' }).getByRole('listitem');
    await rows.getByText('Restore the backup from').waitFor();
    expect(await rows.allInnerTexts()).toEqual([expect.stringMatching(/^older\s+Unavailable: /)]);
    await tenant.goto(`${url}/t/demo/clusters`);
    await tenant
      .getByRole('group', { name: 'Health' })
      .getByRole('button', { name: 'Unavailable' })
      .waitFor();
    await tenant.getByRole('link', { name: 'older' }).click();
    await operator.goto(`${url}/platform/tenants/demo`);
    await operator.getByRole('row').filter({ hasText: 'older' }).getByText('Unavailable').waitFor();

    await operator.goto(`${url}/platform/stuck`);
    await operator.getByRole('link', { name: 'Review and restore' }).click();
    await operator.getByRole('button', offer).click(LONG);
    await operator.getByText(loss).waitFor();
    await confirmByName(operator, 'Wipe and restore');
    await operator.getByRole('row').filter({ hasText: 'Restore' }).getByText('Succeeded').waitFor(LONG);
    await operator.getByText('3 of 3 healthy, quorum is 2').waitFor(LONG);

    await tenant
      .getByRole('region', { name: 'Latest restore' })
      .getByText(/^Writes from .* are lost/)
      .waitFor();
    await goTo(tenant, 'Timeline');
    await tenant.getByText(/a platform operator requested a restore .*: ticket 8/).waitFor();
    await tenant.getByText('etcd was restored to the backup from').waitFor();
    expect((await threeMachines()).filter((name) => lost.includes(name))).toEqual([]);
  });

  test('the layout check finds text that overflows and text that overlaps', async () => {
    const page = await (await browser.newContext()).newPage();
    await page.setContent(
      '<p style="width: 20px; white-space: nowrap">too wide</p><p>below</p><p style="margin-top: -32px">above</p>',
    );
    expect(await collisions(page)).toEqual([
      expect.stringContaining('"too wide" overflows'),
      expect.stringMatching(/overlaps/),
    ]);
    await page.context().close();
  });

  // Minutes long, so only `npm run test:soak` visits every page. Other tests check the pages that they use.
  if (process.env['QUORATE_SOAK'] === '1') {
    /** Adds a tenant's own machines and a fleet upgrade, which have pages of their own. */
    async function addExamples(): Promise<{ ownMachine: string; upgrade: string }> {
      const post = (path: string, body: object, token?: string): Promise<{ body: unknown }> =>
        installation.api(path, { method: 'POST', body: JSON.stringify(body) }, token);
      const own = { name: 'own', provider: 'simulated', cpus: 2, memoryBytes: 2 ** 32, diskBytes: 2 ** 35 };
      await post('/tenants/demo/machine-classes', own);
      await order('staffed', '---\nkind: Workers\nmachineClass: { name: own, size: 2 }\n');
      const ownMachine = await until('staffed is ready', READY_MS, async () => {
        const cluster = (await installation.api('/tenants/demo/clusters/staffed')).body as { state: string };
        const machines = (await installation.api('/tenants/demo/machines')).body as {
          items: { id: string }[];
        };
        return cluster.state === 'Ready' ? machines.items[0]?.id : undefined;
      });
      const upgrade = { kubernetesVersion: '1.36.8', stages: [], reason: 'a security fix' };
      const { body } = await post('/fleet/upgrades', upgrade, installation.quickstart.operatorToken);
      return { ownMachine, upgrade: (body as { id: string }).id };
    }
    let added: ReturnType<typeof addExamples> | undefined;

    test.each([
      { area: 'a tenant', isPlatform: false },
      { area: 'the platform', isPlatform: true },
    ])(
      'every page of $area passes axe and has no colliding text: light, dark and at phone width',
      async ({ isPlatform }) => {
        const [machine = ''] = await threeMachines();
        const { token, operatorToken } = installation.quickstart;
        const { ownMachine, upgrade } = await (added ??= addExamples());
        const examples = {
          tenant: 'demo',
          account: 'demo',
          cluster: 'older',
          machine,
          upgrade,
          provider: 'embedded',
        };
        // A tenant's own machines go by ID.
        const patterns = routePatterns()
          .filter((pattern) => pattern.startsWith('/platform') === isPlatform)
          .map((pattern) => pattern.replace(':tenant/machines/:machine', `:tenant/machines/${ownMachine}`));
        expect(patterns).toContain(
          isPlatform ? '/platform/clusters/:account/:cluster/logs' : '/t/:tenant/clusters/:cluster',
        );
        const page = await enter(isPlatform ? operatorToken : token);
        const found: string[] = [];
        for (const pattern of patterns) {
          found.push(...(await faultsOf(page, fillIn(pattern, examples))));
        }
        expect(found).toEqual([]);
      },
    );
  }

  test('a menu shows the reason for a disabled item below its label', async () => {
    const [name = ''] = await threeMachines();
    const page = await enter();
    await page.goto(`${installation.quickstart.url}/t/demo/clusters/older/machines`);
    await page.getByRole('button', { name: `Actions for ${name}` }).click();
    expect(await page.getByRole('menuitem').first().innerText()).toMatch(/^Lock\n+machine /);
  });
});
