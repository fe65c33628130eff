import { aCluster, later, T0 } from '../../../test/support/a-cluster';
import type { Outages } from '../machines/machine-outages';
import { planCluster } from './plan-cluster';

const NOW = later(180_000);

test.each<[string, boolean, Outages]>([
  ['no outage', true, {}],
  ['a pod that one probe found unready', false, { pods: { since: NOW, probes: 1 } }],
  ['a pod that has stayed unready', false, { pods: { since: T0, probes: 3, confirmed: true } }],
  ['volumes that one probe could not list', false, { volumes: { since: NOW, probes: 1 } }],
  ['a confirmed outage that needs no step', true, { volumes: { since: T0, probes: 3, confirmed: true } }],
])('a Ready cluster with %s is idle: %s', (_, isIdle, outages) => {
  const given = aCluster(1)
    .with({ bootstrappedAt: T0, wasReady: true, standby: true, discovery: { lookedAt: NOW, stale: [] } })
    .at(NOW)
    .machine('a', 'ready', { history: { outages } });
  const { complete, watchedForMs } = planCluster(given.build());
  expect([complete, watchedForMs !== undefined]).toEqual([true, isIdle]);
});
