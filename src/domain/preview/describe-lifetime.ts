/** What a sync does to a cluster's lifetime. The texts name no time, so that a preview and its sync agree. */
import type { ClusterSpec } from '../clusters/cluster-spec';
import type { Consequence } from '../shared/consequence';
import type { Effect } from '../shared/effect';
import { printDuration } from '../templates/read/read-seconds';

/** A lifetime that is new or shorter needs the consent of a deletion. */
export function lifetimeEffects(before: ClusterSpec, { name, ttlSeconds }: ClusterSpec): Effect[] {
  if (ttlSeconds === undefined || ttlSeconds >= (before.ttlSeconds ?? Infinity)) {
    return [];
  }
  const when =
    before.ttlSeconds === undefined
      ? `${printDuration(ttlSeconds)} after this change`
      : `${printDuration(before.ttlSeconds - ttlSeconds)} earlier than planned`;
  return [{ kind: 'destroy', what: `cluster ${name} with all its machines, ${when}` }];
}

export function describeLifetime(
  existing: { readonly spec: ClusterSpec } | undefined,
  after: ClusterSpec,
): Consequence[] {
  const before = existing?.spec;
  const was = before?.ttlSeconds;
  const is = after.ttlSeconds;
  if (was === is) {
    return [];
  }
  const destructive = before !== undefined && lifetimeEffects(before, after).length > 0;
  return [{ what: describeChange(was, is), destructive }];
}

function describeChange(was: number | undefined, is: number | undefined): string {
  if (is === undefined) {
    return 'the cluster no longer expires';
  }
  return was === undefined
    ? `the cluster expires in ${printDuration(is)}, and is then deleted`
    : `the cluster expires ${printDuration(Math.abs(is - was))} ${is > was ? 'later' : 'earlier'}`;
}
