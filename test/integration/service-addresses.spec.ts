/** Service addresses through the API. No worker runs, and the tests report the firewalls as an agent would. */
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import type { Client } from 'pg';
import { v7 } from 'uuid';
import { makePlatformArchive } from '../../src/app/backup-parts';
import { AuditLog } from '../../src/database/audit-log';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import type { Holding } from '../../src/domain/service-addresses/assignment';
import { PgPlatformRecords } from '../../src/infrastructure/prisma/platform-backups/export-platform-records';
import { AgentAddresses, type WantedFirewalls } from '../../src/modules/providers/agents/agent-addresses';
import { ServiceRangeRepository } from '../../src/modules/service-addresses/service-range.repository';
import { loadConfig } from '../../src/platform/config/config';
import { newId } from '../../src/platform/ids';
import { Lifecycle } from '../../src/platform/lifecycle/lifecycle';
import { JournalArchive } from '../../src/reconcile/backup/journal-archive';
import { JournalWriter } from '../../src/reconcile/backup/journal-writer';
import { PlatformBackupWorker } from '../../src/reconcile/backup/platform-backups';
import {
  createTestApi,
  managedTemplate,
  startApi,
  type Answered,
  type TestApi,
  type TestTenant,
} from '../support/api';
import { connectAdmin, createTestDatabase, type TestDatabase } from '../support/database';
import { platformAdmin } from '../support/platform-admin';
import { poll } from '../support/poll';
import { temporaryDirectory } from '../support/simulated-cloud';

const PROVIDER = 'secret-worker-fleet';
const SHAPE = {
  cpus: 2,
  memoryBytes: 2 ** 32,
  diskBytes: 2 ** 35,
  defaultQuota: 50,
  acceptSharedNetwork: true,
};
const ONE = '192.0.2.9';
const TWO = '192.0.2.10';
const NONE_FREE = 'SERVICE_ADDRESSES_UNAVAILABLE: the provider does not have 1 more free service address';

let api: TestApi;
/** The server and its database, which a restore replaces. */
let app: NestFastifyApplication;
let sql: Client;
let tokens: Record<TestTenant | 'platform', string>;
let agent: Agent;
const cleanups: (() => unknown)[] = [];

/** It does what the SDK does, with firewalls in memory. */
class Agent {
  firewalls: readonly Holding[] = [];
  revision = 0n;

  constructor(
    readonly providerId: string,
    public range = { first: ONE, last: TWO },
  ) {}

  report(held: readonly Holding[] | undefined, revision = this.revision): Promise<WantedFirewalls> {
    const ranges = new ServiceRangeRepository(app.get(SystemPrisma));
    const caller = {
      agentId: newId(),
      agentName: 'one',
      providerId: this.providerId,
      tenantId: api.tenantIds.platform,
      ofPlatform: true,
    };
    const addresses = new AgentAddresses(ranges, api.app.get(AuditLog), async () => ['192.0.2.1']);
    return addresses.sync({ agent: caller, callId: newId() }, this.range, { revision, held });
  }

  async round(): Promise<string | undefined> {
    const { revision, assigned } = await this.report(undefined);
    this.firewalls = assigned?.map(({ address, clusterId }) => ({ address, clusterId })) ?? this.firewalls;
    this.revision = revision;
    return (await this.report(this.firewalls)).warning;
  }
}

async function send(
  who: keyof typeof tokens,
  method: 'GET' | 'POST' | 'PUT' | 'DELETE',
  path: string,
  payload?: object,
): Promise<Pick<Answered, 'status' | 'body' | 'text'>> {
  const headers = { authorization: `Bearer ${tokens[who]}` };
  const { statusCode, body } = await app.inject({
    method,
    url: `/api/v1/${path}`,
    headers,
    ...(payload && { payload }),
  });
  return { status: statusCode, text: body, body: body.startsWith('{') ? JSON.parse(body) : undefined };
}

const pool = (name: string, className = 'small', size = 1): string =>
  `---\nkind: Workers\nname: ${name}\nmachineClass: { name: ${className}, size: ${size} }\n`;
const templateOf = (name: string, count: number | string, rest = pool('web')): string =>
  managedTemplate(name).replace('---', `features:\n  serviceAddresses: ${count}\n---`) + rest;
