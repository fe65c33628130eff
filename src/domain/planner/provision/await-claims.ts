/** Lists the claimed local volumes of a pool's workers just before one of them is chosen for removal. */
import { describeSet } from '../../shared/display-labels';
import { MINUTE_MS, SECOND_MS } from '../../shared/units';
import { waitFor, type Contribution } from '../model/cluster-plan';
import type { ClusterSnapshot, MachineSetView, MachineView } from '../model/cluster-snapshot';
import { step } from '../model/cluster-step';
import { findServerForRemoval } from '../observe/health/find-api-server';
import { isWorking } from '../observe/health/observe-node';

const FRESH_MS = MINUTE_MS;
const RETRY_MS = 15 * SECOND_MS;
/** After this many failures in a row, the pool chooses by what it knew before. */
const MOST_FAILURES = 20;

/** Undefined once the removal of `next` may begin. Claims do not matter for a worker that is down or was chosen by a user. */
export function awaitClaims(
  snapshot: ClusterSnapshot,
  { id: setId, name, turnover }: MachineSetView,
  next: readonly MachineView[],
): Contribution | undefined {
  const open = next.find(
    (machine) =>
      isWorking(snapshot, machine) &&
      machine.replacementAsked === undefined &&
      turnover?.first?.includes(machine.hostname) !== true,
  );
  const { triedAt = 0, failures = 0 } = turnover?.claims ?? {};
  const ageMs = Math.abs(snapshot.now.getTime() - triedAt);
  if (open === undefined || (ageMs < FRESH_MS && (failures === 0 || failures >= MOST_FAILURES))) {
    return undefined;
  }
  const via = findServerForRemoval(snapshot, open);
  const because = 'workers with claimed local volumes leave last';
  return via === undefined || ageMs < RETRY_MS
    ? waitFor({ on: describeSet(name), cause: 'ListingVolumes' })
    : { steps: [step('ListClaims', name, because, { setId, viaMachineId: via.id })], waiting: [] };
}
