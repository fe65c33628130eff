/**
 * Plans a staged upgrade of all tenants' managed clusters: a few first, the rest if those stay healthy (ADR 25). Progress is
 * derived from the clusters' state.
 */
import { earliestStart, type PlannedUpgrade } from '../maintenance/upgrade-start';
import { HALTS } from '../planner/status/condition-queries';
import { counted } from '../shared/counted';
import { formatTime } from '../shared/format-time';
import { compareVersions } from '../version/parse-version';
import { evaluateConfigMember, isConfigParked, isFree, mayBlameConfig } from './evaluate-config-member';
import { evaluateLostMember } from './evaluate-lost-member';
import { evaluateMoveMember, isMoveParked, type Drain } from './evaluate-move-member';
import {
  countTenants,
  hasTenantCause,
  isBlockedByWebhook,
  isLongDegraded,
  isOutsideWindow,
  unfinishedUpgrades,
  unhealthy,
  type AskedVersions,
  type FleetMember,
  type MemberChange,
  type MemberCluster,
  type MemberState,
  type Outcome,
} from './fleet-member';
import { hasStalled, isParked } from './park-member';
import { hasEnded, stageOf } from './rollout-stages';

export const FLEET_UPGRADE_STATES = ['Running', 'Paused', 'Halted', 'Aborted', 'Succeeded'] as const;
export type FleetUpgradeState = (typeof FLEET_UPGRADE_STATES)[number];

export type FleetUpgradeAction = 'pause' | 'resume' | 'abort';

/** Operator actions: the states that allow each, and the resulting state. */
export const TRANSITIONS: Readonly<
  Record<FleetUpgradeAction, { readonly from: readonly FleetUpgradeState[]; readonly to: FleetUpgradeState }>
> = {
  pause: { from: ['Running', 'Paused'], to: 'Paused' },
  resume: { from: ['Running', 'Paused', 'Halted'], to: 'Running' },
  abort: { from: ['Running', 'Paused', 'Halted', 'Aborted'], to: 'Aborted' },
};

export interface FleetUpgradeTerms extends PlannedUpgrade {
  /** Cumulative cluster limit of each stage, `3` or `10%`. The rest follow the last stage. */
  readonly stages: readonly string[];
  /** The wait between rollout stages. */
  readonly soakMs: number;
  /** Number of concurrent cluster upgrades. */
  readonly atOnce: number;
  /** The number of failed clusters that halts the fleet upgrade. */
  readonly stopAfter: number;
  /** Set if it rolls out a platform config instead of versions (ADR 36). */
  readonly platformConfigId?: string;
  /** Set if it moves control planes to another provider instead. */
  readonly drain?: Drain;
}

export interface FleetUpgradeView extends FleetUpgradeTerms {
  readonly state: FleetUpgradeState;
  readonly startedAt?: Date;
  /** The number of failed clusters that an operator acknowledged by resuming, without the failures of tenants. */
  readonly forgiven: number;
  /** The number of tenants whose own failures an operator acknowledged. */
  readonly forgivenTenants?: number | null;
  /** An operator has frozen the installation, so no cluster begins or makes progress. */
  readonly isFrozen?: boolean;
  /** The clusters, in rollout order. */
  readonly members: readonly FleetMember[];
}

export interface FleetUpgradePlan {
  readonly state: FleetUpgradeState;
  readonly isOver: boolean;
  /** A cluster that holds a place in the stage makes no progress. The message names it. */
  readonly isStalled: boolean;
  readonly message: string;
  readonly changes: readonly MemberChange[];
  readonly begin: readonly string[];
}

/** An automatic upgrade can stay open for weeks. Later trouble is not blamed on it. */
const BLAMED_FOR_MS = 24 * 3_600_000;
/** A config change that takes longer than this may never finish, as with a dead worker. */
const RECONFIGURING_MS = 3_600_000;
/** Failures on tenants' own machines point to the release once this many tenants have them. */
const FAILED_TENANTS = 2;

export const NOT_DUE = 'the cluster no longer needs this release';

