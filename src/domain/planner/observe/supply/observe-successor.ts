/** The one rule for when a new control-plane machine serves, so that the machine that it replaces may leave. */
import { MEMBERS_MANIFEST } from '../../../konnectivity/agent-manifests';
import { waitsForExtension } from '../../../machines/boot-waits';
import { hasOutage } from '../../../machines/machine-outages';
import { MINUTE_MS } from '../../../shared/units';
import type { ClusterSnapshot, MachineView } from '../../model/cluster-snapshot';
import { isUnfinished } from '../../model/move-view';
import { configAwaitsWindow, haltedRollouts, needsLiveConfig } from '../changes/config-status';
import { lacksChain } from '../changes/observe-rotation';
import { isVoter, stayingControlPlane } from '../etcd/control-plane-removals';
import { observeMembership } from '../etcd/observe-membership';
import { hasTimedOut } from '../health/has-timed-out';
import { isMachineReady } from '../health/machine-health';
import { isOverloaded, OUT_OF_MEMORY } from '../health/observe-overload';
import { isMoving, servesWorkers } from './observe-move';
import type { Symptom } from '../../model/failed-changes';
import {
  API_SERVER,
  componentsOf,
  isComponentBroken,
  isComponentWorking,
} from '../health/observe-components';
import { releaseTrial } from '../changes/change-trials';
import { judgeTrial, type TrialProblem } from '../changes/judge-trial';
import { observeSuccession } from './observe-succession';
import { activeMachines } from './member-machines';

/** How long a successor is awaited for something that the tenant can block, such as its agents or its Node. */
export const TENANT_WAIT_MS = 5 * MINUTE_MS;
/** A kubelet updates a mounted ConfigMap at its pod's next sync, which it runs every 60 to 90 seconds. */
export const MEMBER_LIST_MS = 90_000;

/** Says what a successor still lacks before `old` may leave; undefined if it serves. It must always be a healthy voter. */
export function whyNotServing(
  snapshot: ClusterSnapshot,
  successor: MachineView | undefined,
  old: MachineView | undefined,
): string | undefined {
  if (successor === undefined || !isVoter(observeMembership(snapshot), successor.id)) {
    return 'it is not a healthy etcd voter yet';
  }
  const isTried = old !== undefined && bringsChange(successor, old);
  const defect = findDefect(successor, old) ?? (isTried ? judgeSuccessor(snapshot, successor) : undefined);
  // The other waits only spare the clients of an old machine that serves.
  if (defect !== undefined || old === undefined || hasOutage(old, 'serving')) {
    return defect?.message;
  }
  if (awaitsConfig(snapshot, successor)) {
    return 'its API server may restart for a new config';
  }
  return lacksAgents(snapshot, successor)
    ? 'it has no konnectivity agent'
    : whyWorkersCannotUse(snapshot, successor);
}

/** What a successor has yet to show if it has another release than a machine that it replaces, or patches that are new. */
export function judgeSuccessor(snapshot: ClusterSnapshot, successor: MachineView): TrialProblem | undefined {
  const { olds = [], successors = [] } = observeSuccession(snapshot) ?? {};
  const isNew = (machine: MachineView): boolean => successors.some((one) => one.machine === machine);
  if (!isNew(successor) || !olds.some((old) => bringsChange(successor, old))) {
    return undefined;
  }
  const hasChange = (other: MachineView): boolean =>
    isAlike(successor, other) ||
    (isNew(other) && other.newPatches === successor.newPatches && releaseTrial(successor).hasChange(other));
  const isExcused = (name: string): boolean =>
    olds.every((old) => isAlike(successor, old) && isComponentBroken(old, name));
  const components = componentsOf(successor).filter((name) => !isExcused(name));
  return judgeTrial(snapshot, { machine: successor, components, hasChange, mustLead: true });
}

/** An old machine that took new patches while its API server was down has not shown that they work. */
const bringsChange = (successor: MachineView, old: MachineView): boolean =>
  !isAlike(successor, old) || successor.newPatches === 'due';

export interface Defect {
  readonly symptom: Extract<Symptom, 'Overloaded' | 'ComponentDown' | 'BootBlocked' | 'NotReady'>;
  readonly message: string;
}

/**
 * Makes the checks of a change in place. A successor with the old machine's release and patches is excused what is broken
 * on both, so that an overloaded control plane can be resized.
 */
