/** Two workers and every periodic job, on PostgreSQL's queue or with TEST_REDIS_URL on Redis. */
import type { TestingModule, TestingModuleBuilder } from '@nestjs/testing';
import { Queue } from 'bullmq';
import { once } from 'node:events';
import { Client } from 'pg';
import { BACKUP_TOOLS } from '../../src/app/backup-worker.module';
import { FleetUpgradeWorkerModule } from '../../src/app/fleet-upgrade-worker.module';
import { AGAIN_MS } from '../../src/domain/backups/schedule-inspection';
import { JobIntervals, PeriodicJobs, type JobName } from '../../src/infrastructure/bullmq/periodic-jobs';
import { BullmqReconcileQueue } from '../../src/infrastructure/bullmq/bullmq-reconcile-queue';
import { connectQueues } from '../../src/infrastructure/bullmq/queue-connection';
import { HttpImageFactory } from '../../src/infrastructure/image-factory/http-image-factory';
import { PrismaBackupScheduleRepository } from '../../src/infrastructure/prisma/backups/prisma-backup-schedule.repository';
import { askForBackup } from '../../src/database/statements/write-restore';
import { HistoryPruner } from '../../src/infrastructure/prisma/events/prune-history';
import { FleetUpgradeRunRepository } from '../../src/modules/fleet-upgrades/fleet-upgrade-run.repository';
import { makePlatformArchive } from '../../src/app/backup-parts';
import { loadConfig } from '../../src/platform/config/config';
import { ClockRepair } from '../../src/infrastructure/prisma/clock/clock-repair';
import { BackupArchive } from '../../src/reconcile/backup/backup-archive';
import { BackupWorker } from '../../src/reconcile/backup/backup-worker';
import { JournalWriter } from '../../src/reconcile/backup/journal-writer';
import { PlatformArchive } from '../../src/reconcile/backup/platform-archive';
import { ClusterReconciler } from '../../src/reconcile/cluster/cluster-reconciler';
import { createTestApi, managedTemplate, type TestApi } from '../support/api';
import { BackupFixture } from '../support/backup-fixture';
import type { TestDatabase } from '../support/database';
import { flushQueue, queueBackend } from '../support/queue-backend';
import { eventually, FakeReconciler, silent } from '../support/reconcile-fixture';
import { startWorker, stopWorker } from '../support/worker';
import { writeReports } from '../support/write-reports';

const HOUR = 3_600_000;
const reconciler = new FakeReconciler();
const runs = jest.spyOn(PeriodicJobs.prototype, 'run');
// The journal's first pass takes its own platform backup if there is none. platform-journal.spec.ts tests that job.
jest.spyOn(JournalWriter.prototype, 'flush').mockResolvedValue();
// The fixture's clock runs ahead of the database's, which this job would take for a clock that was set back.
jest.spyOn(ClockRepair.prototype, 'run').mockResolvedValue();
const ticks = (name: JobName): number => runs.mock.calls.filter(([ran]) => ran === name).length;

const envOf = (database: TestDatabase): Record<string, string> => ({
  DATABASE_URL: database.appUrl,
  DATABASE_SYSTEM_URL: database.systemUrl,
  SECRETS_KEY: Buffer.alloc(32, 7).toString('base64'),
  LOG_LEVEL: 'silent',
  BACKUP_DRILLS: 'false',
  ...queueBackend(),
});

/** Makes one job frequent, and the others so rare that they run only when their scheduler is created. */
function only(name?: JobName): JobIntervals {
  const rare = Object.fromEntries(
    Object.keys(new JobIntervals()).map((key) => [key, key === name ? 50 : HOUR]),
  );
  return Object.assign(new JobIntervals(), rare, { schedulerCheck: 200 });
}

/** Holds the first call of a method, which is in the middle of a job, until it is resumed or fails. */
function holdFirstCall(prototype: object, method: string) {
  const methods = prototype as Record<string, (...args: unknown[]) => Promise<unknown>>;
  const original = methods[method]!;
  const held = { isReached: false, end: (_error?: Error): void => undefined };
  methods[method] = async function (this: unknown, ...args) {
    methods[method] = original;
    held.isReached = true;
    await new Promise<void>((resolve, reject) => (held.end = (error) => (error ? reject(error) : resolve())));
    return original.apply(this, args);
  };
  return held;
}

