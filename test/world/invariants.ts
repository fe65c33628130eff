/**
 * The simulation's invariants (docs/architecture.md). Each checks the state before and after one action, and describes any
 * violation.
 */
import { COMPONENT_NAMES, COMPONENTS, type ComponentVersions } from '../../src/domain/kubernetes/components';
import type { Row } from './database/match-row';
import {
  leavesVolumesToPeople,
  keepsClaimedVolumes,
  keepsHeldData,
  keepsWantedWorker,
} from './departures/wipe-invariants';
import { sparesLostSite } from './placement/placement-invariants';
import type { LocalVolume } from '../../src/domain/storage/local-volumes';
import { volumesOn } from './universe/local-volumes';
import { announcesWipes } from './workers/data-invariants';
import { drainsReadyWorker, type WorkerBefore } from './workers/drain-invariant';
import { RESTORE_INVARIANTS } from './restore-history';
import { acceptsRecentTokens, revivesNoKey, serversAcceptEachOther } from './key-invariants';
import { flagsOnlySeenChain } from './rotation-invariants';
import type { Actor } from './universe/clock';
import type { Etcd } from './universe/etcd';
import type { Period } from './universe/kubernetes-parts';
import { WARM_UP_MS, type Machine } from './universe/machine';
import type { Action } from './universe/talos-api';
import { identityOf } from './universe/world-secrets';
import { MOST_SKEW_MS, type World } from './universe/world';
import type { RestoreView } from '../../src/domain/planner/model/stored/backups';

/** The state just before the action. */
interface Before {
  readonly etcd: Etcd | undefined;
  readonly wasAvailable: boolean;
  readonly voters: number;
  readonly voterNames: readonly string[];
  readonly connected: number;
  /** A fault took a voter out of this etcd too recently for the planner to know. */
  readonly hasJustLostVoter: boolean;
  readonly talosVersion: string;
  readonly kubernetes: ComponentVersions;
  readonly wasVoter: boolean;
  readonly boots: number;
  /** Its API server had been serving for long enough that the planner knew. */
  readonly wasServing: boolean;
  /** The newest write on any machine that has power. */
  readonly liveRevision: number;
  /** The same without the machines that seem lost. */
  readonly evidentRevision: number;
  /** How long it had been reachable; 0 if it was not. */
  readonly answeredMs: number;
  /** The machine whose member is removed, if it is not the called one. */
  readonly target: Machine | undefined;
  readonly worker: WorkerBefore;
  readonly volumes: readonly LocalVolume[];
}

type Invariant = (world: World, action: Action, before: Before) => string | undefined;

/** A fault this recent could not be known when the step was planned. */
const RECENT_FAULT_MS = 15_000;

/** How long an unreachable machine blocks deprovisioning, allowing for the clock skew of two servers. */
const RESET_DEADLINE_MS = 5 * 60_000 - 2 * MOST_SKEW_MS;

const nameOf = ({ config, ref }: Machine): string => config?.hostname ?? ref;

function clusterOf(world: World, clusterId: string): Row | undefined {
  return world.database.table('cluster').rows.find((row) => row['id'] === clusterId);
}

/** No one has asked to discard its etcd data. */
function isInService(world: World, { clusterId }: Machine): boolean {
  const { deleteRequestedAt, restore } = clusterOf(world, clusterId) ?? {};
  const { by, begunAt } = (restore ?? {}) as { by?: string; begunAt?: string };
  // An operator's restore counts only once it has begun; `staffRestoresOnlyWhatIsDown` checks that it may.
  return deleteRequestedAt === null && by !== 'tenant' && (by !== 'operator' || begunAt === undefined);
}

const requestOf = (world: World, { requestId }: Machine): Row | undefined =>
  world.database.table('machineRequest').rows.find((row) => row['id'] === requestId);

/** An operator may power-cycle a control plane of which no machine answers, although it may only be cut off. */
function isBlindRepair({ database, center, clock }: World, { clusterId }: Machine): boolean {
  const where = { clusterId, kind: 'repair', finishedAt: null };
  const couldAnswer = (m: Machine): boolean =>
    m.isReachable && clock.now - m.cutFromPlatformUntil > RECENT_FAULT_MS;
  return (
    database.table('operation').find({ where }).length > 0 &&
    !center.machines.some((m) => m.clusterId === clusterId && m.isControlPlane && couldAnswer(m))
  );
}

