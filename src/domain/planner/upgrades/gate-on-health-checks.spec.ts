import { A_SPEC, aCluster, T0 } from '../../../../test/support/a-cluster';
import type { HealthCheckResult } from '../model/cluster-view';
import { planCluster } from '../plan-cluster';

const spec = { ...A_SPEC, healthChecks: [{ name: 'ceph', content: '', intervalSeconds: 30 }] };

test.each<[HealthCheckResult['state'], string, number, string[]]>([
  ['passed', 'b', 1, ['UpgradeTalos']],
  ['passed', 'b', 300, ['RunHealthChecks']],
  ['passed', 'c', 1, ['RunHealthChecks']],
  ['running', 'b', 1, []],
  ['running', 'b', 3, ['RunHealthChecks']],
  ['failed', 'b', 29, []],
  ['failed', 'b', 30, ['RunHealthChecks']],
])('with b next and a check %s for %s %i s ago, plans %j', (state, machine, seconds, steps) => {
  const cluster = aCluster(3)
    .machine('a', 'ready')
    .machine('b', 'ready')
    .machine('c', 'ready')
    .seen('b', { talosVersion: '1.12.11' });
  const at = cluster.build().now.getTime() - seconds * 1000;
  const healthChecks = {
    round: `1 Talos ${machine} `,
    results: [{ name: 'ceph', state, message: '', startedAt: at, checkedAt: at }],
  };
  const plan = planCluster(
    cluster.with({ spec, healthChecks, generation: 1, bootstrappedAt: T0, wasReady: true }).build(),
  );
  expect(plan.steps.map(({ type }) => type)).toEqual(steps);
  expect(plan.complete).toBe(false);
});
