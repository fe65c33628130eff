/** Compares each machine's Talos version and image with the target. */
import { oncePer } from '../../../shared/once-per';
import { compareVersions, readVersion } from '../../../versions/parse-version';
import { isMachineReady, lacksOnlyExtension } from '../health/machine-health';
import type { ClusterSnapshot, MachineView } from '../../model/cluster-snapshot';
import { rolloutMachines } from '../supply/member-machines';
import { haltedRelease, isAttemptedAfter } from './standing-failures';
import { hasMachineFault, lacksNode } from '../../../machines/evaluate-machine-health';
import { hasWorkingComponents } from '../health/observe-components';
import { isOverloaded } from '../health/observe-overload';
import type { SentUpgrade, TalosRollback } from '../../model/stored/machine-upgrade';

/** A machine's Talos version compared with the target. It is `unknown` if not reported since the latest config. */
export type VersionState = 'current' | 'behind' | 'ahead' | 'unknown';

export const runningVersionOf = ({ facts }: Pick<MachineView, 'facts'>): string | undefined =>
  facts?.contact === 'configured' && readVersion(facts.talosVersion ?? '') ? facts.talosVersion : undefined;

/** A machine that does not answer is taken to have the release of its config. */
export const knownVersionOf = (machine: Pick<MachineView, 'facts' | 'configTalos'>): string | undefined =>
  runningVersionOf(machine) ?? machine.configTalos;

/** When the template names an image, a machine with the target version but another image is behind. */
export function talosVersionState(
  machine: Pick<MachineView, 'facts'>,
  target: string,
  schematicId?: string,
): VersionState {
  const { facts } = machine;
  const observed = facts?.talosVersion;
  if (facts?.contact !== 'configured' || observed === undefined || readVersion(observed) === undefined) {
    return 'unknown';
  }
  const order = compareVersions(observed, target);
  const isOther =
    schematicId !== undefined && facts.schematicId !== undefined && facts.schematicId !== schematicId;
  return order > 0 ? 'ahead' : order < 0 || isOther ? 'behind' : 'current';
}

export const isRollingBackTalos = ({ talosRollback, gone }: MachineView): boolean =>
  talosRollback !== undefined && talosRollback.outcome === undefined && !gone;

/** Whether a Talos upgrade, rollback or reboot was sent to a machine that still exists, and its outcome is not recorded yet. */
export const isUpgrading = (machine: MachineView): boolean =>
  (machine.upgrade !== undefined && machine.upgrade.failure === undefined && !machine.gone) ||
  isRollingBackTalos(machine);

/** The machine's latest upgrade or reboot. A failed upgrade outlasts the reboots for config changes. */
export const latestUpgradeOf = ({ upgrade }: Pick<MachineView, 'upgrade'>): SentUpgrade | undefined =>
  upgrade?.failedUpgrade ?? upgrade;

/** The rollback that followed the machine's latest upgrade. */
export function rollbackOfUpgrade(
  machine: Pick<MachineView, 'upgrade' | 'talosRollback'>,
): TalosRollback | undefined {
  const upgrade = latestUpgradeOf(machine);
  const { talosRollback } = machine;
  return upgrade !== undefined && talosRollback !== undefined && talosRollback.sentAt >= upgrade.sentAt
    ? talosRollback
    : undefined;
}

/**
 * Whether a member still runs the release with which it did not come back. An overload, a missing Node and a waiting
 * extension have causes that the earlier release would have too.
 */
export function isBrokenByRelease(machine: MachineView): boolean {
  const { role, upgrade, facts } = machine;
  if (role !== 'control-plane' || upgrade?.kind !== 'upgrade' || upgrade.failure !== 'UpgradeTimedOut') {
    return false;
  }
  const lacksOnlyNode =
    facts !== undefined &&
    (facts.nodeReady === false || lacksNode(facts)) &&
    !hasMachineFault(facts, role) &&
    hasWorkingComponents(machine);
  return (
    facts?.bootId !== upgrade.bootId &&
    talosVersionState(machine, upgrade.target, upgrade.schematicId) === 'current' &&
    !(lacksOnlyNode || isOverloaded(machine) || lacksOnlyExtension(machine))
  );
}

/** Whether the machine has rebooted into its target Talos version and is healthy, although that is not recorded yet. */
export function hasReturned(machine: MachineView): boolean {
  const { upgrade, facts } = machine;
  return (
    upgrade !== undefined &&
    isMachineReady(machine) &&
    facts?.bootId !== upgrade.bootId &&
    ['current', 'ahead'].includes(talosVersionState(machine, upgrade.target, upgrade.schematicId))
  );
}

/** Whether the machine has rebooted for an upgrade or a config, and now waits for an extension service. */
export const isBackButBlocked = (machine: MachineView): boolean =>
  machine.upgrade !== undefined &&
  machine.facts?.bootId !== machine.upgrade.bootId &&
  lacksOnlyExtension(machine);

export interface Rollout {
  readonly target: string;
  /** Machines whose Talos is still to be upgraded, including locked ones. */
  readonly behind: readonly MachineView[];
  readonly inFlight: readonly MachineView[];
  /** Machines whose Talos upgrade to the current target failed. Any of them halts the upgrade. */
  readonly failed: readonly MachineView[];
  /** Also true if the machine on which the release has failed is gone. */
  readonly isHalted: boolean;
  /** Machines that lack the target, including those that are rebooting or do not answer. */
  readonly lacking: readonly MachineView[];
  /** A machine is to get a release that has been withdrawn. One that runs it can still get another image of it. */
  readonly isWithdrawn: boolean;
  /** Machines that run a newer Talos than the target. */
  readonly ahead: readonly MachineView[];
}

/**
 * Whether a machine's Talos upgrade to the current target failed, and was neither retried nor recovered. A retry counts
 * only once the machine has left the release that broke it.
 */
function hasFailed({ cluster }: ClusterSnapshot, machine: MachineView): boolean {
  const upgrade = latestUpgradeOf(machine);
  const { wantedSchematic } = machine;
  const { talosVersion } = cluster.spec;
  if (
    upgrade?.failure === undefined ||
    upgrade.target !== talosVersion ||
    upgrade.schematicId !== wantedSchematic
  ) {
    return false;
  }
  const failedAt = rollbackOfUpgrade(machine)?.endedAt ?? upgrade.sentAt;
  return (
    isBrokenByRelease(machine) ||
    isRollingBackTalos(machine) ||
    (!isAttemptedAfter(cluster, failedAt) &&
      talosVersionState(machine, talosVersion, wantedSchematic) !== 'current')
  );
}

export const observeRollout = oncePer((snapshot: ClusterSnapshot): Rollout => {
  const target = snapshot.cluster.spec.talosVersion;
  const living = rolloutMachines(snapshot);
  const standing = (wanted: VersionState): MachineView[] =>
    living.filter((m) => talosVersionState(m, target, m.wantedSchematic) === wanted);
  const inFlight = living.filter(isUpgrading);
  const failed = living.filter((m) => hasFailed(snapshot, m));
  const older = living.filter((m) => compareVersions(knownVersionOf(m) ?? target, target) < 0);
  return {
    target,
    behind: standing('behind').filter((m) => !inFlight.includes(m)),
    inFlight,
    failed,
    isHalted: failed.length > 0 || haltedRelease(snapshot.cluster) !== undefined,
    lacking: [...new Set([...standing('behind'), ...older])],
    isWithdrawn: snapshot.cluster.isTalosWithdrawn === true && older.some(({ locked }) => !locked),
    ahead: standing('ahead'),
  };
});