export function planFleetUpgrade(run: FleetUpgradeView, now: Date): FleetUpgradePlan {
  const members = run.members.map((member): FleetMember => {
    const outcome = evaluateMember(run, member, now);
    return {
      ...member,
      ...outcome,
      ...(outcome.state !== member.state && { endedAt: now }),
      ...((outcome.state !== member.state || outcome.message !== member.message) && { progressedAt: now }),
    };
  });
  const changes = members
    .filter(({ state, message }, index) => {
      const before = run.members[index];
      return state !== before?.state || message !== before.message;
    })
    .map(({ clusterId, state, message, isTenantFailure }) => ({
      clusterId,
      state,
      message,
      isTenantFailure,
    }));
  const of = (state: MemberState): readonly FleetMember[] => members.filter((m) => m.state === state);
  const [waiting, upgrading, failed] = [of('Waiting'), of('Upgrading'), of('Failed')];
  const progress = describeProgress(run, members);
  const isOver = waiting.length + upgrading.length === 0;
  const stands = { state: run.state, isOver: false, isStalled: false, message: progress, changes, begin: [] };

  if (run.state === 'Aborted') {
    return { ...stands, isOver };
  }
  const [newest] = [...failed].sort((a, b) => Number(b.endedAt) - Number(a.endedAt));
  const isTooMuch = run.state === 'Running' && countFailures(run, failed) >= run.stopAfter;
  if (newest !== undefined && (isTooMuch || run.state === 'Halted')) {
    return { ...stands, state: 'Halted', message: `${progress}; ${newest.name}: ${newest.message}` };
  }
  if (run.state !== 'Running') {
    return stands;
  }
  if (isOver) {
    return { ...stands, state: 'Succeeded', isOver };
  }
  const { number, limit, until } = stageOf(run, members, now);
  const active = upgrading.filter((member) => !makesRoom(run, member, now));
  const parked = upgrading.length - active.length;
  const begun = members.length - of('Skipped').length - waiting.length;
  const room = Math.max(0, Math.min(run.atOnce, limit - members.filter(hasEnded).length) - active.length);
  // In the last stage a cluster holds its config for its window itself, so that its tenant or an operator can start it.
  const skipsWindows = run.platformConfigId !== undefined && limit === begun + waiting.length;
  const stalled = active.find((member) => run.isFrozen !== true && hasStalled(member, now));
  const notes = [
    ...(parked === 0 ? [] : [counted(parked, 'cluster is parked', 'clusters are parked')]),
    ...(until === undefined ? [] : [`the next stage starts at ${formatTime(until)}`]),
    ...(stalled === undefined ? [] : [describeStall(stalled, now)]),
  ];
  return {
    ...stands,
    isStalled: stalled !== undefined,
    message: [`stage ${number} of ${run.stages.length + 1}: ${progress}`, ...notes].join('; '),
    begin: waiting
      .filter(
        ({ message, cluster }) =>
          message === '' || (skipsWindows && cluster !== undefined && isFree(cluster)),
      )
      .sort((a, b) => Number(b.cluster?.state === 'Ready') - Number(a.cluster?.state === 'Ready'))
      .slice(0, run.isFrozen === true ? 0 : room)
      .map(({ clusterId }) => clusterId),
  };
}

/** A lost site's skipped clusters count too, because they may still be down. */
function describeProgress({ drain }: FleetUpgradeView, members: readonly FleetMember[]): string {
  const done = members.filter(({ state }) => state === 'Done').length;
  if (drain?.isLost === true) {
    return `${done} of ${counted(members.length, 'cluster')} restored`;
  }
  const total = members.filter(({ state }) => state !== 'Skipped').length;
  return `${done} of ${counted(total, 'cluster')} ${drain === undefined ? 'upgraded' : 'moved'}`;
}

function makesRoom(run: FleetUpgradeView, member: FleetMember, now: Date): boolean {
  const { cluster } = member;
  if (cluster === undefined) {
    return false;
  }
  if (run.drain !== undefined) {
    return isMoveParked(cluster, now);
  }
  return run.platformConfigId === undefined
    ? isParked(run, member, cluster, now)
    : isConfigParked(cluster, now);
}

