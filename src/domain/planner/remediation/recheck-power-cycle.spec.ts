import type { SnapshotBuilder } from '../../../../test/support/a-cluster';
import { ago, also, living, silent, word } from '../../../../test/support/a-running-control-plane';
import type { MachineView } from '../model/cluster-snapshot';
import { planCluster } from '../plan-cluster';

const SECOND = 1_000;
const HUNG_MS = 600 * SECOND;

/** Three members, of which those in `down` hang. */
function withDown(down: string): SnapshotBuilder {
  const names = down.split('');
  const cluster = living(3, 'abc'.replaceAll(new RegExp(`[${down}]`, 'g'), '')).members(
    ...names.map((name) => also(name)),
  );
  names.forEach((name) => cluster.machine(name, 'down', silent(HUNG_MS, name)));
  return cluster;
}

/** A power cycle that was ordered `ms` ago, and that no agent has taken. */
const ordered = (ms: number): Partial<MachineView> => ({
  repair: { action: 'PowerCycle', at: ago(ms) },
  power: { askedAt: ago(ms), undelivered: 'cycle' },
});

const requested = (ms: number, more: Partial<MachineView> = {}): Partial<MachineView> => ({
  ...ordered(ms),
  repairAsked: { ...word, kind: 'power-cycle', at: ago(ms) },
  repair: { action: 'PowerCycle', at: ago(ms), request: { at: ago(ms).toISOString() } },
  ...more,
});

const stepsOf = (given: SnapshotBuilder): string[] =>
  planCluster(given.build())
    .steps.filter(({ type }) => type !== 'CheckPower')
    .map((step) => `${step.type === 'EndRequest' ? step.outcome : step.type} ${step.target}`);

test.each<[string, SnapshotBuilder, string[]]>([
  ['an order that was just checked is left alone', withDown('c').marked('c', ordered(SECOND)), []],
  [
    'an order for a machine that still hangs is renewed',
    withDown('c').marked('c', ordered(20 * SECOND)),
    ['RenewPowerCycle c'],
  ],
  ['an order is not renewed after a minute', withDown('c').marked('c', ordered(60 * SECOND)), []],
  [
    'an order is withdrawn when the machine has recovered',
    living(3).marked('c', ordered(SECOND)),
    ['WithdrawPowerCycle c'],
  ],
  [
    'an order is withdrawn when a second member has failed',
    withDown('bc').marked('c', ordered(SECOND)),
    ['WithdrawPowerCycle c'],
  ],
  [
    'a requested order for a healthy machine is renewed, and not reported as complete',
    living(3).marked('c', requested(20 * SECOND)),
    ['RenewPowerCycle c'],
  ],
  [
    'a requested order is withdrawn when another member has failed',
    withDown('b').marked('c', requested(SECOND)),
    ['WithdrawPowerCycle c'],
  ],
  [
    'a requested order that an agent has taken is not complete before its report',
    living(3).marked('c', requested(5 * SECOND, { power: { askedAt: ago(5 * SECOND) } })),
    [],
  ],
  [
    'a requested order is complete when it was reported and the machine is healthy',
    living(3).marked(
      'c',
      requested(30 * SECOND, {
        power: { askedAt: ago(30 * SECOND), report: { state: 'running', at: ago(30 * SECOND) } },
      }),
    ),
    ['Succeeded c'],
  ],
  [
    'a requested order that no agent took fails',
    living(3).marked('c', requested(300 * SECOND)),
    ['Failed c'],
  ],
])('%s', (_title, given, steps) => {
  expect(stepsOf(given)).toEqual(steps);
});

test('a requested power cycle of an unreachable machine records its last known boot', () => {
  const given = withDown('c').marked('c', {
    repairAsked: { ...word, kind: 'power-cycle' },
    power: { askedAt: word.at },
    history: { memberId: 'c', bootId: 'before' },
  });
  expect(planCluster(given.build()).steps).toMatchObject([{ request: { replaces: 'before' } }]);
});
