/** Finds the halted upgrades and config rollouts. One on a managed control plane is the platform's to resolve. */
import type { ConditionDraft } from '../../shared/condition';
import type { StuckObject } from '../model/cluster-plan';
import { activeMachines, type ClusterSnapshot, type MachineView } from '../model/cluster-snapshot';
import type { Remedy } from '../model/remedy';
import { describeRejection, finalRejection, finalReverts } from '../observe/changes/config-status';
import { observeKubernetes } from '../observe/changes/observe-kubernetes';
import { observeRollout } from '../observe/changes/observe-talos-versions';
import { upgradeHoldOf } from '../observe/changes/upgrade-hold';
import { isManaged } from '../observe/supply/is-run-by-platform';
import { describeComponentFailure } from '../upgrades/kubernetes-condition';
import { whyDropped } from '../upgrades/prepare-component';
import { OPERATOR_COMMANDS, TENANT_COMMANDS } from './advised-commands';
import { refuseOperatorRetry } from './operator-retry';
import { tellOperators, tellTenant, tenantActs } from './remedies';
import { adviseOnOlderTalos } from './stuck-advice';
import type { Failure } from '../model/failed-changes';
import {
  haltedRelease,
  haltedResize,
  haltReasonOf,
  RESIZE_HALTED,
} from '../observe/changes/standing-failures';
import { remedyForOverload } from './advise-on-overload';

type Halt = Omit<StuckObject, 'forceable'>;

export function stuckRollouts(snapshot: ClusterSnapshot, conditions: readonly ConditionDraft[]): Halt[] {
  const halts = [
    ...haltedUpgrades(snapshot),
    ...haltedChanges(snapshot),
    ...rejectedConfigs(snapshot),
    ...revertedSets(snapshot),
  ];
  if (halts.every(({ actor }) => actor !== 'platform')) {
    return halts;
  }
  const { name, pause, restore } = snapshot.cluster;
  const no = refuseOperatorRetry({ name, pause, restore, hold: upgradeHoldOf(snapshot), halts, conditions });
  const inspect = OPERATOR_COMMANDS.timeline(name);
  return halts.map((halt) =>
    no !== undefined && halt.operatorCommand === OPERATOR_COMMANDS.retry(name)
      ? tellOperators(halt, `An operator cannot retry now: ${no.reason}. To find the cause:`, inspect)
      : halt,
  );
}

/** The condition names these APIs only while nothing else holds the Kubernetes upgrade, such as a closed window. */
function findDroppedApis(snapshot: ClusterSnapshot): string | undefined {
  const { kubernetesVersion } = snapshot.cluster.spec;
  return activeMachines(snapshot)
    .filter(({ kubernetes }) => kubernetes.images?.version === kubernetesVersion)
    .flatMap((machine) => whyDropped(snapshot, machine) ?? [])[0];
}

function adviseOnPlatformHalt(snapshot: ClusterSnapshot, advice: string): Remedy {
  const { name: cluster } = snapshot.cluster;
  const dropped = findDroppedApis(snapshot);
  if (dropped !== undefined) {
    const consent = `A retry also upgrades Kubernetes although ${dropped}, so the platform cannot retry for you. Update those clients, then run:`;
    return tenantActs(consent, TENANT_COMMANDS.retry(cluster));
  }
  const told =
    'The platform runs this control plane, so its operators will find the cause and retry. You can also retry it yourself:';
  const remedy = tellTenant('platform', told, TENANT_COMMANDS.retry(cluster));
  return tellOperators(remedy, `${advice} Then retry:`, OPERATOR_COMMANDS.retry(cluster));
}

function adviseOnUpgrade(snapshot: ClusterSnapshot, machine: MachineView, log: string): Remedy {
  const { name } = snapshot.cluster;
  return isManaged(snapshot, machine)
    ? adviseOnPlatformHalt(snapshot, `Find the cause in the cluster's timeline and ${log}, and fix it.`)
    : tenantActs('Check the machine, then run:', TENANT_COMMANDS.retry(name));
}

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

function adviseOnFailure(snapshot: ClusterSnapshot, { symptom, cause }: Failure): Remedy {
  const retry = TENANT_COMMANDS.retry(snapshot.cluster.name);
  if (symptom === 'Overloaded') {
    return remedyForOverload(snapshot);
  }
  return cause === 'tenant'
    ? tenantActs(
        `Correct the template and run ${TENANT_COMMANDS.sync()}, or try the same change again:`,
        retry,
      )
    : adviseOnPlatformHalt(
        snapshot,
        "Find the cause in the cluster's timeline and the kernel logs, and fix it.",
      );
}

/** The tenant's patches cannot be the cause if there are none, or if they are those that last worked. */
function adviseOnConfig(snapshot: ClusterSnapshot, setId: string): Remedy {
  const { name, spec } = snapshot.cluster;
  const hasPatches = spec.patches.length + spec.controlPlane.patches.length > 0;
  const isProven = snapshot.sets.some(({ id, hasProvenPatches }) => id === setId && hasProvenPatches);
  return isManaged(snapshot, { setId }) && (isProven || !hasPatches)
    ? adviseOnPlatformHalt(
        snapshot,
        "No new patch of the tenant is the cause. Check the operator's and the provider's patches.",
      )
    : tenantActs(
        `Fix the patch and run ${TENANT_COMMANDS.sync()}, or try the same config again:`,
        TENANT_COMMANDS.retry(name),
      );
}

function rejectedConfigs(snapshot: ClusterSnapshot): Halt[] {
  return snapshot.machines.flatMap((machine): Halt | [] => {
    const { hostname, setId, installFailure } = machine;
    const rejection = finalRejection(snapshot, machine);
    const isExplained = rejection?.failedInstalls !== undefined && installFailure !== undefined;
    return rejection === undefined || isExplained
      ? []
      : {
          kind: 'Machine',
          name: hostname,
          waitsFor: 'ConfigRejected',
          since: rejection.at,
          message: `the machine ${describeRejection(rejection)}`,
          ...(adviseOnOlderTalos(snapshot, machine) ?? adviseOnConfig(snapshot, setId)),
        };
  });
}

function revertedSets(snapshot: ClusterSnapshot): Halt[] {
  return finalReverts(snapshot).map((revert) => ({
    kind: 'Cluster',
    name: snapshot.cluster.name,
    waitsFor: revert.rejectedAtOnce ? 'ConfigRejected' : 'ConfigRolledBack',
    since: revert.at,
    message: revert.message,
    ...adviseOnConfig(snapshot, snapshot.sets.find((set) => set.revert === revert)?.id ?? ''),
  }));
}
