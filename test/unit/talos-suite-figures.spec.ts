/** The arithmetic behind the report of `npm run test:talos -- --agent`. */
import { compareMedians } from '../talos/agent-mode/creation-times';
import {
  findOverlaps,
  judgeOverlaps,
  judgeWriteGap,
  writeGapLimitMs,
  type Poll,
} from '../talos/agent-mode/upgrade-rules';
import {
  countUnauthorized,
  findMissing,
  measureGaps,
  parseWrites,
  sumFigures,
  type Write,
} from '../talos/agent-mode/write-history';

const writesAt = (...seconds: number[]): Write[] => seconds.map((at) => ({ name: `w${at}`, at: at * 1000 }));
/** One poll a second. Each letter is a machine whose API server is down. */
const polls = (...down: string[]): Poll[] =>
  down.map((names, n) => ({ at: n * 1000, down: names.split('') }));

it.each([
  ['nanoseconds', '100.250000000 201 a\n', [{ name: 'a', at: 100_250 }]],
  ['a date command that prints nothing for %N', '100. 201 a\n', [{ name: 'a', at: 100_000 }]],
  ['a date command that prints %N', '100.%N 201 a\n', [{ name: 'a', at: 100_000 }]],
  ['a timeout and a refusal', '100.1 000 a\n101.1 401 b\n', []],
  ['an unfinished last line', '100.0 201 a-1\n101.0 201 a-', [{ name: 'a-1', at: 100_000 }]],
])('records with %s give only the complete, acknowledged writes', (_, records, expected) => {
  expect(parseWrites(records)).toEqual(expected);
});

it('counts only the answers 401 as refused tokens', () => {
  expect(countUnauthorized('401.1 201 a-401\n402.1 401 b\n403.1 000 c\n404.%N 401 d\n')).toBe(2);
});

it.each([
  ['one pod pauses while the other writes', [], [1, 2, 20, 3, 9, 15], 6],
  ['an outage begins before the stage', [1, 2], [30, 31], 28],
  ['a slow pod records a write from before the last earlier one', [10], [8, 11], 1],
  ['there is one write', [], [5], 0],
])('when %s, the longest gap counts the writes of both pods', (_, earlier, writes, seconds) => {
  expect(measureGaps(writesAt(...earlier), writesAt(...writes)).longestGapMs).toBe(seconds * 1000);
});

it('with gaps of 1, 2, 3 and 9 s, counts the last two as outages, and sums them', () => {
  expect(measureGaps(writesAt(10), writesAt(11, 13, 16, 25))).toEqual({
    longestGapMs: 9000,
    outages: 2,
    totalOutageMs: 12_000,
  });
});

it('counts a missing write as discarded within 2 s of the restored period, and as lost outside it', () => {
  const acknowledged = writesAt(10, 97, 98, 150, 160, 202, 203);
  const period = { from: 100_000, until: 200_000 };
  expect(findMissing(acknowledged, new Set(['w10', 'w160']), [period])).toEqual({
    discarded: writesAt(98, 150, 202),
    lost: writesAt(97, 203),
  });
});

it('without a restore, counts every missing write as lost', () => {
  expect(findMissing(writesAt(1, 2), new Set(['w1']), [])).toEqual({ discarded: [], lost: writesAt(2) });
});

it('sums the writes of all stages, and keeps their longest outage', () => {
  const stages = [
    { longestGapMs: 9000, outages: 2, totalOutageMs: 12_000, acknowledged: 10, discarded: 3, lost: 0 },
    { longestGapMs: 3000, outages: 1, totalOutageMs: 3000, acknowledged: 5, discarded: 1, lost: 2 },
  ];
  expect(sumFigures(stages)).toEqual({
    longestGapMs: 9000,
    outages: 3,
    totalOutageMs: 15_000,
    acknowledged: 15,
    discarded: 4,
    lost: 2,
  });
});

it.each([
  ['restart in turn', polls('a', 'a', '', 'b', 'b', 'c', 'c')],
  ['all fail one poll', polls('a', 'abc', 'a', '')],
  ['hand over within one poll', polls('a', 'ab', 'b', 'bc', 'c')],
])('API servers that %s have no overlap', (_, rounds) => {
  expect(findOverlaps(rounds)).toEqual([]);
});

it('reports each period in which two API servers fail consecutive polls', () => {
  expect(findOverlaps(polls('a', 'ab', 'ab', 'ab', 'b', 'bc', 'bc'))).toEqual([
    { from: 1000, until: 3000, down: ['a', 'b'] },
    { from: 5000, until: 6000, down: ['b', 'c'] },
  ]);
});

it('names two API servers that were down together, and the period', () => {
  expect(judgeOverlaps(polls('ab', 'ab'))).toEqual([
    'The API servers of a and b were down together from 00:00:00 to 00:00:01 UTC.',
  ]);
});

it.each([
  ['resize', 1, 10_000],
  ['upgrade-talos', 1, 10_000],
  ['patch-talos', 1, 10_000],
  ['bad-upgrade', 1, 10_000],
  ['bad-upgrade', 3, 10_000],
  ['upgrade-kubernetes', 1, 25_000],
  ['rotate-ca', 1, 25_000],
  ['upgrade-kubernetes', 3, 10_000],
  ['rotate-ca', 3, 10_000],
  ['rotate-keys', 1, 25_000],
  ['rotate-keys', 3, 10_000],
  ['restore', 3, undefined],
] as const)('the stage %s with %d machines limits a gap to %s ms', (name, machines, limitMs) => {
  expect(writeGapLimitMs(name, { machines, isMinorUpgrade: false })).toBe(limitMs);
});

it('a minor upgrade of Talos limits the gap of three machines, but not of one', () => {
  const limitOf = (machines: number): number | undefined =>
    writeGapLimitMs('upgrade-talos', { machines, isMinorUpgrade: true });
  expect([limitOf(3), limitOf(1)]).toEqual([10_000, undefined]);
});

it.each([
  ['a gap of 9.9 s', 9900, 10_000, []],
  ['no writer pods', undefined, 10_000, []],
  ['no limit', 60_000, undefined, []],
  ['a gap of 10 s', 10_000, 10_000, ['No pod could write for 10.0 s; it must be under 10.0 s.']],
])('a stage with %s has exactly the expected problems', (_, gapMs, limitMs, problems) => {
  expect(judgeWriteGap(gapMs, limitMs)).toEqual(problems);
});

it("compares the medians of three creations, and judges only the ratio to Talos's defaults", () => {
  const times = {
    quorate: [200_000, 30_000, 40_000],
    default: [80_000, 100_000, 9000],
    fast: [32_000, 1000, 50_000],
  };
  expect(compareMedians(times, 0.5)).toEqual({
    text: '40.0 s with Quorate; 0.50x of 80.0 s by hand (the limit is 0.5x); 1.25x of 32.0 s by hand with the same kubelet setting',
    isMet: true,
  });
  expect(compareMedians(times, 0.49).isMet).toBe(false);
});
