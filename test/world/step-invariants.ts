/**
 * Invariants on the reasons for a step. Each compares a step that is about to run with what really happened to the
 * machines, and describes any violation. `invariants.ts` checks the effects.
 */
import type { ClusterPlan } from '../../src/domain/planner/model/cluster-plan';
import {
  controlPlaneSet,
  type ClusterSnapshot,
  type MachineView,
} from '../../src/domain/planner/model/cluster-snapshot';
import type { ClusterStep } from '../../src/domain/planner/model/cluster-step';
import { isMachineReady } from '../../src/domain/planner/observe/health/machine-health';
import { dataDisksLeaveInTurn } from './workers/data-invariants';
import { budgetsHoldReboots, budgetsHoldWorkers, noteGivenUpDrain } from './workers/drain-invariant';
import {
  endsTokensBeforeSwitch,
  leavesNoReplacedCa,
  leavesOneToken,
  switchesWorkersFirst,
} from './rotation-invariants';
import { rollKeepsWorkers } from './workers/roll-invariant';
import type { Machine } from './universe/machine';
import type { Surroundings } from './universe/talos-api';
import { identityOf } from './universe/world-secrets';

const MINUTE = 60_000;
/** The two minutes that confirm an outage, less the simulation's sampling interval and clock skew. */
const LASTING_MS = 105_000;
/** Longer than a server can be suspended between planning a step and running it. */
const STALE_PLAN_MS = 5 * MINUTE;

type StepInvariant = (
  world: Surroundings,
  step: ClusterStep,
  snapshot: ClusterSnapshot,
) => string | undefined;

const machineOf = ({ center }: Surroundings, id: string | undefined): Machine | undefined =>
  center.machines.find((machine) => machine.id === id);

const controlPlaneOf = ({ center }: Surroundings, { cluster }: ClusterSnapshot): readonly Machine[] =>
  center.machines.filter((m) => m.clusterId === cluster.id && m.exists && m.isControlPlane);

const restartedBy = (step: ClusterStep): string | undefined =>
  step.type === 'RepairMachine' && (step.action === 'Reboot' || step.action === 'PowerCycle')
    ? step.machineId
    : undefined;

const isRequested = (step: ClusterStep): boolean =>
  step.type === 'RepairMachine' && step.request !== undefined;

/** The machine that a step reboots, power-cycles, replaces or gives up for lost, without anyone having asked for it. */
function victimOf(
  world: Surroundings,
  step: ClusterStep,
  { machines }: ClusterSnapshot,
): Machine | undefined {
  const victim = machines.find(
    ({ id, requestId, replacementAsked }) =>
      (id === restartedBy(step) && !isRequested(step)) ||
      (step.type === 'Remediate' && id === step.machineId && replacementAsked === undefined) ||
      (step.type === 'OpenGate' && step.reason === 'MachineGone' && requestId === step.requestId),
  );
  return machineOf(world, victim?.id);
}

const hasLastingFault = ({ clock }: Surroundings, { troubledSince, lastTroubleAt }: Machine): boolean =>
  clock.now - lastTroubleAt < STALE_PLAN_MS && clock.now - troubledSince >= LASTING_MS;

/** `servingSince` is sampled, and a probe can find a machine off before the next sample does. */
const hasServedFor = ({ clock }: Surroundings, machine: Machine, ms: number): boolean =>
  machine.isReachable && clock.now - machine.servingSince >= ms;

const DISRUPTIVE: readonly string[] = [
  'UpgradeTalos',
  'BeginUpgradeReplacement',
  'RebootIntoConfig',
  'RebootForRenewal',
  'UpgradeComponent',
  'UpgradeKubeProxy',
];

/** `world.windows` has a cluster only until its tenant asks for a change to its machines, which never waits. */
function keepsToWindow(
  { windows }: Surroundings,
  step: ClusterStep,
  { cluster, machines, now }: ClusterSnapshot,
): string | undefined {
  const { opensAt = -Infinity, closesAt = Infinity } = windows.get(cluster.name) ?? {};
  const machine = machines.find(({ hostname }) => hostname === step.target);
  const isUndisturbed =
    machine !== undefined && isMachineReady(machine) && !machine.configChange && !machine.kubernetes.sent;
  // Starting or stopping the autoscaler restarts nothing else.
  const disrupts =
    DISRUPTIVE.includes(step.type) ||
    (step.type === 'ApplyConfig' && isUndisturbed && !machine.needsNoWindow);
  return disrupts && (now.getTime() < opensAt || now.getTime() >= closesAt)
    ? `${step.type} on ${step.target} begins outside the maintenance window`
    : undefined;
}

