/** A machine that is only slow is not restarted: before an automatic reboot, a timeout must recur with a long deadline. */
import type { ClusterSnapshot, MachineView } from '../model/cluster-snapshot';
import { step, type ClusterStep } from '../model/cluster-step';
import { MINUTE_MS } from '../../shared/units';

/** How long that probe counts. The reboot is planned again after it, on new facts of all machines. */
const LONG_PROBE_VALID_MS = 2 * MINUTE_MS;

/** Puts a long probe in the place of each automatic reboot or power cycle that rests on a timeout. */
export function withLongProbes(
  { machines, now }: ClusterSnapshot,
  steps: readonly ClusterStep[],
): readonly ClusterStep[] {
  const isInDoubt = ({ facts, history: { longProbeAt } }: MachineView): boolean =>
    facts?.timedOut === true &&
    (longProbeAt === undefined || now.getTime() - longProbeAt.getTime() >= LONG_PROBE_VALID_MS);
  return steps.map((one) => {
    if (
      one.type !== 'RepairMachine' ||
      one.request !== undefined ||
      !['Reboot', 'PowerCycle'].includes(one.action)
    ) {
      return one;
    }
    const { machineId, target } = one;
    return machines.some((machine) => machine.id === machineId && isInDoubt(machine))
      ? step('ProbeMachine', target, 'it is restarted unless it answers within a longer time', { machineId })
      : one;
  });
}
