/** Each command that ends access overlaps with each write that could keep or extend that access, in both orders. */
import { Client } from 'pg';
import { createCertificateRequest } from '../../src/agent/sdk/agent-identity';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { CreateLogin, CreateLoginHandler } from '../../src/modules/identity/create-login.command';
import { AgentRegistration } from '../../src/modules/providers/agents/agent-registration';
import { ProviderAgentRepository } from '../../src/modules/providers/agents/provider-agent.repository';
import { ProviderCa } from '../../src/modules/providers/agents/provider-ca';
import { ProviderRepository } from '../../src/modules/providers/agents/provider.repository';
import { AuditLog } from '../../src/database/audit-log';
import { Outbox } from '../../src/database/outbox';
import { TenantUnitOfWork } from '../../src/database/tenant-unit-of-work';
import { newId } from '../../src/platform/ids';
import { managedTemplate, type Answered, type Sent, type TestApi } from '../support/api';
import { booted, createLinkFixture, newKey, type LinkFixture } from '../support/link-fixture';
import { eventually } from '../support/reconcile-fixture';

type Method = 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
type Caller = (method: Method, path: string, body?: object) => Promise<Answered>;

interface Race {
  readonly end: () => Promise<Answered>;
  /** Returns a check of whether the access that it gave or changed still works. It may throw if it is refused. */
  readonly write: () => Promise<() => Promise<boolean>>;
}

interface Tenant {
  readonly id: string;
  readonly name: string;
  readonly admin: Caller;
  readonly staff: Caller;
  readonly as: (token: string) => Caller;
}

let world: LinkFixture;
let api: TestApi;
let staffToken: string;
let directory: ProviderRepository;
let registration: AgentRegistration;
let blocker: Client;

beforeAll(async () => {
  world = await createLinkFixture();
  ({ api } = world);
  const { app } = api;
  staffToken = await api.token('platform', 'platform-admin');
  directory = new ProviderRepository(app.get(SystemPrisma));
  const ca = app.get(ProviderCa);
  const work = app.get(TenantUnitOfWork);
  const agents = new ProviderAgentRepository();
  registration = new AgentRegistration(directory, ca, work, agents, app.get(AuditLog), app.get(Outbox));
  blocker = new Client(api.database.adminUrl);
  await blocker.connect();
});
afterAll(async () => {
  await blocker.end();
  await world.close();
});

const accept = ({ url }: { url: string }): Promise<Answered> =>
  api.send('POST', 'invitations:accept', { body: { code: url.split('#invitation=')[1] } });
const has = async (rows: string, ...values: unknown[]): Promise<boolean> =>
  (await api.sql.query(`SELECT FROM ${rows}`, values)).rowCount !== 0;
const works = (token: unknown) => async (): Promise<boolean> =>
  typeof token === 'string' && (await api.send('GET', 'whoami', { token })).status === 200;
const tokenOf = async (answer: Promise<Answered>): ReturnType<Race['write']> =>
  works((await answer).body.token);

async function newTenant(): Promise<Tenant> {
  const name = `t-${newId().slice(-12)}`;
  const as: Tenant['as'] = (token) => (method, path, body) =>
    api.send(method, `tenants/${name}${path}`, { token, body });
  const created = await api.send('POST', 'tenants', { token: staffToken, body: { name } });
  const admin = as((await accept(created.body.invitation)).body.token);
  const { rows } = await api.sql.query<{ id: string }>('SELECT id FROM tenants WHERE name = $1', [name]);
  return { id: rows[0]?.id ?? '', name, admin, staff: as(staffToken), as };
}

const newToken = async ({ admin }: Tenant): Promise<string> =>
  (await admin('POST', '/tokens', { name: 'leaked', role: 'admin' })).body.token;

