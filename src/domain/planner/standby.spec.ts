import { aCluster, T0 } from '../../../test/support/a-cluster';
import { planCluster } from './plan-cluster';

test('a Ready standby gets no changed config, and shows its pool that it is out of date', () => {
  const given = aCluster(1).with({ bootstrappedAt: T0, wasReady: true });
  given.machine('a', 'ready', { desiredConfigHash: 'new' });
  const disruptions = (): string[] =>
    planCluster(given.build()).steps.flatMap(({ type, disruptive }) => (disruptive ? type : []));
  expect(disruptions()).toEqual(['ApplyConfig']);
  given.with({ standby: true });
  expect(disruptions()).toEqual([]);
  expect(planCluster(given.build()).conditions).toContainEqual(
    expect.objectContaining({ type: 'ConfigUpToDate', status: 'False' }),
  );
});
