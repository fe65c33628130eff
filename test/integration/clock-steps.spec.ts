/** Work resumes after the clock is stepped, on PostgreSQL's queue or with TEST_REDIS_URL on Redis. */
import type { TestingModule } from '@nestjs/testing';
import { BACKUP_TOOLS } from '../../src/app/backup-worker.module';
import { DAY_MS, HOUR_MS } from '../../src/domain/shared/units';
import { JobIntervals, PeriodicJobs } from '../../src/infrastructure/bullmq/periodic-jobs';
import { connectQueues } from '../../src/infrastructure/bullmq/queue-connection';
import { newId } from '../../src/platform/ids';
import { ClusterReconciler } from '../../src/reconcile/cluster/cluster-reconciler';
import { BackupFixture } from '../support/backup-fixture';
import { queueBackend } from '../support/queue-backend';
import { eventually, FakeReconciler, silent } from '../support/reconcile-fixture';
import { startWorker, stopWorker } from '../support/worker';

/** A time that a clock wrote while it was 61 days fast. */
const FUTURE = `now() + interval '61 days'`;
let world: BackupFixture;
beforeAll(async () => {
  world = await BackupFixture.start();
});
afterAll(() => world.stop());

describe('a periodic job', () => {
  let ticks = 0;
  let offsetMs = 0;
  let jobs: PeriodicJobs;
  const moreTicks = (before = ticks): Promise<true> => eventually('more ticks', () => ticks >= before + 3);
  async function start(): Promise<void> {
    const queueUrl = queueBackend().QUEUE_URL;
    const connection = await connectQueues({ queueUrl, systemUrl: world.database.systemUrl, poolSize: 3 });
    const intervals = Object.assign(new JobIntervals(), { journal: 50, schedulerCheck: 200 });
    jobs = new PeriodicJobs(connection, intervals, silent);
    jobs.register('journal', () => Promise.resolve((ticks += 1)));
    await jobs.start();
  }
  beforeEach(async () => {
    const realNow = Date.now;
    jest.spyOn(Date, 'now').mockImplementation(() => realNow() + offsetMs);
    await start();
    await moreTicks();
  });
  afterEach(async () => {
    await jobs.stop();
    jest.restoreAllMocks();
  });

  test.each([
    ['two hours, while it runs', 2 * HOUR_MS, false],
    ['61 days, with a restart', 61 * DAY_MS, true],
  ])('ticks after the clock steps forward and back by %s', async (_, stepMs, restarts) => {
    offsetMs = stepMs;
    await moreTicks();
    if (restarts) {
      await jobs.stop();
    }
    offsetMs = 0;
    if (restarts) {
      await start();
    }
    await expect(moreTicks()).resolves.toBe(true);
  });
});

