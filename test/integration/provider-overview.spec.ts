/** What operators see of the platform's providers: state, capacity, clusters, previews, reports and alerts. */
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import type { DomainCapacity } from '../../src/domain/capacity/capacity-report';
import { routeEvent } from '../../src/domain/notifications/route-event';
import { GIB, MINUTE_MS } from '../../src/domain/shared/units';
import { CapacityRepository } from '../../src/modules/capacity/capacity.repository';
import { ProviderAlertRepository } from '../../src/modules/capacity/provider-alert.repository';
import { ProviderMonitor } from '../../src/modules/capacity/provider-monitor';
import { FleetUpgradeRunner } from '../../src/modules/fleet-upgrades/run-fleet-upgrades';
import { SizeRepository } from '../../src/modules/sizes/size.repository';
import {
  createTestApi,
  HIDDEN_PROVIDER as SOURCE,
  managedTemplate,
  type Answered,
  type TestApi,
} from '../support/api';
import { aHost } from '../support/capacity';
import { writeReports } from '../support/write-reports';

const BACKUP_AT = '2026-06-01T12:00:00Z';
const OUTAGE = { since: BACKUP_AT, probes: 9, confirmed: true };
const LOSS = { to: 'rack-two', reason: 'fire', confirm: SOURCE, machinesAreOff: true };

let api: TestApi;
let operator: string;
let admin: string;

const asOperator = (method: 'GET' | 'POST' | 'PUT', path: string, body?: object): Promise<Answered> =>
  api.send(method, path, { token: operator, body });
const get = async (path: string): Promise<Answered['body']> => (await asOperator('GET', path)).body;
const preview = (query: string, name = SOURCE): Promise<Answered['body']> =>
  get(`fleet/providers/${name}/preview?${query}`);
const outcomesOf = ({
  clusters,
}: {
  clusters: { name: string; outcome: string; message: string }[];
}): string[] => clusters.map(({ name, outcome, message }) => `${name} ${outcome}: ${message}`);

/** Two control planes of one machine on SOURCE: `dead` on pve1 does not answer, and `alive` on pve2 serves. */
beforeAll(async () => {
  api = await createTestApi();
  operator = await api.token('platform', 'platform-admin');
  admin = await api.token('acme', 'admin');
  for (const name of ['dead', 'alive']) {
    await api.send('POST', 'tenants/acme/templates:sync', {
      token: admin,
      body: { template: managedTemplate(name) },
    });
  }
  await api.sql.query(`
    INSERT INTO machine_request_sets (id, tenant_id, cluster_id, machine_set_id, provider_id, name, replicas, shape)
    SELECT s.id, p.tenant_id, s.cluster_id, s.id, p.id, s.name, 1, '{}' FROM machine_sets s, providers p;
    INSERT INTO machine_requests (id, tenant_id, cluster_id, request_set_id, provider_id, name, spec, phase, machine_id)
    SELECT id, tenant_id, cluster_id, id, provider_id, id, '{"shape": {"cpus": 1, "memoryBytes": ${2 * GIB}, "diskBytes": ${10 * GIB}}}',
           'Provisioned', id FROM machine_request_sets;
    INSERT INTO machines (id, tenant_id, provider_id, request_id, provider_machine_ref, talos_endpoint, kubernetes_endpoint,
                          cluster_id, machine_set_id, hostname, failure_domain, config_hash, config_applied_at)
    SELECT r.id, r.tenant_id, provider_id, r.id, r.id, 'a:1', 'a:2', c.id, r.id, c.name,
           CASE c.name WHEN 'dead' THEN 'pve1' ELSE 'pve2' END, 'hash', now()
    FROM machine_requests r JOIN clusters c ON c.id = r.cluster_id;
    INSERT INTO etcd_backups (id, tenant_id, cluster_id, cluster_name, taken_at, reason, snapshot_bytes, stored_bytes,
                              sha256, talos_version, kubernetes_version, verified_at)
    SELECT id, tenant_id, id, name, '${BACKUP_AT}', 'schedule', 1, 1, '', '1.8.2', '1.31.1', now() FROM clusters`);
  await asOperator('POST', 'tenants/platform/providers', { name: 'rack-two' });
  await api.sql.query(`
    INSERT INTO provider_agents (id, tenant_id, provider_id, name, software_version) SELECT id, tenant_id, id, 'agent', '1' FROM providers`);
});
afterAll(() => api.close());

