/** Finds the new control-plane machines that have failed and stay, and the upgrade that waits for another one. */
import type { ClusterSnapshot, MachineView } from '../model/cluster-snapshot';
import { observeRollout } from '../observe/changes/observe-talos-versions';
import { runningReplacement } from '../observe/changes/observe-upgrade-replacement';
import { failedRelease } from '../observe/changes/standing-failures';
import { lacksRoom } from '../observe/changes/upgrade-obstacles';
import { findSuccessorFailure } from '../observe/supply/successor-failure';
import {
  MAY_HOLD_VOLUME,
  mayHoldVolume,
  mustNotReboot,
  whyNotBegin,
} from '../upgrades/plan-upgrade-replacement';
import type { Wait } from '../model/wait';

export const failedSuccessors = (snapshot: ClusterSnapshot): Wait[] =>
  snapshot.cluster.deleteRequestedAt === undefined
    ? [...failedListedMachine(snapshot), ...keptMachines(snapshot), ...awaitedMachine(snapshot)]
    : [];

function failedListedMachine(snapshot: ClusterSnapshot): Wait[] {
  const { failed, message = '' } = findSuccessorFailure(snapshot) ?? {};
  if (failed?.machine === undefined || failed.request !== undefined) {
    return [];
  }
  const { configAppliedAt, firstSeenAt } = failed.machine;
  return [{ on: failed.name, cause: 'SuccessorFailed', since: configAppliedAt ?? firstSeenAt, why: message }];
}

const keptMachines = ({ setAside = [] }: ClusterSnapshot): Wait[] =>
  setAside.map(({ hostname: on, since, hasVolumes }) => ({
    on,
    cause: hasVolumes ? 'LocalVolumes' : 'Kept',
    since,
  }));

/** A retried upgrade that may not reboot the only machine waits without a limit. */
function awaitedMachine(snapshot: ClusterSnapshot): Wait[] {
  const { cluster } = snapshot;
  const { isHalted, behind } = observeRollout(snapshot);
  const machine = behind.find(({ role }) => role === 'control-plane');
  const failure = failedRelease(cluster);
  if (machine === undefined || failure === undefined || isHalted || !mustNotReboot(snapshot)) {
    return [];
  }
  const obstacle = findObstacle(snapshot, machine);
  if (obstacle === undefined) {
    return [];
  }
  const since = cluster.upgradeRetriedAt ?? failure.at;
  return [
    { on: machine.hostname, cause: 'NewMachine', since, machine, target: failure.talosVersion, obstacle },
  ];
}

function findObstacle(snapshot: ClusterSnapshot, machine: MachineView): string | undefined {
  const running = runningReplacement(snapshot);
  if (running !== undefined) {
    return lacksRoom(snapshot, running) ? 'there is no room for one' : undefined;
  }
  if (snapshot.cluster.restore !== undefined || snapshot.requests.some(({ outdated }) => outdated)) {
    return undefined;
  }
  return whyNotBegin(snapshot, machine) ?? (mayHoldVolume(snapshot, machine) ? MAY_HOLD_VOLUME : undefined);
}
