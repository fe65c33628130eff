/** Which stage a fleet upgrade is in, and how many clusters that stage allows. */
import type { FleetMember } from './fleet-member';

/** A cluster that failed for its tenant's reasons, or whose components have not led, says nothing about the release, so another takes its place. */
export const hasEnded = ({ state, cause, isTenantFailure }: FleetMember): boolean =>
  (state === 'Done' && cause !== 'Unproven') || (state === 'Failed' && isTenantFailure !== true);

interface Stage {
  /** The stage number, from 1. Stages without a cluster have no number, as in the preview. */
  readonly number: number;
  /** The number of the last stage. */
  readonly count: number;
  /** How many clusters may be upgraded up to and including this stage. */
  readonly limit: number;
  /** Set once the rollout stage has ended: when the next one starts. */
  readonly until?: Date;
}

/** A stage ends when its clusters have finished, and the next starts after the soak time. */
export function stageOf(
  { stages, soakMs }: { readonly stages: readonly string[]; readonly soakMs: number },
  members: readonly FleetMember[],
  now: Date,
): Stage {
  const included = members.filter(({ state }) => state !== 'Skipped');
  const total = included.length;
  const count = Math.max(1, splitIntoStages(stages, included).length);
  const numberOf = (index: number): number => Math.max(1, limitsOf(stages.slice(0, index + 1), total).length);
  const ends = members
    .filter(hasEnded)
    .map(({ endedAt = now }) => endedAt.getTime())
    .sort((a, b) => a - b);
  for (const [index, share] of stages.entries()) {
    const limit = Math.min(total, limitOf(share, total));
    const end = ends[limit - 1];
    if (end === undefined) {
      return { number: numberOf(index), count, limit };
    }
    if (now.getTime() - end < soakMs && limit < total) {
      return { number: numberOf(index), count, limit, until: new Date(end + soakMs) };
    }
  }
  return { number: count, count, limit: total };
}

/** Splits clusters that are in rollout order into their stages. It leaves out the stages that would be empty. */
export function splitIntoStages<T>(stages: readonly string[], members: readonly T[]): T[][] {
  const limits = limitsOf([...stages, '100%'], members.length);
  return limits.map((limit, index) => members.slice(limits[index - 1] ?? 0, limit));
}

/** The cumulative limits of the stages that add a cluster. */
function limitsOf(stages: readonly string[], total: number): number[] {
  const limits = stages.map((share) => Math.min(total, limitOf(share, total)));
  return limits.filter((limit, index) => limit > Math.max(0, ...limits.slice(0, index)));
}

/** Converts a rollout stage, `3` or `10%`, to a number of clusters, at least one. */
function limitOf(share: string, total: number): number {
  const number = parseInt(share, 10);
  return Math.max(1, share.endsWith('%') ? Math.ceil((total * number) / 100) : number);
}
