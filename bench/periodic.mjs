// Times a worker's periodic work and the operator's lists with nothing due, beside 1,000 and 10,000 three-machine clusters.
// One cluster is real, and the others are copies of its rows.
import { createRequire } from 'node:module';
import pg from 'pg';
import { cloneCluster } from './fleet/clone-clusters.mjs';
import { ratio } from './fleet/figures.mjs';
import { withStack } from './fleet/stack.mjs';
import { create, createTenants, spread, untilBackedUp } from './fleet/workload.mjs';
import { median, progress, report } from './measure.mjs';

const require = createRequire(import.meta.url);
require('reflect-metadata');
const { NestFactory } = require('@nestjs/core');
const { AppModule } = require('../dist/app/app.module.js');
const { BullmqReconcileQueue } = require('../dist/infrastructure/bullmq/bullmq-reconcile-queue.js');
const { JobIntervals, PeriodicJobs } = require('../dist/infrastructure/bullmq/periodic-jobs.js');
const { publishBatch } = require('../dist/infrastructure/prisma/events/outbox-relay-statements.js');
const { SystemPrisma } = require('../dist/database/prisma/prisma-clients.js');
const {
  PrismaEndpointRepository,
} = require('../dist/infrastructure/prisma/clusters/prisma-endpoint.repository.js');
const { FleetRepository } = require('../dist/modules/fleet/fleet.repository.js');
const { BreakerRepository } = require('../dist/modules/remediation/breaker.repository.js');
const { loadConfig } = require('../dist/platform/config/config.js');
const { Metrics } = require('../dist/platform/metrics/metrics.js');

export const SMOKE = { sizes: [2, 3], rounds: 1 };

const NOTHING_DUE = `
  UPDATE reconcile_keys SET due_at = now() + interval '50 minutes', owner = NULL, lease_expires_at = NULL;
  UPDATE backup_schedules SET due_at = now() + interval '5 minutes', claimed_by = NULL, claimed_until = NULL`;

/** @returns {{ name: string, everyMs?: number, run: () => Promise<unknown> }[]} the jobs have `everyMs` */
function workOf(worker, session) {
  const jobs = worker.get(PeriodicJobs);
  const fleet = worker.get(FleetRepository);
  const routes = new PrismaEndpointRepository(worker.get(SystemPrisma));
  const { schedulerCheck: _, ...intervals } = new JobIntervals();
  return [
    ...Object.entries(intervals).map(([name, everyMs]) => ({ name, everyMs, run: () => jobs.run(name) })),
    {
      name: 'circuit breakers',
      everyMs: 10_000,
      run: () => worker.get(BreakerRepository).refresh(new Date()),
    },
    { name: "a gateway's ports and networks", run: () => routes.allowedClients().then(() => routes.ports()) },
    { name: "a gateway's routes", run: () => routes.preload() },
    { name: 'the relay', run: () => publishBatch(session) },
    { name: "the fleet's summary", run: () => fleet.count() },
    { name: "the fleet's first page", run: () => fleet.clusters({ size: 50 }, { order: 'name' }) },
  ];
}

async function time({ run }, rounds) {
  await run();
  const samples = [];
  for (let round = 0; round < rounds; round += 1) {
    const start = performance.now();
    await run();
    samples.push(performance.now() - start);
  }
  return median(samples);
}

async function timeAll(stack, work, { sizes, rounds }, original) {
  const results = [];
  for (const [index, size] of sizes.entries()) {
    progress(`seeding ${size} clusters`);
    await cloneCluster(stack, original, sizes[index - 1] ?? 1, size - 1);
    await stack.query(NOTHING_DUE);
    await stack.query('VACUUM ANALYZE');
    const times = [];
    for (const one of work) times.push(await time(one, rounds));
    results.push(times);
  }
  return results;
}

/** @param {{ sizes?: [number, number], rounds?: number }} options */
export function run({ sizes = [1_000, 10_000], rounds = 5 } = {}) {
  return withStack({}, async (stack) => {
    const [original] = spread('original', 1, await createTenants(stack, 1));
    await create(stack, [original]);
    await untilBackedUp(stack, 1);
    await stack.processes.stop();

    const env = Object.fromEntries(Object.entries(stack.env).map(([name, value]) => [name, String(value)]));
    const config = loadConfig({ ...env, ROLES: 'worker', LOG_LEVEL: 'warn' });
    const worker = await NestFactory.createApplicationContext(AppModule.forRoles(config, new Metrics()), {
      logger: false,
    });
    const session = new pg.Client(env.DATABASE_SYSTEM_URL).on('error', () => undefined);
    await session.connect();
    const work = workOf(worker, session);
    const [few, many] = await timeAll(stack, work, { sizes, rounds }, original.name).finally(async () => {
      await session.end();
      await Promise.all([worker.get(PeriodicJobs).stop(), worker.get(BullmqReconcileQueue).stop()]);
      await worker.close();
    });

    const row = (what, small, large, target = '') =>
      report(
        `${what}, with ${sizes[1]} clusters`,
        `${large.toFixed(1)} ms`,
        `${ratio(large, small)} of that with ${sizes[0]}${target}`,
      );
    const perMinute = (times) =>
      work.reduce((sum, { everyMs = Infinity }, index) => sum + (times[index] * 60_000) / everyMs, 0);
    return [
      ...work.map(({ name }, index) => row(name, few[index], many[index])),
      row('all jobs in a minute', perMinute(few), perMinute(many), '; target <= 3x'),
    ];
  });
}
