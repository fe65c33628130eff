/**
 * Other versions for the managed clusters of all tenants: a few first, and the rest when those have stayed well (ADR 25).
 * Where a run stands follows from how its clusters are; nothing that was sent has to be remembered.
 */
import { HALTS } from '../planner/status/condition-queries';
import type { Condition } from '../shared/condition';
import { counted } from '../shared/counted';
import { saidAt } from '../shared/said-at';
import { compareVersions } from '../version/parse-version';

export const FLEET_UPGRADE_STATES = ['Running', 'Paused', 'Halted', 'Aborted', 'Succeeded'] as const;
export type FleetUpgradeState = (typeof FLEET_UPGRADE_STATES)[number];

export type FleetUpgradeTurn = 'pause' | 'resume' | 'abort';

/** What somebody may say of a run, in which states, and what it is then. */
export const TURNS: Readonly<
  Record<FleetUpgradeTurn, { readonly from: readonly FleetUpgradeState[]; readonly to: FleetUpgradeState }>
> = {
  pause: { from: ['Running', 'Paused'], to: 'Paused' },
  resume: { from: ['Running', 'Paused', 'Halted'], to: 'Running' },
  abort: { from: ['Running', 'Paused', 'Halted', 'Aborted'], to: 'Aborted' },
};

export const MEMBER_STATES = ['Waiting', 'Upgrading', 'Done', 'Failed', 'Skipped'] as const;
export type MemberState = (typeof MEMBER_STATES)[number];

/** Without v; at least one of them. */
export interface AskedVersions {
  readonly talosVersion?: string;
  readonly kubernetesVersion?: string;
}

export interface FleetUpgradeTerms extends AskedVersions {
  /** So many clusters may have begun in each stage, `3` or `10%`; after the last one all may. */
  readonly stages: readonly string[];
  /** Between the end of a stage and the beginning of the next one. */
  readonly soakMs: number;
  /** Clusters that are being upgraded at a time. */
  readonly atOnce: number;
  /** So many failures halt the run. */
  readonly stopAfter: number;
}

export interface FleetUpgradeView extends FleetUpgradeTerms {
  readonly state: FleetUpgradeState;
  /** Failures that somebody has seen, and let the run go on. */
  readonly forgiven: number;
  /** In their order. */
  readonly members: readonly FleetMember[];
}

export interface FleetMember {
  readonly clusterId: string;
  /** `TENANT/CLUSTER`. */
  readonly name: string;
  readonly state: MemberState;
  readonly message: string;
  readonly endedAt?: Date;
  /** As it is now; absent: it is gone. */
  readonly cluster?: MemberCluster;
}

export interface MemberCluster extends Required<AskedVersions> {
  readonly state: string;
  readonly isDeleting: boolean;
  /** What is told of it is about the spec that it has. */
  readonly isObserved: boolean;
  /** Why it is held, by its tenant or the platform. */
  readonly held?: string;
  readonly conditions: readonly Condition[];
}

export interface MemberChange {
  readonly clusterId: string;
  readonly state: MemberState;
  readonly message: string;
}

type Judged = Omit<MemberChange, 'clusterId'>;

export interface FleetUpgradePlan {
  readonly state: FleetUpgradeState;
  /** Nothing of it is under way any more, and nothing will be. */
  readonly isOver: boolean;
  /** Where it stands, for people. */
  readonly message: string;
  readonly changes: readonly MemberChange[];
  /** Clusters that are asked for the versions now. */
  readonly begin: readonly string[];
}

/** An upgraded cluster that is degraded for so long counts as a failure; shorter is a machine that reboots. */
export const SICK_MS = 5 * 60_000;

export function planFleetUpgrade(run: FleetUpgradeView, now: Date): FleetUpgradePlan {
  const members = run.members.map((member): FleetMember => {
    const judged = evaluateMember(run, member, now);
    // One that ends with this look ends now.
    return { ...member, ...judged, ...(judged.state !== member.state && { endedAt: now }) };
  });
  const changes = members
    .filter(({ state, message }, index) => {
      const before = run.members[index];
      return state !== before?.state || message !== before.message;
    })
    .map(({ clusterId, state, message }) => ({ clusterId, state, message }));
  const of = (state: MemberState): readonly FleetMember[] => members.filter((m) => m.state === state);
  const [waiting, upgrading, failed] = [of('Waiting'), of('Upgrading'), of('Failed')];
  const progress = `${of('Done').length} of ${counted(members.length - of('Skipped').length, 'cluster')} upgraded`;
  const isOver = waiting.length + upgrading.length === 0;
  const stands = { state: run.state, isOver: false, message: progress, changes, begin: [] };

  if (run.state === 'Aborted') {
    return { ...stands, isOver };
  }
  const [newest] = [...failed].sort((a, b) => Number(b.endedAt) - Number(a.endedAt));
  const isTooMuch = run.state === 'Running' && failed.length - run.forgiven >= run.stopAfter;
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
  const begun = members.length - of('Skipped').length - waiting.length;
  const room = Math.max(0, Math.min(run.atOnce - upgrading.length, limit - begun));
  const pause = until === undefined ? '' : `; the next stage starts at ${saidAt(until)}`;
  return {
    ...stands,
    message: `stage ${number} of ${run.stages.length + 1}: ${progress}${pause}`,
    begin: waiting
      .filter(({ cluster }) => whyNotNow(cluster) === undefined)
      .slice(0, room)
      .map(({ clusterId }) => clusterId),
  };
}

