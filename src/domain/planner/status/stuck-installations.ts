/** Reports the machines that a failed installation or pull keeps from starting. */
import type { StuckObject } from '../model/cluster-plan';
import { activeMachines, type ClusterSnapshot } from '../model/cluster-snapshot';
import { describeInstallTrouble, isForOperators } from '../observe/health/describe-installation';
import { currentInstallFailure } from '../observe/health/observe-installation';
import { OPERATOR_COMMANDS, TENANT_COMMANDS } from './advised-commands';
import { platformActs, tenantActs } from './remedies';

export function stuckInstallations(snapshot: ClusterSnapshot): StuckObject[] {
  return activeMachines(snapshot).flatMap((machine): StuckObject[] => {
    const { id, hostname, firstSeenAt } = machine;
    const failure = currentInstallFailure(snapshot, machine);
    if (failure === undefined) {
      return [];
    }
    const fix = 'Fix the cause. To read the kernel log:';
    const advice = isForOperators(snapshot, machine)
      ? platformActs(`Talos reports: ${failure.message}. ${fix}`, OPERATOR_COMMANDS.kernelLog(hostname))
      : tenantActs(fix, TENANT_COMMANDS.kernelLog(id));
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