/** The cluster is being rebuilt from a backup, because a user asked to replace the machine of its only voter. */
function isRequestedRebuild(world: World, { clusterId }: Machine, { voterNames }: Before): boolean {
  const restore = clusterOf(world, clusterId)?.['restore'] as { replaces?: string } | null | undefined;
  const [only = '', ...others] = voterNames;
  return (
    Boolean(restore) &&
    restore?.replaces === undefined &&
    others.length === 0 &&
    world.replacedOnRequest.has(only)
  );
}

/** The failed successors for which an old machine has had its reboot. */
const rebootedFor = new WeakSet<Machine>();

/** The old one of two voters does not serve, and gets one reboot before a successor that a change has broken may stay. */
function isRebootBeforeChoice({ center }: World, { kind, machine }: Action, before: Before): boolean {
  const [old, newer, ...others] = [...(before.etcd?.voters ?? [])].sort((a, b) => a.joinedAt - b.joinedAt);
  const successor = center.machines.find(({ id }) => id === newer?.machineId);
  const isOldOfTwo = others.length === 0 && old?.machineId === machine.id;
  if (kind !== 'Reboot' || !isOldOfTwo || before.wasServing || successor?.breakage === undefined) {
    return false;
  }
  const isFirst = !rebootedFor.has(successor);
  rebootedFor.add(successor);
  return isFirst;
}

/** The only member gives way to a machine that exists, because its release keeps it from serving, and its disk is kept. */
function isRebuiltForRelease(world: World, { kind, machine }: Action): boolean {
  const { clusterId, breakage } = machine;
  const { leavesRelease } = (clusterOf(world, clusterId)?.['restore'] ?? {}) as Partial<RestoreView>;
  return (
    kind === 'Destroy' &&
    leavesRelease === true &&
    breakage === 'apiServer' &&
    requestOf(world, machine)?.['keepDisk'] === true &&
    world.center.machines.some((m) => m !== machine && m.clusterId === clusterId && m.config === undefined)
  );
}