/** Counts the failures since the last resume. Those of tenants count once for each tenant, and never for one alone. */
function countFailures(run: FleetUpgradeView, failed: readonly FleetMember[]): number {
  const ofTenants = failed.filter(({ isTenantFailure }) => isTenantFailure === true);
  const tenants = countTenants(ofTenants) - (run.forgivenTenants ?? 0);
  return (
    Math.max(0, failed.length - ofTenants.length - run.forgiven) + (tenants >= FAILED_TENANTS ? tenants : 0)
  );
}

const describeStall = ({ name, message, progressedAt }: FleetMember, now: Date): string =>
  `${name} has made no progress since ${formatTime(progressedAt ?? now)}${message === '' ? '' : `: ${message}`}`;

function evaluateMember(run: FleetUpgradeView, member: FleetMember, now: Date): Outcome {
  const { state, message, cluster } = member;
  const isGone = cluster === undefined || cluster.isDeleting;
  const stays = { state, message };
  switch (state) {
    case 'Failed':
    case 'Skipped':
      return stays;
    case 'Done':
      return !isGone &&
        run.drain?.isLost !== true &&
        hasVersions(run, cluster) &&
        (run.platformConfigId === undefined || mayBlameConfig(cluster)) &&
        isLongDegraded(cluster, now) &&
        isBlamed(run, member, now)
        ? degraded(cluster)
        : stays;
    default:
  }
  if (isGone) {
    return { state: 'Skipped', message: 'the cluster was deleted' };
  }
  if (run.platformConfigId !== undefined) {
    return evaluateConfigMember(run, state, cluster, now);
  }
  if (run.drain !== undefined) {
    return evaluateDrained({ ...run, drain: run.drain }, member, cluster, now);
  }
  const awaitsOverride = state === 'Waiting' && run.overridesWindow === true && isOutsideWindow(cluster);
  if (hasVersions(run, cluster) && !awaitsOverride) {
    // The tenant started this upgrade on a degraded cluster, so it does not count as a failure.
    if (state === 'Waiting' && message === DEGRADED) {
      return {
        state: 'Skipped',
        message: 'the cluster was already degraded, and its tenant is upgrading it',
      };
    }
    const outcome = checkUpgrade(cluster, now);
    return outcome.state === 'Upgrading' && run.state === 'Aborted' && isParked(run, member, cluster, now)
      ? { state: 'Skipped', message: 'the cluster keeps the target versions, and finishes by itself' }
      : outcome;
  }
  if (state === 'Upgrading') {
    return { state: 'Skipped', message: 'the tenant has since requested other versions' };
  }
  if (cluster.isNotDue === true) {
    return { state: 'Skipped', message: NOT_DUE };
  }
  return run.state === 'Aborted'
    ? { state: 'Skipped', message: 'the upgrade had not started' }
    : { state, message: whyNotNow(run, cluster, now) ?? '' };
}

function evaluateDrained(
  run: FleetUpgradeView & { readonly drain: Drain },
  { state, message }: FleetMember,
  cluster: MemberCluster,
  now: Date,
): Outcome {
  if (run.drain.isLost === true) {
    return evaluateLostMember(run, state === 'Waiting' ? message : '', cluster, now);
  }
  const begun = evaluateMoveMember(run.drain, state, cluster);
  if (run.state !== 'Aborted') {
    return begun ?? { state: 'Waiting', message: whyNotNow(run, cluster, now) ?? '' };
  }
  return begun?.state === 'Upgrading' && isMoveParked(cluster, now)
    ? { state: 'Skipped', message: 'the control plane keeps its move, and finishes by itself' }
    : (begun ?? { state: 'Skipped', message: 'the move had not started' });
}

const isBlamed = ({ automatic }: FleetUpgradeView, { endedAt }: FleetMember, now: Date): boolean =>
  automatic !== true || now.getTime() - (endedAt ?? now).getTime() < BLAMED_FOR_MS;