const outcome = ({ status, body }: Pick<Answered, 'status' | 'body'>): string =>
  status === 202
    ? 'accepted'
    : `${body.errors?.[0].code ?? body.code}: ${body.errors?.[0].reason ?? body.detail}`;
const sync = async (tenant: TestTenant, ...template: Parameters<typeof templateOf>): Promise<string> =>
  outcome(
    await send(tenant, 'POST', `tenants/${tenant}/templates:sync?accept=destroy,revert`, {
      template: templateOf(...template),
    }),
  );
const preview = async (...template: Parameters<typeof templateOf>) =>
  (await send('acme', 'POST', 'tenants/acme/templates:preview', { template: templateOf(...template) })).body;
const read = async (tenant: TestTenant, name: string) =>
  (await send(tenant, 'GET', `tenants/${tenant}/clusters/${name}/service-addresses`)).body;
const addressesOf = async (tenant: TestTenant, name: string): Promise<string[] | undefined> =>
  (await read(tenant, name)).items?.map(({ address }: Holding) => address);
const letRest = (hours: number): Promise<unknown> =>
  sql.query(`UPDATE service_addresses SET left_at = left_at - make_interval(hours => $1)`, [hours]);
/** As the reconciler does at the end of a teardown. */
const remove = (name: string): Promise<unknown> =>
  sql.query(`SET ROLE quorate_system; DELETE FROM machine_sets WHERE cluster_id IN (SELECT id FROM clusters WHERE name = '${name}');
             DELETE FROM clusters WHERE name = '${name}'; RESET ROLE`);

async function addProvider(name: string, className: string): Promise<string> {
  await send('platform', 'POST', 'tenants/platform/providers', { name });
  const { id } = (await sql.query('SELECT id FROM providers WHERE name = $1', [name])).rows[0];
  expect(
    (await send('platform', 'POST', 'offered-classes', { ...SHAPE, name: className, provider: name })).status,
  ).toBe(201);
  await sql.query(
    `INSERT INTO provider_agents (id, tenant_id, provider_id, name, software_version, supports_service_addresses)
     VALUES (gen_random_uuid(), $1, $2, 'one', '1', true)`,
    [api.tenantIds.platform, id],
  );
  return id;
}

let providerIds: [string, string];
beforeAll(async () => {
  api = await createTestApi();
  ({ app, sql } = api);
  tokens = {
    platform: await api.token('platform', 'platform-admin'),
    acme: await api.token('acme', 'admin'),
    globex: await api.token('globex', 'admin'),
  };
  providerIds = [await addProvider(PROVIDER, 'small'), await addProvider('secret-other-fleet', 'far')];
});
afterAll(() => api.close());
beforeEach(async () => {
  ({ app, sql } = api);
  await sql.query(`DELETE FROM machine_sets; DELETE FROM clusters; DELETE FROM service_addresses; DELETE FROM service_ranges;
                   DELETE FROM tenant_quotas; DELETE FROM etcd_backups; DELETE FROM machines`);
  agent = new Agent(providerIds[0]);
  await agent.round();
});
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) {
    await cleanup();
  }
});

test("an address is Pending until the agent has applied it, and MetalLB selects only its provider's pools", async () => {
  expect(await sync('acme', 'shop', 1, pool('edge', 'far') + pool('web') + pool('"1"'))).toBe('accepted');
  expect((await read('acme', 'shop')).items).toMatchObject([{ address: ONE, state: 'Pending' }]);
  await agent.round();
  const found = await read('acme', 'shop');
  expect(found).toMatchObject({ items: [{ address: ONE, state: 'Active' }], pools: ['web', '1'] });
  expect(found.metallb).toMatch(/- 192\.0\.2\.9\/32\n---[^]*values:\n +- "web"\n +- "1"\n$/);
  expect((await send('globex', 'GET', 'tenants/globex/clusters/shop/service-addresses')).status).toBe(404);
  expect(
    (await send('platform', 'GET', `tenants/platform/providers/${PROVIDER}`)).body.serviceAddresses,
  ).toEqual({
    first: ONE,
    last: TWO,
    assigned: 1,
    resting: 0,
    free: 1,
  });
});

