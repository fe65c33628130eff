/** What a token's secret has opened ends with that secret, also if release 0.9.0 opened it. */
import { X509Certificate } from 'node:crypto';
import { TalosProxyCa } from '../../src/modules/talos-access/talos-proxy-ca';
import { proxyTalosconfig } from '../../src/modules/talos-access/proxy-configs';
import { hashToken } from '../../src/platform/api-token';
import { newId } from '../../src/platform/ids';
import type { Answered, TestApi } from '../support/api';
import { MACHINE } from '../support/raw-machine';
import { eventually } from '../support/reconcile-fixture';
import { TalosProxyFixture } from '../support/talos-proxy-fixture';
import { contextOf } from '../support/talosconfig-client';
import { TenantMembers } from '../support/tenant-members';

type Tenant = 'acme' | 'platform';

interface Holder {
  readonly tenant: Tenant;
  readonly name: string;
  readonly token: string;
}

/** Opens a credential, and returns a check of whether it works. `isOlder` stores it as release 0.9.0 does. */
type Open = (holder: Holder, isOlder: boolean) => Promise<() => Promise<boolean>>;

let world: TalosProxyFixture;
let api: TestApi;
let admins: Record<Tenant, string>;
beforeAll(async () => {
  world = await TalosProxyFixture.start();
  api = world.api;
  admins = {
    acme: await api.token('acme', 'admin'),
    platform: await api.token('platform', 'platform-admin'),
  };
});
afterAll(() => world.stop());

async function post(path: string, token: string, body: object): Promise<Answered> {
  const answer = await api.send('POST', path, { token, body });
  expect(answer.status).toBeLessThan(300);
  return answer;
}

const roleIn = (tenant: Tenant): string => (tenant === 'acme' ? 'admin' : 'platform-admin');

async function newHolder(tenant: Tenant, ttlSeconds?: number): Promise<Holder> {
  const name = `t-${newId().slice(-8)}`;
  const request = { name, role: roleIn(tenant), ttlSeconds };
  return {
    tenant,
    name,
    token: (await post(`tenants/${tenant}/tokens`, admins[tenant], request)).body.token,
  };
}

async function rotate(holder: Holder, keepFormerSeconds = 0): Promise<Holder> {
  const { tenant, name } = holder;
  const { body } = await post(`tenants/${tenant}/tokens/${name}:rotate`, admins[tenant], {
    keepFormerSeconds,
  });
  return { ...holder, token: body.token };
}

const endGrace = ({ name }: Holder): Promise<unknown> =>
  api.sql.query(`UPDATE api_tokens SET former_until = now() - interval '1 second' WHERE name = $1`, [name]);

async function signIn(token: string): Promise<Record<string, string>> {
  const { headers, body } = await api.send('POST', 'session', { body: { token } });
  return { cookie: headers['set-cookie']?.split(';')[0] ?? '', 'x-quorate-csrf': body.csrfToken };
}

const browserSession: Open = async ({ token }, isOlder) => {
  const headers = await signIn(token);
  if (isOlder) {
    const hash = hashToken(headers['cookie']?.split('=')[1] ?? '');
    await api.sql.query('UPDATE browser_sessions SET secret_id = NULL WHERE hash = $1', [hash]);
  }
  return async () => (await api.send('GET', 'whoami', { headers })).status === 200;
};

const invitation: Open = async ({ tenant, token }, isOlder) => {
  const request = { name: 'eve', role: roleIn(tenant), method: 'token' };
  const { id, url } = (await post(`tenants/${tenant}/invitations`, token, request)).body;
  if (isOlder) {
    await api.sql.query('UPDATE invitations SET secret_id = NULL WHERE id = $1', [id]);
  }
  return async () => {
    const { status } = await api.send('POST', 'invitations:inspect', { body: { code: url.split('=')[1] } });
    expect(await listed(tenant, 'invitations', id)).toMatchObject({
      state: status === 200 ? 'Open' : 'Revoked',
    });
    expect((await listed(tenant, 'access', id)) !== undefined).toBe(status === 200);
    return status === 200;
  };
};