interface Stage {
  /** 1-based. */
  readonly number: number;
  /** So many clusters may have begun. */
  readonly limit: number;
  /** It has ended, and the next one waits until then. */
  readonly until?: Date;
}

/** A stage has ended when as many clusters have as may begin in it, and is over when they have stayed well for a while. */
function stageOf({ stages, soakMs }: FleetUpgradeView, members: readonly FleetMember[], now: Date): Stage {
  const total = members.filter(({ state }) => state !== 'Skipped').length;
  const ends = members
    .filter(({ state }) => state === 'Done' || state === 'Failed')
    .map(({ endedAt = now }) => endedAt.getTime())
    .sort((a, b) => a - b);
  for (const [index, share] of stages.entries()) {
    const limit = Math.min(total, limitOf(share, total));
    const end = ends[limit - 1];
    if (end === undefined) {
      return { number: index + 1, limit };
    }
    if (now.getTime() - end < soakMs && limit < total) {
      return { number: index + 1, limit, until: new Date(end + soakMs) };
    }
  }
  return { number: stages.length + 1, limit: total };
}

/** At least one. */
export function limitOf(share: string, total: number): number {
  const number = parseInt(share, 10);
  return Math.max(1, share.endsWith('%') ? Math.ceil((total * number) / 100) : number);
}

function evaluateMember(run: FleetUpgradeView, member: FleetMember, now: Date): Judged {
  const { state, message, cluster } = member;
  const isGone = cluster === undefined || cluster.isDeleting;
  const stays = { state, message };
  switch (state) {
    case 'Failed':
    case 'Skipped':
      return stays;
    case 'Done':
      return !isGone && hasVersions(run, cluster) && isSick(cluster, now) ? sick(cluster) : stays;
    default:
  }
  if (isGone) {
    return { state: 'Skipped', message: 'the cluster was deleted' };
  }
  if (hasVersions(run, cluster)) {
    // Nobody but its tenant has asked for them: what ails it is no fault of theirs.
    return state === 'Waiting' && message === ILL
      ? { state: 'Skipped', message: 'the cluster was already degraded, and its tenant is upgrading it' }
      : checkUpgrade(cluster, now);
  }
  if (state === 'Upgrading') {
    return { state: 'Skipped', message: 'the tenant has since requested other versions' };
  }
  return run.state === 'Aborted'
    ? { state: 'Skipped', message: 'the upgrade had not started' }
    : { state, message: whyNotNow(cluster) ?? '' };
}

/** Of one that is asked for the versions, whoever asked. */
function checkUpgrade(cluster: MemberCluster, now: Date): Judged {
  const { isObserved, held, conditions } = cluster;
  const missing = conditions.filter(({ type, status }) => UPGRADED.includes(type) && status !== 'True');
  const failure = missing.find(({ reason }) => HALTS.includes(reason));
  const aborted = missing.find(({ reason }) => reason === 'Aborted');
  if (!isObserved) {
    return { state: 'Upgrading', message: '' };
  }
  if (failure !== undefined) {
    return { state: 'Failed', message: failure.message };
  }
  if (aborted !== undefined) {
    return { state: 'Skipped', message: aborted.message };
  }
  if (isSick(cluster, now)) {
    return sick(cluster);
  }
  return missing.length === 0 && cluster.state === 'Ready'
    ? { state: 'Done', message: '' }
    : { state: 'Upgrading', message: held ?? missing[0]?.message ?? '' };
}

const readyOf = ({ conditions }: MemberCluster): Condition | undefined =>
  conditions.find(({ type }) => type === 'Ready');

const isSick = (cluster: MemberCluster, now: Date): boolean =>
  cluster.state === 'Degraded' &&
  now.getTime() - Date.parse(readyOf(cluster)?.lastTransitionTime ?? '') >= SICK_MS;

const sick = (cluster: MemberCluster): Judged => ({
  state: 'Failed',
  message: `unhealthy since the upgrade: ${readyOf(cluster)?.message ?? ''}`,
});

const UPGRADED: readonly string[] = ['TalosUpToDate', 'KubernetesUpToDate'];

const hasVersions = ({ talosVersion, kubernetesVersion }: AskedVersions, cluster: MemberCluster): boolean =>
  (talosVersion ?? cluster.talosVersion) === cluster.talosVersion &&
  (kubernetesVersion ?? cluster.kubernetesVersion) === cluster.kubernetesVersion;

const wordsFor = (state = 'gone'): string => `it is ${state}`;
const ILL = wordsFor('Degraded'); // Compared with stored messages: do not reword.

/** Nothing is added to what a cluster has to bear already. */
function whyNotNow(cluster: MemberCluster | undefined): string | undefined {
  return cluster?.held ?? (cluster?.state === 'Ready' ? undefined : wordsFor(cluster?.state));
}

/** Whether a run is for it: what it has is older, by no more than one minor, and nothing of it is newer. */
export function isBehind(asked: AskedVersions, has: Required<AskedVersions>): boolean {
  const steps = (['talosVersion', 'kubernetesVersion'] as const).map((part) =>
    stepBetween(has[part], asked[part] ?? has[part]),
  );
  return steps.every((step) => step !== 'away') && steps.includes('up');
}

function stepBetween(from: string, to: string): 'none' | 'up' | 'away' {
  const minorOf = (version: string): number => Number(version.split('.')[1]);
  const order = compareVersions(from, to);
  return order === 0 ? 'none' : order < 0 && minorOf(to) - minorOf(from) <= 1 ? 'up' : 'away';
}
