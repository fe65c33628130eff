/** Each kind of rollout, through the API and the job: what it does to a cluster, and what operators and tenants read. */
import { Logger } from '@nestjs/common';
import { CommandBus } from '@nestjs/cqrs';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { operatorPatch } from '../../src/domain/platform-config/operator-patch';
import { DomainError, ERROR_KINDS } from '../../src/domain/shared/errors';
import { formatTime } from '../../src/domain/shared/format-time';
import { StoredPlatformConfigs } from '../../src/infrastructure/prisma/secrets/stored-platform-configs';
import { ConfigUpgrades } from '../../src/modules/fleet-upgrades/config-upgrades';
import { FleetUpgradeRunner } from '../../src/modules/fleet-upgrades/run-fleet-upgrades';
import { PatchUpgrades } from '../../src/modules/maintenance/patch-upgrades';
import { SecretRepository } from '../../src/reconcile/ports/secret.repository';
import { createTestApi, HIDDEN_PROVIDER, managedTemplate, type Answered, type TestApi } from '../support/api';
import { writeReports } from '../support/write-reports';

type Kind = 'versions' | 'patch' | 'config' | 'drain' | 'lostSite';
const REASON = 'the first rack is old';
const HOUR_MS = 3_600_000;

let api: TestApi;
let operator: string;
let admin: string;
let spec: object;
let backupId: string;
let now: Date;

const asOperator = (method: 'GET' | 'POST' | 'PUT', path: string, body?: object): Promise<Answered> =>
  api.send(method, path, { token: operator, body });
const rowsOf = async (text: string): Promise<Answered['body'][]> => (await api.sql.query(text)).rows;

/** One cluster that every kind applies to: it follows Talos 1.8, has a backup, and is at a provider without an alias. */
beforeAll(async () => {
  api = await createTestApi({ PATCH_UPGRADE_NOTICE_SECONDS: '0', PATCH_UPGRADE_SOAK_SECONDS: '60' });
  operator = await api.token('platform', 'platform-admin');
  admin = await api.token('acme', 'admin');
  const template = managedTemplate('shop').replace('size: xs', 'size: m');
  await api.send('POST', 'tenants/acme/templates:sync', { token: admin, body: { template } });
  await api.sql.query(`
    INSERT INTO machine_request_sets (id, tenant_id, cluster_id, machine_set_id, provider_id, name, replicas, shape)
    SELECT gen_random_uuid(), p.tenant_id, s.cluster_id, s.id, p.id, s.name, 3, '{}' FROM machine_sets s, providers p;
    INSERT INTO etcd_backups (id, tenant_id, cluster_id, cluster_name, taken_at, reason, snapshot_bytes, stored_bytes,
                              sha256, talos_version, kubernetes_version, verified_at)
    SELECT gen_random_uuid(), tenant_id, id, name, '2026-06-01T12:00:00Z', 'schedule', 1, 1, '', '1.8.2', '1.31.1', now()
    FROM clusters;
    UPDATE clusters SET backup = (
      SELECT jsonb_build_object('failures', 0, 'newest', jsonb_build_object('id', id, 'takenAt', taken_at)) FROM etcd_backups)`);
  await asOperator('POST', 'tenants/platform/providers', { name: 'rack-two' });
  await asOperator('PUT', 'fleet/provider-aliases/default', { provider: 'rack-two' });
  await asOperator('PUT', 'version-policies/tenants/acme', { talosVersions: ['1.8.2', '1.8.3'] });
  spec = { ...(await rowsOf('SELECT spec FROM clusters'))[0].spec, follows: ['talosVersion'] };
  backupId = (await rowsOf('SELECT id FROM etcd_backups'))[0].id;
});
afterAll(() => api.close());

const placeAt = (provider: string): Promise<unknown> =>
  api.sql.query('UPDATE machine_request_sets SET provider_id = (SELECT id FROM providers WHERE name = $1)', [
    provider,
  ]);

