import { T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import {
  BLOCKED,
  CHECKED,
  down,
  FORCED,
  pool,
  stepsOf,
  stored,
  stuckOf,
} from '../../../../test/support/a-pool';
import { ago, LATE } from '../../../../test/support/a-running-control-plane';
import { advance, type Transition } from '../../machines/departure';
import { planCluster } from '../plan-cluster';

const HELD = { isHeld: true };
const ASKED = { replacementAsked: { by: 'me', at: T0, reason: 'odd' } };
const DRAINED = { drain: { startedAt: ago(9_000), triedAt: ago(1_000), endedAt: ago(1_000), left: [] } };

const transitionsOf = (given: SnapshotBuilder): Transition[] =>
  planCluster(given.build()).steps.flatMap((step) => ('transition' in step ? (step.transition ?? []) : []));
const statesOf = (given: SnapshotBuilder): string[] =>
  transitionsOf(given).map(
    ({ machineId, to, keepsDataDisk }) => `${machineId} ${to.state}${keepsDataDisk ? ', disk kept' : ''}`,
  );

test.each([
  ['ScaleDown', pool(2)],
  ['Roll', pool(2).requested('z', { outdated: true })],
  ['Replacement', pool(2).marked('z', ASKED)],
])('a removal for the reason %s begins in the state Waiting', (reason, given) => {
  expect(transitionsOf(given)).toMatchObject([{ machineId: 'z', to: { state: 'Waiting', reason } }]);
});

test('a waiting worker is drained, and a drained one is wiped with its data disk', () => {
  expect(statesOf(pool(2).leaving('z', stored('Waiting')))).toEqual(['z Draining']);
  expect(statesOf(pool(2).leaving('z', stored('Draining', HELD)).marked('z', DRAINED))).toEqual(['z Wiping']);
});

test('a wipe cannot be withdrawn', () => {
  expect(() => advance(stored('Wiping').storedDeparture!, 'withdraw')).toThrow('not valid');
});

test('a waiting worker that was drained for a reboot is drained again before its wipe', () => {
  const given = pool(2, {}, false).leaving('z', stored('Waiting', { reason: 'Roll' }));
  expect(stepsOf(given.marked('z', DRAINED))).toEqual(['DrainNode z']);
});

test('a worker whose pool was swapped keeps to its budget after a later sync has ended the swap', () => {
  const given = pool(2, {}, false)
    .leaving('z', stored('Draining', { reason: 'Roll' }))
    .marked('z', { drain: BLOCKED });
  expect([stepsOf(given), stuckOf(given)]).toEqual([['DrainNode z'], ['z DisruptionBudget true']]);
});

test.each([
  ['a health check', pool(2).with({ spec: CHECKED }).leaving('z', stored('Waiting'))],
  [
    'a health check, while neither the worker nor an API server answers,',
    pool(2)
      .with({ spec: CHECKED })
      .leaving('z', stored('Waiting'))
      .marked('z', { facts: { contact: 'unreachable' } })
      .marked('a', { facts: { contact: 'unreachable' } }),
  ],
  ['a budget', pool(2).leaving('z', stored('Draining')).marked('z', { drain: BLOCKED })],
])('the hold of %s is recorded, also during a pause', (_, given) => {
  expect(transitionsOf(given.with({ pause: { by: 'me', at: LATE, reason: '' } }))).toMatchObject([
    { to: HELD },
  ]);
});

test('a requested replacement whose successor exists is not refused during an outage of the control plane', () => {
  const given = down(pool(2), 'x').marked('x', ASKED).seen('a', { kubernetesReady: false });
  expect(stepsOf(given)).not.toContain('RefuseReplacement x');
});

describe('a leaving worker that is down', () => {
  const dead = (given: SnapshotBuilder, request = stored('Waiting')): SnapshotBuilder =>
    down(given.leaving('z', request), 'z');

  it('is given up with its disk kept for a day if nothing held it', () => {
    expect(statesOf(dead(pool(2)))).toEqual(['z Wiping, disk kept']);
    expect(statesOf(dead(pool(2), stored('Stranded')))).toEqual(['z Wiping, disk kept']);
  });

  it.each([
    ['it was held', dead(pool(2), stored('Draining', HELD))],
    [
      'it was held, and its drain ended meanwhile',
      dead(pool(2), stored('Draining', HELD)).marked('z', DRAINED),
    ],
    [
      'it was held, and its provider no longer lists it',
      dead(pool(2), stored('Waiting', HELD)).marked('z', { gone: true }),
    ],
    ['a budget held it under release 0.6.0', dead(pool(2), {}).marked('z', { drain: BLOCKED })],
    ['a check held it under release 0.6.0', dead(pool(2).with({ spec: CHECKED }), {})],
    ['repair is off', dead(pool(2, { repair: { enabled: false } }))],
    ['repair.after has not passed', dead(pool(2, { repair: { afterSeconds: 7_200 } }))],
    ['too many workers are down', down(dead(pool(2)), 'y')],
    ['the circuit breaker is open', dead(pool(2)).marked('z', { remediationPaused: true })],
  ])('is stranded if %s', (_, given) => {
    expect(statesOf(given).at(-1)).toBe('z Stranded');
  });

  it('stays stranded until it returns or a person forces it', () => {
    const given = dead(pool(2), stored('Stranded', HELD));
    expect([stepsOf(given), stuckOf(given)]).toEqual([[], ['z DataDisk true']]);
    expect(statesOf(given.marked('z', FORCED))).toEqual(['z Wiping']);
    expect(statesOf(pool(2).leaving('z', stored('Stranded', HELD)))).toEqual(['z Waiting']);
  });

  it('holds up neither the next removal nor a repair once it is stranded', () => {
    expect(stepsOf(dead(pool(1), stored('Stranded', HELD)))).toEqual(['RequestDeprovision y']);
    expect(stepsOf(dead(pool(1), stored('Stranded', HELD)).leaving('y'))).toEqual(['DrainNode y']);
    expect(stepsOf(down(dead(pool(2), stored('Stranded', HELD)), 'y'))).toEqual(['Remediate y']);
  });

  it('keeps its hold in the repair that follows a withdrawal', () => {
    const given = down(pool(3).requested('z', stored('Returning', HELD)), 'z');
    expect(planCluster(given.build()).steps).toMatchObject([
      { type: 'Remediate', departure: { reason: 'Repair', ...HELD } },
    ]);
  });
});
