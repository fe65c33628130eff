/** The arithmetic behind the report of `npm run test:talos -- --agent`. */
import { findOverlaps, judgeUpgrade, type Poll } from '../talos/agent-mode/upgrade-rules';
import {
  findMissing,
  longestGapMs,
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

it.each([
  ['one pod pauses while the other writes', [], [1, 2, 20, 3, 9, 15], 6],
  ['an outage begins before the stage', [1, 2], [30, 31], 28],
  ['a slow pod records a write from before the last earlier one', [10], [8, 11], 1],
  ['there is one write', [], [5], 0],
])('when %s, the longest gap counts the writes of both pods', (_, earlier, writes, seconds) => {
  expect(longestGapMs(writesAt(...earlier), writesAt(...writes))).toBe(seconds * 1000);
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
    { longestGapMs: 9000, acknowledged: 10, discarded: 3, lost: 0 },
    { longestGapMs: 2000, acknowledged: 5, discarded: 1, lost: 2 },
  ];
  expect(sumFigures(stages)).toEqual({ longestGapMs: 9000, acknowledged: 15, discarded: 4, lost: 2 });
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

it.each([
  ['a gap of 10 s', polls('a', 'a'), 10_000, []],
  ['no writer pods', polls('a', 'a'), undefined, []],
  ['a gap of 10.1 s', polls(''), 10_100, ['No pod could write for 10.1 s; the limit is 10.0 s.']],
  [
    'two API servers down',
    polls('ab', 'ab'),
    1000,
    ['The API servers of a and b were down together from 00:00:00 to 00:00:01 UTC.'],
  ],
])('an upgrade with %s breaks exactly the expected rules', (_, rounds, gap, problems) => {
  expect(judgeUpgrade(rounds, gap)).toEqual(problems);
});
