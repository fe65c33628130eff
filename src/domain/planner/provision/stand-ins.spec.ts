/** The workers that a pool keeps beyond its size while a protected one is down. */
import type { SnapshotBuilder } from '../../../../test/support/a-cluster';
import { down, pool, stepsOf } from '../../../../test/support/a-pool';
import { word } from '../../../../test/support/a-running-control-plane';
import type { Turnover } from '../../clusters/turnover';
import { planCluster } from '../plan-cluster';
import { decideProtection } from '../departure/decide-protection';

/** The pool wants two of x, y and z. The protected worker y is down. */
const given = (turnover: Turnover = {}): SnapshotBuilder =>
  down(pool(2, { turnover }, false), 'y').marked('y', { kept: word });
const STANDS_IN = { first: ['x'], standIns: ['x'] };

test('a scale-down keeps the last working surplus worker, says why, and lists no volumes', () => {
  expect(stepsOf(given())).toEqual([]);
  expect(planCluster(given().build()).explain.waiting).toContainEqual({
    on: 'z',
    cause: 'StandIn',
    message: expect.stringContaining('stands in for a protected worker'),
  });
});

test('a worker that a person named for the scale-down leaves', () => {
  expect(stepsOf(given({ first: ['z'] }))).toEqual(['RequestDeprovision z']);
});

test('a stand-in of an earlier class gets a successor', () => {
  expect(stepsOf(given(STANDS_IN).requested('x', { outdated: true }))).toEqual(['CreateRequests w']);
});

test('the successor of a stand-in stays while it starts', () => {
  const starting = given(STANDS_IN).requested('x', { outdated: true }).request('new', { setId: 'w' });
  expect(stepsOf(starting)).toEqual([]);
});

test('a worker that a scale-down has kept gets a successor too', () => {
  expect(stepsOf(given().requested('z', { outdated: true }))).toEqual(['CreateRequests w']);
});

test('a change of class that outdates every worker gets a first successor', () => {
  const rolled = ['x', 'y', 'z'].reduce(
    (builder, name) => builder.requested(name, { outdated: true }),
    given(),
  );
  expect(stepsOf(rolled)).toEqual(['CreateRequests w']);
});

test('protecting such a worker is refused, because the one that is down would have to leave', () => {
  expect(decideProtection(given().build(), 'request-z').refusal?.code).toBe('MACHINE_LEAVING');
});

test.each([
  ['a recorded stand-in', down(given(STANDS_IN), 'x'), 'x', { others: [], isStandIn: true }],
  ['a worker that a scale-down has kept', down(given(), 'z'), 'z', { others: [], isStandIn: true }],
  ['another worker of the pool', down(given(STANDS_IN), 'z'), 'z', { others: ['x'], isStandIn: false }],
])('%s is replaced when it fails, and the pool keeps a stand-in', (_title, failed, target, standIns) => {
  const steps = planCluster(failed.build()).steps.filter(({ type }) => type !== 'SyncPoolNodes');
  expect(steps).toMatchObject([{ type: 'Remediate', target, standIns }]);
});

test('the successor of a failed stand-in stays while it starts', () => {
  const starting = down(given({ first: ['new'], standIns: ['new'] }), 'x')
    .leaving('x')
    .request('new', { setId: 'w' });
  expect(stepsOf(starting)).not.toContain('RequestDeprovision new');
});