/** Evaluates a cluster whose spec has the target versions. */
function checkUpgrade(cluster: MemberCluster, now: Date): Outcome {
  const { isObserved, held } = cluster;
  const missing = unfinishedUpgrades(cluster);
  const failure = missing.find(({ reason }) => HALTS.includes(reason));
  const aborted = missing.find(({ reason }) => reason === 'Aborted');
  if (!isObserved) {
    return { state: 'Upgrading', message: '' };
  }
  if (failure !== undefined) {
    return {
      state: 'Failed',
      message: failure.message,
      isTenantFailure: failsOnOwnMachines(cluster) || isBlockedByWebhook(cluster),
    };
  }
  if (aborted !== undefined) {
    return { state: 'Skipped', message: aborted.message };
  }
  if (isLongDegraded(cluster, now)) {
    return degraded(cluster);
  }
  return missing.length === 0 && SERVING.includes(cluster.state)
    ? { state: 'Done', message: '' }
    : { state: 'Upgrading', message: held ?? missing[0]?.message ?? '' };
}

const SERVING: readonly string[] = ['Ready', 'Scaling'];

/** Offered workers count as the tenant's, because its pods can break them. */
const failsOnOwnMachines = ({ isSelfHosted, failedOn }: MemberCluster): boolean =>
  isSelfHosted === true || failedOn?.includes('managed') === false;

const degraded = (cluster: MemberCluster): Outcome => ({
  ...unhealthy(cluster),
  isTenantFailure: cluster.isSelfHosted === true || hasTenantCause(cluster),
});

export const hasVersions = (
  { talosVersion, kubernetesVersion }: AskedVersions,
  cluster: Required<AskedVersions>,
): boolean =>
  (talosVersion ?? cluster.talosVersion) === cluster.talosVersion &&
  (kubernetesVersion ?? cluster.kubernetesVersion) === cluster.kubernetesVersion;

const wordsFor = (state: string): string => `it is ${state}`;
const DEGRADED = wordsFor('Degraded'); // This text is compared with stored messages: do not reword it.

/** An upgrade would make the rest of a tenant's config change wait for the window, so a recent one finishes first. */
const isReconfiguring = ({ conditions }: MemberCluster, now: Date): boolean =>
  conditions.some(
    ({ type, reason, lastTransitionTime }) =>
      type === 'ConfigUpToDate' &&
      ['Applying', 'WaitingForReboot'].includes(reason) &&
      now.getTime() - Date.parse(lastTransitionTime) < RECONFIGURING_MS,
  );

/** Only Ready clusters without a hold are upgraded, in their maintenance window. */
function whyNotNow(run: FleetUpgradeView, cluster: MemberCluster, now: Date): string | undefined {
  if (cluster.held !== undefined || cluster.state !== 'Ready') {
    return cluster.held ?? wordsFor(cluster.state);
  }
  const isBusy = !cluster.isObserved || unfinishedUpgrades(cluster).some(({ reason }) => reason !== 'Locked');
  if ((run.automatic === true && isBusy) || (run.overridesWindow !== true && isReconfiguring(cluster, now))) {
    return 'another change has not finished';
  }
  const start = earliestStart(run, cluster.timing ?? {}, now);
  return start > now ? `not before ${formatTime(start)}` : undefined;
}

/** Whether a cluster is eligible: behind by at most one minor, with no version ahead of the target. */
export function isBehind(asked: AskedVersions, has: Required<AskedVersions>): boolean {
  const steps = (['talosVersion', 'kubernetesVersion'] as const).map((part) =>
    stepBetween(has[part], asked[part] ?? has[part]),
  );
  return steps.every((step) => step !== 'unsupported') && steps.includes('up');
}

function stepBetween(from: string, to: string): 'none' | 'up' | 'unsupported' {
  const minorOf = (version: string): number => Number(version.split('.')[1]);
  const order = compareVersions(from, to);
  return order === 0 ? 'none' : order < 0 && minorOf(to) - minorOf(from) <= 1 ? 'up' : 'unsupported';
}