beforeEach(async () => {
  await api.sql.query(`
    DELETE FROM fleet_upgrade_clusters; DELETE FROM fleet_upgrades; DELETE FROM events; DELETE FROM operations;
    DELETE FROM machines WHERE request_id IS NULL;
    UPDATE providers SET loss = NULL, alerts = NULL, closed_domains = NULL, last_heartbeat_at = now();
    UPDATE provider_agents SET capacity = NULL, last_heartbeat_at = NULL, supports_closed_domains = false;
    UPDATE machines SET facts_at = now(), facts = CASE hostname WHEN 'dead' THEN '{"contact": "unreachable"}'
      ELSE '{"contact": "configured", "kubernetesReady": true}' END::jsonb;
    UPDATE machines SET history = '${JSON.stringify({ outages: { kubernetes: OUTAGE, etcd: OUTAGE } })}' WHERE hostname = 'dead';
    UPDATE clusters SET bootstrapped_at = now(), observed_generation = generation, move = NULL, restore = NULL,
      state = CASE name WHEN 'dead' THEN 'Degraded' ELSE 'Ready' END,
      verdict = jsonb_build_object('status', CASE name WHEN 'dead' THEN 'unavailable' ELSE 'available' END,
                                   'reason', 'Serving', 'message', '', 'actor', 'nobody', 'next', ''),
      backup = jsonb_build_object('failures', 0, 'newest', jsonb_build_object('id', id, 'takenAt', '${BACKUP_AT}'))`);
  await writeReports(api);
  await place('dead', SOURCE);
  await place('alive', SOURCE);
  await asOperator('PUT', 'fleet/provider-aliases/default', { provider: 'rack-two' });
});

async function place(cluster: string, provider: string): Promise<void> {
  for (const table of ['machine_request_sets', 'machine_requests', 'machines']) {
    await api.sql.query(
      `UPDATE ${table} SET provider_id = (SELECT id FROM providers WHERE name = $2) WHERE cluster_id = (SELECT id FROM clusters WHERE name = $1)`,
      [cluster, provider],
    );
  }
}

const report = (provider: string, domains: DomainCapacity[], at = new Date()): Promise<unknown> =>
  api.sql.query(
    'UPDATE provider_agents SET capacity = $2 WHERE id = (SELECT id FROM providers WHERE name = $1)',
    [provider, { reportedAt: at.toISOString(), domains }],
  );

describe('capacity', () => {
  test('without reports, shows what Quorate has placed, and no provider is full', async () => {
    expect(await get('fleet/capacity')).toMatchObject({
      sizes: expect.arrayContaining([{ name: 'xs', fits: null }]),
      unreported: ['rack-two'],
      providers: [
        { name: 'rack-two', warnings: [] },
        {
          name: SOURCE,
          memory: null,
          placed: { machines: 2, cpus: 2, memoryBytes: 4 * GIB },
          failureDomains: [{ name: 'pve1', placed: { machines: 1 } }, { name: 'pve2' }],
          warnings: [],
        },
      ],
    });
  });

  test('counts the hosts that two providers with aliases share once', async () => {
    await asOperator('PUT', 'fleet/provider-aliases/second', { provider: SOURCE });
    const hosts = [aHost('pve1', 8), aHost('pve2', 5)];
    await Promise.all([report(SOURCE, hosts), report('rack-two', hosts)]);
    const capacity = await get('fleet/capacity');
    await asOperator('PUT', 'fleet/provider-aliases/second', { provider: 'rack-two' });
    expect(capacity).toMatchObject({
      sizes: [6, 3, 1, 0, 0].map((fits) => ({ fits })),
      memory: { total: 128 * GIB, available: 13 * GIB },
      providers: [{ sharesWith: [SOURCE] }, { sharesWith: ['rack-two'] }],
    });
  });

  test('the room of a target named constructor is counted like any other', async () => {
    await report('rack-two', [aHost('', 3)]);
    await api.sql.query(`UPDATE providers SET name = 'constructor' WHERE name = 'rack-two'`);
    const { room } = await preview('action=drain&to=constructor');
    await api.sql.query(`UPDATE providers SET name = 'rack-two' WHERE name = 'constructor'`);
    expect(room).toEqual({ fits: false, message: 'constructor has room for only 1 of 2 control planes' });
  });

  test('a full target is named by the previews, and refuses no drain, move or loss', async () => {
    await report('rack-two', [aHost('', 3)]);
    const room = { fits: false, message: 'rack-two has room for only 1 of 2 control planes' };
    expect((await preview('action=drain&to=rack-two')).room).toEqual(room);
    expect(await preview('action=declare-lost&to=rack-two')).toMatchObject({ room, refusal: null });
    await report('rack-two', [aHost('', 0)]);
    const body = { to: 'rack-two', reason: 'old' };
    expect([
      (await asOperator('POST', 'tenants/acme/clusters/alive:move', body)).status,
      (await asOperator('POST', `fleet/providers/${SOURCE}:drain`, body)).status,
      (await asOperator('POST', `fleet/providers/${SOURCE}:declare-lost`, LOSS)).status,
    ]).toEqual([200, 201, 201]);
  });
});

