/**
 * The one planner of a cluster: what to do next, and why nothing else. A cluster that is being deleted is taken apart;
 * any other is given its secrets, machines, configs and one bootstrap, in that order of need.
 */
import { counted } from '../shared/counted';
import { firstFew } from '../shared/first-few';
import {
  joinContributions,
  NOTHING,
  type ClusterPlan,
  type ClusterState,
  type Contribution,
  type LadderRung,
} from './cluster-plan';
import type { ClusterSnapshot, MachineView } from './cluster-snapshot';
import { chooseDisruption } from './choose-disruption';
import { DISRUPTIONS } from './disruption-table';
import { step, type ClusterStep } from './cluster-step';
import { areWorkersComplete, judgeCluster } from './judge-cluster';
import { CONFIG_HALTS } from './config-conditions';
import { findStuck } from './find-stuck';
import { isScaling } from './judge-size';
import { withholdRecovered } from './judge-recovery';
import { withoutDataLoss } from './last-copy';
import { isMachineReady } from './machine-health';
import { observeConfigChange } from './observe-config-change';
import { observeDepartures } from './observe-departures';
import { isUpgrading } from './observe-talos-versions';
import type { Explain } from './plan';
import { planAffiliateCleanup } from './plan-affiliate-cleanup';
import { awaitFinalBackup } from './plan-backup';
import { planBootstrap } from './plan-bootstrap';
import { awaitsManifests, planBootstrapManifests } from './plan-bootstrap-manifests';
import { CA_ROTATION, planCaRotation } from './plan-ca-rotation';
import { planUncordon } from './plan-drain';
import { planGatewayPort } from './plan-gateway-port';
import { planMachineConfigs } from './plan-machine-configs';
import { planMachineSupply } from './plan-machine-supply';
import { planManifests } from './plan-manifests';
import { planNodeReturn } from './plan-node-return';
import { planPowerChecks } from './plan-power-checks';
import { planSchematics } from './plan-schematics';
import { planSurplusEnd } from './plan-surplus-end';
import { planTeardown } from './plan-teardown';
import { projectMachines } from './project-machines';
import { freezePlan, withholdPlan } from './withhold-plan';
import type { ConditionDraft } from '../shared/condition';

/** While machines boot nothing tells us of it: look again soon. */
const WATCHFUL_MS = 1_000;
/** The next machine waits for the one that reboots: the wait for our look at it stays small beside its own time. */
const SHARE_OF_REBOOT = 0.1;
const SOONEST_MS = 100;
/** While a provider works its reports wake us; this is the net under them. */
const PATIENT_MS = 10_000;
/** Longer than a machine takes to install and boot. */
const BOOT_LIMIT_MS = 15 * 60_000;
/** How long any cluster goes unseen at most: a machine that dies, or comes back, tells nobody. */
const SETTLED_MS = 60_000;
/** Where its machines are looked at apart from passes: what only a pass sees may wait so long. */
const WATCHED_MS = 30 * 60_000;

export function planCluster(snapshot: ClusterSnapshot): ClusterPlan {
  const plan = planNow(snapshot);
  const { steps, requeueAfterMs = SETTLED_MS } = plan;
  // A machine that reboots has waits of its own.
  return steps.length > 0 || requeueAfterMs >= SETTLED_MS || sinceSent(snapshot) !== undefined
    ? plan
    : { ...plan, longestWaitMs: SETTLED_MS };
}

function planNow(snapshot: ClusterSnapshot): ClusterPlan {
  const { deleteRequestedAt, pause, freeze, recovery } = snapshot.cluster;
  const found = deleteRequestedAt === undefined ? planLife(snapshot) : planDeath(snapshot);
  const plan = { ...found, stuck: findStuck(snapshot, found.conditions) };
  const held = pause === undefined ? plan : withholdPlan(plan, pause);
  const frozen = freeze === undefined ? held : freezePlan(held, freeze);
  return recovery === undefined ? frozen : withholdRecovered(frozen, snapshot, recovery);
}

const STARTS: readonly ClusterStep['type'][] = ['Bootstrap', 'Recover'];

