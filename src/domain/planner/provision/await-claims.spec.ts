import { down, FORCED, pool, stepsOf, stuckOf } from '../../../../test/support/a-pool';
import { ago } from '../../../../test/support/a-running-control-plane';
import { selectMachines } from '../../machines/select-machines';

const listed = (seconds: number, failures = 0) => ({
  turnover: { claims: { holders: ['z'], triedAt: ago(seconds * 1000).getTime(), failures } },
});

test.each([
  ['has just listed a claim on z', ['RequestDeprovision y'], pool(2, listed(1))],
  [
    'has a claim on z, which is briefly not ready',
    ['RequestDeprovision y'],
    pool(2, listed(1)).seen('z', { ready: false }),
  ],
  ['has a claim on z, which is down', ['RequestDeprovision z'], down(pool(2, listed(90)), 'z')],
  ['listed its claims 90 seconds ago', ['ListClaims w'], pool(2, listed(90))],
  ['has just failed to list them', [], pool(2, listed(1, 1))],
  ['failed to list them 20 seconds ago', ['ListClaims w'], pool(2, listed(20, 1))],
  ['has failed to list them 20 times', ['RequestDeprovision y'], pool(2, listed(1, 20))],
  ['loses all its workers', ['RequestDeprovision y'], pool(0, listed(90))],
  [
    'was told to remove z',
    ['RequestDeprovision z'],
    pool(2, { turnover: { ...listed(90).turnover, first: ['z'] } }),
  ],
])('a shrinking pool that %s plans %j', (_, steps, given) => {
  expect(stepsOf(given).filter((step) => /Claims|Deprovision/.test(step))).toEqual(steps);
});

test('a pool that selects by label keeps the machine with a claim, unless its wipe was ordered', () => {
  const a = { id: 'a', hostname: 'a', labels: {} };
  const b = { id: 'b', hostname: 'b', labels: {} };
  expect(selectMachines({}, 1, [a, b], [], [], ['b'])).toEqual(['b']);
  expect(selectMachines({}, 1, [a, { ...b, resetAttempts: {} }], [], [], ['b'])).toEqual(['a']);
});

test('without an API server, a shrinking pool chooses no worker until a person forces it', () => {
  const given = down(pool(2, listed(90)), 'a');
  expect(stepsOf(given).join()).not.toContain('RequestDeprovision');
  expect(stuckOf(given)).toContain('y KubernetesApi true');
  expect(stepsOf(given.marked('y', FORCED))).toContain('RequestDeprovision y');
});