test.each([
  [`provider=${SOURCE}`, ['alive', 'dead']],
  ['provider=rack-two', []],
  ['failureDomain=pve1', ['dead']],
  [`provider=${SOURCE}&failureDomain=pve2`, ['alive']],
  ['provider=rack-two&failureDomain=pve2', []],
])("the fleet's clusters with %s are %j", async (filter, names) => {
  const placements = [{ provider: SOURCE, role: 'control-plane', machines: 1 }];
  expect((await get(`fleet/clusters?order=name&${filter}`)).items).toMatchObject(
    names.map((name) => ({ name, placements })),
  );
});

test('a provider with a healthy agent is Draining, then Lost, and is no target meanwhile', async () => {
  const read = (): Promise<unknown> => get(`tenants/platform/providers/${SOURCE}`);
  expect(await read()).toMatchObject({ state: 'Healthy', takesControlPlanes: true, rollout: null });
  await asOperator('POST', `fleet/providers/${SOURCE}:drain`, { to: 'rack-two', reason: 'old' });
  expect(await read()).toMatchObject({ state: 'Draining', health: 'Healthy', takesControlPlanes: false });
  const { body } = await asOperator('POST', `fleet/providers/${SOURCE}:declare-lost`, LOSS);
  expect((await get('tenants/platform/providers')).items[1]).toMatchObject({
    state: 'Lost',
    health: 'Healthy',
    takesControlPlanes: false,
    rollout: { id: body.id, to: 'rack-two' },
  });
  expect([
    (await get('fleet/upgrades?of=providers')).items.length,
    (await get('fleet/upgrades?of=upgrades')).items,
  ]).toEqual([2, []]);
  await asOperator('POST', `fleet/providers/${SOURCE}:withdraw-loss`);
  expect(await read()).toMatchObject({ state: 'Healthy', rollout: null });
});

describe('previews', () => {
  test('a drain says that a degraded cluster waits', async () => {
    expect(outcomesOf(await preview('action=drain&to=rack-two'))).toEqual([
      'acme/dead wait: not moved yet: a drain moves only Ready clusters, and this one is Degraded',
      'acme/alive move: moves to rack-two while it serves',
    ]);
  });

  test.each(['drain', 'declare-lost'])('%s names a clash of subnets', async (action) => {
    await api.sql.query(`
      INSERT INTO machines (id, tenant_id, provider_id, provider_machine_ref, talos_endpoint, kubernetes_endpoint, addresses)
      SELECT id, tenant_id, id, 'vm', 'a:1', 'a:2', '["10.100.0.5"]' FROM providers WHERE name = 'rack-two'`);
    const clash = expect.stringMatching(
      /skip: .*the Service subnet 10\.96\.0\.0\/12 contains the address of a machine of rack-two/,
    );
    expect(outcomesOf(await preview(`action=${action}&to=rack-two`))).toEqual([clash, clash]);
  });

  test('a loss says that a cluster without a backup is not restored, and that the agent is silent', async () => {
    await api.sql.query(`UPDATE clusters SET backup = NULL WHERE name = 'dead';
      UPDATE providers SET last_heartbeat_at = now() - interval '1 hour' WHERE name = '${SOURCE}'`);
    const found = await preview('action=declare-lost&to=rack-two');
    expect(found).toMatchObject({ health: 'Offline', summary: expect.stringContaining('does not answer') });
    expect(outcomesOf(found)[0]).toBe('acme/dead skip: not restored: the cluster has no verified backup');
  });

  test('a loss does not promise to restore a cluster whose API is down while its etcd may work', async () => {
    await api.sql.query(`UPDATE machines SET history = history #- '{outages,etcd}'`);
    expect((await preview('action=declare-lost&to=rack-two')).clusters).toContainEqual(
      expect.objectContaining({ name: 'acme/dead', verdict: 'unavailable', outcome: 'restore-if-down' }),
    );
  });

  test('an alias lists the clusters that stay, and a drain and a deletion say why they would be refused', async () => {
    await asOperator('PUT', 'fleet/provider-aliases/default', { provider: SOURCE });
    await report('rack-two', [aHost('', 4)]);
    expect(await preview('action=alias&alias=default', 'rack-two')).toMatchObject({
      room: { fits: true, message: 'rack-two has room for 2 xs or 1 s or 0 m or 0 l or 0 xl' },
      clusters: [{ outcome: 'stay' }, { outcome: 'stay' }],
    });
    for (const query of ['action=drain&to=rack-two', 'action=delete']) {
      expect((await preview(query)).refusal).toMatchObject({
        code: 'PROVIDER_IN_USE',
        message: expect.stringContaining('the alias default'),
      });
    }
  });

  test('a drain without a target is an invalid request that names the field', async () => {
    expect(await preview('action=drain')).toMatchObject({
      code: 'REQUEST_INVALID',
      errors: [{ path: '/query/to' }],
    });
  });
});