type Unjudged = Omit<ClusterPlan, 'stuck'>;

function planLife(snapshot: ClusterSnapshot): Unjudged {
  // Secrets cost seconds: the machines are asked for first, and made meanwhile.
  const parts = [
    planPowerChecks(snapshot),
    planSchematics(snapshot),
    planMachineSupply(snapshot),
    planGatewayPort(snapshot),
    planSecrets(snapshot),
    planMachineConfigs(snapshot),
    planBootstrap(snapshot),
    planSurplusEnd(snapshot),
    planUncordon(snapshot),
    planNodeReturn(snapshot),
    planAffiliateCleanup(snapshot),
    planManifests(snapshot),
    planBootstrapManifests(snapshot),
    planCaRotation(snapshot),
    chooseDisruption(snapshot, DISRUPTIONS),
  ];
  const steps = withoutVainStarts(
    withoutDataLoss(
      snapshot,
      parts.flatMap((p) => p.steps),
    ),
  );
  const waiting = parts.flatMap((p) => p.waiting);
  const refused = parts.flatMap((p) => p.refused ?? []);
  const conditions = judgeCluster(snapshot);
  const state = stateOf(snapshot, conditions);
  const complete =
    state === 'Ready' &&
    steps.length === 0 &&
    areWorkersComplete(snapshot) &&
    !snapshot.machines.some((m) => m.replacementAsked !== undefined) &&
    isDone(conditions, 'ConfigUpToDate') &&
    (hasHalted(conditions) ||
      (UPGRADES.every((type) => isDone(conditions, type)) && !awaitsManifests(snapshot))) &&
    isTrue(conditions, 'ControlPlaneSized') &&
    snapshot.manifests.every(({ need, failure }) => need === 'nothing' || failure?.final === true);
  // A machine that halted a run may come back late after all.
  const isIdle =
    complete && !hasHalted(conditions) && waiting.length === 0 && isTrue(conditions, 'DiscoveryClean');
  return {
    steps,
    conditions,
    state,
    explain: explain(summaryOf(state, conditions, waiting), steps, waiting, refused),
    requeueAfterMs: steps.length > 0 ? 0 : requeueAfter(snapshot, conditions, waiting),
    ...(isIdle && { watchedForMs: WATCHED_MS }),
    complete,
    ladder: ladderOf(snapshot, conditions),
    machines: projectMachines(snapshot),
  };
}

/** What gives its place to another machine is not told to start etcd once more: where that fails, it fails each time. */
function withoutVainStarts(steps: readonly ClusterStep[]): readonly ClusterStep[] {
  const leaving = steps.filter(({ type }) => type === 'Remediate').map(({ target }) => target);
  return steps.filter(({ type, target }) => !STARTS.includes(type) || !leaving.includes(target));
}

function planSecrets({ cluster }: ClusterSnapshot): Contribution {
  return cluster.hasSecrets
    ? NOTHING
    : {
        steps: [step('CreateSecrets', cluster.name, 'it has no certificate authorities and tokens yet', {})],
        waiting: [],
      };
}

function planDeath(snapshot: ClusterSnapshot): Unjudged {
  const { ladder, ...teardown } = planTeardown(snapshot);
  const { steps, waiting } = joinContributions([
    planPowerChecks(snapshot),
    awaitFinalBackup(snapshot) ?? teardown,
  ]);
  const left = snapshot.machines.filter((m) => !m.gone).length;
  const message = `${counted(left, 'machine')} and ${counted(snapshot.requests.length, 'machine request')} left`;
  return {
    steps,
    conditions: [{ type: 'Ready', status: 'False', reason: 'Deleting', message }],
    state: 'Deleting',
    explain: explain(`being deleted: ${message}`, steps, waiting, []),
    requeueAfterMs: steps.length > 0 ? 0 : WATCHFUL_MS,
    complete: false,
    ladder,
    machines: projectMachines(snapshot),
  };
}

const isTrue = (conditions: readonly ConditionDraft[], type: string): boolean =>
  conditions.some((c) => c.type === type && c.status === 'True');

