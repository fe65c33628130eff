/** Unhealthy machines that a repair would not help: those that lack discovery, and those in planned work. */
import { A_CONFIG_CHANGE, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { ago, kubeletNext, living, stepsOf, word } from '../../../../test/support/a-running-control-plane';
import { probed, type Phase } from '../../../../test/support/probe-history';
import type { MachineFacts } from '../../machines/machine-facts';
import { planCluster } from '../plan-cluster';

const THREAT = 'will be replaced unless it recovers';
const NO_LEADER: Partial<MachineFacts> = {
  stage: 'booting',
  ready: false,
  kubernetesReady: false,
  etcd: { memberId: 'c', members: [], isLearner: false, alarms: [] },
};
const ALONE: Partial<MachineFacts> = { ...NO_LEADER, seesOnlyItself: true };

const withMember = (...phases: Phase[]): SnapshotBuilder =>
  probed(living(3).with({ managed: true }), 'c', ...phases);
const waitsOf = (given: SnapshotBuilder): string =>
  planCluster(given.build())
    .explain.waiting.map(({ message }) => message)
    .join('; ');

test.each<[string, Phase[], string[]]>([
  ['has lacked discovery for 30 minutes is left alone', [[ALONE, 1800]], []],
  [
    'found the others a minute ago is left alone',
    [
      [ALONE, 1800],
      [NO_LEADER, 60],
    ],
    [],
  ],
  [
    'found the others 6 minutes ago is repaired',
    [
      [ALONE, 1800],
      [NO_LEADER, 360],
    ],
    ['RepairMachine c'],
  ],
])('a member without a leader that %s', (_title, phases, steps) => {
  expect(stepsOf(withMember(...phases))).toEqual(steps);
});

test.each([
  [30, []],
  [150, ['DiscoveryUnreachable']],
])(
  'after %i seconds without discovery, explain names it and the member is stuck on %j',
  (seconds, reasons) => {
    const given = withMember([ALONE, seconds]);
    expect(waitsOf(given)).toContain('needs the discovery service');
    expect(waitsOf(given)).not.toContain(THREAT);
    expect(planCluster(given.build()).stuck.map(({ waitsFor }) => waitsFor)).toEqual(reasons);
  },
);

test('the only member needs no discovery, and is repaired', () => {
  expect(
    stepsOf(
      probed(living(1).with({ managed: true }), 'a', [
        { ...ALONE, etcd: { memberId: 'a', members: [], isLearner: false, alarms: [] } },
        1800,
      ]),
    ),
  ).toContainEqual(expect.stringMatching(/RepairMachine|AskForBackup/));
});

const restore = { ...word, backupId: 'backup', clusterId: 'cluster', takenAt: ago(60_000), formerNodes: [] };

test.each<[string, (given: SnapshotBuilder) => SnapshotBuilder, boolean]>([
  ['no planned work', (given) => given, true],
  ['a restore that has begun', (given) => given.with({ restore: { ...restore, begunAt: ago(0) } }), false],
  ['a restore that waits', (given) => given.with({ restore }), true],
  ['a config change', (given) => given.marked('a', { configChange: A_CONFIG_CHANGE }), false],
  ['a requested reboot', (given) => given.marked('c', { repairAsked: { ...word, kind: 'reboot' } }), false],
  [
    'a Kubernetes upgrade',
    (given) =>
      given
        .with({ spec: { ...given.build().cluster.spec, kubernetesVersion: '1.37.0' } })
        .marked('c', { kubernetes: kubeletNext }),
    false,
  ],
])('with %s, explain warns of a replacement only if no work is planned', (_title, during, warns) => {
  expect(waitsOf(during(withMember([NO_LEADER, 30]))).includes(THREAT)).toBe(warns);
});
