import type { SnapshotBuilder } from '../../../../test/support/a-cluster';
import {
  ago,
  also,
  failing,
  healthy,
  LATE,
  living,
  word,
} from '../../../../test/support/a-running-control-plane';
import { probed, UNREACHABLE } from '../../../../test/support/probe-history';
import type { MachineView } from '../model/cluster-snapshot';
import { planCluster } from '../plan-cluster';

const MINUTE = 60_000;
const HUNG = { ...UNREACHABLE, kubernetesAnswers: true, kubernetesServes: true, nodeReady: true } as const;

/** A control plane whose last machine has had a hung Talos API for so many minutes. */
function hung(minutes: number, replicas = 3, marks: Partial<MachineView> = {}): SnapshotBuilder {
  const name = 'abcde'.charAt(replicas - 1);
  return probed(living(replicas), name, [HUNG, minutes * 60])
    .members(also(name))
    .marked(name, { power: { askedAt: LATE }, ...marks });
}

const cycled = (minutes: number) =>
  ({ repair: { action: 'PowerCycle', at: ago(minutes * MINUTE) } }) as const;
const returned = (minutes: number): SnapshotBuilder =>
  probed(
    living(3).marked('c', {
      history: { ...healthy, memberId: 'c', returnedAt: ago((minutes - 1) * MINUTE) },
    }),
    'c',
    [HUNG, 16 * 60],
  )
    .members(also('c'))
    .marked('c', { power: { askedAt: LATE }, ...cycled(minutes) });
const ordered = { ...cycled(0), power: { askedAt: ago(20_000), undelivered: 'cycle' } } as const;

const stepsOf = (given: SnapshotBuilder): string[] =>
  planCluster(given.build())
    .steps.filter(({ type }) => type !== 'CheckPower')
    .map((step) => `${step.type === 'RepairMachine' ? step.action : step.type} ${step.target}`);

// prettier-ignore
test.each<[string, string[], SnapshotBuilder]>([
  ['for 14 minutes', [], hung(14)],
  ['for 15 minutes', ['PowerCycle c'], hung(15)],
  ['on the only machine', [], hung(20, 1)],
  ['on one of two members', [], hung(20, 2)],
  ['on two of three members', [], failing('bc', 'hung', 20 * MINUTE)],
  ['beside an unhealthy machine', [], probed(hung(20, 5), 'b', [{ kubernetesReady: false }, 10])],
  ["on the tenant's own machine", [], hung(20).with({ managed: false })],
  ['on a kept machine', [], hung(20, 3, { kept: word })],
  ['on a locked machine', [], hung(20, 3, { locked: true })],
  ['under an open breaker', [], hung(20, 3, { remediationPaused: true })],
  ['under a pause', [], hung(20).with({ pause: word })],
  ['under a freeze', [], hung(20).with({ freeze: word })],
  ["while Quorate's link service is down", [], probed(hung(20), 'c', [{ ...HUNG, link: 'Unknown' }, 1200])],
  ['ever since a power cycle two hours ago', [], hung(140, 3, cycled(120))],
  ['again, half an hour after a power cycle', [], returned(30)],
  ['again, two hours after a power cycle', ['PowerCycle c'], returned(120)],
  ['and an order that no agent has taken', ['RenewPowerCycle c'], hung(15, 3, ordered)],
  ['and an order, when another machine fails', ['WithdrawPowerCycle c'], probed(hung(15, 3, ordered), 'b', [{ kubernetesReady: false }, 0])],
])('a Talos API that hangs %s leads to the steps %j', (_, steps, given) => {
  expect(stepsOf(given)).toEqual(steps);
});

test('a hung machine is not promised a replacement, and is stuck only after its power cycle has failed', () => {
  const waitsOf = (given: SnapshotBuilder): string =>
    planCluster(given.build())
      .explain.waiting.map(({ message }) => message)
      .join();
  const stuckOf = (given: SnapshotBuilder): string[] =>
    planCluster(given.build()).stuck.map((s) => s.waitsFor);
  expect(waitsOf(hung(1))).not.toContain('replaced');
  expect(waitsOf(hung(6))).toContain('will be power-cycled');
  expect([stuckOf(hung(6)), stuckOf(hung(21, 3, cycled(6)))]).toEqual([[], ['NodeStillReady']]);
});