/** Starts `second` while `first` has made its changes and waits to write its audit entry. */
async function overlap(first: () => Promise<unknown>, second: () => Promise<unknown>): Promise<void> {
  const started: Promise<unknown>[] = [];
  let waiting = 0;
  await blocker.query('BEGIN; LOCK TABLE audit_heads');
  try {
    for (const start of [first, second]) {
      waiting += 1;
      started.push(start().finally(() => (waiting -= 1)));
      await eventually('the request waits for a lock, or has ended', async () => {
        const blocked = await api.sql.query(
          `SELECT FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'`,
        );
        return blocked.rowCount === waiting;
      });
    }
  } finally {
    await blocker.query('COMMIT');
  }
  await Promise.all(started);
}

/** Whether the written access works once the command that ends access has been acknowledged. */
async function survives({ end, write }: Race, first: 'end' | 'write'): Promise<boolean> {
  let check = (): Promise<boolean> => Promise.resolve(false);
  let status = 0;
  const ending = async (): Promise<void> => {
    ({ status } = await end());
  };
  const writing = async (): Promise<void> => {
    check = await write().catch(() => check);
  };
  await (first === 'end' ? overlap(ending, writing) : overlap(writing, ending));
  expect([200, 204]).toContain(status);
  return check();
}

const TOKEN_ENDS: Record<string, (tenant: Tenant) => Promise<Answered>> = {
  'revoking a token': ({ admin }) => admin('DELETE', '/tokens/leaked'),
  'removing its holder': ({ admin }) => admin('POST', '/access:revoke', { person: 'leaked' }),
  'reissuing a token': ({ admin }) => admin('POST', '/tokens/leaked:reissue', { role: 'admin' }),
  'rotating a token': ({ admin }) => admin('POST', '/tokens/leaked:rotate', { keepFormerSeconds: 0 }),
};
const TOKEN_WRITES: Record<string, (caller: Caller) => ReturnType<Race['write']>> = {
  reissue: (caller) => tokenOf(caller('POST', '/tokens/leaked:reissue', { role: 'admin' })),
  rotation: (caller) => tokenOf(caller('POST', '/tokens/leaked:rotate', { keepFormerSeconds: 600 })),
};
const NEW_ACCESS: Record<string, (caller: Caller) => Promise<Answered>> = {
  token: (caller) => caller('POST', '/tokens', { name: 'spare', role: 'admin' }),
  invitation: (caller) => caller('POST', '/invitations', { name: 'spare', role: 'admin' }),
  'provider join token': (caller) => caller('POST', '/providers/rack/join-tokens', {}),
  'machine join token': (caller) => caller('POST', '/machine-join-tokens', {}),
  'support consent': (caller) => caller('PUT', '/support-consent', {}),
};
const granted = async (answer: Promise<Answered>): ReturnType<Race['write']> => {
  const { status } = await answer;
  return () => Promise.resolve(status < 300);
};

async function withAgent(tenant: Tenant): Promise<{ tokenId: string; register: Race['write'] }> {
  await tenant.admin('POST', '/providers', { name: 'rack' });
  const { id, token: joinToken } = (await tenant.admin('POST', '/providers/rack/join-tokens', {})).body;
  const { certificateRequestPem } = await createCertificateRequest('agent');
  const terms = { joinToken, certificateRequestPem, softwareVersion: '1', contractVersions: [] };
  const register: Race['write'] = async () => {
    const agent = await registration.register({ ...terms, agentName: 'one', callId: newId() });
    return async () => (await directory.findAgent(agent.providerId, agent.agentId)) !== undefined;
  };
  return { tokenId: id, register };
}

async function withMachine(tenant: Tenant): Promise<{ tokenId: string; id: string; join: Race['write'] }> {
  const { id: tokenId, token } = (await tenant.admin('POST', '/machine-join-tokens', {})).body;
  const machine = booted(token);
  const join: Race['write'] = async () => {
    await world.provision({ ...machine, nodePublicKey: newKey() });
    return () => has('machine_links WHERE machine_id = $1', machine.nodeUuid);
  };
  return { tokenId, id: machine.nodeUuid, join };
}

