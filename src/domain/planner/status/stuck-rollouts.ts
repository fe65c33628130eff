/** Finds the halted upgrades and config rollouts. */
import type { StuckObject } from '../model/cluster-plan';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { finalRejection, finalReverts } from '../observe/changes/config-status';
import { observeKubernetes } from '../observe/changes/observe-kubernetes';
import { observeRollout } from '../observe/changes/observe-talos-versions';
import { describeComponentFailure } from '../upgrades/kubernetes-condition';
import type { Failure } from '../model/failed-changes';
import {
  haltedRelease,
  haltedResize,
  haltReasonOf,
  RESIZE_HALTED,
} from '../observe/changes/standing-failures';
import type { Wait } from '../model/wait';
import { adviseOnUpgrade, adviseOnFailure } from './halt-advice';

type Halt = Omit<StuckObject, 'forceable'>;

export const stuckRollouts = (snapshot: ClusterSnapshot): Halt[] => [
  ...haltedUpgrades(snapshot),
  ...haltedChanges(snapshot),
];

function haltedUpgrades(snapshot: ClusterSnapshot): Halt[] {
  const ofTalos = observeRollout(snapshot).failed.flatMap((machine): Halt | [] => {
    const { hostname, upgrade } = machine;
    return upgrade?.failure === undefined
      ? []
      : {
          kind: 'Machine',
          name: hostname,
          waitsFor: upgrade.failure,
          since: upgrade.sentAt,
          message: `${upgrade.successorFault ?? `the upgrade to ${upgrade.target} failed`}; the rollout is halted`,
          ...adviseOnUpgrade(snapshot, machine, 'the kernel logs'),
        };
  });
  const ofKubernetes = observeKubernetes(snapshot).failed.flatMap((machine): Halt | [] => {
    const { sent } = machine.kubernetes;
    return sent?.failure === undefined
      ? []
      : {
          kind: 'Machine',
          name: machine.hostname,
          waitsFor: sent.failure,
          since: sent.sentAt,
          message: `${describeComponentFailure(machine)}; the upgrade is halted`,
          ...adviseOnUpgrade(snapshot, machine, "the component's log"),
        };
  });
  return [...ofTalos, ...ofKubernetes];
}

/** Lists the halts whose machines may be gone. */
function haltedChanges(snapshot: ClusterSnapshot): Halt[] {
  const { cluster } = snapshot;
  const { failed, behind } = observeRollout(snapshot);
  const release = failed.length === 0 ? haltedRelease(cluster) : undefined;
  const resize = haltedResize(cluster);
  const kept = behind.find(({ role }) => role === 'control-plane');
  const halt = (failure: Failure, waitsFor: string, what: string): Halt => ({
    kind: 'Cluster',
    name: cluster.name,
    waitsFor,
    since: failure.at,
    message: `${failure.message}; the ${what} is halted`,
    ...adviseOnFailure(snapshot, failure),
  });
  const upgrade = release && halt(release, haltReasonOf(release), 'rollout');
  return [
    ...(upgrade ? [kept ? { ...upgrade, kind: 'Machine' as const, name: kept.hostname } : upgrade] : []),
    ...(resize ? [halt(resize, RESIZE_HALTED, 'resize')] : []),
  ];
}

export const haltedConfigs = (snapshot: ClusterSnapshot): Wait[] => [
  ...rejectedConfigs(snapshot),
  ...revertedSets(snapshot),
];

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