const supportSession: Open = async ({ token }, isOlder) => {
  const request = { reason: 'the API server is slow', clusters: ['shop'] };
  const { body } = await post('tenants/acme/support-sessions', token, request);
  if (isOlder) {
    await api.sql.query('UPDATE support_sessions SET staff_secret_id = NULL WHERE id = $1', [body.id]);
  }
  return async () => {
    const { status } = await api.send('GET', 'tenants/acme/clusters', { token: body.token });
    expect((await listed('acme', 'access', body.id)) !== undefined).toBe(status === 200);
    return status === 200;
  };
};

async function olderTalosconfig({ name }: Holder): Promise<string> {
  const { rows } = await api.sql.query('SELECT id FROM api_tokens WHERE name = $1', [name]);
  const ca = world.proxy.get(TalosProxyCa);
  const caller = {
    tenantId: api.tenantIds.acme,
    clusterId: world.ids['acme/shop'] ?? '',
    tokenId: rows[0].id,
  };
  const [address = ''] = contextOf(await world.talosconfig('acme', 'admin')).endpoints;
  const issued = await ca.issueCallerCertificate(caller, 600);
  return proxyTalosconfig({ ...issued, cluster: 'shop', address, caPem: await ca.caPem() });
}

const talosconfig: Open = async (holder, isOlder) => {
  const client = world.client(
    isOlder ? await olderTalosconfig(holder) : await world.talosconfig('acme', 'admin', 'shop', holder.token),
  );
  return async () => (await client.refusal(`${MACHINE}Version`, { node: 'worker-1' })) === 'OK';
};

async function listed(tenant: Tenant, list: string, id: string): Promise<object | undefined> {
  const { body } = await api.send('GET', `tenants/${tenant}/${list}?pageSize=200`, { token: admins[tenant] });
  return (body.items as { id: string }[]).find((item) => item.id === id);
}

/** The Talos proxy remembers a caller for two seconds. */
const expectEnd = (works: () => Promise<boolean>): Promise<unknown> =>
  eventually('the credential has ended', async () => !(await works()));

describe.each<[string, Tenant, Open]>([
  ['a browser session', 'acme', browserSession],
  ["an operator's browser session", 'platform', browserSession],
  ['an invitation', 'acme', invitation],
  ['an invitation for an operator', 'platform', invitation],
  ['a support session', 'platform', supportSession],
  ['a talosconfig', 'acme', talosconfig],
])('%s', (_, tenant, open) => {
  describe.each([
    ['this release', false],
    ['release 0.9.0', true],
  ])('of %s', (_release, isOlder) => {
    test('ends with a rotation, and a later grace period does not bring it back', async () => {
      const holder = await newHolder(tenant);
      const works = await open(holder, isOlder);
      await rotate(holder);
      expect(await works()).toBe(false);
      await rotate(holder, 3600);
      expect(await works()).toBe(false);
    });

    test('works through the grace period of a rotation, and ends with it', async () => {
      const holder = await newHolder(tenant);
      const works = await open(holder, isOlder);
      await rotate(holder, 3600);
      expect(await works()).toBe(true);
      await endGrace(holder);
      await expectEnd(works);
    });

    test('works if the rotation was earlier', async () => {
      const holder = await rotate(await newHolder(tenant));
      // A certificate's time has whole seconds.
      await api.sql.query(
        `UPDATE api_tokens SET secret_since = secret_since - interval '1 second' WHERE name = $1`,
        [holder.name],
      );
      expect(await (await open(holder, isOlder))()).toBe(true);
    });
  });

  test('that the former secret opens during the grace period ends with that period', async () => {
    const holder = await newHolder(tenant);
    await rotate(holder, 3600);
    const works = await open(holder, false);
    await endGrace(holder);
    expect(await works()).toBe(false);
  });

  test('ends with a reissue', async () => {
    const holder = await newHolder(tenant);
    const works = await open(holder, false);
    await post(`tenants/${tenant}/tokens/${holder.name}:reissue`, admins[tenant], { role: roleIn(tenant) });
    expect(await works()).toBe(false);
  });

  test('ends with a rotation by a server of 0.9.0', async () => {
    const holder = await newHolder(tenant);
    const works = await open(holder, true);
    await api.sql.query('UPDATE api_tokens SET hash = $2, rotated_at = $3 WHERE name = $1', [
      holder.name,
      hashToken(newId()),
      new Date(),
    ]);
    expect(await works()).toBe(false);
  });
});

