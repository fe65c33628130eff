import { aCluster, later, T0 } from '../../../../test/support/a-cluster';
import { planMachineConfigs } from './plan-machine-configs';
import { planWithTexts } from '../../../../test/support/describe-waits';

test.each([
  [1, {}, 'installing or rebooting'],
  [20, {}, 'the machine is unreachable'],
  [1, { healthyAt: T0 }, 'the machine is unreachable'],
])('%i minutes after its config, an unreachable machine with history %j: %s', (minutes, history, message) => {
  const cluster = aCluster(1).machine('a', 'ready', {
    history,
    configAppliedAt: T0,
    facts: { contact: 'unreachable' },
  });
  expect(planWithTexts(planMachineConfigs, cluster.at(later(minutes * 60_000)).build()).waiting).toEqual([
    { on: 'a', message },
  ]);
});

test.each([
  [false, true],
  [true, false],
])('with flannel: %s, the advice on a Node that is not Ready names the CNI: %s', (hasFlannel, isNamed) => {
  const cluster = aCluster(1)
    .machine('a', 'ready')
    .seen('a', { networkAddons: { hasFlannel } })
    .set({ id: 'w', name: 'workers', role: 'worker', replicas: 1 })
    .machine('w1', 'ready', { setId: 'w' })
    .seen('w1', { ready: false, nodeReady: false });
  const { waiting } = planWithTexts(planMachineConfigs, cluster.build());
  expect(waiting.map(({ on, message }) => [on, message.includes('install your CNI')])).toEqual([
    ['w1', isNamed],
  ]);
});