async function reset(): Promise<void> {
  now = new Date();
  await api.sql.query(`
    DELETE FROM fleet_upgrade_clusters; DELETE FROM fleet_upgrades; DELETE FROM events; DELETE FROM operations;
    UPDATE providers SET loss = NULL`);
  await placeAt(HIDDEN_PROVIDER);
  await api.sql.query(
    `UPDATE clusters SET spec = $1, state = 'Ready', conditions = '[]', bootstrapped_at = now(), maintenance = '{}',
       observed_generation = generation, settled_changes = requested_changes, move = NULL, restore = NULL, pause = NULL,
       platform_config_id = NULL, observed_platform_config_id = NULL`,
    [spec],
  );
}
beforeEach(reset);
afterEach(() => jest.restoreAllMocks());

async function declareConfig(mark: string, startedAt: Date): Promise<void> {
  const patch = operatorPatch(`machine: {env: {MARK: ${mark}}}`);
  const secrets = api.app.get(SecretRepository);
  await new StoredPlatformConfigs(api.app.get(SystemPrisma), secrets, patch, startedAt).declare();
}

/** `terms` are further fields of an operator's request. */
const START: Readonly<Record<Kind, (terms?: object) => Promise<unknown>>> = {
  versions: (terms) =>
    asOperator('POST', 'fleet/upgrades', { talosVersion: '1.8.3', reason: REASON, ...terms }),
  patch: () => api.app.get(PatchUpgrades).plan(now),
  config: async () => {
    await declareConfig('old', new Date(now.getTime() - 1));
    await declareConfig('new', now);
    await api.app.get(ConfigUpgrades).plan(now);
  },
  drain: (terms) =>
    asOperator('POST', `fleet/providers/${HIDDEN_PROVIDER}:drain`, {
      to: 'rack-two',
      reason: REASON,
      ...terms,
    }),
  lostSite: () =>
    asOperator('POST', `fleet/providers/${HIDDEN_PROVIDER}:declare-lost`, {
      to: 'rack-two',
      reason: REASON,
      confirm: HIDDEN_PROVIDER,
      machinesAreOff: true,
    }),
};

async function runJob(seconds = 20): Promise<void> {
  now = new Date(now.getTime() + seconds * 1000);
  await writeReports(api);
  await api.app.get(FleetUpgradeRunner).poll(now);
}

const rollout = async (): Promise<Answered['body']> =>
  (await asOperator('GET', 'fleet/upgrades')).body.items[0];

/** The cluster's state and message in the rollout. */
async function member(): Promise<string> {
  const { body } = await asOperator('GET', `fleet/upgrades/${(await rollout()).id}/clusters`);
  return [body.items[0].state, body.items[0].message].filter(Boolean).join(': ');
}

async function tenantEvents(): Promise<string[]> {
  const { body } = await api.send('GET', 'tenants/acme/events', { token: admin });
  return (body.items as { reason: string; message: string }[])
    .map(({ reason, message }) => `${reason}: ${message}`)
    .sort();
}

async function cluster(): Promise<object> {
  const [row] = await rowsOf(`
    SELECT spec ->> 'talosVersion' AS talos, platform_config_id IS NOT NULL AS "hasNewConfig", move, restore,
           requested_changes > settled_changes AS "ignoresWindow", maintenance ? 'patchedAt' AS "isPatched",
           maintenance #>> '{override,reason}' AS "overrideReason"
    FROM clusters`);
  return row;
}
const UNCHANGED = {
  talos: '1.8.2',
  hasNewConfig: false,
  move: null,
  restore: null,
  ignoresWindow: false,
  isPatched: false,
  overrideReason: null,
};

/** Gives the cluster a daily window, and returns when it opens. */
async function closeWindow(): Promise<string> {
  const opensAt = new Date((Math.floor(now.getTime() / HOUR_MS) + 6) * HOUR_MS);
  const window = {
    days: ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'],
    start: opensAt.toISOString().slice(11, 16),
    timeZone: 'UTC',
    durationSeconds: 7200,
    excludedDates: [],
  };
  await api.sql.query(`UPDATE clusters SET spec = spec || $1`, [{ maintenanceWindow: window }]);
  return formatTime(opensAt);
}

