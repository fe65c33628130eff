/** Finds the halted upgrades and config rollouts. */
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { finalRejection, finalReverts } from '../observe/changes/config-status';
import { observeKubernetes } from '../observe/changes/observe-kubernetes';
import { latestUpgradeOf, observeRollout } from '../observe/changes/observe-talos-versions';
import { haltedRelease, haltedResize } from '../observe/changes/standing-failures';
import type { Wait } from '../model/wait';

export const failedRollouts = (snapshot: ClusterSnapshot): Wait[] => [
  ...failedTalos(snapshot),
  ...failedComponents(snapshot),
  ...haltedChanges(snapshot),
  ...rejectedConfigs(snapshot),
  ...revertedSets(snapshot),
];

const failedTalos = (snapshot: ClusterSnapshot): Wait[] =>
  observeRollout(snapshot).failed.flatMap((machine) => {
    const upgrade = latestUpgradeOf(machine);
    return upgrade?.failure === undefined
      ? []
      : {
          on: machine.hostname,
          cause: 'TalosUpgradeFailed',
          since: upgrade.sentAt,
          machine,
          upgrade,
          failure: upgrade.failure,
        };
  });

const failedComponents = (snapshot: ClusterSnapshot): Wait[] =>
  observeKubernetes(snapshot).failed.flatMap((machine) => {
    const { sentAt: since, failure } = machine.kubernetes.sent ?? {};
    return failure === undefined
      ? []
      : { on: machine.hostname, cause: 'ComponentFailed', since, machine, failure };
  });

/** Lists the halts whose machines may be gone. */
function haltedChanges(snapshot: ClusterSnapshot): Wait[] {
  const { cluster } = snapshot;
  const { failed, behind } = observeRollout(snapshot);
  const release = failed.length === 0 ? haltedRelease(cluster) : undefined;
  const resize = haltedResize(cluster);
  const halts: Wait[] = [];
  if (release !== undefined) {
    const on = behind.find(({ role }) => role === 'control-plane')?.hostname ?? cluster.name;
    halts.push({ on, cause: 'ReleaseFailed', since: release.at, failure: release });
  }
  if (resize !== undefined) {
    halts.push({ on: cluster.name, cause: 'ResizeHalted', since: resize.at, failure: resize });
  }
  return halts;
}

const rejectedConfigs = (snapshot: ClusterSnapshot): Wait[] =>
  snapshot.machines.flatMap((machine) => {
    const rejection = finalRejection(snapshot, machine);
    const isExplained = rejection?.failedInstalls !== undefined && machine.installFailure !== undefined;
    return rejection === undefined || isExplained
      ? []
      : { on: machine.hostname, cause: 'ConfigRejected', since: rejection.at, machine, rejection };
  });

const revertedSets = (snapshot: ClusterSnapshot): Wait[] =>
  finalReverts(snapshot).map((revert) => ({
    on: snapshot.cluster.name,
    cause: 'PatchesReverted',
    since: revert.at,
    setId: snapshot.sets.find((set) => set.revert === revert)?.id ?? '',
    why: revert.message,
    wasRejected: revert.rejectedAtOnce === true,
  }));