describe('a loss with one dead and one serving cluster', () => {
  const runJob = (minutes = 0): Promise<void> =>
    api.app.get(FleetUpgradeRunner).poll(new Date(Date.now() + minutes * MINUTE_MS));
  const lostWrites = { from: '2026-06-01T12:00:00.000Z', until: '2026-06-01T12:13:00.000Z' };
  const restored = {
    name: 'acme/dead',
    label: 'Restored',
    lostWrites,
    message: `restored; writes from ${BACKUP_AT} until 2026-06-01T12:13:00Z are lost`,
  };

  /** Declares the loss, and ends the restore that it has begun as the reconciler would. */
  async function restoreTheDead(): Promise<string> {
    const { body } = await asOperator('POST', `fleet/providers/${SOURCE}:declare-lost`, LOSS);
    await runJob();
    expect(outcomesOf(await preview('action=withdraw-loss'))).toEqual([
      'acme/dead restore: its restore at rack-two goes on',
      `acme/alive stay: stays at ${SOURCE}, and is no longer restored`,
    ]);
    await api.sql.query(
      `UPDATE clusters SET restore = NULL, verdict = NULL, backup = backup || $1 WHERE restore IS NOT NULL`,
      [{ lastRestore: { ...lostWrites, endedAt: new Date() } }],
    );
    await place('dead', 'rack-two');
    return body.id;
  }
  const reportOf = async (id: string): Promise<unknown> =>
    ((await get(`fleet/upgrades/${id}/clusters`)).items as { name: string }[]).sort((a, b) =>
      b.name.localeCompare(a.name),
    );

  test('the preview has both verdicts and backups, and says that the agent answers', async () => {
    const found = await preview('action=declare-lost&to=rack-two');
    const newestBackupAt = '2026-06-01T12:00:00.000Z';
    expect(found).toMatchObject({
      summary:
        '1 of 2 clusters will be restored at rack-two. So will 1 more, if confirmed to be down within 15 minutes.',
      warnings: [expect.stringContaining('still answers'), expect.stringContaining('1 cluster still serves')],
      clusters: [
        { name: 'acme/dead', verdict: 'unavailable', newestBackupAt, outcome: 'restore' },
        { name: 'acme/alive', verdict: 'available', newestBackupAt, outcome: 'restore-if-down', details: '' },
      ],
    });
  });

  test('the report has the lost period of one, and says that the other, which moved away, needed no restore', async () => {
    // An earlier restore is not this loss's.
    await api.sql.query(`UPDATE clusters SET backup = backup || $1`, [
      { lastRestore: { ...lostWrites, endedAt: BACKUP_AT } },
    ]);
    const id = await restoreTheDead();
    await place('alive', 'rack-two');
    await runJob(1);
    expect(await reportOf(id)).toMatchObject([
      restored,
      { state: 'Done', label: 'No restore needed', lostWrites: null },
    ]);
    expect(await notifications()).toEqual([
      `fleet_upgrade.finished | The recovery of a lost site finished | recovery ${id} of lost provider ${SOURCE} at provider rack-two: 1 of 2 clusters restored, 1 needed no restore`,
    ]);
  });

  test('the labels are the same if every message is reworded', async () => {
    const id = await restoreTheDead();
    await runJob(16);
    await api.sql.query(`UPDATE fleet_upgrade_clusters SET message = 'other words'`);
    expect(await reportOf(id)).toMatchObject([
      { label: 'Restored', cause: 'Restored' },
      { label: 'Not restored', cause: 'NotRestored' },
    ]);
  });

  test('a restore that its tenant has cancelled is not requested again', async () => {
    const { body } = await asOperator('POST', `fleet/providers/${SOURCE}:declare-lost`, LOSS);
    await runJob();
    const cancel = { token: admin, body: { reason: 'an older backup is better' } };
    expect((await api.send('POST', 'tenants/acme/clusters/dead:cancel-restore', cancel)).status).toBe(200);
    await runJob(1);
    expect((await api.sql.query('SELECT FROM clusters WHERE restore IS NOT NULL')).rows).toEqual([]);
    expect(await reportOf(body.id)).toMatchObject([
      { label: 'Not restored', message: 'not restored: its restore was cancelled' },
      {},
    ]);
  });

  test('the report says that the cluster which kept serving was not restored', async () => {
    const id = await restoreTheDead();
    await runJob(16);
    expect(await reportOf(id)).toMatchObject([
      restored,
      {
        label: 'Not restored',
        lostWrites: null,
        message: expect.stringContaining('not confirmed to be down'),
      },
    ]);
  });
});

