/**
 * Plans a staged rollout across tenants: a few clusters first, the rest if those stay healthy (ADR 25). Progress is derived
 * from the clusters' state. What differs between the kinds of rollout is in `rollout-rules.ts`.
 */
import { counted } from '../shared/counted';
import { formatTime } from '../shared/format-time';
import { sortKeys } from '../shared/sort-keys';
import { compareVersions } from '../versions/parse-version';
import { applyOrder, holdOf, skipHeld } from './apply-order';
import { mayBlameConfig } from './evaluate-config-member';
import {
  countTenants,
  failed as failedWith,
  type FleetMember,
  type MemberChange,
  type MemberCluster,
  type MemberState,
  type Outcome,
} from './fleet-member';
import type { Participant } from './hold-in-order';
import { hasStalled, isTenantsChange } from './park-member';
import type { Rollout } from './rollout';
import { rulesOf, type RolloutRules } from './rollout-rules';
import { hasEnded, stageOf } from './rollout-stages';
import { describeProgress } from './skipped-members';
import type { AskedVersions } from '../versions/version-verdict';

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

export interface FleetUpgradeTerms {
  /** Cumulative cluster limit of each stage, `3` or `10%`. The rest follow the last stage. */
  readonly stages: readonly string[];
  /** The wait between rollout stages. */
  readonly soakMs: number;
  /** Number of concurrent cluster upgrades. */
  readonly atOnce: number;
  /** The number of failed clusters that halts the fleet upgrade. */
  readonly stopAfter: number;
}

export interface FleetUpgradeView extends FleetUpgradeTerms {
  readonly rollout: Rollout;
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
  /** The parts that earlier clusters of the same tenants have in other rollouts of the same change. */
  readonly others?: readonly Participant[];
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

interface Evaluation extends Outcome {
  /** The cluster waits only for a place in the stage. */
  readonly mayBegin?: true;
  /** In the last stage, it need not wait. A cluster that has just returned to `Waiting` must first lose the config. */
  readonly mayBeginEarly?: boolean;
  /** It is done, but no current report says that it is still healthy, so it keeps its place in the stage. */
  readonly isUnconfirmed?: boolean;
}

type Evaluated = FleetMember & Evaluation;

/** Failures on tenants' own machines point to the release once this many tenants have them. */
const FAILED_TENANTS = 2;

export function planFleetUpgrade(run: FleetUpgradeView, now: Date): FleetUpgradePlan {
  const rules = rulesOf(run.rollout);
  const members = evaluateMembers(run, rules, now);
  const changes = members.flatMap((member, index) =>
    hasChanged(member, run.members[index]) ? [toChange(member)] : [],
  );
  const of = (state: MemberState): readonly Evaluated[] => members.filter((m) => m.state === state);
  const waiting = of('Waiting');
  const upgrading = of('Upgrading');
  const failed = of('Failed');
  const progress = describeProgress(rules.doneWord, members);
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
    const message = [progress, ...countAs(failed.length, 'failed', 'failed')].join(', ');
    return { ...stands, state: 'Succeeded', isOver, message };
  }
  const unconfirmed = members.filter(({ isUnconfirmed }) => isUnconfirmed === true);
  const staged = members.map((one) =>
    one.isUnconfirmed === true ? { ...one, state: 'Upgrading' as const } : one,
  );
  const { number, count, limit, until } = stageOf(run, staged, now);
  const suspects = run.rollout.kind === 'config' ? killedByConfig(upgrading, of('Done').length) : [];
  const active = upgrading.filter(
    (member) =>
      member.cluster === undefined ||
      suspects.includes(member) ||
      !rules.isParked(member.cluster, now, member),
  );
  const parked = upgrading.length - active.length;
  const begun = members.length - of('Skipped').length - waiting.length;
  const places = Math.min(run.atOnce, limit - staged.filter(hasEnded).length);
  const room = Math.max(0, places - active.length - unconfirmed.length);
  const isLastStage = limit === begun + waiting.length;
  const stalled = active.find((member) => run.isFrozen !== true && hasStalled(member, now));
  // A lost site's clusters are all restored at once.
  const stage = run.rollout.kind === 'lost-site' ? '' : `stage ${number} of ${count}: `;
  const notes = [
    ...countAs(parked, 'cluster is parked', 'clusters are parked'),
    ...countAs(
      waiting.filter(holdOf).length,
      'cluster waits for an earlier one',
      'clusters wait for earlier ones',
    ),
    ...(until === undefined ? [] : [`the next stage starts at ${formatTime(until)}`]),
    ...unconfirmed.slice(0, 1).map(({ name }) => `the status of ${name} is not current`),
    ...(stalled === undefined ? [] : [describeStall(stalled, now)]),
  ];
  return {
    ...stands,
    isStalled: stalled !== undefined,
    message: [`${stage}${progress}`, ...notes].join('; '),
    begin: waiting
      .filter((member) => holdOf(member) === undefined)
      .filter(({ mayBegin, mayBeginEarly }) => mayBegin === true || (isLastStage && mayBeginEarly === true))
      .sort((a, b) => turnOf(a) - turnOf(b))
      .slice(0, run.isFrozen === true ? 0 : room)
      .map(({ clusterId }) => clusterId),
  };
}