test.each([
  [
    1,
    pool('edge', 'far'),
    'SERVICE_ADDRESSES_UNSUPPORTED: The provider of machine class far has no service addresses.',
  ],
  [
    1,
    '',
    'SERVICE_ADDRESSES_UNSUPPORTED: Service addresses need a pool of a machine class that the platform offers.',
  ],
  [3, pool('web'), 'QUOTA_EXCEEDED: the quota is 2 service addresses; 3 requested'],
  [
    ONE,
    pool('web'),
    `SERVICE_ADDRESS_COUNT: serviceAddresses must be a number from 0 to 1024, not "${ONE}".`,
  ],
])('%s addresses with the pools %j are refused: %s', async (count, pools, refusal) => {
  expect(await sync('acme', 'shop', count, pools)).toBe(refusal);
});

test('a quota that is written without service addresses keeps them, and a lower one releases none', async () => {
  await sync('acme', 'shop', 2);
  await send('platform', 'PUT', 'tenants/acme/quota', { serviceAddresses: 0 });
  const { body } = await send('platform', 'PUT', 'tenants/acme/quota', { clusters: 5 });
  expect(body.serviceAddresses).toEqual({ limit: 0, used: 2 });
  expect([await sync('acme', 'shop', 2, pool('other')), await sync('acme', 'shop', 1)]).toEqual([
    'accepted',
    'accepted',
  ]);
});

test('a token for one cluster scales and reads its addresses, and no other', async () => {
  await sync('acme', 'shop', 0);
  await sync('acme', 'blog', 1);
  const admin = tokens.acme;
  cleanups.push(() => (tokens.acme = admin));
  const scoped = { name: 'shop-only', role: 'operator', clusters: ['shop'] };
  tokens.acme = (await send('acme', 'POST', 'tenants/acme/tokens', scoped)).body.token;
  const scale = async (serviceAddresses: number): Promise<string> =>
    outcome(
      await send('acme', 'POST', 'tenants/acme/clusters/shop:scale?accept=destroy', { serviceAddresses }),
    );
  expect([await scale(2), await scale(1)]).toEqual([expect.stringMatching(/^QUOTA_EXCEEDED/), 'accepted']);
  expect([await addressesOf('acme', 'shop'), await addressesOf('acme', 'blog')]).toEqual([[TWO], undefined]);
  expect([await scale(0), await addressesOf('acme', 'shop')]).toEqual(['accepted', []]);
});

test('a preview names a released address, and warns of other pools and of none; the addresses stay', async () => {
  await sync('acme', 'shop', 2);
  const warningsOf = async (pools: string): Promise<string[]> =>
    (await preview('shop', 2, pools)).warnings
      .map(({ code }: { code: string }) => code)
      .filter((code: string) => /ADDRESS|METALLB/.test(code));
  expect((await preview('shop', 1)).consequences).toEqual([
    { what: `service address ${TWO} released; it can then go to another tenant`, destructive: true },
  ]);
  expect([
    await warningsOf(pool('web', 'small', 3)),
    await warningsOf(pool('next')),
    await warningsOf(pool('web', 'far')),
    await warningsOf(pool('web', 'small', 0)),
  ]).toEqual([
    [],
    ['METALLB_OBJECTS_CHANGE'],
    ['SERVICE_ADDRESSES_UNREACHABLE'],
    ['SERVICE_ADDRESSES_UNREACHABLE'],
  ]);
  await sync('acme', 'shop', 2, pool('web', 'far'));
  expect(await read('acme', 'shop')).toMatchObject({
    items: [{ address: ONE }, { address: TWO }],
    metallb: null,
  });
  const { template } = (await send('acme', 'GET', 'tenants/acme/clusters/shop/template')).body;
  expect(template).toContain('serviceAddresses: 2');
});

test('a released address rests from the report that it has left, and its own tenant need not wait', async () => {
  await sync('acme', 'shop', 2);
  await agent.round();
  await sync('acme', 'shop', 1);
  // A report from before the release, one of unread firewalls, and one that still has the address.
  await agent.report([]);
  const { revision } = await agent.report(undefined);
  await agent.report(undefined, revision);
  await agent.report(agent.firewalls, revision);
  await sql.query(`UPDATE service_addresses SET released_at = released_at - interval '1 year'`);
  await letRest(100);
  expect(await sync('globex', 'mail', 1)).toBe(NONE_FREE);
  await agent.round();
  await letRest(71);
  expect(await sync('globex', 'mail', 1)).toBe(NONE_FREE);
  expect((await preview('blog', 1)).token).toEqual(expect.any(String));
  await letRest(2);
  expect([await sync('globex', 'mail', 1), await addressesOf('globex', 'mail')]).toEqual(['accepted', [TWO]]);
});

