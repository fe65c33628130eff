// No-op reconciles per second against no-op BullMQ jobs on the same backend, with the same job count and concurrency.
// Each round has a warm-up wave and a measured wave; the best round counts. BENCH_REDIS_URL adds Redis.
import { createRequire } from 'node:module';
import { startDatabase } from './database.mjs';
import { progress, report } from './measure.mjs';

const require = createRequire(import.meta.url);
const { Queue, Worker } = require('bullmq');
const { v7 } = require('uuid');
const { connectQueues } = require('../dist/infrastructure/bullmq/queue-connection.js');
const { BullmqReconcileQueue } = require('../dist/infrastructure/bullmq/bullmq-reconcile-queue.js');
const { ReconcilePool } = require('../dist/infrastructure/prisma/reconcile/reconcile-pool.js');
const { PgLeaseRepository } = require('../dist/infrastructure/prisma/reconcile/reconcile-leases.js');
const { PgStepJournal } = require('../dist/infrastructure/prisma/reconcile/pg-step-journal.js');
const { Metrics } = require('../dist/platform/metrics/metrics.js');
const { ReconcileLoop, LOOP_DEFAULTS } = require('../dist/reconcile/runtime/reconcile-loop.js');
const { PgQueuePlaces } = require('../dist/infrastructure/prisma/reconcile/queue-places.js');
const { BulkLimit, EVENT_LOOP } = require('../dist/reconcile/runtime/bulk-limit.js');
const { ReconcileWorker } = require('../dist/reconcile/runtime/reconcile-worker.js');

const TENANTS = 20;
const CONCURRENCY = 16;
const log = { debug() {}, info() {}, warn() {}, error() {} };

/** `passed` resolves with `count` after that many calls of `one`. */
function finishLine(count) {
  let left = count;
  let done;
  const passed = new Promise((resolve) => (done = resolve));
  return { passed, one: () => (--left === 0 ? done(count) : undefined) };
}

async function timed(start, passed) {
  const began = performance.now();
  await start();
  const count = await passed;
  return (count * 1000) / (performance.now() - began);
}

async function rawJobs(connect, count) {
  const connection = await connect();
  const name = `raw-${v7()}`;
  const queue = new Queue(name, { connection: connection.producer }, connection.backend);
  const once = { attempts: 1, removeOnComplete: true, removeOnFail: true };
  let line = finishLine(count);
  const worker = new Worker(
    name,
    async () => {},
    { connection: connection.worker, concurrency: CONCURRENCY },
    connection.backend,
  );
  worker.on('completed', () => line.one());
  await worker.waitUntilReady();
  const jobs = Array.from({ length: count }, (_, n) => ({ name: 'raw', data: { key: `k${n}` }, opts: once }));
  await timed(() => queue.addBulk(jobs), line.passed);
  line = finishLine(count);
  const rate = await timed(() => queue.addBulk(jobs), line.passed);
  await worker.close();
  await queue.close();
  await connection.close();
  return rate;
}

async function passes(connect, systemUrl, admin, count) {
  const pool = new ReconcilePool({ url: systemUrl, poolSize: 8 });
  const leases = new PgLeaseRepository(pool);
  const queue = new BullmqReconcileQueue(await connect(), {
    concurrency: CONCURRENCY,
    places: new PgQueuePlaces(pool),
    log,
    name: `passes-${v7()}`,
  });
  const explain = { summary: '', next: [], waiting: [], refused: [] };
  const settled = { steps: [], conditions: [], state: 'Ready', explain, requeueAfterMs: undefined };
  const reconciler = {
    kind: 'cluster',
    observe: async (id) => id,
    plan: () => settled,
    writeStatus: async () => false,
    execute: async () => {},
  };
  const parts = {
    reconciler,
    leases,
    journal: new PgStepJournal(pool),
    queue,
    metrics: new Metrics(),
    log,
    now: () => new Date(),
    jitter: Math.random,
  };
  const loop = new ReconcileLoop(parts, { ...LOOP_DEFAULTS, owner: 'bench' });
  let line = finishLine(count);
  const counted = {
    run: async (key) => {
      const result = await loop.run(key);
      if (result === 'settled') line.one();
      return result;
    },
  };
  const bulk = new BulkLimit(CONCURRENCY, EVENT_LOOP);
  const worker = new ReconcileWorker({ queue, leases, loop: counted, bulk, log, clock: EVENT_LOOP.now });
  await admin.query('TRUNCATE reconcile_keys');
  const keys = Array.from({ length: count }, () => `cluster:${v7()}`);
  const tenants = Array.from({ length: TENANTS }, () => v7());
  await admin.query(
    'INSERT INTO reconcile_keys (key, tenant_id) SELECT * FROM unnest($1::text[], $2::uuid[])',
    [keys, keys.map((_, n) => tenants[n % TENANTS])],
  );
  await worker.start();
  await timed(() => queue.enqueue(keys), line.passed);
  line = finishLine(count);
  await admin.query('UPDATE reconcile_keys SET due_at = now()');
  const rate = await timed(() => queue.enqueue(keys), line.passed);
  await worker.stop();
  await pool.end();
  return rate;
}

export const SMOKE = { count: 20, rounds: 1 };

export async function run({ count = 2000, rounds = 3, redisUrl = process.env.BENCH_REDIS_URL } = {}) {
  const database = await startDatabase();
  try {
    const out = [];
    for (const [backend, queueUrl] of [
      ['PostgreSQL', undefined],
      ...(redisUrl ? [['Redis', redisUrl]] : []),
    ]) {
      const connect = () => connectQueues({ queueUrl, systemUrl: database.systemUrl, poolSize: 8 });
      let raw = 0;
      let ours = 0;
      for (let round = 0; round < rounds; round += 1) {
        progress(`Queue on ${backend}, round ${round + 1} of ${rounds}`);
        raw = Math.max(raw, await rawJobs(connect, count));
        ours = Math.max(ours, await passes(connect, database.systemUrl, database.admin, count));
      }
      const remark = `target 0.5x; ${Math.round(ours)}/s against ${Math.round(raw)} raw jobs/s`;
      out.push(
        report(
          `reconcile passes with nothing to do, queue on ${backend}`,
          `${(ours / raw).toFixed(2)}x`,
          remark,
        ),
      );
    }
    return out;
  } finally {
    await database.stop();
  }
}
