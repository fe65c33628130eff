/** The release and the patches with which a new machine starts, while those of the template are in doubt. */
import { hasCrashingComponent } from '../../../domain/machines/component-runs';
import { hasFailedSinceConfig } from '../../../domain/machines/machine-history';
import { hasOutage } from '../../../domain/machines/machine-outages';
import type { MachineSetView } from '../../../domain/planner/model/cluster-snapshot';
import {
  failedRelease,
  releaseForNewMachines,
} from '../../../domain/planner/observe/changes/standing-failures';
import { MINUTE_MS } from '../../../domain/shared/units';
import type { ClusterRow, ClusterRows, MachineRow } from '../cluster-rows';
import { hasProvenPatches } from './reverted-patches';
import {
  knownVersionOf,
  runningVersionOf,
} from '../../../domain/planner/observe/changes/observe-talos-versions';
import { compareVersions } from '../../../domain/versions/parse-version';

/** How long a boot may go without progress before the new patches are tried. It is well below the startup limit. */
const STALLED_BOOT_MS = 5 * MINUTE_MS;

type Role = MachineSetView['role'];

/** Whether its next config is its first. */
const isNew = (machine: MachineRow): boolean =>
  runningVersionOf(machine) === undefined &&
  (machine.facts?.contact === 'maintenance' || machine.configAppliedAt === undefined);

/**
 * A config is for the release that its machine runs, or is being given. So is that of a machine which came with an
 * earlier release, and got its first config for the wanted one.
 */
export function talosVersionFor(cluster: ClusterRow, role: Role, machine: MachineRow): string {
  const wanted = cluster.spec.talosVersion;
  if (isNew(machine)) {
    return releaseForNewMachines(cluster, role);
  }
  const isBeingGiven = machine.configTalos === wanted && machine.upgrade?.failure === undefined;
  const release = isBeingGiven ? wanted : (knownVersionOf(machine) ?? wanted);
  return compareVersions(release, wanted) < 0 ? release : wanted;
}

/** Whether the machine joins, or has joined, with the last working release instead of the wanted one. */
export function hasWorkingRelease(cluster: ClusterRow, role: Role, machine: MachineRow): boolean {
  const wanted = cluster.spec.talosVersion;
  return isNew(machine)
    ? releaseForNewMachines(cluster, role) !== wanted
    : (machine.awaitedTalos === wanted || machine.configAppliedAt === undefined) &&
        runningVersionOf(machine) !== wanted;
}

/** Whether a running control plane's patches or features differ from the last good ones. */
export const hasNewPatches = (rows: ClusterRows, { id, role }: MachineSetView): boolean =>
  role === 'control-plane' && rows.cluster.goodPatches !== undefined && !hasProvenPatches(rows, id);

/** Whether the machine has been healthy since it got its config, and has not been wiped. A crashing component is ready at times. */
export function hasWorkedWithConfig({ history, facts, configAppliedAt, resetSentAt }: MachineRow): boolean {
  const isWiped = resetSentAt !== undefined || facts?.contact === 'maintenance';
  const hasStarted = history.healthyAt !== undefined && history.milestones === undefined;
  return (
    hasStarted &&
    !isWiped &&
    !hasFailedSinceConfig(history, configAppliedAt) &&
    !hasCrashingComponent(history)
  );
}

/** Lists the machines that new ones replace, until they have left etcd. */
export function predecessorsOf(
  { machines, requests }: ClusterRows,
  set: MachineSetView,
): readonly MachineRow[] {
  const isReplaced = ({ id, requestId, upgradeReplacement }: MachineRow): boolean =>
    set.sourceKind === 'machines'
      ? !set.wantedMachineIds.includes(id)
      : upgradeReplacement?.state === 'running' || requests.some((r) => r.id === requestId && r.outdated);
  return machines.filter((m) => m.setId === set.id && m.removal?.leftAt === undefined && isReplaced(m));
}

/** Whether a machine does not start with the last good patches, or the one before it did not with the same release. */
export function needsNewPatches({ cluster }: ClusterRows, machine: MachineRow): boolean {
  const { facts, configRejection, rejoin } = machine;
  const earlier = cluster.workingRelease === undefined ? failedRelease(cluster)?.symptom : undefined;
  return (
    (configRejection ?? rejoin?.askedAt) !== undefined ||
    facts?.apiServerRejectsFlags === true ||
    hasOutage(machine, 'extension') ||
    hasStalledBoot(machine) ||
    earlier === 'NotStarted' ||
    earlier === 'NotInstalled'
  );
}

function hasStalledBoot({ facts, factsAt, configAppliedAt, history }: MachineRow): boolean {
  const progressMs = Math.max(configAppliedAt?.getTime() ?? Infinity, history.progressAt?.getTime() ?? 0);
  return facts?.stage === 'booting' && (factsAt?.getTime() ?? 0) - progressMs >= STALLED_BOOT_MS;
}
