/** A tenant gives a cluster a lifetime, and something happens shortly before its end. */
import type { ExpiryRecord } from '../../../src/domain/clusters/lifetime';
import { again, lasting, type IncidentTarget, type LivingCluster } from '../incident-target';
import { ExpiryWatch } from './expiry-watch';
import { runExpiries, type DatabaseClock } from './run-expiries';

const MINUTE = 60_000;
const TTL_MS = 12 * MINUTE;
/** Within the notice, which is the last quarter. */
const TWIST_AT_MS = 11 * MINUTE;
/** Enough for the longest twist, a new notice and a backup. */
const OVER_MS = 45 * MINUTE;

interface Expiring extends IncidentTarget {
  readonly cluster: LivingCluster;
  readonly watch: ExpiryWatch;
  readonly databaseClock: DatabaseClock;
}

const stepClock =
  (ms: number) =>
  ({ databaseClock, watch }: Pick<Expiring, 'databaseClock' | 'watch'>): void => {
    databaseClock.errorMs += ms;
    watch.disturb();
  };

const pauseFor =
  (ms: number) =>
  ({ world, orders, cluster: { tenant, name } }: Expiring): void => {
    void orders.setPause(tenant, name, true);
    world.clock.after(ms, () => void orders.setPause(tenant, name, false));
  };

const TWISTS = {
  nothing: () => undefined,
  extension: ({ orders, watch, cluster: { tenant, name } }: Expiring): void =>
    void orders.extend(tenant, name, TTL_MS / 1000, () => watch.promise(TTL_MS)),
  briefPause: pauseFor(1_000),
  longPause: pauseFor(10 * MINUTE),
  clockForward: stepClock(600 * MINUTE),
  clockBack: stepClock(-600 * MINUTE),
  platformRestore: ({ world: { clock, database }, cluster: { name } }: Expiring): void => {
    const at = new Date().toISOString();
    database.table('cluster').change({ name }, { recovery: { at, backupAt: at } });
    clock.after(4 * MINUTE, () => database.table('cluster').change({ name }, { recovery: null }));
  },
};

export const EXPIRY_TWISTS = Object.keys(TWISTS) as (keyof typeof TWISTS)[];

export async function expire(
  simulation: IncidentTarget,
  cluster: LivingCluster,
  luck: number,
): Promise<void> {
  const { world, orders } = simulation;
  const { tenant, name } = cluster;
  const watch = new ExpiryWatch(world, name);
  watch.promise(TTL_MS);
  await orders.change(tenant, name, (spec) => ({ ...spec, ttlSeconds: TTL_MS / 1000 }));
  if (orders.refusalOf(name) !== undefined) {
    return;
  }
  const databaseClock = { errorMs: 0 };
  runExpiries(world, name, databaseClock);
  const twist = EXPIRY_TWISTS[Math.floor(again(luck) * EXPIRY_TWISTS.length)]!;
  world.clock.after(TWIST_AT_MS, () => {
    world.note('--', twist);
    TWISTS[twist]({ ...simulation, cluster, watch, databaseClock });
  });
  world.clock.after(lasting(simulation, OVER_MS) - world.clock.now, () => checkEnd(simulation, name));
}

/** Other incidents can hold the cluster, or keep its backup from being taken. It must then say so, or be in a notice. */
function checkEnd({ world, isUndisturbed }: IncidentTarget, name: string): void {
  const row = world.clusterNamed(name);
  if (row === undefined || row['deleteRequestedAt'] !== null) {
    return;
  }
  const { blocker, noticeLeftMs } = row['expiry'] as ExpiryRecord;
  if (isUndisturbed || (blocker ?? noticeLeftMs) === undefined) {
    world.break(`expiresOrSaysWhy: ${name} has outlasted its lifetime: ${JSON.stringify(row['expiry'])}`);
  }
}