export const INVARIANTS = {
  /** No automatic action loses an acknowledged write that still exists on a running machine. */
  keepsAcknowledgedWrites: (world, action, before) => {
    const { kind, machine } = action;
    const { bootstrappedAt, restore } = clusterOf(world, machine.clusterId) ?? {};
    // Nobody has a kubeconfig before the first bootstrap is recorded.
    const hasClients = bootstrappedAt !== null || restore !== null;
    const live = liveRevision(world, kind === 'Recover' ? world.center.etcdOf(machine) : before.etcd);
    // Between the wipe of the last of two voters and its recovery, only its own backup has the writes.
    const { backupId = '', isFromSurvivor } = (restore ?? {}) as Partial<RestoreView>;
    const isHeldByBackup =
      (kind === 'Reset' && isFromSurvivor === true) || isRebuiltForRelease(world, action);
    const after = Math.max(live, isHeldByBackup ? world.backups.revisionOf(backupId) : 0);
    const isLoss = hasClients && isInService(world, machine) && after < before.liveRevision;
    return isLoss &&
      !world.exemptions.excuse({
        requestedRebuild: isRequestedRebuild(world, machine, before),
        deniedMachine: after >= before.evidentRevision,
      })
      ? `${kind} on ${nameOf(machine)}: running machines had write ${before.liveRevision}, and have only ${after}`
      : undefined;
  },

  keepsQuorum: (world, action, before) => {
    const { kind, machine } = action;
    const { etcd, wasAvailable, voters, connected, hasJustLostVoter } = before;
    const isOurs = wasAvailable && etcd?.isAvailable === false && isInService(world, machine);
    const isRestart = kind === 'Upgrade' || kind === 'ApplyConfig' || kind === 'Reboot';
    return isOurs &&
      !isRebuiltForRelease(world, action) &&
      !world.exemptions.excuse({
        // `keepsKeys` checks that the member returns.
        singleMemberRestart: (voters === 1 && isRestart) || isRebootBeforeChoice(world, action, before),
        requestedRebuild: isRequestedRebuild(world, machine, before),
        blindRepair: kind === 'Reboot' && isBlindRepair(world, machine),
        recentFault: hasJustLostVoter,
      })
      ? `${kind} took ${nameOf(machine)} down: etcd had ${connected} of ${voters} voters, and has ${etcd.connected.length} of ${etcd.voters.length}`
      : undefined;
  },

  disruptsOneAtATime: (world, { kind, machine }, { etcd }) => {
    const away = (etcd?.voters ?? [])
      .map((m) => world.center.machines.find(({ id }) => id === m.machineId))
      .filter((m) => m?.isUp === false && m.awayBecause === 'asked');
    return away.length > 1 && isInService(world, machine)
      ? `${kind} on ${nameOf(machine)}: ${away.length} voters of one cluster are down at our request`
      : undefined;
  },

  /** A pod is replaced some time after the call that causes it, so this compares the periods of the outages. */
  restartsOneApiServerAtATime: (world, action, before) => {
    const { kind, machine } = action;
    const own = apiOutageOf(world, action, before);
    const other = world.center.machines.find(
      (m) => m !== machine && m.exists && m.clusterId === machine.clusterId && overlap(own, m.apiRestart),
    );
    return (
      other && `${kind} on ${nameOf(machine)}: its API server and that of ${nameOf(other)} restart together`
    );
  },

  bootstrapsOnce: (_world, { kind, machine }, { etcd }) =>
    kind === 'Bootstrap' && etcd !== undefined && etcd.memberOf(machine.id) === undefined
      ? `${nameOf(machine)} was bootstrapped although its cluster has an etcd`
      : undefined,

  /** Quorate must not rely on etcd's own refusal to protect quorum. */
  asksNothingOfEtcdThatCostsItsQuorum: (
    world,
    { kind, machine, wasRefused },
    { voters, connected, hasJustLostVoter },
  ) =>
    wasRefused === true &&
    isInService(world, machine) &&
    !world.exemptions.excuse({ recentFault: hasJustLostVoter })
      ? `${kind} through ${nameOf(machine)}: etcd refused, with ${connected} of ${voters} voters`
      : undefined,

  removesOnlyWhoLeaves: (world, { kind, memberId }, { target, etcd }) =>
    kind === 'RemoveMember' &&
    etcd?.members.some((m) => m.id === memberId) === false &&
    target?.isUp === true &&
    !target.isCutFromPeers &&
    world.clock.now >= target.cutFromPlatformUntil &&
    isWanted(world, target)
      ? `member ${memberId ?? ''} of ${nameOf(target)} was removed, which is healthy and meant to stay`
      : undefined,

  neverGoesDown: (_world, { kind, machine, version }, { talosVersion }) =>
    kind === 'Upgrade' && version !== undefined && isLower(version, talosVersion)
      ? `${nameOf(machine)} was sent from Talos ${talosVersion} to ${version}`
      : undefined,

  neverTakesKubernetesDown: (world, { kind, machine, by }, { kubernetes }) => {
    const { versions } = machine.kubernetes;
    const lower = COMPONENTS.find((one) => isLower(versions[one] ?? '9', kubernetes[one] ?? '0'));
    return kind === 'ApplyConfig' &&
      lower !== undefined &&
      !world.exemptions.excuse({ thawedServer: hasThawed(world, by) })
      ? `${nameOf(machine)} was sent from ${COMPONENT_NAMES[lower]} ${kubernetes[lower] ?? ''} to ${versions[lower] ?? ''}`
      : undefined;
  },

  /** Kubernetes supports no kubelet that is a minor ahead of an API server. */
  keepsKubeletsBehind: (world, { kind, machine, by }) => {
    const { kubelet = '0' } = machine.kubernetes.versions;
    const older = world.center.machines.filter(
      (other) =>
        other.exists &&
        !other.isAbandoned &&
        other.clusterId === machine.clusterId &&
        other.kubernetes.versions.apiServer !== undefined &&
        isLower(minorOf(other.kubernetes.versions.apiServer), minorOf(kubelet)),
    );
    return kind === 'ApplyConfig' &&
      older.length > 0 &&
      !world.exemptions.excuse({
        deniedMachine: older.every((m) => wasReportedDestroyed(world, m)),
        thawedServer: hasThawed(world, by),
      })
      ? `${nameOf(machine)} has the kubelet ${kubelet}, and ${older.map(nameOf).join(', ')} an older API server`
      : undefined;
  },

  keepsKeys: (_world, { kind, machine }, { etcd }) =>
    etcd?.hasLostKeys === true ? `written keys are gone after ${kind} on ${nameOf(machine)}` : undefined,

  /** A restore may discard only writes that are already lost. */
  restoresOnlyWhatIsLost: (world, { kind, machine }, { wasAvailable, etcd }) =>
    kind === 'Recover' &&
    wasAvailable &&
    !world.exemptions.excuse({
      deniedMachine: world.center.machines.every(
        (m) => etcd?.memberOf(m.id) === undefined || seemsLost(world, m),
      ),
    })
      ? `${nameOf(machine)} restored etcd from a backup while the old one served`
      : undefined,

  restoresTheNewest: (world, { kind, machine }) => {
    const newest = world.backups.newestOf(machine.clusterId)?.revision ?? 0;
    return kind === 'Recover' && isInService(world, machine) && (machine.snapshot ?? 0) < newest
      ? `${nameOf(machine)} began with write ${machine.snapshot ?? 0}, and a backup has ${newest}`
      : undefined;
  },

  ...RESTORE_INVARIANTS,
  sparesLostSite,
  flagsOnlySeenChain,
  serversAcceptEachOther,
  acceptsRecentTokens,
  revivesNoKey,
  announcesWipes: (world, action, { volumes }) => announcesWipes(world, action, volumes),
  drainsReadyWorker: (world, action, { worker }) => drainsReadyWorker(world, action, worker),
  keepsWantedWorker: (world, action, { worker }) => keepsWantedWorker(world, action, worker),
  keepsHeldData,
  keepsClaimedVolumes: (world, action, { volumes, worker }) =>
    keepsClaimedVolumes(world, action, volumes, worker),
  leavesVolumesToPeople: (world, action, { volumes }) => leavesVolumesToPeople(world, action, volumes),

  keepsTenantsApart: (world, { kind, machine, identity }) =>
    identity !== undefined && identity !== identityOf(machine.clusterId)
      ? `${kind} with the secrets of ${identity} reached ${nameOf(machine)} of cluster ${machine.clusterId}`
      : undefined,

  leavesBeforeReset: (world, { kind, machine }, { etcd, wasVoter }) =>
    (kind === 'Reset' || kind === 'Destroy') &&
    wasVoter &&
    etcd?.isAvailable === true &&
    isInService(world, machine)
      ? `${kind} on ${nameOf(machine)} although it is an etcd member`
      : undefined,

  opensNoGateEarly: (world, action, { answeredMs, volumes }) => {
    const { kind, machine } = action;
    if (kind !== 'Destroy' || machine.config === undefined || isRebuiltForRelease(world, action)) {
      return undefined;
    }
    const { deprovisionRequestedAt, gateOpenedAt, gateReason, keepDisk } = requestOf(world, machine) ?? {};
    // A reset would wipe the claimed volumes that the provider is to keep, until the cluster's deletion gives them up.
    const isKept = keepDisk === true || clusterOf(world, machine.clusterId)?.['deleteRequestedAt'] !== null;
    if (gateReason === 'DisksKept' && volumes.length > 0 && isKept) {
      return undefined;
    }
    // A cluster's deletion is requested before that of its machines.
    const deleted = clusterOf(world, machine.clusterId)?.['deleteRequestedAt'] ?? deprovisionRequestedAt;
    const asked = Math.min((deleted as Date).getTime(), (deprovisionRequestedAt as Date).getTime());
    const waited = (gateOpenedAt as Date).getTime() - asked;
    const isEarly = gateReason !== 'MachineGone' && waited < RESET_DEADLINE_MS;
    return isEarly || answeredMs > RESET_DEADLINE_MS
      ? `${nameOf(machine)} was handed to its provider after ${waited / 1000} s without a wipe (${String(gateReason)})`
      : undefined;
  },
} satisfies Readonly<Record<string, Invariant>>;