interface Kind {
  readonly midway: readonly [prototype: object, method: string];
  /** Makes one piece of work due. The returned function counts how often it has been done. */
  makeDue(): Promise<() => Promise<number>>;
  /** What happens to a dead worker's claim in time. */
  expireClaim?(): unknown;
}

function testKind(name: JobName, kind: Kind, site: () => { sql: Client; start: typeof startOn }): void {
  describe(name, () => {
    let workers: TestingModule[] = [];
    let held: ReturnType<typeof holdFirstCall> | undefined;
    const moreTicks = (before = ticks(name)) => eventually('more ticks', () => ticks(name) >= before + 4);
    beforeAll(async () => {
      workers = await Promise.all([site().start(only(name)), site().start(only(name))]);
    });
    afterEach(() => held?.end(new Error('the test is over')));
    afterAll(() => Promise.all(workers.map(stopWorker)));

    test.each(['the queue is flushed', 'its worker dies'])(
      'due work is done once if %s midway',
      async (fault) => {
        await moreTicks();
        held = holdFirstCall(...kind.midway);
        const done = await kind.makeDue();
        await eventually('the job is midway', () => held?.isReached);
        if (fault === 'the queue is flushed') {
          await flushQueue(site().sql);
          await moreTicks();
          held.end();
        } else {
          // The held job never goes on, so the other worker has to do the work.
          await kind.expireClaim?.();
        }
        await eventually('the work is done', async () => (await done()) > 0);
        await moreTicks();
        expect(await done()).toBe(1);
      },
    );
  });
}

/** No cluster is really reconciled here, so no keys are generated either. */
const withoutClusters = (builder: TestingModuleBuilder): TestingModuleBuilder =>
  builder.overrideProvider(ClusterReconciler).useValue(reconciler);

let world: BackupFixture;
let env: Record<string, string>;
const startOn = (intervals: JobIntervals): Promise<TestingModule> =>
  startWorker(env, {
    intervals,
    override: (builder) => withoutClusters(builder).overrideProvider(BACKUP_TOOLS).useValue(world.tools()),
  });