test("an invitation of release 0.9.0 outlasts a change of its token's end", async () => {
  const holder = await newHolder('acme');
  const works = await invitation(holder, true);
  const body = { ttlSeconds: 3600 };
  expect(
    (await api.send('PATCH', `tenants/acme/tokens/${holder.name}`, { token: admins.acme, body })).status,
  ).toBe(200);
  expect(await works()).toBe(true);
});

test('a browser that rotates its own token gets the new secret, and is then signed out', async () => {
  const holder = await newHolder('acme');
  const headers = await signIn(holder.token);
  const { body } = await api.send('POST', `tenants/acme/tokens/${holder.name}:rotate`, { headers, body: {} });
  expect((await api.send('GET', 'whoami', { token: body.token })).status).toBe(200);
  expect((await api.send('GET', 'whoami', { headers })).body.code).toBe('BROWSER_SESSION_ENDED');
});

test("a first admin's link outlasts a rotation of the portal's token", async () => {
  const portal = await newHolder('platform');
  const tenant = await TenantMembers.create(api, portal.token);
  await rotate(portal);
  expect((await tenant.accept(tenant.link)).status).toBeLessThan(300);
});

test("a first admin's link is not listed as open once the tenant has an admin", async () => {
  const tenant = await TenantMembers.create(api, admins.platform);
  const first = await tenant.createToken(tenant.operator, 'first');
  expect((await first('GET', 'access')).body.items).toMatchObject([{ kind: 'token', name: 'first' }]);
  expect((await first('GET', 'invitations')).body.items).toMatchObject([{ state: 'Revoked' }]);
});

describe('the reported end', () => {
  const HOUR_MS = 3_600_000;
  const issueTalosconfig = async (token: string): Promise<{ expiresAt: string; talosconfig: string }> =>
    (await post('tenants/acme/clusters/shop/talosconfig', token, { ttlSeconds: 28_800 })).body;

  test("of a talosconfig is its token's, in the response and in the certificate", async () => {
    const issued = await issueTalosconfig((await newHolder('acme', 3600)).token);
    const { validTo } = new X509Certificate(Buffer.from(contextOf(issued.talosconfig).crt, 'base64'));
    expect(Math.max(Date.parse(issued.expiresAt), Date.parse(validTo))).toBeLessThanOrEqual(
      Date.now() + HOUR_MS,
    );
  });

  test('has a warning only if it is earlier than was asked', async () => {
    const { token } = await newHolder('acme', 3600);
    const issue = (ttlSeconds: number): Promise<Answered> =>
      post('tenants/acme/clusters/shop/talosconfig', token, { ttlSeconds });
    const { body } = await issue(7200);
    expect(body.warning).toBe(
      `The credential ends at ${body.expiresAt}, earlier than requested, because your token's secret ends then.`,
    );
    expect((await issue(600)).body.warning).toBeUndefined();
  });

  test("of what a former secret opens is the grace period's", async () => {
    const holder = await newHolder('acme');
    const staff = await newHolder('platform');
    await Promise.all([rotate(holder, 600), rotate(staff, 600)]);
    const support = { reason: 'the API server is slow', clusters: ['shop'] };
    const opened = [
      await issueTalosconfig(holder.token),
      (await post('tenants/acme/invitations', holder.token, { name: 'eve', role: 'viewer' })).body,
      (await post('tenants/acme/support-sessions', staff.token, support)).body,
      (await api.send('POST', 'session', { body: { token: holder.token } })).body,
    ];
    for (const { expiresAt } of opened) {
      expect(Date.parse(expiresAt)).toBeLessThanOrEqual(Date.now() + 600_000);
    }
  });
});