async function withMember({ id: tenantId }: Tenant): Promise<{ binding: string; logIn: Race['write'] }> {
  const binding = newId();
  await api.sql.query(
    `INSERT INTO role_bindings (id, tenant_id, issuer, "group", role, created_by, created_at) VALUES ($1, $2, 'corp', 'ops', 'admin', 'test', now())`,
    [binding, tenantId],
  );
  const logIn: Race['write'] = async () => {
    const grant = {
      id: newId(),
      tenantId,
      groups: [],
      bindingIds: [binding],
      subject: 'corp:ann',
      expiresAt: Infinity,
    };
    return works((await api.app.get(CreateLoginHandler).execute(new CreateLogin(grant, newId()))).token);
  };
  return { binding, logIn };
}

const SUPPORT = { reason: 'etcd of shop answers slowly', clusters: ['shop'] };
/** Support needs the tenant's consent for a cluster that is not managed. */
async function withConsent({ id, admin }: Tenant): Promise<void> {
  await admin('POST', '/templates:sync', { template: managedTemplate('shop') });
  await api.sql.query('UPDATE clusters SET managed = false WHERE tenant_id = $1', [id]);
  await admin('PUT', '/support-consent', {});
}

async function withElevation(tenant: Tenant): Promise<{ session: string; elevate: Race['write'] }> {
  await withConsent(tenant);
  const { id, token } = (await tenant.staff('POST', '/support-sessions', SUPPORT)).body;
  const elevate: Race['write'] = async () => {
    await tenant.staff('POST', `/support-sessions/${String(id)}:elevate`, SUPPORT);
    return works(token);
  };
  return { session: id, elevate };
}

type Case = readonly [end: string, write: string, prepare: (tenant: Tenant) => Promise<Race>];

const suspend = ({ staff }: Tenant): Promise<Answered> => staff('POST', ':suspend', { reason: 'unpaid' });
const deleting = (tenant: Tenant, write: Race['write']): Race => ({
  end: () => tenant.staff('DELETE', ''),
  write,
});

/** The command ends the written access too, whichever comes first. */
const ALWAYS: readonly Case[] = [
  ...Object.entries(TOKEN_ENDS).flatMap(([ending, end]) =>
    Object.entries(TOKEN_WRITES).map(([writing, write]): Case => [
      ending,
      `a ${writing} by its holder`,
      async (tenant) => {
        const holder = tenant.as(await newToken(tenant));
        return { end: () => end(tenant), write: () => write(holder) };
      },
    ]),
  ),
  ...Object.entries(TOKEN_WRITES).map(([writing, write]): Case => [
    'revoking a token',
    `a ${writing} by another admin`,
    async (tenant) => {
      await newToken(tenant);
      return { end: () => tenant.admin('DELETE', '/tokens/leaked'), write: () => write(tenant.admin) };
    },
  ]),
  [
    'revoking a token',
    'a sign-in with it',
    async (tenant) => {
      const token = await newToken(tenant);
      const write: Race['write'] = async () => {
        const cookie = (await api.send('POST', 'session', { body: { token } })).headers['set-cookie'] ?? '';
        return async () => (await api.send('GET', 'whoami', { headers: { cookie } })).status === 200;
      };
      return { end: () => tenant.admin('DELETE', '/tokens/leaked'), write };
    },
  ],
  [
    'removing a member',
    'a login',
    async (tenant) => {
      const { binding, logIn } = await withMember(tenant);
      return { end: () => tenant.admin('DELETE', `/role-bindings/${binding}`), write: logIn };
    },
  ],
  [
    'revoking an agent of a suspended tenant',
    'its registration',
    async (tenant) => {
      const { register } = await withAgent(tenant);
      await register();
      await suspend(tenant);
      return { end: () => tenant.admin('DELETE', '/providers/rack/agents/one'), write: register };
    },
  ],
  [
    'ending a support session',
    'its elevation',
    async (tenant) => {
      const { session, elevate } = await withElevation(tenant);
      return { end: () => tenant.admin('DELETE', `/support-sessions/${session}`), write: elevate };
    },
  ],
  [
    'withdrawing consent',
    'an elevation',
    async (tenant) => ({
      end: () => tenant.admin('DELETE', '/support-consent'),
      write: (await withElevation(tenant)).elevate,
    }),
  ],
  [
    'withdrawing consent',
    'a new support session',
    async (tenant) => {
      await withConsent(tenant);
      const write: Race['write'] = () => tokenOf(tenant.staff('POST', '/support-sessions', SUPPORT));
      return { end: () => tenant.admin('DELETE', '/support-consent'), write };
    },
  ],
  ['deleting a tenant', 'a login', async (tenant) => deleting(tenant, (await withMember(tenant)).logIn)],
  [
    'deleting a tenant',
    'a registration',
    async (tenant) => deleting(tenant, (await withAgent(tenant)).register),
  ],
  [
    'deleting a tenant',
    "a machine's join",
    async (tenant) => deleting(tenant, (await withMachine(tenant)).join),
  ],
  [
    'deleting a tenant',
    'a new machine join token',
    async (tenant) =>
      deleting(tenant, async () => {
        await tenant.admin('POST', '/machine-join-tokens', {});
        return () => has('machine_join_tokens WHERE tenant_id = $1 AND revoked_at IS NULL', tenant.id);
      }),
  ],
];

