/** The migrations that convert the rows of releases up to 0.8.0, on the schema before them and under row-level security. */
import { randomUUID } from 'node:crypto';
import { readdirSync } from 'node:fs';
import {
  MIGRATIONS_DIR,
  MigrationReplay,
} from '../../src/infrastructure/prisma/platform-backups/replay-migrations';
import { createOwnedDatabase, type OwnedDatabase } from '../support/owned-database';
import type { Row } from '../support/released-fixture';

const ROWS = '20270108160000_convert_older_rows';
const MESSAGES = '20270108160001_convert_older_messages';
const MIGRATIONS = [ROWS, MESSAGES, '20270108160002_end_conversion'];
const AT = '2026-01-01T00:00:00.000Z';
const LATER = '2026-01-02T00:00:00.000Z';
const TENANT = randomUUID();
const CLUSTER = randomUUID();
const A = randomUUID();
const B = randomUUID();

/** The columns that a row needs besides its IDs. */
const REQUIRED = {
  clusters: {
    id: CLUSTER,
    name: 'shop',
    spec: { talosVersion: '1.13.9' },
    template_text: '',
    created_with_talos: '',
    endpoint_host: '',
    managed: true,
  },
  machines: { provider_id: A, provider_machine_ref: 'a', talos_endpoint: '', kubernetes_endpoint: '' },
  machine_marks: { kind: 'replace', by: 'ada', at: AT, reason: '' },
  remediations: {
    machine_set_id: A,
    hostname: 'a',
    message: '',
    arithmetic: {},
    attempt: 1,
    reason: 'AskedFor',
  },
  operations: { kind: 'remediate', state: 'Running', requested_by: 'ada', created_at: AT },
  reconcile_keys: { key: `cluster:${CLUSTER}`, due_at: 'infinity' },
  fleet_upgrades: {
    started_at: AT,
    talos_version: '1.13.9',
    soak_seconds: 0,
    at_once: 1,
    stop_after: 1,
    reason: '',
    by: 'ada',
  },
  fleet_upgrade_clusters: { fleet_upgrade_id: A, position: 0, name: 'acme/shop' },
  events: { type: 'Normal' },
  backup_schedules: { cluster_name: 'shop' },
  deleted_cluster_labels: {},
};
type Table = keyof typeof REQUIRED;

let database: OwnedDatabase;

async function applyAsOwner(names: readonly string[]): Promise<void> {
  await database.sql.query(`SET ROLE ${database.owner}`);
  await new MigrationReplay(database.sql, MIGRATIONS_DIR).apply(names);
  await database.sql.query('RESET ROLE');
}

beforeAll(async () => {
  database = await createOwnedDatabase();
  await applyAsOwner(
    readdirSync(MIGRATIONS_DIR)
      .sort()
      .filter((name) => name < ROWS),
  );
});
afterAll(() => database.drop());
beforeEach(() => database.sql.query('BEGIN'));
afterEach(() => database.sql.query('ROLLBACK'));

/** Inserts a row without its foreign keys' targets, and without running triggers. */
async function insert(table: Table, given: Row): Promise<void> {
  const { sql } = database;
  const row = { id: randomUUID(), tenant_id: TENANT, cluster_id: CLUSTER, ...REQUIRED[table], ...given };
  const { fields } = await sql.query(`SELECT * FROM ${table} LIMIT 0`);
  const columns = fields.flatMap(({ name }) => (name in row ? `"${name}"` : [])).join();
  await sql.query('SET LOCAL session_replication_role = replica');
  await sql.query(
    `INSERT INTO ${table} (${columns}) SELECT ${columns} FROM jsonb_populate_record(NULL::${table}, $1)`,
    [row],
  );
}

async function read(table: Table): Promise<Row[]> {
  const { rows } = await database.sql.query<{ row: Row }>(`SELECT to_jsonb(t) AS row FROM ${table} t`);
  return rows.map(({ row }) => row);
}

async function migrated(table: Table, given: Row): Promise<Row> {
  await insert(table, given);
  await applyAsOwner(MIGRATIONS);
  return (await read(table))[0] ?? {};
}