test('an address that returns to a firewall after its release rests again', async () => {
  await sync('acme', 'shop', 2);
  await agent.round();
  const stale = agent.firewalls;
  await sync('acme', 'shop', 1);
  await agent.round();
  await letRest(100);
  await agent.report(stale);
  await agent.round();
  expect([agent.firewalls.length, await sync('globex', 'mail', 1)]).toEqual([1, NONE_FREE]);
});

test("a deleted cluster's address is in the usage, and goes to its tenant's next cluster unless that is its restore", async () => {
  await sync('acme', 'shop', 1);
  const { rows } = await sql.query(
    `INSERT INTO etcd_backups (id, tenant_id, cluster_id, cluster_name, taken_at, reason, snapshot_bytes, stored_bytes,
                               sha256, talos_version, kubernetes_version, verified_at)
     SELECT gen_random_uuid(), tenant_id, id, name, now(), 'schedule', 1, 1, '', '1.8.2', '1.31.1', now() FROM clusters RETURNING id, cluster_id`,
  );
  await remove('shop');
  await sql.query(
    `UPDATE service_addresses SET assigned_at = '2026-03-01T00:00Z', released_at = '2026-03-01T02:30Z'`,
  );
  await sync(
    'acme',
    'copy',
    1,
    `bootstrapSpec:\n  clusterUUID: ${rows[0].cluster_id}\n  snapshot: ${rows[0].id}\n${pool('web')}`,
  );
  await sync('acme', 'blog', 1);
  expect([await addressesOf('acme', 'copy'), await addressesOf('acme', 'blog')]).toEqual([[TWO], [ONE]]);
  const period = 'from=2026-03-01&to=2026-03-02';
  expect((await send('acme', 'GET', `tenants/acme/usage?${period}`)).body.serviceAddresses).toMatchObject([
    { cluster: 'shop', address: ONE, hours: 2.5, deleted: true },
  ]);
  expect((await send('globex', 'GET', `tenants/globex/usage?${period}`)).body.serviceAddresses).toEqual([]);
  expect((await send('platform', 'GET', `fleet/usage:export?${period}&of=totals`)).text).toContain(
    '\nacme,service-address,ipv4,2.5,',
  );
  expect((await send('platform', 'GET', `fleet/usage:export?${period}&of=service-addresses`)).text).toContain(
    `,${ONE},2.5,true,`,
  );
});

test('a deletion releases the address, which then leaves the firewalls', async () => {
  await sync('acme', 'shop', 1);
  await agent.round();
  await remove('shop');
  expect((await agent.report(undefined)).revision).toBeGreaterThan(agent.revision);
  await agent.round();
  expect([
    agent.firewalls,
    (await sql.query('SELECT FROM service_addresses WHERE left_at IS NOT NULL')).rowCount,
  ]).toEqual([[], 1]);
});

test.each([
  ['192.0.2.1', '192.0.2.2', 'contains 192.0.2.1, which Quorate has'],
  ['192.0.2.50', '192.0.2.60', 'contains 192.0.2.55, which a machine has'],
  ['192.0.2.5', '192.0.2.20', `overlaps that of provider ${PROVIDER}`],
  ['192.0.2.30', '192.0.2.29', 'must have 1 to 1024'],
])('the range %s-%s is refused: it %s', async (first, last, warning) => {
  await sql.query(
    `INSERT INTO machines (id, tenant_id, provider_id, provider_machine_ref, addresses, talos_endpoint, kubernetes_endpoint)
     VALUES (gen_random_uuid(), $1, $2, 'vm', '["192.0.2.55"]', '', '')`,
    [api.tenantIds.platform, providerIds[0]],
  );
  expect(await new Agent(providerIds[1], { first, last }).round()).toContain(warning);
  expect(await sync('acme', 'shop', 1, pool('edge', 'far'))).toMatch(/^SERVICE_ADDRESSES_UNSUPPORTED/);
});

test('a provider with an assigned address cannot be deleted', async () => {
  await sync('acme', 'shop', 1);
  const { body } = await send('platform', 'DELETE', `fleet/providers/${PROVIDER}`);
  expect(body.detail).toContain('1 service address');
});