/** Access that was given before the command stays, and is listed when the command returns. */
const FROM_THEN_ON: readonly Case[] = [
  ...Object.entries(TOKEN_ENDS).flatMap(([ending, end]) =>
    Object.entries(NEW_ACCESS).map(([kind, create]): Case => [
      ending,
      `a new ${kind} by its holder`,
      async (tenant) => {
        await tenant.admin('POST', '/providers', { name: 'rack' });
        const holder = tenant.as(await newToken(tenant));
        return { end: () => end(tenant), write: () => granted(create(holder)) };
      },
    ]),
  ),
  [
    "revoking an operator's token",
    'a recovery token that it creates in a tenant',
    async ({ name, as }) => {
      const own = { token: staffToken, body: { name, role: 'platform-admin' } };
      const holder = as((await api.send('POST', 'tenants/platform/tokens', own)).body.token);
      const body = { name: 'spare', role: 'admin', recovery: 'the admin has left the company' };
      return {
        end: () => api.send('DELETE', `tenants/platform/tokens/${name}`, { token: staffToken }),
        write: () => granted(holder('POST', '/tokens', body)),
      };
    },
  ],
  [
    'signing out',
    'a new token by that session',
    async (tenant) => {
      const opened = await api.send('POST', 'session', { body: { token: await newToken(tenant) } });
      const headers = { cookie: opened.headers['set-cookie'] ?? '', 'x-quorate-csrf': opened.body.csrfToken };
      return {
        end: () => api.send('DELETE', 'session', { headers }),
        write: () =>
          granted(
            api.send('POST', `tenants/${tenant.name}/tokens`, {
              headers,
              body: { name: 'spare', role: 'admin' },
            }),
          ),
      };
    },
  ],
  [
    'revoking a provider join token',
    'a registration',
    async (tenant) => {
      const { tokenId, register } = await withAgent(tenant);
      return { end: () => tenant.admin('DELETE', `/providers/rack/join-tokens/${tokenId}`), write: register };
    },
  ],
  [
    'revoking a machine join token',
    'a join',
    async (tenant) => {
      const { tokenId, join } = await withMachine(tenant);
      return { end: () => tenant.admin('DELETE', `/machine-join-tokens/${tokenId}`), write: join };
    },
  ],
  [
    'suspending a tenant',
    'a login',
    async (tenant) => ({ end: () => suspend(tenant), write: (await withMember(tenant)).logIn }),
  ],
  [
    'suspending a tenant',
    'a first registration',
    async (tenant) => ({ end: () => suspend(tenant), write: (await withAgent(tenant)).register }),
  ],
];

