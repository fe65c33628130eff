/** Tests that a waiting cluster can be reconciled as rarely as once a minute without missing a deadline. */
import { aCluster, later, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { LOST_AFTER_MS } from '../observe/etcd/quorum-loss';
import { lookAhead } from './look-ahead';
import { planCluster } from '../plan-cluster';
import { REJECTED_RETRY_MS } from '../observe/changes/config-status';
import { RESET_DEADLINE_MS } from '../disruption/plan-machine-teardown';
import { UNHEALTHY_LIMIT_MS } from '../observe/health/unhealthy-machines';

const NOW = later(24 * 3_600_000);
const ago = (ms: number): Date => new Date(NOW.getTime() - ms);
const living = (names: string): SnapshotBuilder => {
  const given = aCluster(3).at(NOW).with({ bootstrappedAt: T0, wasReady: true });
  names
    .split('')
    .forEach((name) => given.machine(name, 'ready', { history: { healthyAt: T0, memberId: name } }));
  return given;
};
const down = (since: number): object => ({
  history: { healthyAt: T0, unhealthySince: ago(since) },
  factsAt: NOW,
});
const also = (id: string) => ({ id, hostname: id, isLearner: false });

test.each<{ name: string; given: SnapshotBuilder; dueInMs: number | undefined }>([
  {
    name: 'with a majority permanently down, the next reconcile is in 60 seconds',
    given: living('a')
      .machine('b', 'down', down(LOST_AFTER_MS))
      .machine('c', 'down', down(LOST_AFTER_MS))
      .members(also('b'), also('c')),
    dueInMs: 60_000,
  },
  {
    name: 'with one of three machines down, the next reconcile is at its health timeout',
    given: living('ab')
      .machine('c', 'down', down(UNHEALTHY_LIMIT_MS - 7_123))
      .members(also('c')),
    dueInMs: 7_123,
  },
  {
    name: 'with a rejected config, the next reconcile is at its retry',
    given: aCluster(1)
      .at(NOW)
      .machine('a', 'maintenance', {
        configRejection: { hash: 'hash', message: 'no', at: ago(REJECTED_RETRY_MS - 30_000) },
      }),
    dueInMs: 30_000,
  },
  {
    name: 'with an unconfirmed reset, the next reconcile is at the reset deadline',
    given: aCluster(1)
      .at(NOW)
      .machine('a', 'down', { resetSentAt: ago(RESET_DEADLINE_MS - 1_000) })
      .leaving('a')
      .with({ deleteRequestedAt: ago(RESET_DEADLINE_MS), teardownStartedAt: ago(RESET_DEADLINE_MS) }),
    dueInMs: 1_000,
  },
  {
    name: 'a machine that reboots into a new Talos version is polled often',
    given: living('ab').machine('c', 'down', {
      upgrade: { kind: 'upgrade', target: '1.13.9', sentAt: ago(60_000), bootId: 'before' },
    }),
    dueInMs: undefined,
  },
])('$name', ({ given, dueInMs }) => {
  const snapshot = given.build();
  const plan = planCluster(snapshot);
  const { steps, longestWaitMs } = plan;
  expect(steps).toEqual([]);
  expect(longestWaitMs && lookAhead(snapshot, plan, longestWaitMs)).toBe(dueInMs);
});