describe('the last address', () => {
  beforeEach(async () => {
    agent.range = { first: ONE, last: ONE };
    await agent.report(undefined);
  });

  test('goes to one of six clusters of two tenants that ask at once', async () => {
    const asked = (['acme', 'globex'] as const).flatMap((tenant) =>
      ['a', 'b', 'c'].map((name) => sync(tenant, `shop-${name}`, 1)),
    );
    expect((await Promise.all(asked)).sort()).toEqual([...Array<string>(5).fill(NONE_FREE), 'accepted']);
    await agent.round();
    expect(agent.firewalls).toHaveLength(1);
  });

  test('goes to the waiting tenant if the server of the first dies before its commit', async () => {
    const blocker = await connectAdmin(api.database);
    cleanups.push(() => blocker.end());
    /** Waits for another sync that is blocked, and returns the ID of its database process. */
    const blockedSync = async (except = 0): Promise<number> => {
      // Only a sync holds an advisory lock here.
      const blocked = `SELECT pid FROM pg_stat_activity JOIN pg_locks USING (pid)
                       WHERE datname = current_database() AND locktype = 'advisory' AND granted AND pid <> $1
                         AND wait_event IN ('relation', 'transactionid', 'tuple')`;
      return poll('a sync waits', async () => (await sql.query(blocked, [except])).rows[0]?.pid, {
        withinMs: 60_000,
        everyMs: 20,
        retriesErrors: false,
      });
    };
    // A sync writes its audit row last.
    await blocker.query('BEGIN; LOCK audit_events IN EXCLUSIVE MODE');
    const first = sync('acme', 'shop', 1);
    const doomed = await blockedSync();
    const second = sync('globex', 'mail', 1);
    await blockedSync(doomed);
    // With a timeout, the function returns only when the process has ended.
    const ended = await sql.query('SELECT pg_terminate_backend($1, 60000) AS ended', [doomed]);
    expect(ended.rows).toEqual([{ ended: true }]);
    await blocker.query('COMMIT');
    expect([await first, await second]).toEqual([expect.not.stringMatching(/^accepted/), 'accepted']);
    expect([await sync('acme', 'shop', 1), await addressesOf('globex', 'mail')]).toEqual([NONE_FREE, [ONE]]);
  });

  /**
   * Takes a platform backup, and journals the changes that `later` makes. The function that it returns restores both without
   * any further change, and starts a server.
   */
  async function backUp(later?: () => Promise<unknown>): Promise<(...args: string[]) => Promise<void>> {
    const store = temporaryDirectory();
    cleanups.push(store.remove);
    const envOf = ({ appUrl, systemUrl, adminUrl }: TestDatabase): NodeJS.ProcessEnv => ({
      DATABASE_URL: appUrl,
      DATABASE_SYSTEM_URL: systemUrl,
      DATABASE_OWNER_URL: adminUrl,
      SECRETS_KEY: Buffer.alloc(32, 7).toString('base64'),
      BACKUP_DIR: store.dir,
    });
    const archive = makePlatformArchive(loadConfig(envOf(api.database)).values)!;
    const records = new PgPlatformRecords(api.database.systemUrl, app.get(SystemPrisma));
    const check = { isCurrent: async () => true, compare: async () => 0 };
    const backups = new PlatformBackupWorker({
      records,
      archive,
      check,
      now: () => new Date(),
      newId: () => v7(),
    });
    const writer = new JournalWriter(records, { backups, check, journal: new JournalArchive(archive) });
    await writer.flush();
    if (later !== undefined) {
      await later();
      await writer.flush();
    }
    return async (...args) => {
      const database = await createTestDatabase();
      cleanups.push(() => database.drop());
      expect((await platformAdmin(envOf(database), 'restore', ...args)).join()).not.toContain('failed');
      const restored = { app: await startApi(database, {}), sql: await connectAdmin(database) };
      ({ app, sql } = restored);
      cleanups.push(
        () => restored.sql.end(),
        () => restored.app.close(),
        () => restored.app.get(Lifecycle).stop(),
      );
    };
  }

  const askAtOnce = (): Promise<string[]> =>
    Promise.all([sync('acme', 'shop', 1), sync('globex', 'mail', 1)]);
  const holders = (): Promise<unknown[]> =>
    Promise.all([addressesOf('acme', 'shop'), addressesOf('globex', 'mail')]);

  test.each([
    ['has', true],
    ['has lost', false],
  ])(
    'stays with the winner if two tenants ask at once before and after a restore whose journal %s the first race',
    async (_, isJournaled) => {
      await sync('acme', 'shop', 0);
      await sync('globex', 'mail', 0);
      const restore = await backUp(isJournaled ? askAtOnce : undefined);
      const answers = await askAtOnce();
      await agent.round();
      const before = await holders();
      const { firewalls } = agent;
      expect(before.flat()).toEqual([ONE]);
      await restore();
      expect((await askAtOnce()).filter((answer) => answer === 'accepted')).toHaveLength(isJournaled ? 1 : 0);
      await agent.round();
      await agent.round();
      expect([await askAtOnce(), await holders(), agent.firewalls]).toEqual([answers, before, firewalls]);
    },
  );

  test('stays with its second cluster after a restore whose journal has its release and reuse in one record', async () => {
    await sync('acme', 'shop', 1);
    const restore = await backUp(async () => [await sync('acme', 'shop', 0), await sync('acme', 'blog', 1)]);
    await restore();
    expect([await addressesOf('acme', 'shop'), await addressesOf('acme', 'blog')]).toEqual([[], [ONE]]);
  });

  test('stays with its cluster after a restore from before its assignment', async () => {
    await sync('acme', 'shop', 0);
    const restore = await backUp();
    await sync('acme', 'shop', 1);
    await agent.round();
    const before = agent.firewalls;
    await restore();
    expect(await sync('globex', 'mail', 1)).toMatch(/^SERVICE_ADDRESSES_UNAVAILABLE: .*has yet to report/);
    // A report that was on its way during the restore counts for nothing.
    expect((await agent.report([])).assigned).toBeUndefined();
    await agent.round();
    await agent.round();
    expect([agent.firewalls, await sync('globex', 'mail', 1)]).toEqual([before, NONE_FREE]);
    await send('acme', 'POST', 'tenants/acme/clusters/shop:scale', { machines: { web: 2 } });
    expect((await read('acme', 'shop')).items).toMatchObject([{ address: ONE, state: 'Active' }]);
  });

  test('stays with its new tenant after a restore from before its release', async () => {
    await sync('acme', 'shop', 1);
    await sync('globex', 'mail', 0);
    await agent.round();
    const restore = await backUp();
    await sync('acme', 'shop', 0);
    await agent.round();
    await letRest(100);
    await sync('globex', 'mail', 1);
    await agent.round();
    const before = agent.firewalls;
    await restore();
    await agent.round();
    await agent.round();
    expect([agent.firewalls, await addressesOf('acme', 'shop'), await addressesOf('globex', 'mail')]).toEqual(
      [before, [], [ONE]],
    );
    const scaled = await send('acme', 'POST', 'tenants/acme/clusters/shop:scale', { machines: { web: 2 } });
    expect([outcome(scaled), await sync('acme', 'shop', 1)]).toEqual(['accepted', NONE_FREE]);
  });

  test('stays with a cluster that a restore has lost, and rests once its workers are gone', async () => {
    await sync('globex', 'mail', 0);
    const restore = await backUp();
    await sync('acme', 'shop', 1);
    await agent.round();
    await restore();
    await agent.round();
    await agent.round();
    await letRest(100);
    expect([agent.firewalls.length, await sync('globex', 'mail', 1)]).toEqual([1, NONE_FREE]);
    await agent.report([]);
    await agent.round();
    expect([agent.firewalls, await sync('globex', 'mail', 1)]).toEqual([[], NONE_FREE]);
    await letRest(100);
    expect(await sync('globex', 'mail', 1)).toBe('accepted');
  });

  test('rests after a restore without the journal, which may have lost both its assignment and its release', async () => {
    await sync('globex', 'mail', 0);
    await (
      await backUp()
    )('--skip-journal');
    await agent.round();
    expect(await sync('globex', 'mail', 1)).toBe(NONE_FREE);
    await sql.query(`UPDATE service_ranges SET rests_from = rests_from - interval '73 hours'`);
    expect(await sync('globex', 'mail', 1)).toBe('accepted');
  });

  test('stays with its cluster when the database loses the commit of its assignment', async () => {
    await sync('acme', 'shop', 1);
    await agent.round();
    await sql.query('DELETE FROM service_addresses; UPDATE service_ranges SET revision = revision - 1');
    await agent.round();
    expect([agent.firewalls.length, await addressesOf('acme', 'shop')]).toEqual([1, [ONE]]);
  });
});