const BY_OPERATOR = {
  talosVersion: null,
  kubernetesVersion: null,
  tenants: [],
  stages: ['1', '10%'],
  soakSeconds: 3600,
  atOnce: 5,
  stopAfter: 1,
  reason: REASON,
  by: expect.stringContaining('platform-admin'),
  automatic: false,
  platformConfig: false,
  drain: null,
  overridesWindow: false,
  state: 'Running',
  message: '',
  endedAt: null,
  clusters: [{ state: 'Waiting', label: 'Waiting', count: 1 }],
};
const AUTOMATIC = { ...BY_OPERATOR, soakSeconds: 60, atOnce: 20, by: 'automatic', automatic: true };
const PROVIDERS = { from: HIDDEN_PROVIDER, to: 'rack-two' };

test.each<[Kind, Record<string, unknown>]>([
  ['versions', { ...BY_OPERATOR, talosVersion: '1.8.3' }],
  ['patch', { ...AUTOMATIC, talosVersion: '1.8.3', reason: 'a new patch release' }],
  ['config', { ...AUTOMATIC, platformConfig: true, reason: "a change of the platform's machine config" }],
  ['drain', { ...BY_OPERATOR, drain: PROVIDERS }],
  [
    'lostSite',
    {
      ...BY_OPERATOR,
      drain: { ...PROVIDERS, isLost: true },
      stages: [],
      soakSeconds: 0,
      atOnce: 1000,
      stopAfter: 1000,
      overridesWindow: true,
    },
  ],
])('a new %s rollout is listed with its fields', async (kind, fields) => {
  await START[kind]();
  expect(await rollout()).toEqual(expect.objectContaining(fields));
});

test.each<[Kind, object, string]>([
  ['versions', { talosVersion: '1.8.3', patchOnly: true }, 'another fleet upgrade is in progress'],
  ['drain', PROVIDERS, `provider ${HIDDEN_PROVIDER} is already being drained`],
])('the start of a %s rollout is audited, and a second one is refused', async (kind, target, detail) => {
  await START[kind]({ overridesWindow: true });
  const { id } = await rollout();
  expect(
    await rowsOf(`SELECT action, detail FROM audit_events WHERE object = 'fleet-upgrade/${id}'`),
  ).toEqual([
    {
      action: 'fleet-upgrade.start',
      detail: {
        reason: REASON,
        talosVersion: null,
        kubernetesVersion: null,
        clusters: 1,
        overridesWindow: true,
        ...target,
      },
    },
  ]);
  expect(await START[kind]()).toMatchObject({ body: { code: 'FLEET_UPGRADE_OPEN', detail } });
});

test.each<[Kind, string[]]>([
  ['versions', ['FLEET_UPGRADE_OPEN']],
  ['patch', []],
  ['drain', []],
])(
  'while a %s rollout is open, the dry run of an upgrade succeeds with the warnings %j',
  async (kind, codes) => {
    await START[kind]();
    const request = { talosVersion: '1.8.3', reason: REASON };
    expect(await asOperator('POST', 'fleet/upgrades?dryRun=true', request)).toMatchObject({
      status: 200,
      body: { warnings: codes.map((code) => ({ code })) },
    });
  },
);

const UPGRADE_PLANNED = 'UpgradePlanned: the platform will upgrade the cluster to Talos 1.8.3';
const MOVE_PLANNED =
  "UpgradePlanned: planned maintenance: the platform will replace the control plane's machines one at a time,";
const MOVE_REQUESTED =
  "OperatorAction: a platform operator planned maintenance: the control plane's machines are replaced one at a time,";
const LOSS = 'the infrastructure of the control plane is lost';
const aMove = (overridesWindow: boolean): object =>
  expect.objectContaining({ to: 'rack-two', state: 'waiting', reason: REASON, overridesWindow });

test.each<[Kind, () => object, string[]]>([
  ['versions', () => ({ talos: '1.8.3' }), [`${UPGRADE_PLANNED} when its turn comes`]],
  ['patch', () => ({ talos: '1.8.3', isPatched: true }), [`${UPGRADE_PLANNED} when its turn comes`]],
  ['config', () => ({ hasNewConfig: true }), []],
  [
    'drain',
    () => ({ move: aMove(false) }),
    [`${MOVE_REQUESTED} in its maintenance window, if it has one`, `${MOVE_PLANNED} when its turn comes`],
  ],
  [
    'lostSite',
    () => ({ restore: expect.objectContaining({ backupId, reason: LOSS, onlyIfDown: true }) }),
    [
      `OperatorRestore: a platform operator requested a restore that loses the changes since 2026-06-01T12:00:00Z: ${LOSS}`,
    ],
  ],
])('a %s rollout makes only its own change, and tells the tenant its words', async (kind, change, events) => {
  await START[kind]();
  await runJob();
  expect(await member()).toBe('Upgrading');
  expect(await cluster()).toEqual({ ...UNCHANGED, ...change() });
  expect(await tenantEvents()).toEqual(events);
});