/** What a webhook of the platform would get for the platform's own events. */
async function notifications(): Promise<string[]> {
  const { rows } = await api.sql.query<{
    tenantId: string;
    reason: string;
    message: string;
    topic: string;
    at: Date;
  }>(
    `SELECT e.tenant_id AS "tenantId", reason, message, topic, first_at AS at FROM events e JOIN outbox o ON o.object_id = e.id
     WHERE e.tenant_id = $1 ORDER BY o.id`,
    [api.tenantIds.platform],
  );
  const webhook = {
    id: 'hook',
    tenantId: api.tenantIds.platform,
    inPlatform: true,
    events: [],
    createdAt: new Date(0),
  };
  return rows
    .flatMap((row) =>
      routeEvent(
        {
          ...row,
          tenant: 'platform',
          tenantKind: 'platform',
          cluster: null,
          clusterId: null,
          outboxSeq: '1',
          isDeleting: false,
          earlierReasons: [],
        },
        [webhook],
      ),
    )
    .map(({ notification: { type, data } }) => [type, data.summary, data.detail].join(' | '));
}

test('two workers tell operators once that a provider is offline, lacks capacity and has recovered', async () => {
  const prisma = api.app.get(SystemPrisma);
  const monitor = new ProviderMonitor(
    new CapacityRepository(prisma),
    new SizeRepository(prisma),
    new ProviderAlertRepository(prisma),
  );
  const start = Date.now();
  const poll = async (minute: number, isSilent: boolean, freeGib: number): Promise<void> => {
    const now = new Date(start + minute * MINUTE_MS);
    await api.sql.query(`UPDATE providers SET last_heartbeat_at = $1 WHERE NOT ($2 AND name = 'rack-two')`, [
      now,
      isSilent,
    ]);
    await report(SOURCE, [aHost('pve1', 8), aHost('pve2', freeGib)], now);
    await Promise.all([monitor.poll(now), monitor.poll(now)]);
  };
  await poll(1, true, 1);
  await poll(3, true, 1);
  await poll(4, true, 1);
  await poll(5, false, 8);
  expect(await notifications()).toEqual([
    expect.stringMatching(
      /^provider.offline \| A provider is offline \| provider rack-two has sent no heartbeat since /,
    ),
    `provider.lacks_capacity | A provider lacks capacity | provider ${SOURCE} lacks capacity. If pve1 fails, the other hosts have no room for 1 of its 1 machine.`,
    'provider.recovered | A provider is online again | provider rack-two sends heartbeats again',
    `provider.recovered | A provider has enough capacity again | provider ${SOURCE} has enough capacity again`,
  ]);
});