test.each([
  [null, 'it is Degraded', 'Degraded'],
  [null, 'the cluster no longer needs this release', 'NotDue'],
  [null, 'restored', 'Restored'],
  [null, 'restored; writes from A until B are lost; not restored again: it may serve', 'Restored'],
  [null, 'no restore was needed: it left the provider with all its data', 'NoRestoreNeeded'],
  [null, 'not restored: the cluster has no verified backup', 'NotRestored'],
  [null, 'restoring', null],
  ['NotDue', 'it is Degraded', 'NotDue'],
])(
  'a cluster of a rollout with the cause %s and the message "%s" gets the cause %s',
  async (cause, message, wanted) => {
    expect(await migrated('fleet_upgrade_clusters', { cause, message })).toMatchObject({
      cause: wanted,
      message,
    });
  },
);

describe.each(['fleet_upgrades', 'fleet_upgrade_clusters'] as const)('in %s', (table) => {
  test.each([
    ['upgrades are aborted by user:ada at 2026-01-01: a\nreason', 'upgrades are aborted by the tenant'],
    ['paused by token:admin: our audit', 'paused by the tenant'],
    ['a/b: blocked by PodDisruptionBudget shop/db on a', 'a/b: blocked by a PodDisruptionBudget'],
    ['paused by a platform operator: ticket 7', 'paused by a platform operator: ticket 7'],
  ])('the message %j becomes %j', async (message, wanted) => {
    expect(await migrated(table, { message })).toMatchObject({ message: wanted });
  });
});

const ADVICE = 'API server heap use was above 70% for at least 30 minutes of the last hour.';

test.each([
  ['UpgradePlanned', 'planned maintenance: the platform will replace', 'drain'],
  ['UpgradePlanned', 'the platform will upgrade the cluster', null],
  ['FleetUpgradeSucceeded', 'drain 1 of rack-1: done', 'drain'],
  ['FleetUpgradeHalted', 'recovery 1 of rack-1: failed', 'lost-site'],
  ['FleetUpgradeStalled', 'config rollout 1: slow', 'config'],
  ['DrainSkipped', 'drain of a skipped', null],
  ['LargerSizeAdvised', `${ADVICE} Scale the control plane to size m.`, 'API server heap:m'],
  ['LargerSizeAdvised', `${ADVICE} This is the largest size: reduce the load.`, 'API server heap:'],
])('an event %s with the message "%s" gets the topic %s', async (reason, message, topic) => {
  expect(await migrated('events', { reason, message })).toMatchObject({ topic });
});

describe('the large tables stay available while they are converted:', () => {
  test('the migration that locks them converts none of their rows', async () => {
    await insert('events', { reason: 'UpgradePlanned', message: 'planned maintenance' });
    await insert('fleet_upgrade_clusters', { message: 'restored' });
    await applyAsOwner([ROWS]);
    expect(await read('events')).toMatchObject([{ topic: null }]);
    expect(await read('fleet_upgrade_clusters')).toMatchObject([{ cause: null }]);
  });

  test('the migration that converts them takes no lock that blocks a writer', async () => {
    await applyAsOwner([MESSAGES]);
    const { rows } = await database.sql.query(
      `SELECT DISTINCT mode FROM pg_locks
       WHERE pid = pg_backend_pid() AND locktype = 'relation' AND mode <> 'AccessShareLock'`,
    );
    expect(rows).toEqual([{ mode: 'RowExclusiveLock' }]);
  });
});

describe("a cluster's waits", () => {
  const untyped = { message: 'a' };
  const typed = { cause: 'Paused', message: 'b' };

  test.each([
    ['stuck', { stuck: [untyped, typed] }, { stuck: [typed], explain: {} }],
    [
      'explain',
      { explain: { summary: 's', waiting: [untyped, typed] } },
      { stuck: [], explain: { summary: 's', waiting: [typed] } },
    ],
  ])('without a cause leave %s, and make the cluster due', async (_column, given, wanted) => {
    await insert('reconcile_keys', {});
    const { stuck, explain } = await migrated('clusters', given);
    expect({ stuck, explain }).toEqual(wanted);
    expect((await read('reconcile_keys'))[0]).not.toMatchObject({ due_at: 'infinity' });
  });

  test('with causes stay, and do not make the cluster due', async () => {
    const given = { stuck: [typed], explain: { waiting: [typed] } };
    await insert('reconcile_keys', {});
    expect(await migrated('clusters', given)).toMatchObject(given);
    expect(await read('reconcile_keys')).toMatchObject([{ due_at: 'infinity' }]);
  });
});