test.each<[Kind, string, boolean[]]>([
  ['versions', UPGRADE_PLANNED, [false]],
  ['patch', UPGRADE_PLANNED, [true]],
  ['drain', MOVE_PLANNED, []],
])('a %s rollout waits for a closed window, and announces it once', async (kind, planned, automatic) => {
  const opensAt = await closeWindow();
  await START[kind]();
  await runJob();
  await runJob();
  expect(await member()).toBe(`Waiting: not before ${opensAt}`);
  expect(await cluster()).toEqual(UNCHANGED);
  expect(await tenantEvents()).toEqual([`${planned} at ${opensAt} at the earliest`]);
  expect(await rowsOf('SELECT count FROM events')).toEqual([{ count: 1 }]);
  const { body } = await api.send('GET', 'tenants/acme/clusters/shop/maintenance', { token: admin });
  expect(body.planned).toMatchObject(
    automatic.map((isAutomatic) => ({
      talosVersion: '1.8.3',
      kubernetesVersion: null,
      automatic: isAutomatic,
      onHold: false,
      message: `the platform will upgrade the cluster to Talos 1.8.3 at ${opensAt} at the earliest`,
    })),
  );
});

test.each<Kind>(['config', 'lostSite'])(
  "a %s rollout is not in a tenant's planned upgrades",
  async (kind) => {
    await START[kind]();
    const { body } = await api.send('GET', 'tenants/acme/clusters/shop/maintenance', { token: admin });
    expect([await member(), body.planned]).toEqual(['Waiting', []]);
  },
);

test.each<[Kind, object]>([
  ['versions', { talos: '1.8.3', ignoresWindow: true, overrideReason: REASON }],
  ['drain', { move: aMove(true) }],
])('a %s rollout that overrides windows begins outside one', async (kind, change) => {
  await closeWindow();
  await START[kind]({ overridesWindow: true });
  await runJob();
  expect(await cluster()).toEqual({ ...UNCHANGED, ...change });
});

test.each<[Kind, string]>([
  ['versions', 'Upgrading'],
  ['patch', 'Skipped: the cluster no longer needs this release'],
])('in a %s rollout, a cluster that stops following its minor version is %s', async (kind, outcome) => {
  await START[kind]();
  await api.sql.query(`UPDATE clusters SET spec = spec - 'follows'`);
  await runJob();
  expect(await member()).toBe(outcome);
});

test('a cluster that follows its minor version again gets the patch release at once, whatever its stored message', async () => {
  await START.patch();
  const { rows } = await api.sql.query('SELECT id, spec FROM clusters');
  await api.sql.query(`UPDATE clusters SET spec = spec - 'follows'`);
  await runJob();
  await api.sql.query(`UPDATE fleet_upgrade_clusters SET message = 'other words'`);
  for (const { id, spec } of rows) {
    await api.sql.query('UPDATE clusters SET spec = $2 WHERE id = $1', [id, spec]);
  }
  await START.patch();
  expect((await api.sql.query(`SELECT FROM fleet_upgrade_clusters WHERE state = 'Waiting'`)).rowCount).toBe(
    1,
  );
});

test.each<[Kind, boolean]>([
  ['versions', false],
  ['patch', true],
  ['config', true],
  ['drain', false],
  ['lostSite', false],
])('an idle %s rollout rests between runs of the job: %s', async (kind, rests) => {
  await START[kind]();
  await api.sql.query(`UPDATE fleet_upgrades SET state = 'Paused'`);
  await runJob();
  await api.sql.query(`UPDATE fleet_upgrades SET state = 'Running'`);
  await runJob(14);
  expect(await member()).toBe(rests ? 'Waiting' : 'Upgrading');
  await runJob(2);
  expect(await member()).not.toMatch(/^Waiting/);
});

