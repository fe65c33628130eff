import { aCluster, later, T0 } from '../../../test/support/a-cluster';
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

test('a standby whose lease has expired does not go idle, because idle probes would miss the end of that', () => {
  const given = aCluster(1).with({ bootstrappedAt: T0, wasReady: true, standby: true }).at(later(180_000));
  given.with({ discovery: { lookedAt: later(180_000), stale: [] } });
  const isIdle = (): boolean => planCluster(given.build()).watchedForMs !== undefined;
  given.machine('a', 'ready');
  expect(isIdle()).toBe(true);
  given.seen('a', { expiredLeases: ['kube-scheduler'] }).marked('a', { history: { leaderlessSince: T0 } });
  expect(isIdle()).toBe(false);
});
