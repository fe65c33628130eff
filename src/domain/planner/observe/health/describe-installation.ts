/** Words a failed installation or pull for the cluster's users. */
import { isPullError, type InstallFailure } from '../../../link/install-failure';
import type { ClusterSnapshot, MachineView } from '../../model/cluster-snapshot';
import { isRunByPlatform } from '../supply/is-run-by-platform';
import { currentInstallFailure, hasLostLink } from './observe-installation';

/** Talos's error names the registries and addresses of the machine's network, which may be the platform's. */
export const isForOperators = (snapshot: ClusterSnapshot, machine: MachineView): boolean =>
  machine.installFailure?.ofPlatform === true || isRunByPlatform(snapshot, machine);

export function describeCause(
  snapshot: ClusterSnapshot,
  machine: MachineView,
  failure: InstallFailure,
): string {
  if (!isForOperators(snapshot, machine)) {
    return failure.message;
  }
  const cause = isPullError(failure) ? 'an image could not be pulled' : 'the installer reported an error';
  return `${cause}; the platform's operators see Talos's error`;
}

/** Undefined unless a failed installation or pull keeps the machine from starting. */
export function describeInstallTrouble(snapshot: ClusterSnapshot, machine: MachineView): string | undefined {
  const failure = currentInstallFailure(snapshot, machine);
  if (failure !== undefined) {
    const what = failure.kind === 'install' ? 'the Talos installation failed' : 'Talos is retrying a pull';
    return `${what}: ${describeCause(snapshot, machine, failure)}`;
  }
  return hasLostLink(machine) || machine.rejoin?.isPending === true
    ? 'the machine restarted before Talos was installed'
    : undefined;
}