const countAs = (count: number, one: string, many: string): string[] =>
  count === 0 ? [] : [counted(count, one, many)];

/** Ready clusters go first, and late ones last among them. An early one gets no precedence over other tenants. */
const turnOf = ({ cluster }: FleetMember): number =>
  (cluster?.state === 'Ready' ? 0 : 2) + (cluster?.order === 'late' ? 1 : 0);

function evaluateMembers(run: FleetUpgradeView, rules: RolloutRules, now: Date): readonly Evaluated[] {
  const evaluated = run.members.map((member): Evaluated => {
    const outcome = evaluateMember(run, rules, member, now);
    return {
      ...member,
      ...outcome,
      cause: outcome.cause,
      ...(outcome.state !== member.state && { endedAt: now }),
    };
  });
  const failed = evaluated.filter(({ state }) => state === 'Failed');
  const isRunning =
    run.state === 'Running' && run.isFrozen !== true && countFailures(run, failed) < run.stopAfter;
  const ordered = applyOrder(run.rollout, evaluated, run.others ?? [], {
    soakMs: run.soakMs,
    isRunning,
    now,
  });
  // An automatic rollout stays open, so that a held cluster gets the change once it is released.
  const members = isRunning && run.rollout.kind === 'versions' ? skipHeld(ordered) : ordered;
  return members.map((member, index) => {
    const before = run.members[index];
    return member.state === before?.state && member.message === before.message
      ? member
      : { ...member, progressedAt: now };
  });
}

const waitText = (member: FleetMember | undefined): string =>
  JSON.stringify(sortKeys(member?.orderWait ?? {}));

const hasChanged = (member: FleetMember, before: FleetMember | undefined): boolean =>
  member.state !== before?.state ||
  member.cause !== before.cause ||
  member.message !== before.message ||
  waitText(member) !== waitText(before);

function toChange({
  clusterId,
  state,
  cause,
  message,
  isTenantFailure,
  lostWrites,
  orderWait,
}: Evaluated): MemberChange {
  return { clusterId, state, cause, message, isTenantFailure, lostWrites, orderWait };
}

/** Kills of konnectivity at this many tenants, and in most clusters that got a config, point to its memory limit. */
const KILLED_TENANTS = 3;

/** These clusters keep their places, so that the config reaches no further ones until the kills end. */
function killedByConfig(upgrading: readonly FleetMember[], done: number): readonly FleetMember[] {
  const killed = upgrading.filter(({ cluster }) => cluster?.report?.hasKills === true);
  return countTenants(killed) >= KILLED_TENANTS && killed.length > done ? killed : [];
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

function evaluateMember(
  run: FleetUpgradeView,
  rules: RolloutRules,
  member: FleetMember,
  now: Date,
): Evaluation {
  const { state, cause, message, cluster, endedAt = now } = member;
  const isGone = cluster === undefined || cluster.isDeleting;
  if (state === 'Failed' || state === 'Skipped') {
    return { state, cause, message };
  }
  if (state === 'Done') {
    const doneMs = now.getTime() - endedAt.getTime();
    const later = !isGone && rules.answersFor(cluster, doneMs) ? recheck(run.rollout, cluster) : {};
    return { state, cause, message, ...later };
  }
  if (isGone) {
    return { state: 'Skipped', cause: 'Deleted', message: 'the cluster was deleted' };
  }
  const outcome = rules.evaluate({
    state,
    cause,
    message,
    cluster,
    isParked: rules.isParked(cluster, now, member),
    isAborted: run.state === 'Aborted',
    isHalted: run.state === 'Halted',
    startedAt: run.startedAt ?? now,
    now,
  });
  return outcome ?? { ...evaluateWait(rules, cluster, now), mayBeginEarly: rules.beginsEarly(cluster) };
}

/** Looks at a cluster that is done. A tenant's own change must not let the tenant keep the cluster's place. */
function recheck({ kind }: Rollout, cluster: MemberCluster): Partial<Evaluation> {
  if (cluster.report === undefined) {
    return { isUnconfirmed: !isTenantsChange(cluster) };
  }
  const { outage } = cluster.report;
  const isBlamed = outage && (kind !== 'config' || (outage.followsConfig && mayBlameConfig(cluster, outage)));
  return isBlamed ? { ...failedWith(cluster, outage), cause: undefined } : {};
}

function evaluateWait(rules: RolloutRules, cluster: MemberCluster, now: Date): Evaluation {
  const message = rules.whyWaits(cluster, now);
  if (message !== undefined) {
    const isDegraded = cluster.held === undefined && cluster.state === 'Degraded';
    return { state: 'Waiting', message, cause: isDegraded ? 'Degraded' : undefined };
  }
  const start = rules.earliestStart(cluster.timing, now);
  return start > now
    ? { state: 'Waiting', message: `not before ${formatTime(start)}` }
    : { state: 'Waiting', message: '', mayBegin: true };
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
