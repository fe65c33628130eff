/** The one rule for when a new control-plane machine serves, so that the machine that it replaces may leave. */
import { MEMBERS_MANIFEST } from '../../../konnectivity/agent-manifests';
import { waitsForExtension } from '../../../machines/boot-waits';
import { hasOutage } from '../../../machines/machine-outages';
import { MINUTE_MS } from '../../../shared/units';
import { activeMachines, type ClusterSnapshot, type MachineView } from '../../model/cluster-snapshot';
import { isUnfinished } from '../../model/move-view';
import {
  configAwaitsWindow,
  haltedRollouts,
  needsLiveConfig,
  waitsForReboot,
} from '../changes/config-status';
import { lacksChain } from '../changes/observe-rotation';
import { talosVersionState } from '../changes/observe-talos-versions';
import { runningReplacement } from '../changes/observe-upgrade-replacement';
import { isVoter, stayingMachines } from '../etcd/leaving-machines';
import { observeMembership } from '../etcd/observe-membership';
import { hasTimedOut } from '../health/has-timed-out';
import { isMachineReady } from '../health/machine-health';
import { isOverloaded, OUT_OF_MEMORY } from '../health/observe-overload';
import { isMoving, servesWorkers } from './observe-move';

/** How long a successor is awaited for something that the tenant can block, such as its agents or its Node. */
export const TENANT_WAIT_MS = 5 * MINUTE_MS;
/** A kubelet updates a mounted ConfigMap at its pod's next sync, which it runs every 60 to 90 seconds. */
export const MEMBER_LIST_MS = 90_000;

/**
 * Says what a successor still lacks before `old` may leave; undefined if it serves. It must always be a healthy voter.
 * Its API server is not awaited if that of the old machine is confirmed to be down, because nothing is lost then.
 */
export function whyNotServing(
  snapshot: ClusterSnapshot,
  successor: MachineView | undefined,
  old: MachineView | undefined,
): string | undefined {
  if (successor === undefined || !isVoter(observeMembership(snapshot), successor.id)) {
    return 'it is not a healthy etcd voter yet';
  }
  if (old === undefined || hasOutage(old, 'serving')) {
    return undefined;
  }
  // It is ready between two kills. The tenant ends this wait by choosing a size that holds the load.
  if (isOverloaded(successor) && (successor.memoryBytes ?? 0) < (old.memoryBytes ?? 0)) {
    return OUT_OF_MEMORY;
  }
  if (successor.facts?.kubernetesReady !== true) {
    return 'its API server is not ready';
  }
  if (awaitsBoot(snapshot, successor, old)) {
    return 'its boot waits for a service';
  }
  if (awaitsConfig(snapshot, successor)) {
    return 'its API server may restart for a new config';
  }
  return lacksAgents(snapshot, successor)
    ? 'it has no konnectivity agent'
    : whyWorkersCannotUse(snapshot, successor);
}

const isWaiting = ({ facts }: MachineView): boolean => facts !== undefined && waitsForExtension(facts);

/**
 * Talos reboots a waiting machine every 70 minutes, so the old one stays. A move or an upgrade then halts. A resize goes on
 * if the old machine is no better, or if a correction needs a reboot, which no member gets while there is one too many.
 */
function awaitsBoot(snapshot: ClusterSnapshot, successor: MachineView, old: MachineView): boolean {
  if (!isWaiting(successor)) {
    return false;
  }
  if (isMoving(snapshot) || runningReplacement(snapshot) !== undefined) {
    return true;
  }
  const { talosVersion } = snapshot.cluster.spec;
  const isRebootDue =
    waitsForReboot(successor) ||
    talosVersionState(successor, talosVersion, successor.wantedSchematic) === 'behind';
  return !isRebootDue && !isWaiting(old) && !isOverloaded(old);
}

/** The serving chain arrives as a second config. A config that nothing is about to send is not awaited. */
function awaitsConfig(snapshot: ClusterSnapshot, successor: MachineView): boolean {
  const isRolloutBlocked =
    haltedRollouts(snapshot).has(successor.setId) ||
    stayingMachines(snapshot).some(({ configChange }) => configChange !== undefined);
  return (
    needsLiveConfig(snapshot, successor) && !configAwaitsWindow(snapshot, successor) && !isRolloutBlocked
  );
}

/** At another provider, missing agents may mean that the workers cannot reach it. The move then halts at its own limit. */
function lacksAgents(snapshot: ClusterSnapshot, { facts, history }: MachineView): boolean {
  const mayBeCutOff =
    isMoving(snapshot) ||
    (isUnfinished(snapshot.cluster.move) && stayingMachines(snapshot).some(servesWorkers));
  const since = history.agentlessSince ?? snapshot.now;
  return facts?.lacksAgents === true && (mayBeCutOff || !hasTimedOut(snapshot, since, TENANT_WAIT_MS));
}

function whyWorkersCannotUse(snapshot: ClusterSnapshot, successor: MachineView): string | undefined {
  const { history, configAppliedAt, firstSeenAt } = successor;
  if (hasTimedOut(snapshot, history.healthyAt ?? configAppliedAt ?? firstSeenAt, TENANT_WAIT_MS)) {
    return undefined;
  }
  // Only a healthy machine gets the config that serves its chain.
  if (lacksChain(snapshot, successor) || (hasChainFile(successor) && history.chainNames === undefined)) {
    return 'its API server does not serve the certificate chain yet';
  }
  return awaitsMemberList(snapshot) ? "the workers' list of members does not have it yet" : undefined;
}

const hasChainFile = ({ facts }: MachineView): boolean => typeof facts?.servingChain === 'object';

/** Workers keep their direct routes without the new list if another listed member stays. */
function awaitsMemberList(snapshot: ClusterSnapshot): boolean {
  const { manifests, now } = snapshot;
  const list = manifests.find(({ name }) => name === MEMBERS_MANIFEST);
  const hasWorkers = activeMachines(snapshot).some((m) => m.role === 'worker' && isMachineReady(m));
  if (list === undefined || list.restartsAgents || !hasWorkers || stayingMachines(snapshot).length > 2) {
    return false;
  }
  return list.need !== 'nothing' || now.getTime() - (list.appliedAt ?? now).getTime() < MEMBER_LIST_MS;
}
