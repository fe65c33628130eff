/** Keeps a restore from wiping the control plane while it could only bring etcd back on an image that does not work. */
import { NOTHING, waitFor, type Decision } from '../model/cluster-plan';
import { isProtected, type ClusterSnapshot, type MachineView } from '../model/cluster-snapshot';
import { step } from '../model/cluster-step';
import type { RestoreView } from '../model/stored/backups';
import { isUpgrading } from '../observe/changes/observe-talos-versions';
import {
  awaitsNewAttempt,
  findReleaseReplacement,
  isReplaceable,
  lacksWorkingRelease,
} from '../observe/changes/release-replacement';
import { findUnfitObstacle, wayBackOf } from '../observe/etcd/unfit-for-restore';
import { failedRelease } from '../observe/changes/standing-failures';
import { controlPlaneRequests } from '../observe/supply/observe-move';

export function awaitWorkingRelease(snapshot: ClusterSnapshot, restore: RestoreView): Decision | undefined {
  if (restore.leavesRelease === true) {
    return withdrawUnlessBothAnswer(snapshot);
  }
  const machine = findUnfitObstacle(snapshot);
  if (machine === undefined) {
    return undefined;
  }
  const because = `${machine.hostname} would restart with a Talos image that has failed or was given up; ${adviseOn(snapshot, machine)}`;
  return mayGetHelp(snapshot, machine)
    ? waitFor({ on: machine.hostname, cause: 'RestoreAwaitsRelease' })
    : { ...NOTHING, followUps: [step('FailRestore', snapshot.cluster.name, because, {})] };
}

/** Whether the machine may still be rolled back, or another may come. The restore's time limit bounds that wait. */
function mayGetHelp(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  if (isUpgrading(machine) || wayBackOf(snapshot, machine) !== undefined) {
    return true;
  }
  const { cluster } = snapshot;
  const isUnrecorded =
    machine.upgrade?.target === cluster.spec.talosVersion &&
    machine.upgrade.failure === 'UpgradeTimedOut' &&
    failedRelease(cluster) === undefined;
  const mayComeOther =
    isUnrecorded ||
    findReleaseReplacement(snapshot) !== undefined ||
    controlPlaneRequests(snapshot).some(({ id }) => id !== machine.requestId);
  return mayComeOther && isReplaceable(machine) && !lacksWorkingRelease(snapshot, machine);
}

function adviseOn(snapshot: ClusterSnapshot, machine: MachineView): string {
  if (machine.requestId === undefined) {
    return 'list another machine in the template instead, or sync a newer release';
  }
  if (isProtected(machine)) {
    return 'it cannot be replaced while it is locked or protected';
  }
  if (lacksWorkingRelease(snapshot, machine)) {
    return 'no earlier release can take over, so restore a backup from before the upgrade, or sync a newer release';
  }
  return awaitsNewAttempt(snapshot) ? 'retry the rollout, which replaces it' : 'sync a newer release first';
}

/** The only member is given up only while the machine that takes its place exists, and it is seen not to serve. */
function withdrawUnlessBothAnswer(snapshot: ClusterSnapshot): Decision | undefined {
  const { old, successor } = findReleaseReplacement(snapshot) ?? {};
  const because = 'the old or the new machine does not answer, or the new one is no longer needed';
  return old?.facts?.contact === 'configured' && successor?.facts?.contact === 'maintenance'
    ? undefined
    : { ...NOTHING, followUps: [step('WithdrawRestore', snapshot.cluster.name, because, {})] };
}