test.each<[string, [Table, Row][], Row, string | null]>([
  ['its request', [['machine_marks', { machine_id: A }]], {}, A],
  [
    'the newer of two requests',
    [
      ['machine_marks', { machine_id: A }],
      ['machine_marks', { machine_id: B, at: LATER }],
    ],
    {},
    B,
  ],
  [
    'the request without an operation of its own',
    [
      ['machine_marks', { machine_id: A }],
      ['machine_marks', { machine_id: B, at: LATER }],
      ['operations', { machine_id: B }],
    ],
    {},
    A,
  ],
  ['its begun removal', [['remediations', { request_id: A, started_at: LATER }]], {}, A],
  ['no earlier removal', [['remediations', { request_id: A, started_at: AT }]], { created_at: LATER }, null],
  ['no lock', [['machine_marks', { machine_id: A, kind: 'lock' }]], {}, null],
  [
    'no request once it has ended',
    [['machine_marks', { machine_id: A }]],
    { state: 'Succeeded', finished_at: AT },
    null,
  ],
])("a replacement's operation gets the machine of %s", async (_what, others, given, machine) => {
  const id = randomUUID();
  for (const [table, row] of others) {
    await insert(table, row);
  }
  await migrated('operations', { id, ...given });
  expect(await read('operations')).toContainEqual(expect.objectContaining({ id, machine_id: machine }));
});

const SENT = { kind: 'upgrade', target: '1.13.9', bootId: 'boot', sentAt: AT };
const FACTS = { talosVersion: '1.13.8', bootId: 'boot' };
const RUN = { bootId: 'boot', version: '1.13.9', startedAt: AT, state: 'started' };

test.each<[string, Row, object | null]>([
  ['runs Talos 1.13', {}, RUN],
  ['gets another image', { upgrade: { ...SENT, schematicId: 'x' } }, { ...RUN, schematicId: 'x' }],
  ['does not answer', { facts: {}, history: { bootId: 'boot' } }, RUN],
  ['has no known boot', { facts: {} }, RUN],
  ['timed out in that boot', { upgrade: { ...SENT, failure: 'UpgradeTimedOut' } }, RUN],
  ['has a run of an earlier boot', { installer_run: { ...RUN, bootId: 'earlier' } }, RUN],
  ['has a run of that boot', { installer_run: { ...RUN, state: 'finished' } }, { ...RUN, state: 'finished' }],
  ['runs Talos 1.12', { facts: { ...FACTS, talosVersion: '1.12.11' } }, null],
  ['runs Talos 1.9', { facts: { ...FACTS, talosVersion: 'v1.9.5' } }, null],
  ['has rebooted', { facts: { ...FACTS, bootId: 'next' } }, null],
  ['got it from release 0.8.0', { upgrade: { ...SENT, recordsInstaller: true } }, null],
  ['only reboots for a config', { upgrade: { ...SENT, kind: 'config' } }, null],
])(
  'after a sent upgrade, a machine that %s has its possible installer run stored',
  async (_what, given, run) => {
    const row = { upgrade: SENT, facts: FACTS, ...given };
    const { upgrade, installer_run } = await migrated('machines', row);
    expect([upgrade, installer_run]).toEqual([row.upgrade, run]);
  },
);

describe('the failure of a successor', () => {
  const failed = { ...SENT, failure: 'RolledBack', successorFault: 'no boot' };
  const reboot = { ...SENT, kind: 'config' };
  const release = {
    at: AT,
    generation: 1,
    symptom: 'RolledBack',
    cause: 'platform',
    message: 'no boot',
    talosVersion: '1.13.9',
    workingVersion: '1.13.8',
    onSuccessor: true,
  };
  const newer = { release: { ...release, at: LATER, message: 'again' } };
  const move = { attempts: 1 };

  test.each<[string, object, object | null, object | null, object | null]>([
    ['moves to the cluster', failed, null, null, { release }],
    ['moves from under a later reboot', { ...reboot, failedUpgrade: failed }, null, reboot, { release }],
    [
      'replaces that of another release',
      failed,
      { move, release: { ...newer.release, talosVersion: '1.13.1' } },
      null,
      { move, release },
    ],
    ['gives way to a later failure', failed, newer, null, newer],
    ['halts no other release', { ...failed, target: '1.13.1' }, null, null, null],
  ])('%s, and leaves the old machine untouched', async (_what, upgrade, stored, left, wanted) => {
    await insert('clusters', { failed_changes: stored });
    const machine = await migrated('machines', { upgrade, facts: FACTS, machine_set_id: A, hostname: 'a' });
    expect([machine['upgrade'], machine['installer_run']]).toEqual([left, null]);
    expect((await read('clusters'))[0]?.['failed_changes']).toEqual(wanted);
  });
});

