/**
 * Fifty one-machine clusters are cut off from the platform for two hours, and their provider lists none of them. One machine
 * is really destroyed meanwhile.
 */
import { BreakerRepository } from '../../src/modules/remediation/breaker.repository';
import { BreakerMonitor } from '../../src/modules/remediation/breaker-monitor';
import { watchAction } from './invariants';
import { startOver } from './support/numbered-ids';
import { Orders } from './universe/orders';
import { World } from './universe/world';

const MINUTE = 60_000;
const CLUSTERS = 50;
const OUTAGE_MS = 120 * MINUTE;

export async function runFleetOutage(): Promise<Record<string, unknown>> {
  startOver();
  const world = new World(1, watchAction);
  const { clock, center, database, tenants } = world;
  world.lagMs = MINUTE;
  const restoreTime = clock.rule();
  const breakers = database.table('remediationBreaker');
  const openings = new Set<number>();
  const watchBreakers = (): void => breakers.rows.forEach((row) => openings.add(Number(row['openedAt'])));
  const pass = (ms: number): Promise<void> => clock.run(clock.now + ms, watchBreakers, () => false);
  try {
    for (let worker = 0; worker < 2; worker += 1) {
      new BreakerMonitor(new BreakerRepository(database.system), (error) =>
        world.break(String(error)),
      ).start();
    }
    const orders = new Orders(world);
    for (let index = 0; index < CLUSTERS; index += 1) {
      await orders.create(tenants[index % tenants.length]!, `c${index}`, { size: 'xs', workers: 0 }, 3600);
    }
    await pass(12 * MINUTE);
    const original = center.machines.map((machine) => ({ machine, boots: machine.boots }));
    const until = clock.now + OUTAGE_MS;
    center.machines.forEach((m) => Object.assign(m, { cutFromPlatformUntil: until, unlistedUntil: until }));
    center.machines[0]!.exists = false;
    await pass(OUTAGE_MS);
    const createdInOutage = center.machines.length - CLUSTERS;
    await pass(25 * MINUTE);
    return {
      broken: world.broken,
      untouched: original.filter(({ machine, boots }) => machine.exists && machine.boots === boots).length,
      createdInOutage,
      rebuilt: center.machines.length - CLUSTERS,
      ready: database.table('cluster').find({ where: { state: 'Ready' } }).length,
      timesOpened: openings.size,
      stillOpen: breakers.rows.length,
    };
  } finally {
    restoreTime();
  }
}