describe('a worker, after the clock was set back', () => {
  const reconciler = new FakeReconciler();
  let worker: TestingModule;
  let tenants = 0;
  const has = async (rows: string, ...values: unknown[]): Promise<boolean> =>
    (await world.sql.query(`SELECT FROM ${rows}`, values)).rowCount !== 0;
  /** A backup would trigger a reconcile, so only a cluster that serves gets one. */
  const addCluster = async (serves = false): Promise<string> =>
    (await world.addClusters(`t${(tenants += 1)}`, 1, serves))[0] ?? '';

  beforeAll(async () => {
    const env = {
      DATABASE_URL: world.database.appUrl,
      DATABASE_SYSTEM_URL: world.database.systemUrl,
      SECRETS_KEY: Buffer.alloc(32, 7).toString('base64'),
      LOG_LEVEL: 'silent',
      BACKUP_DRILLS: 'false',
      BACKUP_DIR: world.dir,
      ...queueBackend(),
    };
    worker = await startWorker(env, {
      intervals: { clockRepair: 100, sweep: 100 },
      override: (builder) =>
        builder
          .overrideProvider(ClusterReconciler)
          .useValue(reconciler)
          .overrideProvider(BACKUP_TOOLS)
          .useValue({ ...world.tools(), now: () => new Date() }),
    });
  });
  afterAll(() => stopWorker(worker));

  test.each([
    ['was reconciled in the future', `${FUTURE}, ${FUTURE}, ${FUTURE}, NULL, NULL`],
    ['was being reconciled by a worker that is gone', `${FUTURE}, ${FUTURE}, NULL, 'gone', ${FUTURE}`],
    ['is idle, and due ten minutes late', `now() + interval '12 min', now(), now(), NULL, NULL`],
  ])('reconciles a cluster that %s', async (_, values) => {
    const id = await addCluster();
    await world.sql.query(
      `INSERT INTO reconcile_keys (key, tenant_id, due_at, started_at, finished_at, owner, lease_expires_at)
       SELECT 'cluster:' || id, tenant_id, ${values} FROM clusters WHERE id = $1`,
      [id],
    );
    await expect(eventually('a reconcile', () => reconciler.observed.includes(id))).resolves.toBe(true);
  });

  test('takes a backup at once, which is newer than those from the future', async () => {
    const id = await addCluster(true);
    await eventually('the first backup', () => has('etcd_backups WHERE cluster_id = $1', id));
    await world.sql.query(`
      UPDATE etcd_backups SET taken_at = ${FUTURE}, reason = 'request' WHERE cluster_id = '${id}';
      UPDATE backup_schedules SET due_at = ${FUTURE}, started_at = ${FUTURE}, claimed_by = '${newId()}', claimed_until = ${FUTURE}
      WHERE cluster_id = '${id}'`);
    const newest = `(SELECT reason FROM etcd_backups WHERE cluster_id = $1 AND retired_at IS NULL ORDER BY taken_at DESC LIMIT 1) b`;
    await expect(
      eventually('a newer backup', () => has(`${newest} WHERE reason = 'schedule'`, id)),
    ).resolves.toBe(true);
  });

  test("restarts a step's waits in their order, and keeps what is meant to be in the future", async () => {
    const id = await addCluster();
    const [past, sent, reset] = [-HOUR_MS, 61 * DAY_MS, 61 * DAY_MS + 1].map(
      (ms) => new Date(Date.now() + ms),
    );
    const maintenance = { startedAt: past, postponedUntil: sent };
    await world.sql.query('BEGIN');
    await world.sql.query('UPDATE clusters SET maintenance = $2, pause = $3 WHERE id = $1', [
      id,
      maintenance,
      { at: sent, by: 'ann', reason: sent },
    ]);
    await world.sql.query('UPDATE machines SET config_change = $2, reset_sent_at = $3 WHERE id = $1', [
      id,
      { sentAt: sent },
      reset,
    ]);
    await world.sql.query(
      `INSERT INTO reconcile_keys (key, tenant_id, due_at, started_at)
       SELECT 'cluster:' || id, tenant_id, ${FUTURE}, ${FUTURE} FROM clusters WHERE id = $1`,
      [id],
    );
    await world.sql.query('COMMIT');
    await eventually('the reset is in the past', () =>
      has('machines WHERE id = $1 AND reset_sent_at <= now()', id),
    );
    const { rows } = await world.sql.query(
      `SELECT c.maintenance, c.pause ->> 'reason' AS reason, c.pause -> 'at' = m.config_change -> 'sentAt' AS "staysEqual",
              (m.config_change ->> 'sentAt')::timestamptz < m.reset_sent_at AS "staysEarlier"
       FROM clusters c JOIN machines m USING (id) WHERE id = $1`,
      [id],
    );
    expect(rows).toEqual(
      JSON.parse(JSON.stringify([{ maintenance, reason: sent, staysEqual: true, staysEarlier: true }])),
    );
  });

  test.each([
    ['the failure of a release', 'failed_changes', '{release,at}', (at: Date) => ({ release: { at } })],
    ['the end of a move', 'move', '{at}', (at: Date) => ({ state: 'done', at })],
  ])('rewinds %s, which was dated in the future', async (_, column, path, recordAt) => {
    const id = await addCluster();
    await world.sql.query(
      `WITH changed AS (UPDATE clusters SET ${column} = $2 WHERE id = $1 RETURNING id, tenant_id)
       INSERT INTO reconcile_keys (key, tenant_id, due_at, started_at)
       SELECT 'cluster:' || id, tenant_id, ${FUTURE}, ${FUTURE} FROM changed`,
      [id, recordAt(new Date(Date.now() + 61 * DAY_MS))],
    );
    const rewound = `clusters WHERE id = $1 AND (${column} #>> '${path}')::timestamptz <= now()`;
    await expect(eventually('the time is in the past', () => has(rewound, id))).resolves.toBe(true);
  });

  const request = `machine_requests (id, tenant_id, cluster_id, request_set_id, provider_id, name, spec, phase, lease_holder, lease_expires_at, next_attempt_at)`;
  const webhook = `WITH w AS (INSERT INTO webhooks (id, tenant_id, name, format, host, secret_id, enabled, created_by)
    VALUES ($1, $2, 'w', 'slack', 'h', $1, false, 't') RETURNING id)`;
  test.each([
    [
      'machine_requests',
      'lease_expires_at',
      `INSERT INTO ${request} VALUES ($1, $2, $1, $1, $1, 'a', '{}', 'Claimed', $1, ${FUTURE}, NULL)`,
    ],
    [
      'machine_requests',
      'next_attempt_at',
      `INSERT INTO ${request} VALUES ($1, $2, $1, $1, $1, 'a', '{}', 'Failed', NULL, NULL, ${FUTURE})`,
    ],
    [
      'provider_states',
      'lease_expires_at',
      `INSERT INTO provider_states (provider_id, tenant_id, lease_holder, lease_expires_at) VALUES ($1, $2, $1, ${FUTURE})`,
    ],
    [
      'release_feeds',
      'due_at',
      `INSERT INTO release_feeds (tenant_id, url, due_at) VALUES ($2, $1, ${FUTURE})`,
    ],
    [
      'cluster_monitors',
      'claimed_slot',
      `INSERT INTO cluster_monitors (cluster_id, tenant_id, since, claimed_slot) VALUES ($1, $2, now(), ${FUTURE})`,
    ],
    [
      'kubernetes_audit_batches',
      'due_at',
      `INSERT INTO kubernetes_audit_batches (cluster_id, tenant_id, events, body, due_at) VALUES ($1, $2, 1, '', ${FUTURE})`,
    ],
    [
      'backup_schedules',
      'drill_due_at',
      `INSERT INTO backup_schedules (cluster_id, tenant_id, cluster_name, drill_due_at) VALUES ($1, $2, 'a', ${FUTURE})`,
    ],
    [
      'webhook_deliveries',
      'greatest(next_attempt_at, claimed_until)',
      `${webhook} INSERT INTO webhook_deliveries (id, tenant_id, webhook_id, notification, last_attempt_at, next_attempt_at, claimed_until) SELECT id, $2, id, '{}', ${FUTURE}, ${FUTURE}, ${FUTURE} FROM w`,
    ],
  ])('does not wait for %s.%s', async (table, column, write) => {
    const id = await addCluster();
    const { tenantId } = await world.prisma.cluster.findUniqueOrThrow({ where: { id } });
    await world.prisma.provider.create({ data: { id, tenantId, name: 'rack' } });
    await world.sql.query(
      `INSERT INTO machine_request_sets (id, tenant_id, cluster_id, machine_set_id, provider_id, name, replicas, shape)
       VALUES ($1, $2, $1, $1, $1, 'a', 1, '{}')`,
      [id, tenantId],
    );
    expect((await world.sql.query(write, [id, tenantId])).rowCount).toBe(1);
    const waits = `${table} WHERE tenant_id = $1 AND ${column} > now() + interval '2 minutes'`;
    await eventually('it is due', async () => !(await has(waits, tenantId)));
  });

  test("keeps a platform restore's hold on machine requests", async () => {
    await world.sql.query(
      `UPDATE machine_requests SET lease_holder = NULL, lease_expires_at = '9999-12-31Z'`,
    );
    await worker.get(PeriodicJobs).run('clockRepair');
    const { rows } = await world.sql.query(
      `SELECT DISTINCT lease_expires_at = '9999-12-31Z' AS held FROM machine_requests`,
    );
    expect(rows).toEqual([{ held: true }]);
  });
});
