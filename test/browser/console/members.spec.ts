/** A member who has signed in through an identity provider. */
import type { Page } from 'playwright-core';
import { logInAs, startCorp, type TestIssuer } from '../../support/oidc-browser';
import { isOnFirstScreen, visit } from '../support/browser';
import { browser, enter, installation, order, startConsole, visitors } from './fixture';

let issuer: TestIssuer;

startConsole(async (port) => {
  const corp = await startCorp(`http://127.0.0.1:${port}`, { dana: ['team'] });
  issuer = corp;
  return corp.env;
});
afterAll(() => issuer.stop());

/** The browser loads none of the issuer's pages, which refer to other hosts. */
async function signIn(name: string): Promise<Page> {
  const { url } = installation.quickstart;
  const visitor = await visit(browser, url, /status of 401/);
  visitors.push(visitor);
  const { page } = visitor;
  await page.route('**/api/v1/auth/login?*', async (route) => {
    const begun = await fetch(route.request().url(), { redirect: 'manual' });
    const callback = await logInAs(name, begun.headers.get('location') ?? '', `${url}/api/v1/auth/callback`);
    await route.fulfill({ status: 302, headers: { location: callback.href } });
  });
  const watching = page.waitForResponse(/\/watch\?/);
  await page.getByRole('button', { name: 'Sign in with corp' }).click();
  await watching;
  return page;
}

test('an open page follows a change of role and stays live, and signing out then ends the login', async () => {
  await installation.cli('member', 'add', 'corp:team', '--role', 'admin');
  const page = await signIn('dana');
  await page.getByRole('button', { name: /admin/ }).waitFor();

  await installation.cli('member', 'set-role', 'corp:team', 'viewer');
  await page
    .getByRole('button', { name: /viewer/ })
    .first()
    .waitFor();
  await page.getByRole('link', { name: 'Clusters', exact: true }).click();
  await page
    .getByRole('button', { name: /^New cluster.*unavailable: / })
    .first()
    .waitFor();
  await order('later');
  await page.getByRole('link', { name: 'later' }).first().waitFor();

  await page
    .getByRole('button', { name: /viewer/ })
    .first()
    .click();
  await page.getByRole('button', { name: 'Sign out' }).click();
  await page.getByLabel('API token').first().waitFor();
  const live = await installation.sql(
    'SELECT id FROM api_tokens WHERE subject IS NOT NULL AND revoked_at IS NULL',
  );
  expect(live).toEqual([]);
});

test("the address of a token's creator leaves the actions of the access list in view", async () => {
  await installation.cli('member', 'add', 'corp:user:erin@example.com', '--role', 'admin');
  await installation.cli('token', 'create', 'pipeline', '--role', 'viewer');
  await installation.sql(
    `UPDATE api_tokens SET created_by = 'user:corp:somebody.else@example.com' WHERE name = 'pipeline'`,
  );
  const page = await signIn('erin');
  await page.getByRole('link', { name: 'Access', exact: true }).click();
  const revoke = page.getByRole('row', { name: /pipeline/ }).getByRole('button', { name: /Revoke/ });
  await revoke.waitFor();
  expect(await isOnFirstScreen(revoke)).toBe(true);
  await page
    .getByRole('row', { name: /erin/ })
    .getByRole('button', { name: /^Revoke/ })
    .click();
  await page.getByRole('dialog', { name: 'Revoke a login of corp:erin@example.com' }).waitFor();
});

test('a guest gets one page with its clusters and their kubeconfigs, and no request is refused', async () => {
  await order('pr-1');
  await order('hidden');
  const grant = async (role: string): Promise<string> => {
    const terms = { name: role, role, clusters: ['pr-*'], ttlSeconds: 3600 };
    const { body } = await installation.api('/tenants/demo/tokens', {
      method: 'POST',
      body: JSON.stringify(terms),
    });
    return (body as { token: string }).token;
  };
  const page = await enter(await grant('guest'));
  await page
    .getByRole('row', { name: /pr-1/ })
    .getByRole('button', { name: /^Kubeconfig/ })
    .waitFor();
  await page.getByText('Your sign-in ends at').waitFor();
  expect(await page.getByText('hidden', { exact: true }).count()).toBe(0);
  expect(await page.getByRole('navigation', { name: 'Pages' }).getByRole('link').allTextContents()).toEqual([
    'Clusters',
  ]);

  const operator = await enter(await grant('operator'));
  await operator.getByRole('link', { name: 'Clusters', exact: true }).click();
  await operator.getByRole('link', { name: 'New cluster' }).click();
  await operator.getByRole('button', { name: 'Create pr-new-xs', exact: true }).click();
  await operator.getByRole('heading', { name: /pr-new/ }).waitFor();
  expect(visitors.flatMap(({ complaints }) => complaints)).toEqual([]);
});
