/** Reports the machines that a failed installation or pull keeps from starting. */
import type { StuckObject } from '../model/cluster-plan';
import { activeMachines, type ClusterSnapshot } from '../model/cluster-snapshot';
import { describeInstallTrouble, isForOperators } from '../observe/health/describe-installation';
import { currentInstallFailure } from '../observe/health/observe-installation';
import { PLATFORM_ACTS } from './stuck-advice';

export function stuckInstallations(snapshot: ClusterSnapshot): StuckObject[] {
  return activeMachines(snapshot).flatMap((machine): StuckObject[] => {
    const { id, hostname, firstSeenAt } = machine;
    const failure = currentInstallFailure(snapshot, machine);
    if (failure === undefined) {
      return [];
    }
    const advice = isForOperators(snapshot, machine)
      ? {
          action: PLATFORM_ACTS,
          operatorAction: `Talos reports: ${failure.message}. Fix the cause. To read the kernel log: quorate fleet kernel-log ${hostname}`,
        }
      : { action: `Fix the cause. To read the kernel log: quorate machine logs ${id}` };
    return [
      {
        kind: 'Machine',
        name: hostname,
        waitsFor: failure.kind === 'install' ? 'InstallFailed' : 'ImagePullFailed',
        since: firstSeenAt,
        message: describeInstallTrouble(snapshot, machine) ?? '',
        ...advice,
        forceable: false,
      },
    ];
  });
}
