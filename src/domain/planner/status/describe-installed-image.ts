/** Describes an installed image that awaits its reboot, and says whether the cluster still wants it. */
import type { InstallerRun } from '../../machines/installer-run';
import type { ClusterSnapshot, MachineView } from '../model/cluster-snapshot';
import { pendingRun } from '../observe/changes/observe-installed-image';
import { upgradeHoldOf } from '../observe/changes/requested-hold';

/** Undefined if the machine's next reboot starts the image that it runs now. */
export function describeInstalledImage(snapshot: ClusterSnapshot, machine: MachineView): string | undefined {
  const run = machine.gone ? undefined : pendingRun(machine);
  if (run === undefined) {
    return undefined;
  }
  const { hostname, facts } = machine;
  const image = `${run.version === facts?.talosVersion ? 'another image of ' : ''}Talos ${run.version}`;
  const fact =
    run.state === 'finished'
      ? `${hostname} has ${image} installed, and starts it at its next reboot`
      : `${hostname} may start ${image} at its next reboot, because its installer ${run.state === 'failed' ? 'failed at a late stage' : 'has not reported its end'}`;
  const why = whyUnwanted(snapshot, machine, run);
  return why === undefined ? fact : `${fact}, although ${why}`;
}

/** Undefined if the upgrade to the image goes on. */
export function whyUnwanted(
  snapshot: ClusterSnapshot,
  { wantedSchematic }: MachineView,
  { version, schematicId }: InstallerRun,
): string | undefined {
  if (version !== snapshot.cluster.spec.talosVersion || schematicId !== wantedSchematic) {
    return 'the cluster no longer asks for that image';
  }
  if (snapshot.cluster.isTalosWithdrawn === true) {
    return 'that release has been withdrawn';
  }
  return upgradeHoldOf(snapshot)?.kind === 'aborted' ? 'the upgrade was aborted' : undefined;
}