describe("a cluster's command fails", () => {
  const TRANSIENT = ['stale', 'limited', 'unavailable'];
  const NOT_STARTED = 'UpgradeSkipped: the planned upgrade did not start: rack-two says no';

  async function failWith(kind: Kind, error: Error): Promise<string[]> {
    await reset();
    await START[kind]();
    jest.spyOn(api.app.get(CommandBus), 'execute').mockRejectedValueOnce(error);
    await runJob();
    return [await member(), ...(await tenantEvents()).filter((event) => event.startsWith('UpgradeSkipped'))];
  }

  test.each<[Kind, readonly string[], string]>([
    ['versions', TRANSIENT, NOT_STARTED],
    ['patch', TRANSIENT, NOT_STARTED],
    ['drain', TRANSIENT, 'UpgradeSkipped: the planned maintenance does not take place'],
    ['lostSite', ERROR_KINDS, ''],
  ])('a %s rollout retries %j, and skips the cluster at any other refusal', async (kind, retried, event) => {
    for (const errorKind of ERROR_KINDS) {
      const outcome = await failWith(kind, new DomainError(errorKind, 'ACTION_REFUSED', 'rack-two says no'));
      expect([errorKind, outcome]).toEqual([
        errorKind,
        retried.includes(errorKind) ? ['Waiting: rack-two says no'] : ['Skipped: rack-two says no', event],
      ]);
    }
  });

  test.each<Kind>(['versions', 'patch', 'drain', 'lostSite'])(
    'a %s rollout begins the cluster in the run after a transient refusal',
    async (kind) => {
      await failWith(kind, new DomainError('unavailable', 'UNAVAILABLE', 'the database is busy'));
      await runJob();
      expect(await member()).toBe('Upgrading');
    },
  );

  test.each<Kind>(['versions', 'patch', 'drain', 'lostSite'])(
    'a %s rollout skips the cluster at an unexpected error, and only logs its text',
    async (kind) => {
      const logged = jest.spyOn(Logger.prototype, 'error').mockReturnValue();
      const [outcome, ...notices] = await failWith(kind, new Error('a bug'));
      expect(outcome).toBe('Skipped: could not start the upgrade; see the worker log');
      expect(notices).toEqual(kind === 'lostSite' ? [] : [expect.not.stringMatching(/a bug|worker log/)]);
      expect(logged).toHaveBeenCalledWith(expect.stringContaining('a bug'));
    },
  );
});

test.each<[Kind, string]>([
  ['versions', '1 of 1 cluster upgraded'],
  ['patch', '1 of 1 cluster upgraded'],
  ['config', '1 of 1 cluster reconfigured'],
  ['drain', '1 of 1 cluster moved'],
  ['lostSite', '1 of 1 cluster restored'],
])('a %s rollout succeeds with "%s"', async (kind, message) => {
  await START[kind]();
  await runJob();
  await api.sql.query(`
    UPDATE clusters SET state = 'Ready', observed_generation = generation, observed_platform_config_id = platform_config_id,
      restore = NULL, move = '{"to": "rack-two", "state": "done"}'`);
  await placeAt('rack-two');
  await runJob();
  expect(await rollout()).toMatchObject({ state: 'Succeeded', message });
  expect(await rowsOf(`SELECT message FROM events WHERE reason = 'FleetUpgradeSucceeded'`)).toEqual([
    { message: expect.stringContaining(message) },
  ]);
});

const NOT_UPGRADED = ['UpgradeSkipped: the planned upgrade did not start: the platform has cancelled it'];

test.each<[Kind, string, string[]]>([
  ['versions', 'upgraded', NOT_UPGRADED],
  ['patch', 'upgraded', NOT_UPGRADED],
  ['config', 'reconfigured', []],
  ['drain', 'moved', ['UpgradeSkipped: the planned maintenance does not take place']],
])(
  'an aborted %s rollout counts the cluster that was not %s, and tells its tenant',
  async (kind, word, told) => {
    await closeWindow();
    await START[kind]();
    await runJob();
    await asOperator('POST', `fleet/upgrades/${(await rollout()).id}:abort`);
    await runJob();
    expect((await rollout()).message).toBe(`0 of 1 cluster ${word}, 1 skipped (aborted: 1)`);
    expect((await tenantEvents()).filter((event) => event.startsWith('UpgradeSkipped'))).toEqual(told);
  },
);