describe('the jobs of the worker', () => {
  const listVersions = jest.spyOn(HttpImageFactory.prototype, 'listVersions').mockResolvedValue([]);
  const site = () => ({ sql: world.sql, start: startOn });
  const count = async (from: string, ...values: unknown[]): Promise<number> =>
    (await world.sql.query(`SELECT FROM ${from}`, values)).rowCount ?? 0;
  const endLockSessions = () =>
    world.sql.query(`SELECT pg_terminate_backend(pid) FROM pg_stat_activity
      WHERE datname = current_database() AND application_name = 'quorate-job'`);
  let tenants = 0;
  const addCluster = async (): Promise<string> => {
    await world.sql.query('DELETE FROM clusters');
    return (await world.addClusters(`t${(tenants += 1)}`, 1))[0]!;
  };
  async function addBackup(): Promise<{ id: string; clusterId: string }> {
    const clusterId = await addCluster();
    const worker = new BackupWorker({ ...world.tools(), log: silent, ended: () => undefined });
    await worker.poll();
    const find = async () => (await world.prisma.etcdBackup.findFirst({ where: { clusterId } })) ?? undefined;
    return eventually('a backup', find).finally(() => worker.stop());
  }

  beforeAll(async () => {
    world = await BackupFixture.start();
    env = { ...envOf(world.database), BACKUP_DIR: world.dir, IMAGE_FACTORY_URL: 'http://127.0.0.1:1' };
  });
  afterAll(() => world.stop());

  testKind(
    'backups',
    {
      midway: [BackupArchive.prototype, 'writeChunked'],
      async makeDue() {
        const clusterId = await addCluster();
        return () => count('etcd_backups WHERE cluster_id = $1 AND retired_at IS NULL', clusterId);
      },
      expireClaim: () => world.pass(61_000),
    },
    site,
  );

  testKind(
    'backupInspection',
    {
      midway: [PrismaBackupScheduleRepository.prototype, 'endReading'],
      async makeDue() {
        await world.sql.query(`UPDATE etcd_backups SET read_due_at = 'infinity'`);
        const { id, clusterId } = await addBackup();
        await world.tools().archive.delete({ id, clusterId });
        await world.sql.query(`UPDATE etcd_backups SET read_due_at = 'epoch' WHERE id = $1`, [id]);
        const reported = `events, generate_series(1, count) WHERE cluster_id = $1 AND reason = 'BackupBroken'`;
        return () => count(reported, clusterId);
      },
      expireClaim: () => world.pass(AGAIN_MS),
    },
    site,
  );

  testKind(
    'backupCleanup',
    {
      midway: [BackupArchive.prototype, 'delete'],
      async makeDue() {
        const { id, clusterId } = await addBackup();
        await world.repository.retire([id], world.now());
        return async () =>
          1 -
          Math.max(await count('etcd_backups WHERE id = $1', id), (await world.store.list(clusterId)).length);
      },
      expireClaim: () => world.pass(HOUR),
    },
    site,
  );

  testKind(
    'platformBackups',
    {
      midway: [PlatformArchive.prototype, 'write'],
      async makeDue() {
        const archive = makePlatformArchive(loadConfig(env).values)!;
        await Promise.all((await archive.list()).map(({ id }) => archive.delete(id)));
        return async () => (await archive.list()).length;
      },
      expireClaim: endLockSessions,
    },
    site,
  );

  const refreshNow = () => world.sql.query(`UPDATE release_feeds SET due_at = 'epoch'`);
  testKind(
    'releases',
    {
      midway: [HttpImageFactory.prototype, 'listVersions'],
      async makeDue() {
        listVersions.mockClear();
        await refreshNow();
        return async () => listVersions.mock.calls.length;
      },
      expireClaim: refreshNow,
    },
    site,
  );

  testKind(
    'sweep',
    {
      midway: [BullmqReconcileQueue.prototype, 'enqueue'],
      async makeDue() {
        const id = await addCluster();
        // A backup would cause a reconcile of its own.
        await world.sql.query('UPDATE clusters SET bootstrapped_at = NULL');
        await world.sql.query(
          `INSERT INTO reconcile_keys (key, tenant_id) SELECT 'cluster:' || id, tenant_id FROM clusters`,
        );
        return async () => reconciler.observed.filter((observed) => observed === id).length;
      },
    },
    site,
  );

  testKind(
    'prune',
    {
      midway: [HistoryPruner.prototype, 'prune'],
      async makeDue() {
        await world.sql.query(`INSERT INTO api_tokens (id, tenant_id, name, role, hash, subject, expires_at)
        SELECT gen_random_uuid(), id, 'login', 'viewer', 'hash', 'someone', 'epoch' FROM tenants WHERE kind = 'platform'`);
        return async () => 1 - (await count('api_tokens'));
      },
      expireClaim: endLockSessions,
    },
    site,
  );

  test('a requested backup starts without a tick', async () => {
    const id = await addCluster();
    await world.sql.query(`UPDATE backup_schedules SET due_at = $1`, [
      new Date(world.now().getTime() + HOUR),
    ]);
    const worker = await startOn(only());
    try {
      const cluster = await world.prisma.cluster.findUniqueOrThrow({ where: { id } });
      await world.sql.query('SELECT pg_sleep(0.3)');
      await askForBackup(world.prisma, cluster, 'request', world.now());
      await eventually(
        'the backup',
        async () => (await count('etcd_backups WHERE cluster_id = $1', id)) === 1,
      );
    } finally {
      await stopWorker(worker);
    }
  });

  test('the job `prune` is left to an active worker of another release, and runs once that has stopped', async () => {
    const other = new Client({
      connectionString: world.database.systemUrl,
      application_name: 'quorate-leader release 0.9.0',
    });
    await other.connect();
    const prune = jest.spyOn(HistoryPruner.prototype, 'prune').mockClear();
    const worker = await startOn(only());
    try {
      await worker.get(PeriodicJobs).run('prune');
      expect(prune).not.toHaveBeenCalled();
      await other.end();
      await eventually('it runs', async () => {
        await worker.get(PeriodicJobs).run('prune');
        return prune.mock.calls.length > 0;
      });
    } finally {
      prune.mockRestore();
      await other.end();
      await stopWorker(worker);
    }
  });

  test('two jobs with one interval share a scheduler, which replaces their own, and a stuck one delays no other', async () => {
    await flushQueue(world.sql);
    const connect = () =>
      connectQueues({ queueUrl: queueBackend().QUEUE_URL, systemUrl: world.database.systemUrl, poolSize: 3 });
    const connection = await connect();
    const queue = new Queue('periodic', { connection: connection.producer }, connection.backend);
    await queue.upsertJobScheduler('journal', { every: HOUR });
    await queue.upsertJobScheduler('prune', { every: HOUR });
    const jobs = new PeriodicJobs(await connect(), Object.assign(only('sweep'), { journal: 50 }), silent);
    const ran = { journal: 0, sweep: 0 };
    jobs.register('journal', (signal) => ((ran.journal += 1), once(signal, 'abort')));
    jobs.register('sweep', async () => (ran.sweep += 1));
    await jobs.start();
    try {
      await eventually('five sweeps', () => ran.sweep >= 5);
      expect(ran.journal).toBe(1);
      expect((await queue.getJobSchedulers()).map(({ key }) => key).sort()).toEqual([
        'journal+sweep',
        'prune',
      ]);
    } finally {
      await jobs.stop();
      await queue.close();
      await connection.close();
      await flushQueue(world.sql);
    }
  });

  test('a frequent job keeps its interval between two ticks that are an hour apart', async () => {
    await flushQueue(world.sql);
    const connection = await connectQueues({
      queueUrl: queueBackend().QUEUE_URL,
      systemUrl: world.database.systemUrl,
      poolSize: 3,
    });
    const jobs = new PeriodicJobs(connection, Object.assign(only('sweep'), { schedulerCheck: HOUR }), silent);
    const sweep = jest.fn(() => Promise.resolve());
    jobs.register('sweep', sweep);
    await jobs.start();
    try {
      await eventually('five sweeps', () => sweep.mock.calls.length >= 5);
    } finally {
      await jobs.stop();
      await flushQueue(world.sql);
    }
    expect(sweep.mock.calls.length).toBeGreaterThanOrEqual(5);
  });

  test('jobs keep running while the queue rejects every call', async () => {
    const connection = await connectQueues({
      queueUrl: undefined,
      systemUrl: world.database.systemUrl,
      poolSize: 3,
    });
    const jobs = new PeriodicJobs(connection, only('sweep'), silent);
    let ran = 0;
    jobs.register('sweep', async () => (ran += 1));
    await jobs.start();
    await world.sql.query('ALTER SCHEMA bullmq RENAME TO gone');
    try {
      const before = ran;
      await eventually('three more runs', () => ran >= before + 3);
    } finally {
      await world.sql.query('ALTER SCHEMA gone RENAME TO bullmq');
      await jobs.stop();
    }
  });
});

