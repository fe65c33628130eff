/** Leaves the clusters alone for months. The clock skips the time in which they are at rest. */
import { nextOpening, type MaintenanceWindow } from '../../../src/domain/clusters/maintenance-window';
import type { Explain } from '../../../src/domain/planner/model/plan';
import { DAY_MS, MINUTE_MS } from '../../../src/domain/shared/units';
import type { Row } from '../database/match-row';
import type { IncidentTarget } from '../incident-target';
import type { World } from '../universe/world';
import { HINDRANCES, type Hindrance } from './hindrances';
import { RenewalWatch, type Expectation } from './renewal-watch';
import { nextRenewalOf } from '../../../src/domain/maintenance/planned-renewal';
import type { Condition } from '../../../src/domain/shared/condition';
import type { Change } from './take-changes';
import type { StoredVerdict } from '../../../src/domain/planner/model/verdict';

export interface IdleMonths extends Expectation {
  readonly days: number;
  readonly window?: MaintenanceWindow;
  /** How old the machines are at the beginning, as after an upgrade from a release that renewed none. */
  readonly ageDays?: number;
  /** It lasts until the end. */
  readonly hindrance?: Hindrance;
  /** What the tenants ask for afterwards. */
  readonly changes?: readonly Change[];
}

/** Longer than the time between two reconciles of a cluster at rest. */
const SAMPLE_MS = 70_000;
/** It meets every day of the week in turn. */
const LONG_SKIP_MS = 5 * DAY_MS;
/** A wait that lasts longer is for a person, or for the next window. */
const WORK_MS = 80 * MINUTE_MS;

export async function passIdleMonths(
  simulation: IncidentTarget,
  { days, window, ageDays = 0, hindrance, renewals, alert }: IdleMonths,
  runFor: (ms: number) => Promise<void>,
): Promise<void> {
  const { world, orders, clusters } = simulation;
  const { clock, center } = world;
  for (const { tenant, name } of clusters) {
    await orders.change(tenant, name, (spec) => ({ ...spec, ...(window && { maintenanceWindow: window }) }));
  }
  await runFor(10 * MINUTE_MS);
  const endHindrance = hindrance && (await HINDRANCES[hindrance](simulation));
  center.machines.forEach((machine) => machine.age(ageDays * DAY_MS));
  const watch = new RenewalWatch(simulation, window, { renewals, alert });
  const end = clock.now + days * DAY_MS;
  let busySince = Infinity;
  while (clock.now < end && world.broken === undefined) {
    await runFor(SAMPLE_MS);
    watch.check();
    busySince = world.database.table('cluster').rows.every(isAtRest)
      ? Infinity
      : Math.min(busySince, clock.now);
    if (busySince === Infinity || clock.now - busySince >= WORK_MS) {
      skip(world, window);
      busySince = Infinity;
    }
  }
  watch.checkEnd();
  await endHindrance?.();
  // The alerts advise this.
  for (const { tenant, name } of alert === undefined ? [] : clusters) {
    await orders.startMaintenance(tenant, name);
  }
}

function isAtRest({ state, explain, verdict }: Row): boolean {
  const { next, waiting } = explain as Explain;
  const isWorking = waiting.some(({ cause }) => !LASTING_WAITS.includes(cause));
  const { openActions = [] } = verdict as StoredVerdict;
  return state === 'Ready' && next.length === 0 && !isWorking && openActions.every((one) => one.isNotified);
}

const LASTING_WAITS: readonly string[] = ['Resume', 'ResumeUpgrade', 'RenewalHeld', 'RenewalOverdue'];

/** Once a renewal is announced, the clock stops every day, and at every opening of the window. */
function skip({ clock, database }: World, window: MaintenanceWindow | undefined): void {
  const isAnnounced = database
    .table('cluster')
    .rows.some(({ conditions }) => nextRenewalOf(conditions as Condition[])?.planned === true);
  const opensAt = window === undefined ? 0 : nextOpening(window, new Date(clock.now)).opensAt.getTime();
  const untilOpenMs = opensAt > clock.now ? opensAt - clock.now : Infinity;
  clock.skip(isAnnounced ? Math.min(DAY_MS, untilOpenMs) : LONG_SKIP_MS);
}
