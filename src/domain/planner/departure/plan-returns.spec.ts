import { later, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { BLOCKED, FORCED, pool, stepsOf, stored } from '../../../../test/support/a-pool';

const HOLD = { by: 'me', at: T0, reason: 'odd' };
const rolled = stored('Draining', { reason: 'Roll' });
const replaced = stored('Draining', { reason: 'Replacement' });
const repaired = stored('Draining', { reason: 'Repair' });

test.each([
  ['its pool is scaled back', pool(3).leaving('z', stored('Draining'))],
  ['its pool is scaled back, and release 0.6.0 began the removal', pool(3).leaving('z')],
  [
    'its pool is scaled back with another class',
    pool(3).leaving('z', { ...stored('Waiting'), outdated: true }),
  ],
  ['the autoscaler wants another worker', pool(3).leaving('z', stored('Waiting', { reason: 'Autoscaler' }))],
  ['the class is changed back', pool(2).leaving('z', rolled).requested('y', { outdated: true })],
  [
    'it is locked during a roll',
    pool(2)
      .leaving('z', { ...rolled, outdated: true })
      .marked('z', { locked: true }),
  ],
  ['it is protected during a repair', pool(2).leaving('z', repaired).marked('z', { kept: HOLD })],
  ['it was protected and unprotected during its replacement', pool(2).leaving('z', replaced)],
])('a leaving worker returns, and nothing else happens, if %s', (_, given) => {
  expect(stepsOf(given)).toEqual(['WithdrawRemoval z']);
});

test.each([
  ['its wipe was ordered', pool(3).leaving('z', stored('Wiping'))],
  ['release 0.6.0 has reset it', pool(3).leaving('z', stored('Draining')).marked('z', { resetSentAt: T0 })],
  ['its removal was forced', pool(3).leaving('z', stored('Draining')).marked('z', FORCED)],
  ['it is being repaired', pool(3).leaving('z', repaired)],
  ['its replacement was requested', pool(3).leaving('z', replaced).marked('z', { replacementAsked: HOLD })],
  ['it is being rolled', pool(3).leaving('z', { ...rolled, outdated: true })],
])('a pool that grows gets a new worker instead of the leaving one if %s', (_, given) => {
  expect(stepsOf(given).filter((step) => /Create|Withdraw/.test(step))).toEqual(['CreateRequests w']);
});

test('a worker that was already protected when it was chosen goes on leaving', () => {
  const given = pool(2).leaving('z', stored('Waiting', { overridesProtection: true }));
  expect(stepsOf(given.marked('z', { kept: HOLD }))).toEqual(['DrainNode z']);
});

test('one vacancy takes back the one of two leaving workers that is not cordoned', () => {
  const given = pool(2, {}, false).leaving('y').leaving('z').seen('y', { isCordoned: true });
  expect(stepsOf(given)).toEqual(['WithdrawRemoval z', 'DrainNode y']);
});

test('a returning worker is uncordoned once its Node is Ready', () => {
  const given = pool(3).requested('z', stored('Returning')).marked('z', { drain: BLOCKED });
  expect(stepsOf(given)).toEqual(['ReturnToService z']);
  expect(stepsOf(given.seen('z', { nodeReady: false }))).not.toContain('ReturnToService z');
});

test('a force that arrives after the withdrawal is dropped', () => {
  expect(stepsOf(pool(3).marked('z', FORCED))).toEqual(['WithdrawRemoval z']);
});

test('a removal is withdrawn during a pause, and its Node stays cordoned', () => {
  const paused = (): SnapshotBuilder => pool(3).with({ pause: HOLD });
  expect(stepsOf(paused().leaving('z', stored('Draining')))).toEqual(['WithdrawRemoval z']);
  expect(stepsOf(paused().requested('z', stored('Returning')))).toEqual([]);
});

test.each([
  ['the autoscaler grows its pool', false, pool(3, { autoscale: { min: 0, max: 5 } })],
  [
    'another worker needs a successor',
    false,
    pool(2).marked('x', { replacementAsked: { ...HOLD, at: later(9) } }),
  ],
  ["its pool's minimum is raised", true, pool(3, { autoscale: { min: 3, max: 5 } })],
  ['its pool is scaled back', true, pool(3)],
])('if %s, the return of a worker that a rotation locks out is %s', (_, returns, given) => {
  given.with({ caRotation: { ...HOLD, replaceDiscoveryIdentity: true } }).leaving('z', stored('Draining'));
  expect(stepsOf(given).includes('WithdrawRemoval z')).toBe(returns);
});