const STEP_INVARIANTS = {
  keepsToWindow,
  rollKeepsWorkers,
  budgetsHoldWorkers,
  budgetsHoldReboots,
  dataDisksLeaveInTurn,
  endsTokensBeforeSwitch,
  leavesOneToken,
  leavesNoReplacedCa,
  switchesWorkersFirst,

  /**
   * A surplus in an autoscaled pool would cost a running machine that the autoscaler did not drain. Only a roll or a person
   * may take one. A dead worker runs no pods, and is surplus once the autoscaler has shrunk the pool around its protection.
   */
  leavesRemovalsToAutoscaler: (world, step, { cluster, sets, requests, machines }) => {
    const request = requests.find(({ id }) => step.type === 'RequestDeprovision' && id === step.requestId);
    const machine = world.center.machines.find(({ requestId }) => requestId === request?.id);
    const isDead = machine !== undefined && !machine.isUp && hasLastingFault(world, machine);
    return cluster.deleteRequestedAt === undefined &&
      !isDead &&
      request?.outdated !== true &&
      !machines.some(({ hostname, replacementAsked }) => hostname === step.target && replacementAsked) &&
      !sets.some(({ turnover }) => turnover?.first?.includes(step.target)) &&
      sets.some(({ id, autoscale }) => id === request?.setId && autoscale !== undefined)
      ? `${step.type} on ${step.target}, which the autoscaler did not name`
      : undefined;
  },

  actsOnlyOnLastingFaults: (world, step, snapshot) => {
    const machine = victimOf(world, step, snapshot);
    return machine !== undefined && !machine.lacksNode && !hasLastingFault(world, machine)
      ? `${step.type} on ${step.target}, which has not been failing for two minutes`
      : undefined;
  },

  ignoresTenantSignals: (world, step, snapshot) => {
    const machine = victimOf(world, step, snapshot);
    return machine?.lacksNode === true && !hasLastingFault(world, machine)
      ? `${step.type} on ${step.target}, which only lacks its Node`
      : undefined;
  },

  /** Neither a reboot nor a new machine helps a machine that lacks discovery. */
  waitsForDiscovery: (world, step, snapshot) => {
    const machine = victimOf(world, step, snapshot);
    if (machine?.isControlPlane !== true || !machine.isUnrouted || !machine.answersPlatform) {
      return undefined;
    }
    const hasPeers = world.center.etcdOf(machine)?.connected.some((m) => m.machineId !== machine.id) === true;
    return hasPeers && world.clock.now - machine.silentUntil >= LASTING_MS
      ? `${step.type} on ${step.target}, which only lacks discovery`
      : undefined;
  },

  /** KubeSpan would keep routing the machine's address to it, also when another machine gets that address. */
  removesDiscoveryRecord: ({ center, clock }, step, { cluster, machines }) => {
    const row = machines.find(
      ({ requestId }) => step.type === 'ForgetRequest' && requestId === step.requestId,
    );
    const isDue =
      row?.configAppliedAt !== undefined &&
      cluster.deleteRequestedAt === undefined &&
      !center.isDiscoveryAway &&
      clock.now - center.discoveryAwayAt > STALE_PLAN_MS &&
      center.machines.some(({ id, exists }) => id === row.id && !exists);
    const { discoveryId = '' } =
      center.machines.find((m) => m.clusterId === cluster.id && m.exists)?.config ?? {};
    return isDue &&
      center.affiliates.get(discoveryId || identityOf(cluster.id))?.has(`node-${row.id}`) === true
      ? `${row.hostname} is forgotten, and its discovery record stays`
      : undefined;
  },

  keepsServingMachine: (world, step, snapshot) => {
    const machine = machineOf(world, restartedBy(step));
    const isOnly = controlPlaneOf(world, snapshot).length === 1;
    // An operator may accept the downtime, but only with a backup.
    const isAccepted = isRequested(step) && snapshot.cluster.backup?.newest !== undefined;
    return machine !== undefined &&
      isOnly &&
      hasServedFor(world, machine, STALE_PLAN_MS) &&
      !world.exemptions.excuse({ acceptedDowntime: isAccepted })
      ? `${step.target}, the only control-plane machine, is restarted while it serves`
      : undefined;
  },

  waitsForRunningBackup: (world, step, { cluster, now }) => {
    const startedAt = world.runningBackupOf(cluster.id);
    const isKnown = startedAt !== undefined && now.getTime() - startedAt.getTime() >= LASTING_MS;
    return isKnown && machineOf(world, restartedBy(step))?.isControlPlane === true
      ? `${step.target} is restarted during a backup`
      : undefined;
  },

  /** A deletion without its final backup says so, and has first waited for a lasting fault or a failing backup. */
  backsUpBeforeDeletion: (world, step, snapshot) => {
    const { backup, spec, bootstrappedAt, deleteRequestedAt = snapshot.now } = snapshot.cluster;
    const isOwed =
      backup !== undefined && spec.features.backupIntervalSeconds > 0 && bootstrappedAt !== undefined;
    if (step.type !== 'BeginTeardown' || !isOwed || (backup.newest?.takenAt ?? 0) >= deleteRequestedAt) {
      return undefined;
    }
    const hasWaited =
      world.clock.now - deleteRequestedAt.getTime() >= LASTING_MS ||
      controlPlaneOf(world, snapshot).every((machine) => hasLastingFault(world, machine));
    return hasWaited && step.skippedBackup !== undefined
      ? undefined
      : `${step.target} is deleted without its final backup, ${hasWaited ? 'and no event says so' : 'after a brief silence'}`;
  },

  keepsVoterUntilReplaced: (world, step, snapshot) => {
    const set = controlPlaneSet(snapshot);
    const created = snapshot.requests.filter(
      ({ id, setId, deprovisionRequestedAt }) =>
        setId === set?.id &&
        deprovisionRequestedAt === undefined &&
        world.center.machines.some(({ requestId }) => requestId === id),
    );
    const machine = step.type === 'LeaveEtcd' ? machineOf(world, step.machineId) : undefined;
    return machine !== undefined && created.length < (set?.replicas ?? 0) && !hasLastingFault(world, machine)
      ? `${step.target} is healthy, and leaves etcd before its replacement exists`
      : undefined;
  },

  keepsLastApiServer: (world, step, snapshot) => {
    const machine = step.type === 'LeaveEtcd' ? machineOf(world, step.machineId) : undefined;
    const { now } = world.clock;
    // A fault that the planner cannot have seen is not its doing.
    const mayServe = (other: Machine): boolean =>
      other.kubernetes.isReady('apiServer', now) || now - other.lastFaultAt < STALE_PLAN_MS;
    const others = world.center.machines.filter(
      (m) => m !== machine && m.clusterId === snapshot.cluster.id && m.memberId !== undefined,
    );
    const isServing =
      machine !== undefined && snapshot.cluster.wasReady && hasServedFor(world, machine, LASTING_MS);
    return isServing && !others.some(mayServe)
      ? `${step.target} leaves etcd, and has the only API server that serves`
      : undefined;
  },

  staffRestoresOnlyWhatIsDown: (world, step, snapshot) => {
    const { cluster, machines, now } = snapshot;
    const isFirstWipe =
      step.type === 'ResetMachine' &&
      machines.some(({ id, role }) => id === step.machineId && role === 'control-plane') &&
      machines.every(({ resetAttempts }) => resetAttempts === undefined);
    const serving = controlPlaneOf(world, snapshot).find(
      (m) => m.answersPlatform && now.getTime() - Math.max(m.servingSince, m.silentUntil) >= MINUTE,
    );
    const isStaffs = cluster.restore?.onlyIfDown === true && cluster.deleteRequestedAt === undefined;
    return isStaffs && serving && (step.type === 'BeginRestore' || isFirstWipe)
      ? `${step.type} for an operator's restore, although ${serving.ref} serves`
      : undefined;
  },

  keepsToBudgets: ({ budgets }, step, { cluster, machines }) => {
    const machine = machines.find(({ hostname }) => hostname === step.target);
    const isBlocked = budgets.get(cluster.name)?.bindsUpgrade === true && machine?.drain?.budgets?.length;
    return step.type === 'UpgradeTalos' && isBlocked && machine.facts?.nodeReady === true
      ? `${step.target} is upgraded for the platform, although a budget protects its pods`
      : undefined;
  },

  reportsRestoresTruly: ({ center }, { type, target }, { cluster }) => {
    const etcd = center.etcds.get(identityOf(cluster.id));
    const { restoredAt = -Infinity } = etcd ?? {};
    const isLost = etcd?.isAvailable !== true;
    const wasRestored = restoredAt >= (cluster.restore?.at.getTime() ?? 0);
    return (type === 'EndRestore' && !wasRestored) || (type === 'AbandonRestore' && wasRestored && !isLost)
      ? `${type} on ${target}, whose etcd was ${wasRestored ? '' : 'not '}restored`
      : undefined;
  },
} satisfies Readonly<Record<string, StepInvariant>>;