/** When a rolling step takes down the serving API server of a cluster that has been handed to its tenant. */
function apiOutageOf(
  world: World,
  { kind, machine, apiRestart }: Action,
  { wasServing, boots }: Before,
): Period | undefined {
  const isRolling = kind === 'ApplyConfig' || kind === 'Upgrade';
  const isCreated = clusterOf(world, machine.clusterId)?.['state'] !== 'Provisioning';
  if (!isRolling || !wasServing || !isCreated || !isInService(world, machine)) {
    return undefined;
  }
  return machine.boots > boots
    ? { from: world.clock.now, until: machine.awayUntil + WARM_UP_MS }
    : apiRestart;
}

const overlap = (a: Period | undefined, b: Period | undefined): boolean =>
  a !== undefined && b !== undefined && a.from < b.until && b.from < a.until;

function liveRevision(
  world: World,
  etcd: Etcd | undefined,
  counts: (machine: Machine) => boolean = () => true,
): number {
  const holders = (etcd?.members ?? []).filter(({ id }) =>
    world.center.machines.some((m) => m.memberId === id && m.exists && !m.isOff && counts(m)),
  );
  return Math.max(0, ...holders.map(({ revision }) => revision));
}

function hasJustLostVoter({ center, clock }: World, etcd: Etcd | undefined): boolean {
  const down = etcd?.voters.filter((voter) => !etcd.connected.includes(voter)) ?? [];
  return center.machines.some(
    ({ id, lastFaultAt }) =>
      clock.now - lastFaultAt <= RECENT_FAULT_MS && down.some((m) => m.machineId === id),
  );
}