test('a drain that a declared loss replaces counts the cluster that it has not moved', async () => {
  await START.drain();
  const { id } = await rollout();
  await START.lostSite();
  expect((await asOperator('GET', `fleet/upgrades/${id}`)).body).toMatchObject({
    state: 'Aborted',
    message: '0 of 1 cluster moved, 1 skipped (aborted: 1)',
  });
});

test.each<[Kind, string]>([
  ['versions', 'fleet upgrade ID to Talos 1.8.3'],
  ['patch', 'fleet upgrade ID to Talos 1.8.3'],
  ['config', 'config rollout ID'],
  ['drain', `drain ID of provider ${HIDDEN_PROVIDER} to provider rack-two`],
  ['lostSite', `recovery ID of lost provider ${HIDDEN_PROVIDER} at provider rack-two`],
])('the event of a halted %s rollout names it as "%s"', async (kind, name) => {
  await START[kind]();
  await runJob();
  const [{ id }] = await rowsOf(
    `UPDATE fleet_upgrades SET state = 'Halted', message = 'it failed' RETURNING id`,
  );
  expect(await rowsOf(`SELECT message FROM events WHERE reason = 'FleetUpgradeHalted'`)).toEqual([
    { message: `${name.replace('ID', id)}: it failed` },
  ]);
});

describe("a target whose machines overlap the cluster's subnets", () => {
  const OVERLAP = 'the Service subnet 10.96.0.0/12 contains the address of a machine of rack-two';
  const addMachine = (address: string, dependsOn: string[] = []) =>
    api.sql.query(
      `INSERT INTO machines (id, tenant_id, provider_id, provider_machine_ref, talos_endpoint, kubernetes_endpoint, facts)
       SELECT gen_random_uuid(), tenant_id, id, 'vm', 'a:1', 'a:2', $1 FROM providers WHERE name = 'rack-two'`,
      [{ contact: 'maintenance', network: { addresses: [address], dependsOn } }],
    );
  const move = (query = '') =>
    asOperator('POST', `tenants/acme/clusters/shop:move${query}`, { to: 'rack-two', reason: REASON });
  afterEach(() => api.sql.query(`DELETE FROM machines WHERE provider_machine_ref = 'vm'`));

  test('a move is refused if no address is left', async () => {
    await addMachine('10.100.0.5');
    expect((await move()).body).toMatchObject({
      code: 'ACTION_REFUSED',
      detail: expect.stringContaining(OVERLAP),
    });
    expect(await cluster()).toEqual(UNCHANGED);
  });

  test('the preview of a move warns of a name server inside a subnet', async () => {
    await addMachine('192.0.2.5', ['10.100.0.53']);
    expect(JSON.stringify((await move('?dryRun=true')).body)).toMatch(/name server of a machine of rack-two/);
  });

  test('the preview of a drain gives the cluster no stage, and no maintenance is announced', async () => {
    await addMachine('10.100.0.5');
    const request = { to: 'rack-two', reason: REASON };
    const { body } = await asOperator(
      'POST',
      `fleet/providers/${HIDDEN_PROVIDER}:drain?dryRun=true`,
      request,
    );
    expect(body.consequences).toMatchObject([
      { what: '0 of 1 cluster will be moved, 1 skipped (refused: 1)' },
      { what: expect.stringContaining(OVERLAP) },
    ]);
    await START.drain();
    await runJob();
    expect(await tenantEvents()).toEqual([
      "UpgradeSkipped: the platform's maintenance of control planes skips this cluster",
    ]);
  });

  test.each(['drain', 'lostSite'] as const)(
    '%s leaves the cluster alone, and tells only the operator why',
    async (kind) => {
      await addMachine('10.100.0.5');
      await START[kind]();
      await runJob();
      expect(await member()).toContain(OVERLAP);
      expect(await cluster()).toEqual(UNCHANGED);
      expect((await tenantEvents()).join()).not.toMatch(/subnet|rack-two/);
    },
  );
});