describe('fleet upgrades in a worker without the api role', () => {
  let api: TestApi;
  let patch = 2;
  beforeAll(async () => {
    api = await createTestApi();
    const sent = {
      token: await api.token('acme', 'operator'),
      body: { template: managedTemplate('one').replace('xs', 'm') },
    };
    expect((await api.send('POST', 'tenants/acme/templates:sync', sent)).status).toBe(202);
  });
  afterAll(() => api.close());

  testKind(
    'fleetUpgrades',
    {
      midway: [FleetUpgradeRunRepository.prototype, 'record'],
      async makeDue() {
        const conditions = ['Ready', 'TalosUpToDate'].map((type) => ({
          type,
          status: 'True',
          reason: 'Fine',
          message: '',
          lastTransitionTime: new Date(),
        }));
        // With a new state, a tick that is still running cannot reopen the earlier upgrade.
        await api.sql.query(`UPDATE fleet_upgrades SET ended_at = now(), state = 'Aborted'`);
        await api.sql.query(
          `UPDATE clusters SET bootstrapped_at = now(), observed_generation = generation, state = 'Ready', conditions = $1`,
          [JSON.stringify(conditions)],
        );
        await writeReports(api);
        const body = { talosVersion: `v1.8.${(patch += 1)}`, reason: 'a fix' };
        const run = await api.send('POST', 'fleet/upgrades', {
          token: await api.token('platform', 'platform-admin'),
          body,
        });
        expect(run.status).toBe(201);
        const started = `SELECT FROM audit_events a, fleet_upgrade_clusters c
        WHERE a.request_id = $1 AND a.object LIKE 'cluster/%' AND c.fleet_upgrade_id = $1::uuid AND c.state = 'Upgrading'`;
        return async () => (await api.sql.query(started, [run.body.id])).rowCount ?? 0;
      },
      expireClaim: () => api.sql.query(`UPDATE fleet_upgrades SET claimed_until = 'epoch'`),
    },
    () => ({
      sql: api.sql,
      start: (intervals) =>
        startWorker(envOf(api.database), {
          intervals,
          modules: [FleetUpgradeWorkerModule],
          override: withoutClusters,
        }),
    }),
  );
});
