/** A cluster that waits for a person has told that person. */
import type { Row } from './database/match-row';
import type { StuckObject } from '../../src/domain/planner/model/cluster-plan';
import type { Explain } from '../../src/domain/planner/model/plan';
import { HOLDS } from '../../src/domain/planner/backups/platform-recovery';
import { isRetryable } from '../../src/domain/planner/status/operator-retry';
import { incidentsOf } from './incident-invariant';
import type { World } from './universe/world';

/** The longest delay of a stuck object's notification, and the time until the next reconcile. */
const LIMIT_MS = 20 * 60_000;

/** A person asked for these. */
const PAUSES: readonly string[] = ['Resume', 'ResumeUpgrade'];

export function watchWaitsForPeople(world: World): () => void {
  let waitingSince = new Map<string, number>();
  return () => {
    const before = waitingSince;
    waitingSince = new Map();
    for (const cluster of world.database.table('cluster').rows) {
      for (const stuck of awaitingPeople(cluster)) {
        const key = `${cluster['id'] as string} ${stuck.actor} ${stuck.waitsFor}`;
        const since = before.get(key) ?? world.clock.now;
        const isDue = world.clock.now - since >= (isRetryable(stuck.waitsFor) ? 0 : LIMIT_MS);
        // The events are searched once for each wait.
        waitingSince.set(key, isDue || since === Infinity ? Infinity : since);
        if (isDue && !hasNotified(world, cluster, stuck)) {
          world.break(`notifiesWhoMustAct: ${cluster['name'] as string}: ${JSON.stringify(stuck)}`);
        }
      }
    }
  };
}

/** While a hold withholds steps, only a halt notifies. */
function awaitingPeople(cluster: Row): StuckObject[] {
  const { refused = [] } = (cluster['explain'] ?? {}) as Partial<Explain>;
  const isWithheld = refused.some(({ reason }) => HOLDS.includes(reason));
  return ((cluster['stuck'] ?? []) as readonly StuckObject[])
    .filter(needsPerson)
    .filter(({ waitsFor }) => !isWithheld || isRetryable(waitsFor));
}

const needsPerson = ({ actor, cause }: StuckObject): boolean => actor !== 'nobody' && !PAUSES.includes(cause);

function hasNotified(world: World, cluster: Row, { actor, cause }: StuckObject): boolean {
  const action = actor === 'tenant' ? 'tenant-action' : 'operator-action';
  return incidentsOf(world, cluster).includes(cause === 'Overloaded' ? 'availability' : action);
}
