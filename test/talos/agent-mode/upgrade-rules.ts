/** What must stay available in an upgrade or a move of three control-plane machines, and while Quorate is stopped. */
import { formatSeconds } from './write-history';

const MAX_GAP_MS = 10_000;

/** One round of `/readyz` requests to all API servers. */
export interface Poll {
  readonly at: number;
  /** The machines whose API server was not ready. */
  readonly down: readonly string[];
}

export interface Overlap {
  readonly from: number;
  readonly until: number;
  readonly down: readonly string[];
}

/**
 * The periods in which several API servers were down together. They must fail two polls in a row, because one slow
 * answer, as during an etcd election, is not an outage.
 */
export function findOverlaps(polls: readonly Poll[]): Overlap[] {
  const overlaps: Overlap[] = [];
  polls.forEach(({ at, down: now }, index) => {
    const previous = polls[index - 1];
    const down = now.filter((name) => previous?.down.includes(name));
    if (previous === undefined || down.length < 2) {
      return;
    }
    const open = overlaps.at(-1)?.until === previous.at ? overlaps.pop() : undefined;
    overlaps.push({
      from: open?.from ?? previous.at,
      until: at,
      down: [...new Set([...(open?.down ?? []), ...down])],
    });
  });
  return overlaps;
}

const clockTime = (ms: number): string => new Date(ms).toISOString().slice(11, 19);

/** Describes each broken rule. `longestGapMs` is undefined if no pods write. */
export function judgeUpgrade(polls: readonly Poll[], longestGapMs: number | undefined): string[] {
  const problems = findOverlaps(polls).map(
    ({ from, until, down }) =>
      `The API servers of ${down.join(' and ')} were down together from ${clockTime(from)} to ${clockTime(until)} UTC.`,
  );
  return [...problems, ...judgeWriteGap(longestGapMs)];
}

const judgeGap = (what: string, gapMs: number | undefined): string[] =>
  gapMs !== undefined && gapMs > MAX_GAP_MS
    ? [`${what} for ${formatSeconds(gapMs)}; the limit is ${formatSeconds(MAX_GAP_MS)}.`]
    : [];

export const judgeWriteGap = (gapMs: number | undefined): string[] => judgeGap('No pod could write', gapMs);

export const judgeTrafficGap = (gapMs: number | undefined): string[] =>
  judgeGap('A pod could not reach the other worker', gapMs);
