import type { SnapshotBuilder } from '../../../../test/support/a-cluster';
import { down, FORCED, pool } from '../../../../test/support/a-pool';
import { healthy, living, word } from '../../../../test/support/a-running-control-plane';
import { step, type ClusterStep } from '../model/cluster-step';
import { withoutServiceLoss } from './without-service-loss';

const leave = (name: string): ClusterStep =>
  step('LeaveEtcd', name, '', { machineId: name, memberId: name, forfeitLeadership: false });
const deprovision = (name: string): ClusterStep =>
  step('RequestDeprovision', name, '', { requestId: `request-${name}` });

const passed = (given: SnapshotBuilder, ...steps: ClusterStep[]): string[] =>
  withoutServiceLoss(given.build(), { steps, waiting: [] }).steps.map(({ target }) => target);

const scheduler = (isReady: boolean) => ({
  staticPodSpecs: { 'kube-scheduler': 'spec' },
  staticPods: { 'kube-scheduler': isReady },
});
const pair = (): SnapshotBuilder => living(1, 'ab').seen('a', scheduler(true)).seen('b', scheduler(true));
const brokenPair = (): SnapshotBuilder => pair().seen('b', scheduler(false));

test.each<[string, SnapshotBuilder, string[]]>([
  ['beside a successor that works leaves', pair(), ['a']],
  ['with the only working scheduler stays', brokenPair(), []],
  ['with the only working API server stays', pair().seen('b', { kubernetesReady: false }), []],
  ['that failed one probe, beside a broken successor, stays', brokenPair().seen('a', scheduler(false)), []],
  ['of a cluster that is being deleted leaves', brokenPair().with({ deleteRequestedAt: word.at }), ['a']],
  ['that is one of three wanted stays', living(3), []],
  [
    'that is one of three, and whose replacement was requested, leaves',
    living(3).marked('a', { replacementAsked: word }),
    ['a'],
  ],
  ['that is one of three in a shrink to one leaves', living(1, 'abc'), ['a']],
])('a member %s', (_, given, expected) => {
  expect(passed(given, leave('a'))).toEqual(expected);
});

test.each<[string, SnapshotBuilder, string[]]>([
  ['that its pool does not need leaves', pool(2), ['x']],
  ['that is Ready, while another is down, stays', down(pool(2), 'y'), []],
  ['that is down leaves', down(pool(3), 'x'), ['x']],
  ['whose removal was forced leaves', down(pool(2), 'y').marked('x', FORCED), ['x']],
  ['that a person named for a scale-down leaves', down(pool(2, { turnover: { first: ['x'] } }), 'y'), ['x']],
  [
    'that stands in for a protected one stays',
    down(pool(2, { turnover: { first: ['x'], standIns: ['x'] } }), 'y'),
    [],
  ],
])('a worker %s', (_, given, expected) => {
  expect(passed(given, deprovision('x'))).toEqual(expected);
});

test('of two removals in one plan, only the one that the pool can spare passes', () => {
  expect(passed(pool(2), deprovision('x'), deprovision('y'))).toEqual(['x']);
});

test('a dropped step becomes a wait, and its planner holds no turn', () => {
  const given = brokenPair().marked('a', { history: healthy });
  expect(withoutServiceLoss(given.build(), { steps: [leave('a')], waiting: [], holds: 'a leaves' })).toEqual({
    steps: [],
    waiting: [
      {
        on: 'a',
        cause: 'MachineNeeded',
        why: expect.stringContaining('kube-scheduler works on 0 other machines'),
      },
    ],
  });
});
