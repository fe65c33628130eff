import { aCluster, later, T0 } from '../../../../test/support/a-cluster';
import { planRemediation } from './plan-remediation';
import { pool, stepsOf } from '../../../../test/support/a-pool';
import { planWithTexts } from '../../../../test/support/describe-waits';

const NOW = later(2 * 3_600_000);
const replacementAsked = { by: 'token:admin', at: NOW, reason: 'lost' };

/** Worker `x` is lost. Worker `y` replaces an earlier one. */
const replacing = (replicas: number, replacement: 'gone' | 'installing') =>
  aCluster(1)
    .at(NOW)
    .with({ bootstrappedAt: T0, wasReady: true })
    .machine('a', 'ready', { history: { healthyAt: T0, memberId: 'a' } })
    .set({ id: 'w', name: 'w', role: 'worker', sourceKind: 'class', replicas })
    .machine('x', 'gone', { setId: 'w', history: { unhealthySince: T0 } })
    .machine('y', replacement, { setId: 'w', configAppliedAt: NOW })
    .remediated({ hostname: 'old-y', setId: 'w', replacementRequestId: 'request-y' });

test.each([
  ['absent workers are replaced above the unhealthy limit too', replacing(2, 'gone'), ['y']],
  [
    'a request does not wait for a lost replacement',
    replacing(2, 'gone').marked('x', { replacementAsked }),
    ['x'],
  ],
  [
    'a request waits for a replacement that is starting',
    replacing(2, 'installing').marked('x', { replacementAsked }),
    [],
  ],
  ['a lost replacement is retried before another worker is replaced', replacing(5, 'gone'), ['y']],
  [
    'two lost replacements do not wait for each other',
    replacing(5, 'gone').remediated({ hostname: 'old-x', setId: 'w', replacementRequestId: 'request-x' }),
    ['x'],
  ],
])('%s', (_name, cluster, replaced) => {
  expect(planRemediation(cluster.build()).steps).toMatchObject(
    replaced.map((target) => ({ type: 'Remediate', target })),
  );
});

test.each([
  [['x'], ['the Talos API is unreachable']],
  [[], []],
])('an unreachable worker of a set that lists %j is reported with %j', (wantedMachineIds, messages) => {
  const cluster = aCluster(1)
    .at(NOW)
    .with({ bootstrappedAt: T0, wasReady: true })
    .machine('a', 'ready', { history: { healthyAt: T0, memberId: 'a' } })
    .set({ id: 'w', name: 'w', role: 'worker', sourceKind: 'machines', replicas: 1, wantedMachineIds })
    .machine('x', 'down', { setId: 'w', history: { healthyAt: T0, unhealthySince: NOW } });
  expect(planWithTexts(planRemediation, cluster.build()).waiting.map(({ message }) => message)).toEqual(
    messages,
  );
});

test.each([
  ['the config that their successors would get', {}, []],
  ['a config that was corrected since', { configHash: 'bad' }, ['Remediate x']],
  [
    'such a config, but Ready Nodes,',
    { configHash: 'bad', facts: { contact: 'configured', stage: 'booting', nodeReady: true } as const },
    [],
  ],
])('three workers that never booted with %s have the steps %j', (_, config, steps) => {
  const never = {
    facts: { contact: 'unreachable' },
    history: { unhealthySince: T0 },
    configAppliedAt: T0,
  } as const;
  const given = ['x', 'y', 'z'].reduce(
    (builder, name) => builder.marked(name, { ...never, ...config }),
    pool(3, {}, false),
  );
  expect(stepsOf(given.at(NOW)).filter((step) => step.startsWith('Remediate'))).toEqual(steps);
});