test.each([
  [null, null, 0, 0],
  [2, null, 2, 0],
  [2, 1, 2, 1],
])('the config revisions %s and %s become %i and %i', async (revision, good, wanted, wantedGood) => {
  expect(await migrated('clusters', { config_revision: revision, good_config_revision: good })).toMatchObject(
    {
      config_revision: wanted,
      good_config_revision: wantedGood,
    },
  );
});

test("a deleted cluster's labels are copied from its backups, and an upgrade of Quorate stops blocking an expiry", async () => {
  const migration = '20270110120000_end_of_release_8';
  const names = readdirSync(MIGRATIONS_DIR).sort();
  await applyAsOwner(names.filter((name) => name >= ROWS && name < migration));
  const deleted = (team: string): Row => ({ spec: { labels: { team } } });
  await insert('backup_schedules', { cluster_id: A, deleted_cluster: deleted('shop') });
  await insert('backup_schedules', { cluster_id: B, deleted_cluster: deleted('other') });
  await insert('deleted_cluster_labels', { cluster_id: B, labels: { team: 'blog' } });
  await insert('backup_schedules', { deleted_cluster: { spec: {} } });
  const expiry = { checkedAt: AT, noticeMs: 1 };
  await insert('clusters', { expires_at: AT, expiry: { ...expiry, blocker: 'ServersUpgrading' } });
  await database.sql.query('RESET session_replication_role');
  await database.sql.query(`INSERT INTO tenants (id, name, display_name) VALUES ($1, 'acme', '')`, [TENANT]);

  await applyAsOwner([migration]);

  expect(await read('deleted_cluster_labels')).toEqual([
    { cluster_id: B, tenant_id: TENANT, labels: { team: 'blog' } },
    { cluster_id: A, tenant_id: TENANT, labels: { team: 'shop' } },
  ]);
  expect((await read('clusters')).map((row) => row['expiry'])).toEqual([expiry]);
});

test("a guest's token loses its start, a shared name cannot be claimed, and a rotation dates its secret", async () => {
  const first = '20270110124500_credentials_end_with_secrets';
  const names = readdirSync(MIGRATIONS_DIR).sort();
  await applyAsOwner(names.filter((name) => name >= ROWS && name < first));
  const { sql } = database;
  await sql.query(
    `INSERT INTO api_tokens (id, tenant_id, name, role, hash, valid_from, subject, rotated_at) VALUES
       (gen_random_uuid(), $1, 'guest', 'guest', 'a', '9999-01-01Z', NULL, NULL),
       (gen_random_uuid(), $1, 'login', 'viewer', 'b', NULL, 'corp:unreadable', $2),
       (gen_random_uuid(), $1, 'recovery', 'admin', 'c', $2, NULL, $2)`,
    [TENANT, AT],
  );
  await sql.query(
    `INSERT INTO role_bindings (id, tenant_id, issuer, "group", personal, role, created_by, created_at)
     VALUES (gen_random_uuid(), $1, 'corp', 'user:unreadable', true, 'admin', 'ada', now())`,
    [TENANT],
  );

  await applyAsOwner(names.filter((name) => name >= first && /^\d/.test(name)));

  expect(
    (await sql.query('SELECT valid_from, subject, secret_since FROM api_tokens ORDER BY name')).rows,
  ).toEqual([
    { valid_from: null, subject: null, secret_since: null },
    { valid_from: null, subject: 'corp:unreadable~000000000000', secret_since: null },
    { valid_from: new Date(AT), subject: null, secret_since: new Date(AT) },
  ]);
  expect((await sql.query('SELECT "group" FROM role_bindings')).rows).toEqual([
    { group: 'user:unreadable~000000000000' },
  ]);
});