test.each(ALWAYS)('%s holds against %s, in either order', async (_end, _write, prepare) => {
  const control = await prepare(await newTenant());
  expect(await (await control.write())()).toBe(true);
  expect(await survives(await prepare(await newTenant()), 'end')).toBe(false);
  expect(await survives(await prepare(await newTenant()), 'write')).toBe(false);
});

test.each(FROM_THEN_ON)('%s refuses %s that has not been written yet', async (_end, _write, prepare) => {
  expect(await survives(await prepare(await newTenant()), 'end')).toBe(false);
  expect(await survives(await prepare(await newTenant()), 'write')).toBe(true);
});

test('removing a machine that is joining again leaves it no link', async () => {
  const tenant = await newTenant();
  const { id, join } = await withMachine(tenant);
  await join();
  // A machine may join again only once its tunnel counts as down.
  world.clock.aheadMs += 3_600_000;
  let removal: Answered | undefined;
  await overlap(join, async () => (removal = await tenant.admin('DELETE', `/machines/${id}`)));
  expect([removal?.status, await has('machine_links WHERE machine_id = $1', id)]).toEqual([204, false]);
});

test('a revocation that overlaps a reissue is audited', async () => {
  const tenant = await newTenant();
  await newToken(tenant);
  await overlap(
    () => tenant.admin('POST', '/tokens/leaked:reissue', { role: 'admin' }),
    () => tenant.admin('DELETE', '/tokens/leaked'),
  );
  expect(await has(`audit_events WHERE tenant_id = $1 AND action = 'token.revoke'`, tenant.id)).toBe(true);
});

test('revoking an invitation refuses its acceptance, and is itself refused once that is under way', async () => {
  const { admin } = await newTenant();
  const race = async (name: string): Promise<Race> => {
    const { body } = await admin('POST', '/invitations', { name, role: 'admin' });
    return {
      end: () => admin('DELETE', `/invitations/${String(body.id)}`),
      write: () => tokenOf(accept(body)),
    };
  };
  expect(await survives(await race('late'), 'end')).toBe(false);
  const { end, write } = await race('early');
  let code: unknown;
  await overlap(write, async () => ({ code } = (await end()).body));
  expect(code).toBe('INVITATION_ACCEPTED');
});

