/** The release and the patches with which a new machine starts, while those of the template are in doubt. */
import { hasOutage } from '../../../domain/machines/machine-outages';
import type { MachineSetView } from '../../../domain/planner/model/cluster-snapshot';
import {
  failedRelease,
  releaseForNewMachines,
} from '../../../domain/planner/observe/changes/standing-failures';
import { MINUTE_MS } from '../../../domain/shared/units';
import type { ClusterRow, ClusterRows, MachineRow } from '../cluster-rows';
import { hasProvenPatches } from './reverted-patches';

/** How long a boot may go without progress before the new patches are tried. It is well below the startup limit. */
const STALLED_BOOT_MS = 5 * MINUTE_MS;

type Role = MachineSetView['role'];

/** A machine that has joined with an earlier release than the template's keeps configs for it until it is upgraded. */
export function talosVersionFor(cluster: ClusterRow, role: Role, machine: MachineRow): string {
  const { facts, configAppliedAt, awaitedTalos } = machine;
  const target = cluster.spec.talosVersion;
  const isNew = facts?.contact === 'maintenance' || configAppliedAt === undefined || awaitedTalos === target;
  const runsTarget = facts?.contact === 'configured' && facts.talosVersion === target;
  return isNew && !runsTarget ? releaseForNewMachines(cluster, role) : target;
}

export const awaitedTalosOf = (cluster: ClusterRow, role: Role, machine: MachineRow): string | null =>
  talosVersionFor(cluster, role, machine) === cluster.spec.talosVersion ? null : cluster.spec.talosVersion;

/** Whether a running control plane's patches or features differ from the last good ones. */
export const hasNewPatches = (rows: ClusterRows, { id, role }: MachineSetView): boolean =>
  role === 'control-plane' && rows.cluster.goodPatches !== undefined && !hasProvenPatches(rows, id);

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
