import { later, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { down, FORCED, pool, stepsOf, stored } from '../../../../test/support/a-pool';
import { decideProtection } from './decide-protection';

/** Only z was requested after this. */
const HOLD = { by: 'me', at: later(2), reason: 'odd' };
const ASKED = { replacementAsked: HOLD };

function protect(given: SnapshotBuilder, name = 'x'): string {
  const { refusal, successor } = decideProtection(given.build(), `request-${name}`);
  return refusal
    ? `${refusal.message}. ${refusal.options.help ?? ''}`
    : `${successor?.name ?? 'nobody'} leaves`;
}

test.each([
  ['is in service', 'nobody leaves', pool(3)],
  ['stays in a scale-down', 'nobody leaves', pool(2)],
  [
    'stands in for a protected worker that is down',
    'is leaving',
    down(pool(2, { turnover: { first: ['x'], standIns: ['x'] } }), 'y').marked('y', { kept: HOLD }),
  ],
  ['has no successor yet', 'nobody leaves', pool(3).marked('x', ASKED)],
  ['is about to return', 'nobody leaves', pool(3).leaving('x')],
  ['waits for its successor', 'z leaves', pool(2).marked('x', ASKED).seen('y', { ready: false })],
  [
    'is drained for its replacement',
    'z leaves',
    pool(2)
      .leaving('x', stored('Draining', { reason: 'Replacement' }))
      .marked('x', ASKED),
  ],
  ['is the last of a roll', 'z leaves', pool(2).leaving('x', { outdated: true })],
  [
    'is being repaired',
    'z leaves',
    pool(2).leaving('x', { ...stored('Stranded', { reason: 'Repair' }), deprovisionRequestedAt: later(2) }),
  ],
  [
    'has the class of a roll that was undone',
    'quorate cluster pool scale demo w 3',
    pool(2).leaving('x', { outdated: true, createdAt: later(3) }),
  ],
  [
    'succeeds a worker that is about to return',
    'quorate cluster pool scale demo w 3',
    pool(2, { turnover: { first: ['x'] } }).leaving('y', stored('Draining', { reason: 'Replacement' })),
  ],
  [
    'was protected and unprotected during its roll',
    'y leaves',
    pool(2, { turnover: { first: ['y'] } }).leaving('x', { outdated: true }),
  ],
  [
    'is replaced again before its first successor has left',
    'y leaves',
    pool(2, { turnover: { first: ['y'] } }).marked('x', ASKED),
  ],
  ['leaves in a scale-down', 'quorate cluster pool scale demo w 3', pool(1).leaving('x')],
  ['is queued in a scale-down', 'quorate cluster pool scale demo w 3', pool(0)],
  ['is replaced in a pool that shrinks', 'quorate cluster pool scale', pool(1).marked('x', ASKED)],
  [
    'leaves for the autoscaler',
    'pool autoscale demo w --min 3 --max 5',
    pool(2, { autoscale: { min: 0, max: 5 } }).leaving('x'),
  ],
  ['leaves with its pool', 'put the pool back', pool(0, { retired: true }).leaving('x')],
  ['is being wiped', 'too late', pool(3).leaving('x', stored('Wiping'))],
  ['was forced', 'too late', pool(2).leaving('x', { outdated: true }).marked('x', FORCED)],
  ['is deleted with its cluster', 'is being deleted', pool(3).with({ deleteRequestedAt: T0 })],
])('protecting a worker that %s gives "%s"', (_, result, given) => {
  expect(protect(given)).toContain(result);
});

test('protecting a control-plane machine is refused once it is leaving', () => {
  expect(protect(pool(3), 'a')).toBe('nobody leaves');
  expect(protect(pool(3).leaving('a'), 'a')).toContain('too late');
});

test('a protected worker that still has its replacement request stays, and its successor leaves', () => {
  expect(stepsOf(pool(2).marked('x', { ...ASKED, kept: HOLD }))).toEqual([
    'RequestDeprovision z',
    'RefuseReplacement x',
  ]);
});
