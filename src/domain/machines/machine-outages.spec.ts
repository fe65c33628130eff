import type { MachineFacts } from './machine-facts';
import { remember, type Known } from './machine-history';
import { failingKinds, hasOutage } from './machine-outages';
import { isGone } from './machine-presence';

const DOWN: MachineFacts = { contact: 'unreachable' };

/** Whether a worker's silence is confirmed after probes at the given seconds. */
function isConfirmed(probes: readonly (readonly [number, MachineFacts])[], limitMs?: number): boolean {
  const known = probes.reduce<Known>(
    (earlier, [second, facts]) => {
      const factsAt = new Date(Date.UTC(2026, 0, 1) + second * 1000);
      return {
        facts,
        factsAt,
        history: remember(earlier, facts, 'worker', factsAt, { outageLimitMs: limitMs }),
      };
    },
    { history: {} },
  );
  return hasOutage(known, 'silence');
}
const failed = (...seconds: number[]) => seconds.map((second) => [second, DOWN] as const);

test.each([
  ['three failed probes over two minutes', true, failed(0, 60, 120)],
  ['many failed probes within two minutes', false, failed(0, 30, 60, 90, 119)],
  ['failed probes before and after an hour without any', false, failed(0, 3600, 3601, 3602)],
  [
    'failed probes around one that succeeded',
    false,
    [...failed(0, 60), [90, { contact: 'configured' }], ...failed(120, 180)],
  ],
  [
    'failed probes while the SideroLink server was down',
    false,
    [0, 60, 120].map((second) => [second, { ...DOWN, link: 'Unknown' }] as const),
  ],
] as const)('%s confirm an outage: %s', (_, expected, probes) => {
  expect(isConfirmed(probes)).toBe(expected);
});

test('a limit of one second still needs three failed probes', () => {
  expect(isConfirmed(failed(0, 60), 1000)).toBe(false);
  expect(isConfirmed(failed(0, 1, 2), 1000)).toBe(true);
});

test.each([
  ['never answered', DOWN, 3, true],
  ['answered once more', { contact: 'configured' }, 14, false],
  ['answered once more', { contact: 'configured' }, 16, true],
] as const)(
  'an unlisted machine that %s (%j), then is silent for %i minutes, is gone: %s',
  (_, first, minutes, gone) => {
    const known = [first, ...Array<MachineFacts>(minutes).fill(DOWN)].reduce<Known>(
      (earlier, facts, minute) => {
        const factsAt = new Date(Date.UTC(2026, 0, 1, 0, minute));
        return { unlisted: true, facts, factsAt, history: remember(earlier, facts, 'worker', factsAt) };
      },
      { unlisted: true, history: {} },
    );
    const power = { report: { state: 'absent', at: known.factsAt as Date } } as const;
    const machine = {
      history: known.history,
      unlisted: known.unlisted,
      destroyed: undefined,
      power: undefined,
    };
    expect([isGone(machine), isGone({ ...machine, power })]).toEqual([gone, gone]);
  },
);

test.each([
  [['NOSPACE'], {}, []],
  [['NOSPACE'], { isLearner: true }, ['etcd', 'machine']],
  [['NOSPACE'], { leaderId: undefined }, ['etcd', 'machine']],
  [['NOSPACE', 'CORRUPT'], {}, ['etcd', 'machine']],
])('a member with the alarms %j and %j has the outages %j', (alarms, member, kinds) => {
  const etcd = { memberId: 'a', members: [], leaderId: 'a', isLearner: false, alarms, ...member };
  const facts = {
    contact: 'configured',
    stage: 'running',
    ready: true,
    kubernetesReady: true,
    etcd,
  } as const;
  expect(failingKinds(facts, 'control-plane')).toEqual(kinds);
});
