/** Invitations, the changes, suspension and deletion of tenants, and the guide for portals. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { NotificationRepository } from '../../src/modules/notifications/notification.repository';
import { queueNotifications } from '../../src/modules/notifications/queue-notifications';
import { ACCESS_MATRIX } from '../../src/domain/access/access-matrix';
import { FakeTerminal } from '../fakes/terminal';
import { recordUsage } from '../../src/infrastructure/prisma/usage/record-usage';
import { createTestApi, managedTemplate, type Answered, type TestApi } from '../support/api';
import type { AddressInfo } from 'node:net';
import { eventually } from '../support/reconcile-fixture';
import { shellBlocks } from '../support/shell-blocks';
import { openShell } from '../support/shell-session';

let api: TestApi;
let operator: string;
let port: number;
beforeAll(async () => {
  api = await createTestApi();
  operator = await api.token('platform', 'platform-admin');
  await api.app.listen(0, '127.0.0.1');
  ({ port } = api.app.getHttpServer().address() as AddressInfo);
});
afterAll(() => api.close());

type Call = (method: Parameters<TestApi['send']>[0], path: string, body?: object) => Promise<Answered>;
const as =
  (token: string): Call =>
  (method, path, body) =>
    api.send(method, path, { token, body });
const staff: Call = (...call) => as(operator)(...call);
const codeOf = (url: string): string => new URL(url).hash.replace('#invitation=', '');
const accept = (url: string): Promise<Answered> =>
  api.send('POST', 'invitations:accept', { body: { code: codeOf(url) } });
const create = async (name: string): Promise<string> =>
  (await staff('POST', 'tenants', { name })).body.invitation.url as string;
const onboard = async (name: string): Promise<Call> =>
  as((await accept(await create(name))).body.token as string);

describe('invitations', () => {
  test("a new tenant's link gives one of two racing requests an admin token, and its secret is stored nowhere", async () => {
    const url = await create('first');
    expect(url).toMatch(/^http[^?#]+\/#invitation=qv_[\w-]{43}$/);
    const inspected = await api.send('POST', 'invitations:inspect', { body: { code: codeOf(url) } });
    expect(inspected.body).toMatchObject({ tenant: 'first', role: 'admin', method: 'token' });
    const [won, lost] = (await Promise.all([accept(url), accept(url)])).sort((a, b) => a.status - b.status);
    expect([won.status, lost.body.code]).toEqual([201, 'INVITATION_INVALID']);
    expect((await as(won.body.token as string)('GET', 'whoami')).body).toMatchObject({
      name: 'admin',
      role: 'admin',
      tenant: 'first',
    });
    const { rows } = await api.sql.query(
      `SELECT i::text FROM invitations i UNION ALL SELECT a::text FROM audit_events a`,
    );
    expect(JSON.stringify(rows)).toContain('invitation.accept');
    expect(JSON.stringify(rows)).not.toContain(codeOf(url));
    expect(JSON.stringify(rows)).not.toContain(Buffer.from(codeOf(url)).toString('hex'));
  });

  test('an open invitation is not an admin, and is void once the tenant has one', async () => {
    const url = await create('second');
    expect((await staff('GET', 'tenants/second')).body.hasAdmin).toBe(false);
    expect((await staff('POST', 'tenants/second/tokens', { name: 'first', role: 'admin' })).status).toBe(201);
    expect((await staff('GET', 'tenants/second')).body.hasAdmin).toBe(true);
    expect((await accept(url)).body.code).toBe('INVITATION_INVALID');
    expect(
      (await staff('POST', 'tenants/second/invitations', { name: 'again', role: 'admin' })).body.code,
    ).toBe('TENANT_HAS_ADMIN');
  });

  test('an admin invites colleagues, whom operators do not see; revoked and expired links are refused', async () => {
    const admin = await onboard('team');
    const invite = async (name: string, more = {}) =>
      (await admin('POST', 'tenants/team/invitations', { name, role: 'viewer', ...more })).body;
    const used = await invite('ann');
    const revoked = await invite('bob');
    const expired = await invite('cat');
    expect((await accept(used.url)).body).toMatchObject({ tenant: 'team', role: 'viewer' });
    expect((await staff('DELETE', `tenants/team/invitations/${revoked.id}`)).body.code).toBe(
      'INVITATION_NOT_FOUND',
    );
    await admin('DELETE', `tenants/team/invitations/${revoked.id}`);
    await api.sql.query(`UPDATE invitations SET expires_at = now() WHERE id = $1`, [expired.id]);
    expect([(await accept(revoked.url)).body.code, (await accept(expired.url)).body.code]).toEqual([
      'INVITATION_INVALID',
      'INVITATION_INVALID',
    ]);
    const states = async (call: Call): Promise<string[]> =>
      ((await call('GET', 'tenants/team/invitations')).body.items as { state: string }[]).map(
        ({ state }) => state,
      );
    expect(await states(admin)).toEqual(['Expired', 'Revoked', 'Accepted', 'Accepted']);
    expect(await states(staff)).toEqual(['Accepted']);
    expect((await admin('DELETE', `tenants/team/invitations/${used.id}`)).body.code).toBe(
      'INVITATION_ACCEPTED',
    );
    expect((await invite('ann')).code).toBe('TOKEN_NAME_TAKEN');
    expect((await invite('dan', { role: 'platform-admin' })).code).toBe('TOKEN_ROLE_INVALID');
    expect((await invite('dan', { method: 'oidc' })).code).toBe('ISSUER_NOT_FOUND');
    expect((await invite('dan', { ttlSeconds: 1 })).errors).toEqual([
      expect.objectContaining({ reason: 'must be at least 60' }),
    ]);
  });

  test('a name that an ended token, an open invitation or a later token has gets a number', async () => {
    const admin = await onboard('again');
    const invite = async (name: string): Promise<{ name: string; url: string }> =>
      (await admin('POST', 'tenants/again/invitations', { name, role: 'viewer' })).body;
    const join = async ({ url }: { url: string }): Promise<string> =>
      (await as((await accept(url)).body.token as string)('GET', 'whoami')).body.name;
    await join(await invite('bob'));
    await admin('DELETE', 'tenants/again/tokens/bob');
    const second = await invite('bob');
    const third = await invite('bob');
    expect([second.name, third.name]).toEqual(['bob-2', 'bob-3']);
    expect([await join(third), await join(second)]).toEqual(['bob-3', 'bob-2']);

    const overtaken = await invite('eve');
    await admin('POST', 'tenants/again/tokens', { name: 'eve', role: 'admin' });
    expect(await join(overtaken)).toBe('eve-2');
  });

  test('the CLI accepts a staff invitation from standard input, and is then logged in', async () => {
    const { body } = await staff('POST', 'tenants/platform/invitations', {
      name: 'olga',
      role: 'platform-support',
    });
    const terminal = new FakeTerminal();
    try {
      terminal.stdin = `http://127.0.0.1:${port}/#invitation=${codeOf(body.url as string)}\n`;
      expect([await terminal.run('invitation', 'accept'), terminal.stdout]).toEqual([0, '']);
      await terminal.run('whoami');
      expect(terminal.stdout).toContain('platform-support (token olga of tenant platform)');
    } finally {
      terminal.remove();
    }
  });
});

describe('the display name and labels', () => {
  test('change one by one, and a change is audited in both logs', async () => {
    await staff('POST', 'tenants', { name: 'named', labels: { customer: 'C-1', plan: 'trial' } });
    const update = async (body: object) => (await staff('PATCH', 'tenants/named', body)).body;
    expect(await update({ displayName: '=Named <b>' })).toMatchObject({
      labels: { customer: 'C-1', plan: 'trial' },
    });
    const changed = await update({ labels: { plan: null, region: 'eu' } });
    expect([changed.displayName, changed.labels]).toEqual(['=Named <b>', { customer: 'C-1', region: 'eu' }]);
    expect(await update({ labels: { region: 'eu' } })).toEqual(changed);
    const logs = ['named', 'platform'].map((tenant) =>
      staff('GET', `tenants/${tenant}/audit?action=tenant.update`),
    );
    expect((await Promise.all(logs)).map(({ body }) => body.items.length)).toEqual([2, 2]);
  });

  test('refuse a formula as a label, a control character, and a 65th label', async () => {
    const labels = Object.fromEntries(Array.from({ length: 64 }, (_, n) => [`key-${n}`, '']));
    await staff('POST', 'tenants', { name: 'full', labels });
    const bodies = [{ labels: { a: '=1+1' } }, { displayName: '\u001b[2J' }, { labels: { more: '' } }];
    const answers = await Promise.all(bodies.map((body) => staff('PATCH', 'tenants/full', body)));
    expect(answers.map(({ body }) => body.code)).toEqual([
      'REQUEST_INVALID',
      'REQUEST_INVALID',
      'QUOTA_EXCEEDED',
    ]);
  });
});

describe('suspension', () => {
  test('blocks changes and new credentials, allows reads and revocations, and ends with resume', async () => {
    const admin = await onboard('late');
    const sync = (name: string) =>
      admin('POST', 'tenants/late/templates:sync', { template: managedTemplate(name) });
    await sync('shop');
    await admin('POST', 'tenants/late/tokens', { name: 'leaked', role: 'viewer' });
    const invited = (await admin('POST', 'tenants/late/invitations', { name: 'ann', role: 'viewer' })).body
      .url as string;
    expect((await staff('POST', 'tenants/late:suspend', { reason: 'unpaid' })).body.state).toBe('Suspended');

    const refused = [
      await sync('blog'),
      await admin('DELETE', 'tenants/late/clusters/shop'),
      await admin('POST', 'tenants/late/clusters/shop/kubeconfig', {}),
      await admin('POST', 'tenants/late/clusters/shop/talosconfig', {}),
      await admin('POST', 'tenants/late/tokens', { name: 'new', role: 'viewer' }),
      await admin('POST', 'tenants/late/tokens/leaked:rotate', {}),
      await staff('POST', 'tenants/late/tokens', {
        name: 'new',
        role: 'admin',
        recovery: 'they lost their laptop',
      }),
      await accept(invited),
    ];
    expect(refused.map(({ body }) => body.detail as string)).toEqual(
      refused.map(() => 'tenant late is suspended: unpaid'),
    );
    expect((await admin('GET', 'tenants/late/clusters/shop')).body.allowedActions).toEqual([]);
    expect((await admin('GET', 'tenants/late/clusters/shop/template')).status).toBe(200);
    expect((await admin('DELETE', 'tenants/late/tokens/leaked')).status).toBe(204);
    expect(
      (
        await staff('POST', 'tenants/late/support-sessions', {
          reason: 'etcd answers slowly',
          clusters: ['shop'],
        })
      ).status,
    ).toBe(201);
    const { items } = (await admin('GET', 'tenants/late/permissions')).body as {
      items: { resource: string; verb: string; refused: unknown }[];
    };
    expect(items).toHaveLength(ACCESS_MATRIX.length);
    expect(
      items
        .filter(({ resource, refused }) => resource === 'talos-api' && refused === null)
        .map(({ verb }) => verb),
    ).toEqual(['read']);

    expect((await staff('POST', 'tenants/late:resume')).body).toMatchObject({
      state: 'Active',
      suspension: null,
    });
    expect([(await sync('blog')).status, (await accept(invited)).status]).toEqual([202, 201]);
  });

  test("an operator terminates a suspended tenant's cluster, and no other", async () => {
    const admin = await onboard('unpaid');
    await admin('POST', 'tenants/unpaid/templates:sync', { template: managedTemplate('shop') });
    const terminate = (call: Call): Promise<Answered> =>
      call('POST', 'tenants/unpaid/clusters/shop:terminate', { reason: 'the contract ended' });
    expect((await terminate(staff)).body.code).toBe('TENANT_NOT_SUSPENDED');
    await staff('POST', 'tenants/unpaid:suspend', { reason: 'unpaid' });
    expect((await terminate(admin)).body.code).toBe('FORBIDDEN');

    const { body: operation } = await terminate(staff);
    expect(operation).toMatchObject({ kind: 'delete' });
    expect((await terminate(staff)).body.id).toBe(operation.id);
    expect((await staff('GET', `tenants/unpaid/operations/${operation.id}`)).status).toBe(200);
    expect((await admin('GET', 'tenants/unpaid/clusters/shop')).body.state).toBe('Deleting');
    expect(
      (await admin('GET', 'tenants/unpaid/audit?action=cluster.terminate&outcome=allowed')).body.items,
    ).toMatchObject([{ object: 'cluster/shop', detail: { reason: 'the contract ended' } }]);
    expect(
      (await staff('GET', 'tenants/platform/audit?object=tenant/unpaid/cluster/shop')).body.items,
    ).toContainEqual(
      expect.objectContaining({
        action: 'cluster.terminate',
        outcome: 'allowed',
        detail: expect.objectContaining({ reason: 'the contract ended' }),
      }),
    );
    expect((await admin('GET', 'tenants/unpaid/events')).text).toContain(
      'a platform operator requested the deletion of the cluster: the contract ended',
    );
  });

  test.each([
    { hold: 'protect', body: {}, code: 'CLUSTER_PROTECTED' },
    { hold: 'pause', body: { reason: 'mine' }, code: 'CLUSTER_PAUSED' },
  ])('after $hold, a termination is refused with $code unless it is forced', async ({ hold, body, code }) => {
    const admin = await onboard(hold);
    const cluster = `tenants/${hold}/clusters/shop`;
    await admin('POST', `tenants/${hold}/templates:sync`, { template: managedTemplate('shop') });
    await admin('POST', `${cluster}:${hold}`, body);
    await staff('POST', `tenants/${hold}:suspend`, { reason: 'unpaid' });
    expect((await staff('POST', `${cluster}:terminate`, { reason: 'unpaid' })).body.code).toBe(code);
    expect((await staff('POST', `${cluster}:terminate`, { reason: 'unpaid', force: true })).status).toBe(202);
    expect((await admin('GET', cluster)).body).toMatchObject({ state: 'Deleting', pause: null });
  });

  test('the platform tenant can be neither suspended nor deleted', async () => {
    const answers = [
      await staff('POST', 'tenants/platform:suspend', { reason: 'oops' }),
      await staff('DELETE', 'tenants/platform'),
    ];
    expect(answers.map(({ body }) => body.code as string)).toEqual([
      'TENANT_IS_PLATFORM',
      'TENANT_IS_PLATFORM',
    ]);
  });
});

describe('deletion', () => {
  test('needs a tenant without clusters, ends all access, and keeps the audit log, usage and name', async () => {
    const admin = await onboard('gone');
    await admin('POST', 'tenants/gone/templates:sync', { template: managedTemplate('shop') });
    await admin('POST', 'tenants/gone/providers', { name: 'rack' });
    await admin('POST', 'tenants/gone/providers/rack/join-tokens', {});
    const invited = (await admin('POST', 'tenants/gone/invitations', { name: 'ann', role: 'viewer' })).body
      .url as string;
    expect((await staff('DELETE', 'tenants/gone')).body.code).toBe('TENANT_HAS_CLUSTERS');
    const itsRows = `tenant_id = (SELECT id FROM tenants WHERE name = 'gone')`;
    await api.sql.query(`UPDATE clusters SET bootstrapped_at = now() WHERE ${itsRows}`);
    await recordUsage(api.app.get(SystemPrisma));
    await api.sql.query(`DELETE FROM clusters WHERE ${itsRows}`);

    expect((await staff('DELETE', 'tenants/gone')).status).toBe(204);
    expect([(await admin('GET', 'whoami')).status, (await accept(invited)).body.code]).toEqual([
      401,
      'INVITATION_INVALID',
    ]);
    expect(
      (await api.sql.query(`SELECT FROM provider_join_tokens WHERE revoked_at IS NULL AND ${itsRows}`))
        .rowCount,
    ).toBe(0);
    expect((await staff('POST', 'tenants/gone/tokens', { name: 'back', role: 'admin' })).body.code).toBe(
      'TENANT_DELETED',
    );
    expect((await staff('POST', 'tenants', { name: 'gone' })).body.code).toBe('TENANT_NAME_TAKEN');
    expect((await staff('GET', 'tenants')).text).not.toContain('"gone"');
    expect((await staff('GET', 'tenants?deleted=true')).body.items).toEqual([
      expect.objectContaining({ name: 'gone', state: 'Deleted' }),
    ]);
    expect((await staff('GET', 'tenants/gone/audit')).body.items[0].action).toBe('tenant.delete');
    expect((await staff('GET', 'tenants/gone/audit:verify')).body.intact).toBe(true);
    expect((await staff('GET', 'fleet/usage')).body.items).toEqual([
      expect.objectContaining({ tenant: 'gone', cluster: 'shop', deleted: true }),
    ]);
  });

  test('a deletion that races with the creation of a cluster leaves no cluster in a deleted tenant', async () => {
    const admin = await onboard('racing');
    const { rows } = await api.sql.query<{ id: string }>(`SELECT id FROM tenants WHERE name = 'racing'`);
    const lock = `hashtextextended('quota:${rows[0]?.id}', 0)`;
    const waiting = async (count: number): Promise<void> => {
      const text = `SELECT FROM pg_locks l JOIN pg_database d ON d.oid = l.database WHERE NOT granted AND datname = current_database()`;
      await eventually('the requests wait', async () => (await api.sql.query(text)).rowCount === count);
    };
    await api.sql.query(`SELECT pg_advisory_lock(${lock})`);
    const deleting = staff('DELETE', 'tenants/racing');
    await waiting(1);
    const creating = admin('POST', 'tenants/racing/clusters', { name: 'shop' });
    await waiting(2);
    await api.sql.query(`SELECT pg_advisory_unlock(${lock})`);
    expect([(await deleting).status, (await creating).body.code]).toEqual([204, 'TENANT_DELETED']);
  });
});

describe('the audit log', () => {
  test("tells a platform token from a tenant's token of the same name", async () => {
    const { body } = await staff('POST', 'tenants/platform/tokens', {
      name: 'admin',
      role: 'platform-admin',
    });
    const namesake = as(body.token as string);
    const created = await namesake('POST', 'tenants', { name: 'twins' });
    const admin = as((await accept(created.body.invitation.url as string)).body.token as string);
    await admin('POST', 'tenants/twins/providers', { name: 'rack' });
    await namesake('POST', 'tenants/twins:suspend', { reason: 'unpaid' });
    const actions = async (call: Call, tenant: string, actor: string): Promise<string[]> => {
      const { items } = (await call('GET', `tenants/${tenant}/audit?actor=${actor}`)).body;
      return (items as { action: string }[]).map(({ action }) => action).reverse();
    };
    const byStaff = ['tenant.create', 'invitation.create', 'tenant.suspend'];
    expect(await actions(admin, 'twins', 'platform:admin')).toEqual(byStaff);
    expect(await actions(admin, 'twins', 'token:admin')).toEqual(['invitation.accept', 'provider.create']);
    expect(await actions(staff, 'platform', 'token:admin')).toEqual(expect.arrayContaining(byStaff));
    expect((await admin('GET', 'tenants/twins/audit:verify')).body.intact).toBe(true);
  });
});

test("the verdict of a suspended tenant's paused cluster names the platform, and the suspension", async () => {
  const admin = await onboard('overdue');
  await admin('POST', 'tenants/overdue/templates:sync', { template: managedTemplate('shop') });
  const verdict = {
    status: 'unavailable',
    reason: 'QuorumLost',
    message: '',
    actor: 'tenant',
    next: 'Resume it.',
    action: 'resume',
  };
  await api.sql.query(
    `UPDATE clusters SET verdict = $1 WHERE tenant_id = (SELECT id FROM tenants WHERE name = 'overdue')`,
    [verdict],
  );
  const verdicts = async () => [
    (await admin('GET', 'tenants/overdue/clusters/shop')).body.verdict,
    (await admin('GET', 'tenants/overdue/clusters/shop/explain')).body.verdict,
    (await staff('GET', 'fleet/clusters?search=overdue')).body.items[0].verdict,
  ];
  expect(await verdicts()).toMatchObject(Array(3).fill(verdict));
  await staff('POST', 'tenants/overdue:suspend', { reason: 'unpaid' });
  const next = expect.stringMatching(/end the tenant's suspension first.*Resume it/);
  expect(await verdicts()).toMatchObject(Array(3).fill({ actor: 'platform', action: null, next }));
});

test("the portal guide's commands lead from a new customer to a bill, and past a revoked token", async () => {
  const guide = readFileSync(join(__dirname, '../../docs/how-to/portal.md'), 'utf8');
  const blocks = shellBlocks(guide);
  const QUORATE_URL = `http://127.0.0.1:${port}`;
  // No worker runs, so nothing is sent to the webhook.
  const variables = { QUORATE_URL, WEBHOOK_URL: QUORATE_URL, FROM: '2020-03-01', TO: '2020-04-01' };
  const shell = openShell({ ...variables, OPERATOR_TOKEN: operator });
  const next = (): Promise<string[]> => shell.run(blocks.shift() ?? 'false');
  try {
    expect([await next(), await next(), await next()]).toEqual([
      [],
      [expect.stringMatching(/^whsec_/)],
      ['Active'],
    ]);
    const user = as((await accept((await next()).join())).body.token);
    expect((await user('DELETE', 'tenants/initech/tokens/portal')).status).toBe(403);
    expect((await user('POST', 'tenants/initech/clusters', { name: 'big', size: 'm' })).body.code).toBe(
      'QUOTA_EXCEEDED',
    );
    expect(await next()).toEqual(['Pending']);

    // What the workers would do, in an earlier year.
    const { id } = (await user('GET', 'tenants/initech/clusters/shop')).body;
    await api.sql.query(`UPDATE clusters SET bootstrapped_at = now() WHERE id = $1`, [id]);
    await recordUsage(api.app.get(SystemPrisma));
    await api.sql.query(`UPDATE usage_periods SET started_at = '2020-01-01Z' WHERE cluster_id = $1`, [id]);
    await api.publish();
    await queueNotifications(new NotificationRepository(api.app.get(SystemPrisma)));
    expect((await staff('GET', 'tenants/platform/webhooks/portal/deliveries')).body.items).toMatchObject([
      {
        notification: {
          type: 'cluster.created',
          data: { tenant: 'initech', cluster: 'shop', clusterId: id },
        },
      },
    ]);

    expect([await next(), await next()]).toEqual([
      [expect.stringContaining('kubeconfig of shop')],
      ['10', 'Initech Ltd.'],
    ]);
    const quota = (await user('GET', 'tenants/initech/quota')).body;
    expect([quota.machines.limit, quota.sizeLimits]).toEqual([5, { xs: 2, m: 1, '*': 0 }]);
    const [, bill = ''] = /```csv\n(.*?)\n```/s.exec(guide) ?? [];
    expect(await next()).toEqual(bill.replaceAll('2026-', '2020-').split('\n'));
    expect((await user('GET', 'tenants/initech/usage?from=2020-03-01')).body.tenants).toEqual([
      { name: 'initech', displayName: 'Initech Ltd.', labels: { customer: 'C-1042', plan: 'business' } },
    ]);
    expect(await next()).toEqual(['Suspended', 'Active']);

    await shell.run(
      `call "$customer" PATCH tenants/initech/tokens/user-7 -d '{"role": "admin"}' | field role`,
    );
    expect((await user('DELETE', 'tenants/initech/tokens/portal')).status).toBe(204);
    expect([await next(), await next()]).toEqual([
      ['TOKEN_INVALID', 'true'],
      [expect.stringMatching(/^\d{4}-/)],
    ]);
    expect(blocks).toEqual([]);
  } finally {
    await shell.close();
  }
});
