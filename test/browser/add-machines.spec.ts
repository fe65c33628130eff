/** The Add machines page. The link role needs root, so the machine's row is written in its place. */
import type { Browser } from 'playwright-core';
import { Installation, READY_MS } from '../e2e/support/installation';
import { barriers, cutOff, launch, visit } from './support/browser';

const UUID = '5b9c1d1e-5a0f-4b1c-9a57-0d8a0c3a1f01';

let installation: Installation;
let browser: Browser;
beforeAll(async () => {
  const settings = { LINK_URL: 'https://link.quorate.test', ROLES: 'api,providers' };
  [installation, browser] = await Promise.all([Installation.start(settings), launch()]);
}, READY_MS);
afterAll(async () => {
  await browser.close();
  await installation.remove();
});

it(
  'creates and revokes a join token, and labels and removes a machine',
  async () => {
    const { body } = await installation.api('/sign-in-links', { method: 'POST' });
    const { page, complaints } = await visit(browser, (body as { url: string }).url);
    const click = (name: string) => page.getByRole('button', { name, exact: true }).click();
    await page.getByRole('navigation', { name: 'Pages' }).getByRole('link', { name: 'Machines' }).click();
    await click('Add machines');
    await installation.sql(
      `INSERT INTO machines (id, tenant_id, provider_machine_ref, talos_endpoint, kubernetes_endpoint, conflict_at, hardware)
     SELECT '${UUID}', id, '', '', '', now(),
       '{"cpus": 4, "memoryBytes": 8589934592, "disks": [{"path": "/dev/sda", "sizeBytes": 68719476736, "model": ""}]}'
     FROM tenants WHERE name = 'demo'`,
    );
    await click('Create join token');
    await page.getByText('siderolink.api=https://link.quorate.test/?jointoken=qm_').waitFor();
    await page.getByRole('link', { name: 'metal-amd64.iso' }).waitFor();
    await page.getByText('Another machine is trying to join').waitFor();
    expect([...(await barriers(page)), ...(await cutOff(page))]).toEqual([]);

    await click('Labels…');
    await page.getByRole('textbox', { name: 'Labels', exact: true }).fill('site=home, gpu=true');
    await click('Save');
    await page.getByRole('cell', { name: 'gpu=true' }).waitFor();
    const { stdout } = await installation.cli('machine', 'label', UUID, 'gpu-', 'rack=a', '-o', 'json');
    expect(JSON.parse(stdout).labels).toEqual({ site: 'home', rack: 'a' });

    await click('Remove…');
    await click('Remove');
    await page.getByText('Waiting for machines').waitFor();
    await click('Revoke');
    await page.getByRole('cell', { name: 'Revoked' }).waitFor();
    expect(complaints).toEqual([]);
  },
  READY_MS,
);