export function findDefect(successor: MachineView, old: MachineView | undefined): Defect | undefined {
  const alike = old !== undefined && isAlike(successor, old) ? old : undefined;
  // It is ready between two kills.
  if (isOverloaded(successor) && !(alike && sharesOverload(successor, alike))) {
    return { symptom: 'Overloaded', message: OUT_OF_MEMORY };
  }
  const down = componentsOf(successor).find(
    (name) => !isComponentWorking(successor, name) && !(alike && isComponentBroken(alike, name)),
  );
  if (down !== undefined) {
    return describeDown(successor, down);
  }
  // Talos reboots such a machine every 70 minutes.
  if (isWaiting(successor)) {
    return alike && (isWaiting(alike) || isOverloaded(alike))
      ? undefined
      : { symptom: 'BootBlocked', message: 'its boot waits for a service' };
  }
  return old && findUnreadiness(successor, old);
}

function describeDown({ facts }: MachineView, component: string): Defect {
  if (component === API_SERVER) {
    return { symptom: 'ComponentDown', message: 'its API server is not ready' };
  }
  // After a pause of a year it can no longer show that it works, and has no outage that could be confirmed.
  return facts?.podStatusesStale === true
    ? { symptom: 'NotReady', message: "its kubelet's certificate has expired" }
    : { symptom: 'ComponentDown', message: `its ${component} is not ready` };
}

/** A tenant can block a new Node, so only a machine with another release or other patches must have a ready one. */
function findUnreadiness(successor: MachineView, old: MachineView): Defect | undefined {
  if (isMachineReady(successor) || !isMachineReady(old)) {
    return undefined;
  }
  if (successor.facts?.services?.['kubelet']?.healthy === false) {
    return { symptom: 'ComponentDown', message: 'its kubelet is not healthy' };
  }
  return isAlike(successor, old)
    ? undefined
    : { symptom: 'NotReady', message: 'Talos or its Node is not ready' };
}

const isAlike = (successor: MachineView, old: MachineView): boolean =>
  successor.newPatches !== 'needed' &&
  successor.awaitsConversion === old.awaitsConversion &&
  successor.facts?.talosVersion === old.facts?.talosVersion &&
  (successor.wantedSchematic === undefined || successor.facts?.schematicId === old.facts?.schematicId);

const sharesOverload = (successor: MachineView, old: MachineView): boolean =>
  hasOutage(old, 'serving') || (isOverloaded(old) && (successor.memoryBytes ?? 0) >= (old.memoryBytes ?? 0));

const isWaiting = ({ facts }: MachineView): boolean => facts !== undefined && waitsForExtension(facts);

/** The serving chain arrives as a second config. A config that nothing is about to send is not awaited. */
function awaitsConfig(snapshot: ClusterSnapshot, successor: MachineView): boolean {
  const isRolloutBlocked =
    haltedRollouts(snapshot).has(successor.setId) ||
    stayingControlPlane(snapshot).some(({ configChange }) => configChange !== undefined);
  return (
    needsLiveConfig(snapshot, successor) && !configAwaitsWindow(snapshot, successor) && !isRolloutBlocked
  );
}

/** At another provider, missing agents may mean that the workers cannot reach it. The move then halts at its own limit. */
function lacksAgents(snapshot: ClusterSnapshot, { facts, history }: MachineView): boolean {
  const mayBeCutOff =
    isMoving(snapshot) ||
    (isUnfinished(snapshot.cluster.move) && stayingControlPlane(snapshot).some(servesWorkers));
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

/**
 * Until the workers list a rebuilt control plane, their pods reach it through KubePrism. That prefers a new member
 * until its first check, and so would send every connection to a successor that has yet to start.
 */
export function awaitsListAfterRestore(snapshot: ClusterSnapshot): boolean {
  const { backup, restore } = snapshot.cluster;
  const endedAt = restore === undefined ? backup?.lastRestore?.endedAt : undefined;
  const isRecent = endedAt !== undefined && snapshot.now.getTime() - Date.parse(endedAt) < TENANT_WAIT_MS;
  const isServing = stayingControlPlane(snapshot).some((member) => !hasOutage(member, 'serving'));
  return isRecent && isServing && awaitsMemberList(snapshot);
}

/** Workers keep their direct routes without the new list if another listed member stays. */
function awaitsMemberList(snapshot: ClusterSnapshot): boolean {
  const { manifests, now } = snapshot;
  const list = manifests.find(({ name }) => name === MEMBERS_MANIFEST);
  const hasWorkers = activeMachines(snapshot).some((m) => m.role === 'worker' && isMachineReady(m));
  if (list === undefined || list.restartsAgents || !hasWorkers || stayingControlPlane(snapshot).length > 2) {
    return false;
  }
  return list.need !== 'nothing' || now.getTime() - (list.appliedAt ?? now).getTime() < MEMBER_LIST_MS;
}
