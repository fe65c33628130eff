import { aCluster, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { planCluster } from '../plan-cluster';

const running = (size: number): SnapshotBuilder =>
  aCluster(size)
    .with({ bootstrappedAt: T0, wasReady: true })
    .machine('a', 'ready')
    .machine('b', 'ready')
    .machine('c', 'ready');
const caRotation = { by: 'ada', at: T0, reason: 'leaked', turnsLeft: 3 };

test.each([
  [
    'a first config waits for unrecorded secrets',
    aCluster(1).machine('a', 'maintenance'),
    'secrets',
    'ApplyConfig',
    false,
  ],
  [
    'a config change waits for unrecorded secrets',
    running(3).marked('a', { configHash: 'old' }),
    'secrets',
    'ApplyConfig',
    false,
  ],
  [
    'a CA rotation starts no phase in a store outage',
    running(3).with({ caRotation }),
    'rotation',
    'TurnAuthorities',
    false,
  ],
  [
    'a CA rotation still sends the secrets that are recorded',
    running(3).with({ caRotation }).marked('a', { configHash: 'old' }),
    'rotation',
    'ApplyConfig',
    true,
  ],
  [
    'a new cluster gets its machines while its secrets are unrecorded',
    aCluster(1),
    'secrets',
    'CreateRequests',
    true,
  ],
] as const)('%s', (_, given, unrecorded, type, runs) => {
  expect(planCluster(given.build()).steps).toContainEqual(expect.objectContaining({ type }));
  const { steps, explain } = planCluster(given.with({ unrecorded }).build());
  expect(steps.some((step) => step.type === type)).toBe(runs);
  expect(explain.waiting.some(({ on }) => on === 'the backup store')).toBe(unrecorded === 'secrets' || !runs);
});