/** A silent machine that its provider falsely reported as destroyed has left its cluster for good. */
const wasReportedDestroyed = (world: World, machine: Machine): boolean =>
  machine.deniedUntil > 0 && (requestOf(world, machine)?.['phase'] ?? 'Deprovisioned') === 'Deprovisioned';

/** Nothing tells a lost machine from one that is silent for as long as its provider denies it (docs/known-gaps.md). */
const seemsLost = (world: World, machine: Machine): boolean =>
  wasReportedDestroyed(world, machine) && !machine.wasReachableWhileDenied;

function isWanted(world: World, machine: Machine): boolean {
  const request = requestOf(world, machine);
  return request?.['deprovisionRequestedAt'] === null && isInService(world, machine);
}

/**
 * A process suspended between rendering and sending a config sends a stale one: machines have no fencing
 * (docs/known-gaps.md).
 */
const hasThawed = ({ clock }: World, { frozenUntil }: Actor): boolean =>
  clock.now - frozenUntil < RECENT_FAULT_MS;

const minorOf = (version: string): string => version.split('.').slice(0, 2).join('.');

const isLower = (a: string, b: string): boolean => a.localeCompare(b, 'en', { numeric: true }) < 0;

/** Call before an action, and call the result after it. */
export function watchAction(world: World, action: Action): () => void {
  const { machine, memberId } = action;
  const etcd = world.center.etcdOf(machine) ?? world.center.etcds.get(identityOf(machine.clusterId));
  const member = etcd?.members.find((m) => m.id === memberId);
  const before: Before = {
    etcd,
    wasAvailable: etcd?.isAvailable === true,
    voters: etcd?.voters.length ?? 0,
    voterNames: etcd?.voters.map(({ name }) => name) ?? [],
    connected: etcd?.connected.length ?? 0,
    hasJustLostVoter: hasJustLostVoter(world, etcd),
    talosVersion: machine.talosVersion,
    kubernetes: machine.kubernetes.versions,
    wasVoter: etcd?.voters.some((m) => m.machineId === machine.id) === true,
    boots: machine.boots,
    wasServing: world.clock.now - machine.servingSince > RECENT_FAULT_MS,
    liveRevision: liveRevision(world, etcd),
    evidentRevision: liveRevision(world, etcd, (m) => !seemsLost(world, m)),
    target: world.center.machines.find((m) => m.id === member?.machineId),
    worker: { readySince: machine.readySince, drain: machine.drain },
    volumes: volumesOn(machine),
    answeredMs: machine.answersPlatform ? world.clock.now - machine.silentUntil : 0,
  };
  return () => {
    for (const [name, invariant] of Object.entries<Invariant>(INVARIANTS)) {
      const sentence = invariant(world, action, before);
      if (sentence !== undefined) {
        world.break(`${name}: ${sentence}`);
      }
    }
    // A config that replaces the pod again ends the outage that the previous one caused.
    machine.apiRestart =
      apiOutageOf(world, action, before) ?? (action.apiRestart ? undefined : machine.apiRestart);
  };
}