/** Reasons for which a run of upgrades goes no further until it is asked for again. */
export const HALTS: readonly string[] = [
  'RolledBack',
  'UpgradeTimedOut',
  'ComponentTimedOut',
  'ComponentRefused',
];

/** Then nobody waits for versions, and what follows from them. */
const hasHalted = (conditions: readonly ConditionDraft[]): boolean =>
  conditions.some(({ reason }) => HALTS.includes(reason));

/** Nothing is left of it but what somebody holds, or a halted config rollout. */
const HELD: readonly string[] = ['Aborted', 'Paused', 'Locked', ...CONFIG_HALTS];
export const isDone = (conditions: readonly ConditionDraft[], type: string): boolean =>
  conditions.some((c) => c.type === type && (c.status === 'True' || HELD.includes(c.reason)));

const UPGRADES = ['TalosUpToDate', 'KubernetesUpToDate'];
const UPDATES = [...UPGRADES, 'ConfigUpToDate'];
/** Which conditions tell how far it is. */
const UNDER_WAY: Partial<Record<ClusterState, readonly string[]>> = {
  Upgrading: UPGRADES,
  Updating: ['ConfigUpToDate'],
  Scaling: ['ControlPlaneSized'],
};

/** A part of Kubernetes restarts on one machine: for a moment its API may be silent there. */
const isRestarting = ({ machines }: ClusterSnapshot): boolean =>
  machines.some(
    ({ gone, kubernetes: { sent } }) => !gone && sent !== undefined && sent.failure === undefined,
  );

/** Only a machine whose config is being verified is not ready: its components are restarting. */
function isReconfiguring(snapshot: ClusterSnapshot): boolean {
  const unready = snapshot.machines.filter((m) => m.role === 'control-plane' && !isMachineReady(m));
  return unready.length > 0 && unready.every((m) => observeConfigChange(snapshot, m)?.outcome === 'pending');
}

/** A cluster that was complete once is Degraded, never Provisioning again. */
function stateOf(snapshot: ClusterSnapshot, conditions: readonly ConditionDraft[]): ClusterState {
  const { cluster, requests, machines } = snapshot;
  const isRolling =
    !hasHalted(conditions) &&
    conditions.some(({ type, reason }) => UPGRADES.includes(type) && reason === 'Upgrading');
  const away = machines.find(isUpgrading);
  if (away?.upgrade?.kind === 'config') {
    return 'Updating';
  }
  if (away !== undefined || isRestarting(snapshot) || (isTrue(conditions, 'Ready') && isRolling)) {
    return 'Upgrading';
  }
  if (isReconfiguring(snapshot) && !isTrue(conditions, 'Ready')) {
    return 'Updating';
  }
  if (isScaling(snapshot)) {
    return 'Scaling';
  }
  if (isTrue(conditions, 'Ready')) {
    return 'Ready';
  }
  if ((cluster.bootstrappedAt !== undefined || cluster.restore !== undefined) && cluster.wasReady) {
    return 'Degraded';
  }
  return requests.length === 0 && machines.length === 0 ? 'Pending' : 'Provisioning';
}

function summaryOf(
  state: ClusterState,
  conditions: readonly ConditionDraft[],
  waiting: Explain['waiting'],
): string {
  if (state !== 'Ready') {
    const ready = conditions.find((c) => c.type === 'Ready')?.message ?? state;
    const underWay = conditions.find(
      ({ type, status }) => UNDER_WAY[state]?.includes(type) && status === 'False',
    );
    return underWay === undefined ? ready : `${underWay.message}; ${ready}`;
  }
  // Several things may wait for one machine.
  const names = [...new Set(waiting.map(({ on }) => on))];
  if (names.length > 0) {
    return `the control plane is ready; waiting for ${firstFew(names)}`;
  }
  const open = conditions.find(({ type, status }) => UPDATES.includes(type) && status === 'False');
  return open === undefined
    ? 'the control plane is ready and nothing is to be done'
    : `the control plane is ready; ${open.message}`;
}

