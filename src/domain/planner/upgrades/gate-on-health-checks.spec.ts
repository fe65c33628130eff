import { A_SPEC, aCluster, T0 } from '../../../../test/support/a-cluster';
import { pool, stepsOf } from '../../../../test/support/a-pool';
import { LATE, word } from '../../../../test/support/a-running-control-plane';
import { hasPlannedWork } from '../observe/changes/planned-work';
import { planCluster } from '../plan-cluster';
import type { HealthCheckResult } from '../model/stored/rollout';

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

function checked(round: string, state: HealthCheckResult['state']) {
  const at = LATE.getTime();
  const results = [{ name: 'ceph', state, message: '', startedAt: at, checkedAt: at }];
  return pool(3).with({ spec, healthChecks: { round, results } });
}

test.each([
  ['failed', 'a CA rotation', ['ApplyConfig x'], { ...word, turnsLeft: 2 }],
  ['running', 'a CA rotation', ['ApplyConfig x'], { ...word, turnsLeft: 2 }],
  ['failed', 'no rotation', [], undefined],
] as const)("with a check %s before x's Talos upgrade and %s, plans %j", (state, _, steps, caRotation) => {
  const given = checked('1 Talos x ', state).with({ caRotation });
  expect(stepsOf(given.marked('x', { configHash: 'old' }).seen('x', { talosVersion: '1.12.11' }))).toEqual(
    steps,
  );
});

test.each([
  ['failed', 'the worker x', false, 'x'],
  ['running', 'the worker x', true, 'x'],
  ['failed', 'the control-plane machine a', true, 'a'],
] as const)('with a check %s before the kubelet upgrade of %s, a move waits: %s', (state, _, waits, name) => {
  const given = checked(`1 Kubernetes ${name} kubelet`, state);
  expect(
    hasPlannedWork(given.marked(name, { kubernetes: { versions: { kubelet: '1.35.0' } } }).build()),
  ).toBe(waits);
});