export function checkStep(world: Surroundings, step: ClusterStep, snapshot: ClusterSnapshot): void {
  noteGivenUpDrain(world, step);
  for (const [name, invariant] of Object.entries<StepInvariant>(STEP_INVARIANTS)) {
    const sentence = invariant(world, step, snapshot);
    if (sentence !== undefined) {
      world.break(`${name}: ${sentence}`);
    }
  }
}

/** No plan advises a restore while one of the cluster's known machines serves the Kubernetes API. */
export function checkAdvice(
  world: Surroundings,
  { stuck }: ClusterPlan,
  { machines }: ClusterSnapshot,
): void {
  if (stuck.some(({ action }) => action.includes('backup restore'))) {
    const serving = findServing(world, machines);
    if (serving !== undefined) {
      world.break(`advisesNoRestoreWhileServing: a restore is advised while ${serving.hostname} serves`);
    }
  }
}

/** No cluster is called unavailable while one of its known machines serves the Kubernetes API. */
export function checkVerdict(
  world: Surroundings,
  { verdict }: ClusterPlan,
  { machines }: ClusterSnapshot,
): void {
  const serving = verdict.status === 'unavailable' ? findServing(world, machines) : undefined;
  if (serving !== undefined) {
    world.break(`isNotDownWhileServing: the verdict is ${verdict.reason} while ${serving.hostname} serves`);
  }
}

const findServing = (world: Surroundings, machines: readonly MachineView[]): MachineView | undefined =>
  machines.find(({ id, destroyed }) => {
    const machine = machineOf(world, id);
    return destroyed !== true && machine !== undefined && hasServedFor(world, machine, STALE_PLAN_MS);
  });
