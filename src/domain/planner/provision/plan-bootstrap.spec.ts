import { aCluster, later, T0 } from '../../../../test/support/a-cluster';
import { BOOTSTRAP_SETTLE_MS, planBootstrap } from './plan-bootstrap';
import { planCluster } from '../plan-cluster';

test.each([
  {
    name: 'it was accepted and etcd is still preparing',
    accepted: 'boot',
    state: 'Preparing',
    resent: false,
  },
  { name: 'its answer was lost but etcd is running', state: 'Running', resent: false },
  { name: 'its answer was lost and etcd still waits', state: 'Preparing', resent: true },
  { name: 'the machine rebooted since', accepted: 'earlier boot', state: 'Preparing', resent: true },
  { name: 'etcd failed', accepted: 'boot', state: 'Failed', resent: true },
])('Bootstrap is resent ($resent) when $name', ({ accepted, state, resent }) => {
  const snapshot = aCluster(1)
    .at(later(5 * BOOTSTRAP_SETTLE_MS))
    .with({ bootstrapMachineId: 'a', bootstrapSentAt: T0, ...(accepted && { bootstrapBootId: accepted }) })
    .machine('a', 'waiting')
    .seen('a', { services: { etcd: { state, healthy: 'unknown' } } })
    .build();
  expect(planBootstrap(snapshot).steps.map(({ type }) => type)).toEqual(resent ? ['Bootstrap'] : []);
});

test('etcd is not bootstrapped while a replaced machine could still join it', () => {
  const given = aCluster(1)
    .with({ bootstrapMachineId: 'new' })
    .machine('new', 'waiting')
    .machine('old', 'waiting')
    .seen('old', { contact: 'unreachable' })
    .leaving('old');
  expect(planBootstrap(given.build())).toMatchObject({ steps: [], waiting: [{ on: 'old' }] });
  given.seen('old', { contact: 'maintenance' });
  // It has only just got its config, and may be about to install.
  expect(planBootstrap(given.build()).steps).toEqual([]);
  given.marked('old', { resetSentAt: T0 });
  expect(planBootstrap(given.build()).steps).toMatchObject([{ type: 'Bootstrap', target: 'new' }]);
});

test.each([
  ['Preparing', true],
  ['Running', false],
])('an hour after the call, a leaving first machine whose etcd is %s is wiped: %s', (state, isWiped) => {
  const given = aCluster(1)
    .at(later(3_600_000))
    .with({ bootstrapMachineId: 'a', bootstrapSentAt: T0 })
    .machine('a', 'waiting', { removal: { leftAt: T0 } })
    .seen('a', { services: { etcd: { state, healthy: 'unknown' } } })
    .leaving('a');
  expect(planCluster(given.build()).steps.some(({ type }) => type === 'ResetMachine')).toBe(isWiped);
});

test('a leaving machine gets no second Bootstrap call', () => {
  const given = aCluster(1)
    .at(later(5 * BOOTSTRAP_SETTLE_MS))
    .with({ bootstrapMachineId: 'a', bootstrapSentAt: T0 })
    .machine('a', 'waiting')
    .machine('b', 'waiting');
  expect(planBootstrap(given.build()).steps).toMatchObject([{ type: 'Bootstrap', target: 'a' }]);
  expect(planBootstrap(given.leaving('a').build())).toMatchObject({
    steps: [],
    waiting: [{ on: 'a', cause: 'BootstrapAwaitsRemoval' }],
  });
});
