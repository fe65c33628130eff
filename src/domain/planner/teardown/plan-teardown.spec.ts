import { aCluster, T0 } from '../../../../test/support/a-cluster';
import { planTeardown } from './plan-teardown';

it('requests a conditional deprovision again, so that a running machine cannot block deletion', () => {
  const given = aCluster(1).with({ deleteRequestedAt: T0 }).machine('a', 'ready');
  const steps = (): string[] => planTeardown(given.build()).steps.map(({ type }) => type);
  given.leaving('a', { neverClaimed: false, gateOpenedAt: T0 });
  expect(steps()).not.toContain('RequestDeprovision');
  given.leaving('a', { onlyIfStopped: true });
  expect(steps()).toContain('RequestDeprovision');
});
