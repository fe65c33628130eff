import type { SnapshotBuilder } from '../../../../test/support/a-cluster';
import { ago, also, LATE, living, silent, word } from '../../../../test/support/a-running-control-plane';
import type { RequestedRepair } from '../../machines/repair';
import type { MachineView } from '../model/cluster-snapshot';
import { planCluster } from '../plan-cluster';
import { checkMachineAction } from '../status/check-actions';

const MINUTE = 60_000;
const power = { askedAt: LATE };
const asked = (kind: RequestedRepair, at = LATE): Partial<MachineView> => ({
  repairAsked: { ...word, kind, at },
  power,
});
const backedUp = { backup: { failures: 0, newest: { id: 'b1', takenAt: LATE } } };

/** Three members, of which `down` have been unreachable for `ms`. */
function withDown(down: string, ms = 10_000): SnapshotBuilder {
  const up = 'abc'.replaceAll(new RegExp(`[${down}]`, 'g'), '');
  const cluster = living(3, up).members(...down.split('').map((name) => also(name)));
  down.split('').forEach((name) => cluster.machine(name, 'down', silent(ms, name)));
  const etcd = { memberId: 'a', members: [], isLearner: false, alarms: [] };
  return up === 'a'
    ? cluster.seen('a', { etcd, kubernetesReady: false }).marked('a', silent(ms, 'a'))
    : cluster;
}

/** `c` was told to reboot `ms` ago. */
const rebooted = (given: SnapshotBuilder, ms: number): SnapshotBuilder =>
  given.marked('c', {
    ...asked('reboot', ago(ms)),
    repair: { action: 'Reboot', at: ago(ms), request: { at: ago(ms).toISOString(), replaces: 'boot' } },
  });

const outcomeOf = (given: SnapshotBuilder): string[] =>
  planCluster(given.build()).steps.flatMap((step) =>
    step.type === 'RepairMachine'
      ? `${step.action} ${step.target}`
      : step.type === 'EndRequest'
        ? `${step.outcome}: ${step.because}`
        : [],
  );

test.each<[string, SnapshotBuilder, string | RegExp]>([
  ['a reboot of one of three healthy members runs', living(3).marked('c', asked('reboot')), 'Reboot c'],
  [
    'a power cycle of the one hung member runs at once',
    withDown('c').marked('c', asked('power-cycle')),
    'PowerCycle c',
  ],
  [
    'a kubelet restart runs while another member is down',
    withDown('c').marked('b', asked('restart-kubelet')),
    'RestartKubelet b',
  ],
  [
    'a reboot of a healthy member while another is down is refused with the calculation',
    withDown('c').marked('b', asked('reboot')),
    /^Refused: .*etcd would lose quorum \(2 of 3 etcd members healthy, quorum is 2; without this machine 1 of 3/,
  ],
  [
    'a power cycle is refused while the loss of quorum is unconfirmed',
    withDown('bc').marked('c', asked('power-cycle')),
    /^Refused: .*quorum/,
  ],
  [
    'a power cycle runs once every API server is confirmed down',
    withDown('bc', 3 * MINUTE).marked('c', asked('power-cycle')),
    'PowerCycle c',
  ],
  [
    'a reboot of an unreachable machine is refused',
    withDown('c').marked('c', asked('reboot')),
    /^Refused: .*does not respond/,
  ],
  [
    'a power cycle is refused if the provider has no power operations',
    living(3).marked('c', { repairAsked: { ...word, kind: 'power-cycle' } }),
    /^Refused: .*does not support power/,
  ],
  [
    'a power cycle is refused while the provider is offline',
    living(3).marked('c', asked('power-cycle')).requested('c', { providerHealth: 'Offline' }),
    /^Refused: .*offline/,
  ],
  [
    'a reboot of the only machine is refused without a backup',
    living(1).marked('a', asked('reboot')),
    /^Refused: .*no verified backup/,
  ],
  [
    'a reboot of the only machine runs after a backup',
    living(1).with(backedUp).marked('a', asked('reboot')),
    'Reboot a',
  ],
  [
    'a power cycle of the only voter is refused while a second machine joins',
    living(3, 'a')
      .with(backedUp)
      .machine('b', 'waiting', { configAppliedAt: LATE })
      .marked('a', asked('power-cycle')),
    /^Refused: .*b is joining/,
  ],
  [
    'a power cycle of one of three voters runs while a fourth machine joins',
    living(5, 'abc').machine('d', 'waiting', { configAppliedAt: LATE }).marked('a', asked('power-cycle')),
    'PowerCycle a',
  ],
  [
    'a reboot is refused while another machine is being restarted',
    living(5)
      .marked('b', { repair: { action: 'Reboot', at: ago(1000) } })
      .marked('c', asked('reboot')),
    /^Refused: .*b is being restarted/,
  ],
  [
    'a request from an hour ago is refused',
    living(3).marked('c', asked('reboot', ago(59 * MINUTE))),
    /^Refused: .*within 10 minutes/,
  ],
  [
    'a reboot succeeds when the machine is healthy on a new boot',
    rebooted(living(3), MINUTE).seen('c', { bootId: 'next' }),
    /^Succeeded: /,
  ],
  [
    'a reboot fails if the boot is the same after five minutes',
    rebooted(living(3), 5 * MINUTE),
    /^Failed: .*no restart was observed/,
  ],
])('%s', (_title, given, expected) => {
  expect(outcomeOf(given)).toEqual([expect.stringMatching(expected)]);
});

test('a reboot that was sent is not sent again, and blocks a replacement until the machine is back', () => {
  const { steps, explain } = planCluster(
    rebooted(living(3), 3 * MINUTE)
      .marked('b', { replacementAsked: word })
      .build(),
  );
  expect(steps.filter(({ disruptive }) => disruptive)).toEqual([]);
  expect(explain.waiting).toContainEqual({
    on: 'c',
    cause: 'RequestedRepair',
    message: 'rebooting it on request',
  });
});

test('the prediction allows replacing one hung member of three, even from old probes', () => {
  const stored = { ...withDown('c').build(), now: new Date(LATE.getTime() + MINUTE) };
  expect(checkMachineAction(stored, 'c', 'remediate')).toBeUndefined();
});

test.each([10_000, 10 * MINUTE])(
  'the prediction refuses a replacement with the calculation when two of three are down for %d ms',
  (ms) => {
    expect(checkMachineAction(withDown('bc', ms).build(), 'c', 'remediate')?.message).toContain(
      '0 of 3 etcd members healthy, quorum is 2',
    );
  },
);
