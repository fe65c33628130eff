import { T0, type SnapshotBuilder } from '../../../../../test/support/a-cluster';
import { ago, living } from '../../../../../test/support/a-running-control-plane';
import type { MachineSetView } from '../../model/cluster-snapshot';
import { planCluster } from '../../plan-cluster';
import { workerEvents } from './record-verdict';

const MINUTE = 60_000;

/** Both workers of a pool have been in this state for `ms`. */
function pool(
  is: 'ready' | 'gone' | 'down',
  ms = 6 * MINUTE,
  set: Partial<MachineSetView> = {},
): SnapshotBuilder {
  const history = { healthyAt: T0, ...(is !== 'ready' && { unhealthySince: ago(ms) }) };
  return living(1)
    .set({ id: 'w', name: 'web', role: 'worker', sourceKind: 'class', replicas: 2, ...set })
    .machine('x', is, { setId: 'w', history })
    .machine('y', is, { setId: 'w', history });
}
const verdictOf = (given: SnapshotBuilder) => planCluster(given.build()).verdict;
const isReplaced = (given: SnapshotBuilder): boolean =>
  planCluster(given.build()).steps.some(({ type }) => type === 'Remediate');
const PAUSED = { pause: { by: 'ann', reason: 'test', at: T0 } };

test.each<[string, SnapshotBuilder, string | undefined, boolean]>([
  ['are ready', pool('ready'), undefined, false],
  ['have been down for a minute', pool('down', MINUTE), undefined, false],
  ['have been down for three minutes', pool('down', 3 * MINUTE), 'platform', false],
  ['are down, which exceeds the limit', pool('down'), 'tenant', false],
  [
    'are down, within a limit of 100%',
    pool('down', 6 * MINUTE, { repair: { maxUnhealthy: '100%' } }),
    'platform',
    true,
  ],
  [
    'are down for less than the waiting time',
    pool('down', 9 * MINUTE, { repair: { maxUnhealthy: 2, afterSeconds: 600 } }),
    'platform',
    false,
  ],
  [
    'are down for more than a shorter waiting time',
    pool('down', 3 * MINUTE, { repair: { maxUnhealthy: 2, afterSeconds: 120 } }),
    'platform',
    true,
  ],
  ['are absent at their provider', pool('gone'), 'platform', true],
  ['are absent, with repair off', pool('gone', 6 * MINUTE, { repair: { enabled: false } }), 'tenant', false],
  [
    'are absent while the circuit breaker is open',
    pool('gone').marked('x', { remediationPaused: true }).marked('y', { remediationPaused: true }),
    'platform',
    false,
  ],
  ['are absent in a paused cluster', pool('gone').with(PAUSED), 'tenant', false],
])(
  'with two workers that %s, the cluster is available, and the verdict says who acts',
  (_, given, actor, replaces) => {
    const { status, workers } = verdictOf(given);
    expect([status, workers?.loss?.actor, isReplaced(given)]).toEqual(['available', actor, replaces]);
  },
);

test('a requested replacement runs although repair is off, and is no loss', () => {
  const given = pool('ready', 0, { repair: { enabled: false } }).marked('x', {
    replacementAsked: PAUSED.pause,
  });
  expect(planCluster(given.build()).steps).toMatchObject([{ type: 'CreateRequests', alive: 3 }]);
  expect(verdictOf(given).workers).toEqual({ ready: 2, wanted: 2 });
});

test('a loss is announced once, and the recovery only when the replacements are ready', () => {
  const starting = pool('ready')
    .with({ hasLostWorkers: true })
    .seen('y', { ready: false })
    .marked('y', { history: {}, configAppliedAt: ago(MINUTE) });
  const verdicts = [
    pool('ready'),
    pool('gone'),
    starting,
    pool('ready').with({ hasLostWorkers: true }),
    pool('ready'),
  ].map(verdictOf);
  expect(
    verdicts.map((verdict, index) =>
      workerEvents(verdicts[index - 1], verdict).map(({ message }) => message),
    ),
  ).toEqual([
    [],
    ['Workers are lost: pool web has 0 of 2 ready. Quorate repairs or replaces them.'],
    [],
    ['2 of 2 workers are ready.'],
    [],
  ]);
});
