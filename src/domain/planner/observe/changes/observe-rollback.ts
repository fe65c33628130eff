/** Finds the machines that Talos's Rollback can take back to the release in force. */
import { compareVersions, minorsUp } from '../../../versions/parse-version';
import type { ClusterSnapshot, MachineView } from '../../model/cluster-snapshot';
import type { SentUpgrade, TalosRollback } from '../../model/stored/machine-upgrade';
import { holdsOtherChanges, isGivenUp } from './given-up';
import { pendingRun } from './observe-installed-image';
import { isBrokenByRelease, runningVersionOf, talosVersionState } from './observe-talos-versions';
import { canTakeOver } from '../../../backups/can-take-over';

/** How many boots get a call, if none is known to have reached Talos. */
const MAX_CALLS = 3;

/** The image that a rollback leaves, and the release to which it returns. */
export type WayBack = Pick<TalosRollback, 'version' | 'schematicId' | 'to'>;

/** Undefined unless a release has broken the member, and its other boot slot has one that can take over. */
export function rollbackOfRelease(snapshot: ClusterSnapshot, machine: MachineView): WayBack | undefined {
  const { upgrade, locked } = machine;
  if (upgrade?.from === undefined || locked || !isBrokenByRelease(machine) || isSpent(machine, upgrade)) {
    return undefined;
  }
  const { target: version, schematicId, from: to } = upgrade;
  const hasWorked = compareVersions(to, snapshot.cluster.maintenance?.provenTalos ?? to) <= 0;
  return hasWorked && canReturnTo(snapshot, machine, to)
    ? { version, to, ...(schematicId !== undefined && { schematicId }) }
    : undefined;
}

/** A second call in one boot would undo the first. After an answer, the attempt has had its rollback. */
function isSpent({ talosRollback: last, facts }: MachineView, { sentAt }: SentUpgrade): boolean {
  return (
    last !== undefined &&
    (last.bootId === facts?.bootId ||
      (last.sentAt >= sentAt && (last.answer !== undefined || last.calls >= MAX_CALLS)))
  );
}

/** Whether an earlier release can run the etcd data, the Kubernetes version and the config that the member has. */
function canReturnTo({ cluster, machines }: ClusterSnapshot, machine: MachineView, to: string): boolean {
  const { upgrade, kubernetes, configAppliedAt, configChange } = machine;
  const running = runningVersionOf(machine) ?? to;
  // A live etcd keeps the format of its oldest member.
  const [writtenBy] = machines
    .filter((member) => member === machine || member.facts?.etcd?.isLearner === false)
    .flatMap((member) => runningVersionOf(member) ?? [])
    .sort(compareVersions);
  const kubernetesVersion = kubernetes.versions.apiServer ?? cluster.spec.kubernetesVersion;
  const hasNewerConfig = [configAppliedAt, configChange?.sentAt].some(
    (at) => at !== undefined && upgrade !== undefined && at > upgrade.sentAt,
  );
  return (
    canTakeOver(to, { writtenBy, kubernetesVersion }) && (!hasNewerConfig || minorsUp(to, running) === 0)
  );
}

/**
 * Undefined unless the machine's next reboot would start an image that the cluster no longer wants. After an installer
 * whose end is unknown, a rollback could just as well select that image.
 */
export function rollbackOfImage(snapshot: ClusterSnapshot, machine: MachineView): WayBack | undefined {
  const run = pendingRun(machine);
  const to = runningVersionOf(machine);
  if (run?.state !== 'finished' || to === undefined || machine.talosRollback?.bootId === run.bootId) {
    return undefined;
  }
  const { version, schematicId } = run;
  const { spec, takesBackSince } = snapshot.cluster;
  const isReplaced = version !== spec.talosVersion || schematicId !== machine.wantedSchematic;
  // Upgrading Quorate reboots no machine, so an image from release 0.8.0 is undone only before an upgrade that is due.
  const mayReboot =
    takesBackSince !== undefined ||
    (!holdsOtherChanges(snapshot) &&
      talosVersionState(machine, spec.talosVersion, machine.wantedSchematic) === 'behind');
  return isGivenUp(snapshot) || (isReplaced && mayReboot)
    ? { version, to, ...(schematicId !== undefined && { schematicId }) }
    : undefined;
}