describe('closing a failure domain', () => {
  const PVE2 = { failureDomain: 'pve2', providers: [SOURCE, 'rack-two'] };
  const close = (target: object = {}, query = ''): Promise<Answered> =>
    asOperator('POST', `fleet/failure-domains:close${query}`, { ...PVE2, reason: 'new kernel', ...target });
  const reopen = (): Promise<Answered> => asOperator('POST', 'fleet/failure-domains:reopen', PVE2);
  const closedOnes = async (): Promise<unknown[]> =>
    (await api.sql.query(`SELECT name FROM providers WHERE closed_domains <> '[]' ORDER BY name`)).rows;
  const runOlderAgent = (): Promise<unknown> =>
    api.sql.query(`UPDATE provider_agents SET supports_closed_domains = false
                   WHERE id = (SELECT id FROM providers WHERE name = 'rack-two')`);
  const audited = async (): Promise<string[]> =>
    (await get('tenants/platform/audit?pageSize=100'))['items']
      .map(({ action }: { action: string }) => action)
      .filter((action: string) => /^provider\.(close|reopen)$/.test(action));

  beforeEach(async () => {
    const hosts = [aHost('pve1', 8), aHost('pve2', 5)];
    await Promise.all([report(SOURCE, hosts), report('rack-two', hosts)]);
    await api.sql.query(
      'UPDATE provider_agents SET supports_closed_domains = true, last_heartbeat_at = now()',
    );
  });

  test('takes its room away until it is reopened, and repeating either changes nothing', async () => {
    const fits = async (): Promise<number> => (await get('fleet/capacity'))['sizes'][0].fits;
    expect([await fits(), (await close()).status, await fits()]).toEqual([6, 200, 4]);
    await close({ reason: 'again' });
    expect((await get('fleet/capacity'))['providers'][0].failureDomains).toMatchObject([
      { name: 'pve1', problem: null, closure: null },
      {
        name: 'pve2',
        problem: 'is closed',
        onlyClosed: true,
        closure: { reason: 'new kernel' },
        memory: { total: 64 * GIB, available: 0 },
      },
    ]);
    expect([(await reopen()).status, (await reopen()).status, await fits()]).toEqual([204, 204, 6]);
    expect((await audited()).sort()).toEqual(
      ['close', 'close', 'reopen', 'reopen'].map((verb) => `provider.${verb}`),
    );
  });

  test("a dry run changes nothing, and counts the host's machines of a provider that it does not name", async () => {
    expect((await close({ providers: ['rack-two'] }, '?dryRun=true')).body).toMatchObject({
      summary: expect.stringContaining('would stop 1 machine, take the API from 1 cluster'),
      warnings: expect.arrayContaining([`The provider ${SOURCE} also places machines on this host.`]),
      clusters: [{ cluster: 'acme/alive', role: 'control-plane', machines: 1, isOutage: true }],
    });
    expect(await closedOnes()).toEqual([]);
  });

  test.each([
    [{ failureDomain: 'pve9' }, 'FAILURE_DOMAIN_NOT_FOUND', 'it has pve1, pve2'],
    [{ providers: [SOURCE, 'nowhere'] }, 'PROVIDER_NOT_FOUND', 'nowhere'],
  ])('%j is refused with %s, and closes nothing', async (target, code, detail) => {
    expect((await close(target)).body).toMatchObject({ code, detail: expect.stringContaining(detail) });
    expect(await closedOnes()).toEqual([]);
  });

  test('is refused for all providers, also in a dry run, if one has an older agent', async () => {
    await runOlderAgent();
    const codes = [await close(), await close({}, '?dryRun=true')].map(({ body }) => body['code']);
    expect(codes).toEqual(['CLOSED_DOMAINS_UNSUPPORTED', 'CLOSED_DOMAINS_UNSUPPORTED']);
    expect(await closedOnes()).toEqual([]);
  });

  test('an older agent that starts afterwards is named, and does not prevent the reopening', async () => {
    await close();
    await runOlderAgent();
    expect((await get('fleet/capacity'))['providers'][0].notes).toEqual([
      expect.stringMatching(/still place machines in closed failure domains; upgrade them: agent/),
    ]);
    await reopen();
    expect(await closedOnes()).toEqual([]);
  });
});
