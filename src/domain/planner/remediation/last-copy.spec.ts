import { A_SPEC, aCluster, later, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { isGone } from '../../machine/machine-presence';
import type { RepairAction } from '../../machine/repair';
import type { PowerState } from '../../provider/power';
import type { MachineView } from '../model/cluster-snapshot';
import { LOST_AFTER_MS } from './quorum-loss';
import { EVIDENCE_MAX_AGE_MS } from './last-copy';
import { planCluster } from '../plan-cluster';
import { RELAPSE_MS, REPAIR_WAIT_MS } from './plan-repair';

const MINUTE = 60_000;
const NOW = later(24 * 60 * MINUTE);
const ago = (ms: number): Date => new Date(NOW.getTime() - ms);
const spec = { ...A_SPEC, features: { ...A_SPEC.features, backupIntervalSeconds: 3600 } };
const backedUp = (minutes: number) => ({
  backup: { failures: 0, newest: { id: 'newest', takenAt: ago(minutes * MINUTE) } },
});
const unhealthy = { healthyAt: T0, memberId: 'a', unhealthySince: ago(30 * MINUTE) };
const silent = (ms = 30 * MINUTE) => ({ history: { ...unhealthy, silentSince: ago(ms) } });
const reported = (state: PowerState, ms = 0) => ({ power: { askedAt: NOW, report: { state, at: ago(ms) } } });
const tried = (action: RepairAction, ms = REPAIR_WAIT_MS[action]) => ({ repair: { action, at: ago(ms) } });
const unlisted = { unlisted: true } as const;
const asked = { replacementAsked: { by: 'ann', at: NOW, reason: 'lost' } };

function cluster(size: 1 | 3, is: 'down' | 'ready', ...marks: Partial<MachineView>[]): SnapshotBuilder {
  const machine = marks.reduce<MachineView>((all, one) => ({ ...all, ...one }), {
    history: unhealthy,
  } as MachineView);
  const given = aCluster(size)
    .at(NOW)
    .with({ spec, bootstrappedAt: T0, wasReady: true, ...backedUp(40) })
    .machine('a', is, { ...machine, gone: isGone(machine) });
  if (size === 3) {
    given.machine('b', 'ready').machine('c', 'ready');
  }
  return size === 3 && is === 'down' ? given.members({ id: 'a', hostname: 'a', isLearner: false }) : given;
}

const only = (...marks: Partial<MachineView>[]) => cluster(1, 'down', ...marks);
const failing = (size: 1 | 3, ...marks: Partial<MachineView>[]) =>
  cluster(size, 'ready', ...marks).seen('a', { ready: false, nodeReady: false, kubernetesReady: false });
const actions = (given: SnapshotBuilder): string[] =>
  planCluster(given.build()).steps.map((s) =>
    s.type === 'RepairMachine' ? s.action : s.type === 'Remediate' && s.restoreFrom ? 'Rebuild' : s.type,
  );

describe('the only control-plane machine', () => {
  test.each<[string, SnapshotBuilder]>([
    ['is confirmed absent', only(silent(0), reported('absent'))],
    [
      'is confirmed absent, however old its backup is',
      only(silent(), reported('absent')).with(backedUp(900)),
    ],
    ['stays stopped after a power-on', only(silent(), reported('stopped'), tried('PowerOn'))],
    [
      'is long silent and unlisted by a provider without power operations',
      only(silent(LOST_AFTER_MS), unlisted),
    ],
    ['is long silent and someone asks for it', only(silent(LOST_AFTER_MS), reported('running'), asked)],
  ])('is rebuilt when it %s', (_, given) => {
    expect(actions(given)).toEqual(['Rebuild']);
  });

  test.each<[string, SnapshotBuilder]>([
    ['only its Talos API hangs', only(reported('absent'), unlisted).seen('a', { kubernetesAnswers: true })],
    ['it is silent and nobody can ask its provider', only(silent())],
    ['it is unlisted but not silent for long', only(silent(LOST_AFTER_MS - 1), unlisted)],
    ['it is unlisted but running', only(silent(), unlisted, reported('running'), tried('PowerCycle'))],
    ['its power state is unknown', only(silent(), unlisted, reported('unknown'), tried('PowerCycle'))],
    ['the report is old', only(silent(), reported('stopped', EVIDENCE_MAX_AGE_MS + 1), tried('PowerOn'))],
    ['it answered after the report', only(silent(1), reported('absent', 2), tried('PowerCycle'))],
    [
      'its disk has much more than the backup',
      only(silent(), reported('stopped'), tried('PowerOn')).with(backedUp(300)),
    ],
  ])('is kept, and a rebuild offered, when %s', (_, given) => {
    expect(actions(given)).toEqual([]);
    const stuck = planCluster(given.build()).stuck.find(({ waitsFor }) => waitsFor === 'NotLost');
    expect(stuck?.action).toContain('quorate backup restore demo newest');
  });

  test('is not rebuilt without a backup', () => {
    const { explain } = planCluster(only(silent(), reported('absent')).with({ backup: undefined }).build());
    expect(explain).toMatchObject({ next: [], refused: [{ reason: 'BackupRequired' }] });
  });
});

describe('an automatic rebuild', () => {
  const restore = {
    backupId: 'newest',
    clusterId: 'cluster',
    takenAt: T0,
    formerNodes: [],
    by: 'platform',
    reason: '',
    at: NOW,
    replaces: 'request-a',
  };
  const rebuilding = (given: SnapshotBuilder) =>
    given.with({ restore }).leaving('a', { gateOpenedAt: NOW }).machine('new', 'maintenance');

  test.each<[string, SnapshotBuilder, string[]]>([
    [
      'gives the replacement no config before the fence',
      only(silent(), reported('stopped')).with({ wasReady: false }),
      [],
    ],
    ['is cancelled, without a reset, when the machine answers', cluster(1, 'ready'), ['CancelRebuild']],
    ['or runs', only(silent(), reported('running')), ['CancelRebuild']],
    ['begins when the machine is destroyed', only({ destroyed: true }), ['BeginRestore']],
  ])('%s', (_, given, expected) => {
    expect(actions(rebuilding(given))).toEqual(expected);
  });
});

test.each<[string, SnapshotBuilder, string[]]>([
  ['starts with the kubelet', failing(3), ['RestartKubelet']],
  ['waits for it', failing(3, tried('RestartKubelet', 1)), []],
  ['reboots next', failing(3, tried('RestartKubelet')), ['Reboot']],
  ['then power-cycles', failing(3, { power: {} }, tried('Reboot')), ['PowerCycle']],
  ['and only then replaces', failing(3, { power: {} }, tried('PowerCycle')), ['Remediate']],
  ['skips what the provider cannot do', failing(3, tried('Reboot')), ['Remediate']],
  ['starts over for a new failure', failing(3, tried('PowerCycle', RELAPSE_MS)), ['RestartKubelet']],
  [
    'asks the provider about a silent machine',
    cluster(3, 'down', silent(), { power: {} }),
    ['CheckPower', 'PowerCycle'],
  ],
  ['powers a stopped machine on', only(silent(), reported('stopped')), ['PowerOn']],
  ['does nothing under an open circuit breaker', failing(3, { remediationPaused: true }), []],
  ['unless someone asks', failing(3, { remediationPaused: true }, asked), ['Remediate']],
  ['leaves a kept machine alone', failing(3, { kept: asked.replacementAsked }), []],
  [
    'takes a snapshot before it reboots the only member',
    failing(1, tried('RestartKubelet')),
    ['AskForBackup'],
  ],
  ['and reboots it then', failing(1, tried('RestartKubelet')).with(backedUp(0)), ['Reboot']],
  ['unless it still serves', failing(1, tried('RestartKubelet')).seen('a', { kubernetesReady: true }), []],
])('repair %s', (_, given, expected) => {
  expect(actions(given)).toEqual(expected);
});