describe('a demotion', () => {
  const VIEWER = { role: 'viewer' };
  const roleOf = async (sent: Sent): Promise<string> => {
    const { body } = await api.send('GET', 'whoami', sent);
    return body.role ?? body.code;
  };
  const outcomeOf = ({ status, body }: Answered): string => (status === 200 ? 'changed' : body.code);

  test('of a token keeps its secret, and ends its browser session', async () => {
    const tenant = await newTenant();
    const token = await newToken(tenant);
    const cookie = (await api.send('POST', 'session', { body: { token } })).headers['set-cookie'] ?? '';
    await tenant.admin('PATCH', '/tokens/leaked', { role: 'admin' });
    expect(await roleOf({ headers: { cookie } })).toBe('admin');
    await tenant.admin('PATCH', '/tokens/leaked', VIEWER);
    expect([await roleOf({ token }), await roleOf({ headers: { cookie } })]).toEqual([
      'viewer',
      'BROWSER_SESSION_ENDED',
    ]);
  });

  test('of a token keeps its clusters, which no admin can be limited to', async () => {
    const { admin } = await newTenant();
    await admin('POST', '/templates:sync', { template: managedTemplate('shop') });
    await admin('POST', '/tokens', { name: 'ci', role: 'operator', clusters: ['shop'] });
    expect((await admin('PATCH', '/tokens/ci', VIEWER)).body).toMatchObject({
      ...VIEWER,
      clusters: ['shop'],
    });
    expect((await admin('PATCH', '/tokens/ci', { role: 'admin' })).body.code).toBe('TOKEN_ROLE_INVALID');
    expect((await admin('PATCH', '/tokens/ci', { role: 'platform-admin', clusters: null })).body.code).toBe(
      'TOKEN_ROLE_INVALID',
    );
    expect((await admin('PATCH', '/tokens/ci', { role: 'admin', clusters: null })).body.clusters).toBeNull();
  });

  test('of a token is not undone by a request that its holder has already sent', async () => {
    const tenant = await newTenant();
    const token = await newToken(tenant);
    await overlap(
      () => tenant.admin('PATCH', '/tokens/leaked', VIEWER),
      () => tenant.as(token)('PATCH', '/tokens/leaked', { role: 'admin' }),
    );
    expect(await roleOf({ token })).toBe('viewer');
  });

  test('of a member applies to a login that is being written', async () => {
    const tenant = await newTenant();
    const { binding, logIn } = await withMember(tenant);
    const end = (): Promise<Answered> => tenant.admin('PATCH', `/role-bindings/${binding}`, VIEWER);
    expect(await survives({ end, write: logIn }, 'write')).toBe(true);
    const logins = await api.sql.query('SELECT role FROM api_tokens WHERE $1 = ANY (binding_ids)', [binding]);
    expect(logins.rows).toEqual([VIEWER]);
  });

  test('of the last admin is refused, although an expired, a revoked and a recovery token have the role', async () => {
    const { id, admin, staff } = await newTenant();
    await admin('POST', '/tokens', { name: 'expired', role: 'admin' });
    await api.sql.query(
      `UPDATE api_tokens SET expires_at = '2020-01-01Z' WHERE tenant_id = $1 AND name = 'expired'`,
      [id],
    );
    await admin('POST', '/tokens', { name: 'revoked', role: 'admin' });
    await admin('DELETE', '/tokens/revoked');
    await staff('POST', '/tokens', {
      name: 'found',
      role: 'admin',
      recovery: 'the admin has left the company',
    });
    expect(outcomeOf(await admin('PATCH', '/tokens/admin', VIEWER))).toBe('LAST_ADMIN');
    expect(outcomeOf(await admin('POST', '/tokens/admin:reissue', VIEWER))).toBe('LAST_ADMIN');
    expect((await admin('GET', '/tokens/admin')).body.role).toBe('admin');
  });

  test("of the platform's last admin is refused", async () => {
    const { name } = (await api.send('GET', 'whoami', { token: staffToken })).body;
    const body = { role: 'platform-support' };
    expect(
      outcomeOf(await api.send('PATCH', `tenants/platform/tokens/${name}`, { token: staffToken, body })),
    ).toBe('LAST_ADMIN');
  });

  test.each(['token', 'member'])(
    'of the last two admins at once, the %s first, leaves the other',
    async (first) => {
      const tenant = await newTenant();
      const { binding } = await withMember(tenant);
      const grant = {
        id: newId(),
        tenantId: tenant.id,
        groups: [],
        bindingIds: [binding],
        subject: 'corp:ann',
        expiresAt: Infinity,
      };
      const member = tenant.as(
        (await api.app.get(CreateLoginHandler).execute(new CreateLogin(grant, newId()))).token,
      );
      const outcomes: Record<string, string> = {};
      const token = async (): Promise<void> => {
        outcomes['token'] = outcomeOf(await tenant.admin('PATCH', '/tokens/admin', VIEWER));
      };
      const group = async (): Promise<void> => {
        outcomes['member'] = outcomeOf(await member('PATCH', `/role-bindings/${binding}`, VIEWER));
      };
      await (first === 'token' ? overlap(token, group) : overlap(group, token));
      expect(outcomes).toEqual({ token: 'LAST_ADMIN', member: 'LAST_ADMIN', [first]: 'changed' });
    },
  );
});
