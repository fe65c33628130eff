/** What must stay available while the control plane changes, and while Quorate is stopped. */
import type { StageName } from './stage-names';
import { formatSeconds } from './write-history';

/** The limit while some API server keeps running. */
const MAX_GAP_MS = 10_000;
/** The limit if the only API server restarts. */
const MAX_RESTART_GAP_MS = 25_000;

export interface StageChange {
  /** The number of control-plane machines. */
  readonly machines: number;
  /** Whether the stage changed Talos's minor version. */
  readonly isMinorUpgrade: boolean;
}

/** The longest time in which no pod may be able to write, or undefined if the stage has no limit. */
export function writeGapLimitMs(
  name: StageName,
  { machines, isMinorUpgrade }: StageChange,
): number | undefined {
  const withRestart = machines > 1 ? MAX_GAP_MS : MAX_RESTART_GAP_MS;
  const limits: Partial<Record<StageName, number | undefined>> = {
    'move-only-machine': MAX_GAP_MS,
    'reboot-member': MAX_GAP_MS,
    outage: MAX_GAP_MS,
    move: MAX_GAP_MS,
    'upgrade-kubernetes': withRestart,
    // An only machine reboots for a minor release.
    'upgrade-talos': machines === 1 && isMinorUpgrade ? undefined : MAX_GAP_MS,
    'rotate-ca': withRestart,
    'rotate-keys': withRestart,
    'patch-talos': MAX_GAP_MS,
    'bad-upgrade': MAX_GAP_MS,
    'bad-release': MAX_GAP_MS,
    resize: MAX_GAP_MS,
  };
  return limits[name];
}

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

/** Describes each period in which several API servers were down. */
export function judgeOverlaps(polls: readonly Poll[]): string[] {
  return findOverlaps(polls).map(
    ({ from, until, down }) =>
      `The API servers of ${down.join(' and ')} were down together from ${clockTime(from)} to ${clockTime(until)} UTC.`,
  );
}

const judgeGap = (what: string, gapMs: number | undefined, limitMs: number | undefined): string[] =>
  gapMs !== undefined && limitMs !== undefined && gapMs >= limitMs
    ? [`${what} for ${formatSeconds(gapMs)}; it must be under ${formatSeconds(limitMs)}.`]
    : [];

/** `gapMs` is undefined if no pods write. */
export const judgeWriteGap = (gapMs: number | undefined, limitMs: number | undefined): string[] =>
  judgeGap('No pod could write', gapMs, limitMs);

export const judgeTrafficGap = (gapMs: number | undefined): string[] =>
  judgeGap('A pod could not reach the other worker', gapMs, MAX_GAP_MS);
