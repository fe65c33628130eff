/** The page that creates a cluster from a template. */
import type { Page } from 'playwright-core';
import { STARTER_FILES } from '../../support/starter-files';
import type { Cluster } from '../../../src/cli/api/api-types';
import { READY_MS, until } from '../../e2e/support/installation';
import { barriers } from '../support/browser';
import { enter, installation, LONG, order, startConsole } from './fixture';

/** The reference documents every field, and is no starter. */
const TEMPLATES = STARTER_FILES.map((file) => file.replace('.yaml', '')).filter(
  (name) => name !== 'reference',
);

startConsole();

describe('templates in the console', () => {
  beforeAll(async () => {
    // The restore template needs a backup.
    await order('source');
  });

  const openNewCluster = async (page: Page): Promise<void> => {
    await page.getByRole('link', { name: 'Clusters', exact: true }).first().click();
    await page.getByRole('link', { name: 'New cluster' }).click();
    // The list that is left has a field for a name as well.
    await page.getByRole('heading', { name: 'New cluster' }).waitFor();
  };
  /** A disabled button's accessible name includes the reason. */
  const createIn = (page: Page) => page.getByRole('button', { name: /^Create [\w-]+$/ });

  test('a name and one click create a cluster with automatic patches, on a release that has binaries', async () => {
    const page = await enter();
    await openNewCluster(page);
    await page.getByRole('textbox', { name: 'Name' }).fill('quick');
    await page.getByRole('button', { name: 'Create quick', exact: true }).waitFor();
    expect(await page.getByRole('textbox', { name: 'Template' }).count()).toBe(0);
    expect(await page.getByText('Kubernetes 1.34 ended').count()).toBe(0);
    expect(await barriers(page)).toEqual([]);
    await createIn(page).click();
    await page.getByRole('list', { name: 'Steps' }).waitFor();
    expect((await installation.api('/tenants/demo/clusters/quick')).body).toMatchObject({
      follows: { talos: '1.14', kubernetes: '1.34' },
      kubernetesVersion: '1.34.3',
      pools: [{ size: 2 }],
    });
    await installation.api('/tenants/demo/clusters/quick', { method: 'DELETE' });
  });

  test('creates an autoscaled pool, warns of a maximum above the quota, and edits the pool afterwards', async () => {
    const page = await enter(undefined, /status of 422/);
    await openNewCluster(page);
    await page.getByRole('textbox', { name: 'Name' }).fill('elastic');
    await page.getByRole('checkbox', { name: 'Autoscale' }).check();
    await page.getByRole('textbox', { name: 'Minimum' }).fill('0');
    await page.getByRole('textbox', { name: 'Maximum' }).fill('500');
    await page.getByText('The pool cannot grow to 500').waitFor();
    await page.getByRole('textbox', { name: 'Maximum' }).fill('4');
    await page.getByText('The pool cannot grow to 500').waitFor({ state: 'detached' });
    await createIn(page).click();
    await page.getByRole('list', { name: 'Steps' }).waitFor();
    await page.getByRole('button', { name: 'Edit pool workers' }).click();
    const dialog = page.getByRole('dialog');
    await dialog.getByPlaceholder('key=value', { exact: true }).fill('tier=batch');
    await page.keyboard.press('Enter');
    await dialog.getByRole('list', { name: 'Changed fields' }).getByText('nodeLabels.tier').waitFor();
    await dialog.getByRole('button', { name: 'Apply' }).click();
    await dialog.waitFor({ state: 'detached' });
    expect((await installation.api('/tenants/demo/clusters/elastic/template')).body).toMatchObject({
      template: expect.stringMatching(/min: 0\s+max: 4[^]*tier: batch/),
    });
    await installation.api('/tenants/demo/clusters/elastic', { method: 'DELETE' });
  });

  test('accepts the files that a template names, and shows their errors', async () => {
    const page = await enter(undefined, /status of 422/);
    const patch = (owner: string): string => `machine: { nodeAnnotations: { example.com/owner: ${owner} } }`;
    await openNewCluster(page);
    await page.getByRole('textbox', { name: 'Name' }).fill('filed');
    await page.getByText('Edit as YAML').click();
    const template = page.getByRole('textbox', { name: 'Template' });
    await template.press('Control+End');
    await page.keyboard.insertText('patches: [{ file: patches/owner.yaml }]');
    const chooser = page.waitForEvent('filechooser');
    await page.getByRole('button', { name: 'Choose files…' }).click();
    const buffer = Buffer.from(patch('[shop]'));
    await (await chooser).setFiles({ name: 'owner.yaml', mimeType: 'text/yaml', buffer });
    await page.getByText('patches/owner.yaml line 1').waitFor();
    await page.getByRole('button', { name: 'patches/owner.yaml' }).click();
    const file = page.getByRole('textbox', { name: 'patches/owner.yaml' });
    await file.press('Control+a');
    await file.press('Delete');
    await page.keyboard.insertText(patch('shop'));
    await createIn(page).click();
    await page.getByRole('list', { name: 'Steps' }).waitFor();
  });

  test('a Kubernetes version below the hint is refused by its field, with a line only beside the YAML', async () => {
    const page = await enter(undefined, /status of 422/);
    await openNewCluster(page);
    await page.locator('summary', { hasText: 'Versions' }).click();
    await page.getByRole('combobox', { name: 'Talos' }).selectOption('v1.14, with automatic patches');
    await page.getByText('choose 1.33 to 1.37').waitFor();
    await page.getByRole('textbox', { name: 'Kubernetes' }).fill('v1.32');
    const error = page.getByRole('listitem').filter({ hasText: '1.33 to 1.37, not 1.32' });
    expect(await error.textContent()).toMatch(/^Kubernetes: /);
    await page.getByText('Edit as YAML').click();
    await error.getByText(/line \d+/).waitFor();
  });

  test('creates a cluster that follows the minor versions chosen in the form', async () => {
    const page = await enter(undefined, /status of 422/);
    await openNewCluster(page);
    await page.getByRole('textbox', { name: 'Name' }).fill('follower');
    await page.locator('summary', { hasText: 'Versions' }).click();
    await page.getByRole('combobox', { name: 'Talos' }).selectOption('v1.13, with automatic patches');
    await page.getByText('With this Talos version, choose').waitFor();
    const kubernetes = page.getByRole('textbox', { name: 'Kubernetes' });
    await kubernetes.clear();
    await kubernetes.pressSequentially('1.33.4');
    expect(await kubernetes.inputValue()).toBe('1.33.4');
    await page.getByText('Kubernetes 1.33 ended').waitFor();
    await kubernetes.fill('v1.36');
    await page.getByRole('button', { name: 'Create follower', exact: true }).click();
    await page.getByRole('list', { name: 'Steps' }).waitFor();
    const { body } = await installation.api('/tenants/demo/clusters/follower');
    expect(body).toMatchObject({ follows: { talos: '1.13', kubernetes: '1.36' } });
    await installation.api('/tenants/demo/clusters/follower', { method: 'DELETE' });
  });

  test("offers a managed control plane in place of one with the platform's class for workers", async () => {
    const page = await enter(undefined, /status of 422/);
    await page.goto(`${installation.quickstart.url}/t/demo/new-cluster?template=own-machines`);
    for (const set of ['Control plane', 'Workers']) {
      await page
        .getByRole('group', { name: set, exact: true })
        .getByLabel('Machine class')
        .selectOption('small');
    }
    await page.getByRole('button', { name: 'Use a managed control plane' }).click();
    await createIn(page).waitFor();
    await page.getByRole('radiogroup', { name: 'Managed control plane size' }).waitFor();
  });

  test('creates a cluster from each starter template, with its prerequisites', async () => {
    await until('source has a backup', READY_MS, async () => {
      const { body } = await installation.api('/tenants/demo/clusters/source');
      return (body as Cluster).backup.newestAt ?? undefined;
    });
    // A cluster that is being deleted keeps its name until it is gone.
    const page = await enter(undefined, /status of 40[49]/);
    const create = createIn(page);
    const createClass = page.getByRole('button', { name: 'Create machine class' });
    const useManaged = page.getByRole('button', { name: 'Use a managed control plane' });
    const backup = page.getByRole('combobox', { name: 'Backup to restore' });
    const begin = async (template: string): Promise<void> => {
      await openNewCluster(page);
      await page.getByText('Start from an example').click();
      await page
        .getByRole('group', { name: 'Starter templates' })
        .getByRole('button', { name: template })
        .click();
      await create.or(createClass).or(useManaged).or(backup).first().waitFor(LONG);
      if (await createClass.isVisible()) {
        await createClass.click();
      }
      if (await useManaged.isVisible()) {
        await useManaged.click();
      }
      if (await backup.isVisible()) {
        await backup.selectOption({ index: 1 });
      }
      await create.click();
      await page.getByRole('list', { name: 'Steps' }).waitFor();
      // That its machines boot would prove nothing new.
      const cluster = page.url().split('/').at(-1);
      await installation.api(`/tenants/demo/clusters/${cluster}`, { method: 'DELETE' });
    };
    for (const template of TEMPLATES) {
      await begin(template).catch((cause: unknown) => {
        throw new Error(`with templates/${template}.yaml: ${String(cause)}`);
      });
    }
  });
});
