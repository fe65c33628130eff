import { ago, also, LATE, living, stepsOf, word } from '../../../../test/support/a-running-control-plane';
import { probed } from '../../../../test/support/probe-history';
import type { MachineFacts } from '../../machines/machine-facts';
import { planCluster } from '../plan-cluster';

const REFUSED = { contact: 'unreachable' } as const;
const TIMED_OUT = { ...REFUSED, timedOut: true } as const;
const LONG = { ...TIMED_OUT, hadLongDeadline: true } as const;

const after = (...probes: [MachineFacts, seconds: number][]) =>
  probed(living(3), 'c', ...probes)
    .members(also('c'))
    .marked('c', { power: { askedAt: LATE } });

test.each([
  ['refuses connections', 'RepairMachine c', after([REFUSED, 600])],
  ['times out', 'ProbeMachine c', after([TIMED_OUT, 600])],
  ['has just missed a long deadline too', 'RepairMachine c', after([LONG, 600], [TIMED_OUT, 30])],
  ['missed a long deadline five minutes ago', 'ProbeMachine c', after([LONG, 600], [TIMED_OUT, 300])],
])('a member that %s gets the step %s', (_, expected, given) => {
  expect(stepsOf(given)).toEqual([expected]);
});

test('a power cycle that a person has requested needs no long probe', () => {
  const repairAsked = { ...word, at: ago(1_000), kind: 'power-cycle' } as const;
  const { steps } = planCluster(after([TIMED_OUT, 60]).marked('c', { repairAsked }).build());
  expect(steps).toMatchObject([{ type: 'RepairMachine', action: 'PowerCycle' }]);
});
