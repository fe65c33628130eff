/** Counts a cluster's ready workers, and says who acts if some are lost. */
import { describeSet } from '../../../shared/display-labels';
import { firstFew } from '../../../shared/first-few';
import { MINUTE_MS } from '../../../shared/units';
import { awaitedWorkers } from '../../autoscaling/autoscaling-condition';
import {
  activeMachines,
  listedIds,
  type ClusterSnapshot,
  type MachineSetView,
} from '../../model/cluster-snapshot';
import type { Advice, WorkerHealth } from '../../model/verdict';
import { isAvailable } from '../../observe/health/is-available';
import { isMachineReady, lacksOnlyExtension } from '../../observe/health/machine-health';
import { healthProblems } from '../../observe/health/unhealthy-machines';
import { planRemediation } from '../../remediation/plan-remediation';
import { adviseOnHold } from './advise';
import { endsByItself } from '../causes/refusal-table';

/** A reboot takes less. */
const LOSS_MS = 2 * MINUTE_MS;

export function judgeWorkers(snapshot: ClusterSnapshot): WorkerHealth | undefined {
  const { hasLostWorkers, deleteRequestedAt } = snapshot.cluster;
  const running = activeMachines(snapshot).filter(isMachineReady);
  const pools = snapshot.sets
    .filter(({ role }) => role === 'worker')
    .map((set) => ({ set, ready: running.filter(({ setId }) => setId === set.id).length }));
  if (deleteRequestedAt !== undefined || (pools.length === 0 && hasLostWorkers !== true)) {
    return undefined;
  }
  const ready = pools.reduce((sum, pool) => sum + pool.ready, 0);
  const wanted = pools.reduce((sum, { set }) => sum + set.replicas, 0);
  const short = pools.filter(
    (pool) => pool.ready < neededBy(snapshot, pool.set) && (hasLostWorkers ?? hasLost(snapshot, pool.set)),
  );
  if (short.length === 0) {
    return { ready, wanted };
  }
  const counts = short.map(
    (pool) => `${describeSet(pool.set.name)} has ${pool.ready} of ${pool.set.replicas}`,
  );
  const message = `Workers are lost: ${firstFew(counts)} ready.`;
  return {
    ready,
    wanted,
    loss: {
      message,
      ...advise(
        snapshot,
        short.map(({ set }) => set),
      ),
    },
  };
}

/** Machines that the autoscaler has just added, and listed ones that never joined, are not missed. */
function neededBy(snapshot: ClusterSnapshot, set: MachineSetView): number {
  if (set.sourceKind === 'machines') {
    return snapshot.machines.filter(({ id }) => listedIds(set).has(id)).length;
  }
  const isRepairing = snapshot.remediations.some(
    ({ setId, endedAt }) => setId === set.id && endedAt === undefined,
  );
  return isRepairing || snapshot.machines.some(({ setId, gone }) => setId === set.id && gone)
    ? set.replicas
    : awaitedWorkers(snapshot, set);
}

/** Without a control plane no worker is ready, which the verdict reports. Planned work is not among the problems. */
const hasLost = (snapshot: ClusterSnapshot, set: MachineSetView): boolean =>
  isAvailable(snapshot) &&
  healthProblems(snapshot, set).some(
    ({ machine, since, reason }) =>
      reason !== 'AskedFor' &&
      !lacksOnlyExtension(machine) &&
      machine.history.healthyAt !== undefined &&
      (machine.gone || snapshot.now.getTime() - since.getTime() >= LOSS_MS),
  );

function advise(snapshot: ClusterSnapshot, pools: readonly MachineSetView[]): Pick<Advice, 'actor' | 'next'> {
  const names = new Set(
    pools.flatMap((set) => healthProblems(snapshot, set)).map(({ machine }) => machine.hostname),
  );
  const isBlocked = planRemediation(snapshot).refused?.some(
    ({ target, reason }) => names.has(target) && !endsByItself(reason),
  );
  const isOurs = pools.every(
    ({ sourceKind, repair }) => sourceKind !== 'machines' && repair?.enabled !== false,
  );
  const { actor, next } =
    adviseOnHold(snapshot) ??
    (isOurs && isBlocked !== true
      ? ({ actor: 'platform', next: 'Quorate repairs or replaces them.' } as const)
      : ({
          actor: 'tenant',
          next: 'They are not replaced automatically, so repair or replace them.',
        } as const));
  return { actor, next };
}