function requeueAfter(
  snapshot: ClusterSnapshot,
  conditions: readonly ConditionDraft[],
  waiting: Explain['waiting'],
): number {
  const isChanging = snapshot.machines.some((m) => !m.gone && m.configChange !== undefined);
  if (isTrue(conditions, 'Ready') && waiting.length === 0 && !isChanging) {
    return SETTLED_MS;
  }
  const away = sinceSent(snapshot);
  if (away !== undefined) {
    return Math.min(WATCHFUL_MS, Math.max(SOONEST_MS, away * SHARE_OF_REBOOT));
  }
  const isReady = isTrue(conditions, 'Ready');
  const moving =
    snapshot.machines.some((m) => !m.gone && (!isReady || isBooting(snapshot, m))) ||
    isChanging ||
    isRestarting(snapshot) ||
    observeDepartures(snapshot).some((departure) => !departure.handedOver);
  return moving ? WATCHFUL_MS : PATIENT_MS;
}

/** Since the last machine was sent into a reboot that nobody has seen the end of, in milliseconds. */
function sinceSent({ machines, now }: ClusterSnapshot): number | undefined {
  const sent = machines.flatMap((m) => (isUpgrading(m) && m.upgrade ? [m.upgrade.sentAt.getTime()] : []));
  return sent.length === 0 ? undefined : now.getTime() - Math.max(...sent);
}

/** A worker of a ready cluster on its way up; one that stays down is not looked at each second for ever. */
function isBooting({ now }: ClusterSnapshot, machine: MachineView): boolean {
  const { configAppliedAt } = machine;
  const isRecent = configAppliedAt === undefined || now.getTime() - configAppliedAt.getTime() < BOOT_LIMIT_MS;
  return isRecent && !isMachineReady(machine);
}

function explain(
  summary: string,
  steps: readonly ClusterStep[],
  waiting: Explain['waiting'],
  refused: Explain['refused'],
): Explain {
  return {
    summary,
    next: steps.map(({ type, target, because }) => ({ type, target, because })),
    waiting,
    refused,
  };
}

export const KUBERNETES_RUNG = 'Kubernetes at its version';
/** Of no other operation than the one that asks for it. */
export const CA_RUNG = 'Certificate authorities replaced';

const RUNGS = [
  ['Machines provisioned', 'MachinesProvisioned'],
  ['Machines configured', 'ConfigApplied'],
  ['etcd bootstrapped', 'Bootstrapped'],
  ['etcd members joined', 'EtcdHealthy'],
  ['Kubernetes API answers', 'APIServerAvailable'],
  ['Control plane ready', 'ControlPlaneReady'],
  ['Control plane of its size', 'ControlPlaneSized'],
  ['Talos at its version', 'TalosUpToDate'],
  [KUBERNETES_RUNG, 'KubernetesUpToDate'],
] as const;

/** These hold of a cluster without machines as well: nobody has climbed them before there is an etcd. */
const VACUOUS: readonly string[] = ['TalosUpToDate', 'KubernetesUpToDate'];

/** A rung is done when its condition holds; the first that does not is the one we stand on. */
function ladderOf(snapshot: ClusterSnapshot, conditions: readonly ConditionDraft[]): LadderRung[] {
  const { hasSecrets } = snapshot.cluster;
  const rungs: LadderRung[] = [{ name: 'Secrets made', state: hasSecrets ? 'done' : 'running', message: '' }];
  const hasWorkers = snapshot.sets.some((set) => set.role === 'worker' && set.replicas > 0);
  const workers = hasWorkers ? ([['Workers ready', 'WorkersReady']] as const) : [];
  const authorities = conditions.some(({ type }) => type === CA_ROTATION)
    ? ([[CA_RUNG, CA_ROTATION]] as const)
    : [];
  for (const [name, type] of [...RUNGS, ...workers, ...authorities]) {
    const holds = isTrue(conditions, type) || (type === 'WorkersReady' && areWorkersComplete(snapshot));
    const done = holds && (!VACUOUS.includes(type) || isTrue(conditions, 'Bootstrapped'));
    const message = done ? '' : (conditions.find((c) => c.type === type)?.message ?? '');
    rungs.push({
      name,
      state: done ? 'done' : rungs.some((r) => r.state === 'running') ? 'pending' : 'running',
      message,
    });
  }
  return rungs;
}
