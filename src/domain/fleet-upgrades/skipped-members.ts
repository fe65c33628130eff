/** Why a rollout skips a cluster, and how its preview and its progress count those clusters. */
import type { Consequence } from '../shared/consequence';
import { counted } from '../shared/counted';
import { firstFew } from '../shared/first-few';
import type { FleetMember, MemberCause } from './fleet-member';

export interface Skip {
  readonly cause: MemberCause;
  readonly message: string;
}

/** A cluster of a rollout that has not started. */
export interface ChosenCluster {
  readonly name: string;
  /** Set if it is already known that the rollout skips the cluster. */
  readonly skip?: Skip | undefined;
}

/** Up to release 0.8.0, most skipped clusters had no stored cause. */
const OTHER = 'other reason';

const REASONS: Readonly<Record<MemberCause, string>> = {
  MinorUpgrade: 'would be a minor upgrade',
  NoUpgradePath: 'no direct upgrade',
  VersionPolicy: 'version policy',
  NoBackup: 'no backup',
  Refused: 'refused',
  Deleted: 'deleted',
  Aborted: 'aborted',
  Superseded: 'changed meanwhile',
  Unfinished: 'left to finish',
  InternalError: 'internal error',
  NotDue: 'no longer due',
  NotRestored: 'not restored',
  Restored: 'not restored again',
  NoRestoreNeeded: 'no restore needed',
  Degraded: 'degraded',
  Unproven: 'unproven',
  Withdrawn: 'release withdrawn',
  Held: 'held by an earlier cluster',
};

const REFUSALS: Readonly<Partial<Record<string, MemberCause>>> = {
  BACKUP_REQUIRED: 'NoBackup',
  CLUSTER_DELETING: 'Deleted',
  TALOS_NOT_OFFERED: 'VersionPolicy',
  TALOS_TOO_OLD: 'VersionPolicy',
  TALOS_END_OF_SUPPORT: 'VersionPolicy',
};

export const skipForRefusal = (code: string, message: string): Skip => ({
  cause: REFUSALS[code] ?? 'Refused',
  message,
});

type CountedMember = Pick<FleetMember, 'state' | 'cause'>;

/** Counts every cluster, as in `5 of 8 clusters upgraded, 3 skipped (version policy: 2, no backup: 1)`. */
export function describeProgress(doneWord: string, members: readonly CountedMember[]): string {
  const spared = members.filter(({ cause }) => cause === 'NoRestoreNeeded').length;
  const done = members.filter(({ state }) => state === 'Done').length - spared;
  return [
    `${done} of ${counted(members.length, 'cluster')} ${doneWord}`,
    ...(spared === 0 ? [] : [`${spared} needed no restore`]),
    ...countSkipped(members.filter(({ state }) => state === 'Skipped')),
  ].join(', ');
}

function countSkipped(skipped: readonly Pick<FleetMember, 'cause'>[]): string[] {
  const reasons = groupBy(skipped, ({ cause }) => (cause === undefined ? OTHER : REASONS[cause]));
  const counts = reasons.map(([reason, some]) => `${reason}: ${some.length}`);
  return skipped.length === 0 ? [] : [`${skipped.length} skipped (${counts.join(', ')})`];
}

export const withoutSkipped = <T extends ChosenCluster>(clusters: readonly T[]): T[] =>
  clusters.filter(({ skip }) => skip === undefined);

/** The preview's count of the skipped clusters, and their names for each reason. Empty if none is skipped. */
export function describeSkipped(doneWord: string, clusters: readonly ChosenCluster[]): Consequence[] {
  const skipped = onlySkipped(clusters);
  const included = `${clusters.length - skipped.length} of ${counted(clusters.length, 'cluster')}`;
  return [
    ...countSkipped(skipped).map((counts) => `${included} will be ${doneWord}, ${counts}`),
    ...listSkipReasons(clusters),
  ].map((what) => ({ what, destructive: false }));
}

/** One line for each reason, as in `skips 1 cluster (acme/shop): it has no backup`. */
export const listSkipReasons = (clusters: readonly ChosenCluster[]): string[] =>
  groupBy(onlySkipped(clusters), ({ message }) => message).map(
    ([message, some]) => `skips ${listClusterNames(some)}: ${message}`,
  );

const onlySkipped = (clusters: readonly ChosenCluster[]): (Skip & ChosenCluster)[] =>
  clusters.flatMap(({ name, skip }) => (skip === undefined ? [] : [{ name, ...skip }]));

export const listClusterNames = (clusters: readonly ChosenCluster[]): string =>
  `${counted(clusters.length, 'cluster')} (${firstFew(clusters.map(({ name }) => name))})`;

/** The groups are sorted by their key. */
export function groupBy<T>(items: readonly T[], keyOf: (item: T) => string): [string, T[]][] {
  const groups = new Map<string, T[]>();
  for (const item of items) {
    const key = keyOf(item);
    const group = groups.get(key) ?? [];
    group.push(item);
    groups.set(key, group);
  }
  return [...groups].sort(([a], [b]) => a.localeCompare(b, 'en', { numeric: true }));
}
