/** States why a machine that has been unhealthy for too long is not replaced now. */
import type { ClusterSnapshot, MachineView } from '../model/cluster-snapshot';
import type { ReplacementRefusal } from '../model/refusal';
import type { Wait } from '../model/wait';
import { unrestoredLoss } from '../observe/etcd/quorum-loss';
import { currentInstallFailure } from '../observe/health/observe-installation';
import { isOverloaded } from '../observe/health/observe-overload';
import type { HealthProblem } from '../observe/health/unhealthy-machines';
import type { No } from './replacement-rules';

export function awaitReplacement(
  snapshot: ClusterSnapshot,
  problem: HealthProblem,
  no: No | undefined,
): Wait {
  const on = problem.machine.hostname;
  if (no === undefined) {
    return { on, cause: 'ReplacementQueued', problem };
  }
  const refusal = no.refusal.reason;
  const since = isStuckOtherwise(snapshot, problem.machine, refusal) ? undefined : problem.since;
  return { on, cause: 'ReplacementRefused', since, problem, refusal, why: no.words };
}

/** Whether another cause has better advice. */
function isStuckOtherwise(
  snapshot: ClusterSnapshot,
  machine: MachineView,
  refusal: ReplacementRefusal,
): boolean {
  // A control-plane machine whose installation or pull fails still needs the advice that protects etcd.
  const failsToInstall = machine.role === 'worker' && currentInstallFailure(snapshot, machine) !== undefined;
  const isExcluded = refusal === 'Kept' || refusal === 'Locked';
  return isOverloaded(machine) || failsToInstall || (!isExcluded && unrestoredLoss(snapshot) !== undefined);
}
