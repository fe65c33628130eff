import { A_SPEC, aCluster, later, T0, type SnapshotBuilder } from '../../../../../test/support/a-cluster';
import { OUTAGE_LIMIT_MS } from '../../../machines/machine-outages';
import { isGone } from '../../../machines/machine-presence';
import type { RepairAction } from '../../../machines/repair';
import type { PowerState } from '../../../providers/power';
import type { MachineView } from '../../model/cluster-snapshot';
import { LOST_AFTER_MS } from './quorum-loss';
import { EVIDENCE_MAX_AGE_MS } from './last-copy';
import { planCluster } from '../../plan-cluster';
import { RELAPSE_MS, REPAIR_WAIT_MS } from '../../remediation/plan-repair';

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
    .machine('a', is, machine);
  given.marked('a', { gone: given.build().machines.some(isGone) });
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
    ['is confirmed absent', only(silent(OUTAGE_LIMIT_MS), reported('absent'))],
    [
      'is confirmed absent, however old its backup is',
      only(silent(), reported('absent')).with(backedUp(900)),
    ],
    ['stays stopped after a power-on', only(silent(), reported('stopped'), tried('PowerOn'))],
    [
      'is long unreachable and unlisted by a provider without power operations',
      only(silent(LOST_AFTER_MS), unlisted),
    ],
    [
      'is long unreachable and a user requests its replacement',
      only(silent(LOST_AFTER_MS), reported('running'), asked),
    ],
  ])('is rebuilt when it %s', (_, given) => {
    expect(actions(given)).toEqual(['Rebuild']);
  });

  test.each<[string, SnapshotBuilder]>([
    ['it is unreachable and its provider has no power operations', only(silent())],
    ['it is unlisted but only recently unreachable', only(silent(LOST_AFTER_MS - 1), unlisted)],
    ['it is unlisted but running', only(silent(), unlisted, reported('running'), tried('PowerCycle'))],
    ['its power state is unknown', only(silent(), unlisted, reported('unknown'), tried('PowerCycle'))],
    [
      'the power report is outdated',
      only(silent(), reported('stopped', EVIDENCE_MAX_AGE_MS + 1), tried('PowerOn')),
    ],
    [
      'it responded after the power report',
      only(silent(5 * MINUTE), reported('absent', 6 * MINUTE), tried('PowerCycle')),
    ],
    [
      'it is stopped and its backup is five hours old',
      only(silent(), reported('stopped'), tried('PowerOn')).with(backedUp(300)),
    ],
  ])('is kept, and a rebuild offered, when %s', (_, given) => {
    expect(actions(given)).toEqual([]);
    const { stuck, explain } = planCluster(given.build());
    expect(explain.refused).toMatchObject([{ reason: 'NotLost' }]);
    expect(stuck).toMatchObject([{ action: expect.stringContaining('quorate backup restore demo newest') }]);
  });

  test('is kept, and no rebuild is offered, when only its Talos API hangs', () => {
    const given = only(unlisted, { power: {} }).seen('a', { kubernetesAnswers: true });
    expect(actions(given)).toEqual([]);
    expect(planCluster(given.build()).stuck).toMatchObject([
      { waitsFor: 'NotLost', action: expect.not.stringContaining('restore') as string },
    ]);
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
      'applies no config until the old machine is fenced',
      only(silent(), reported('stopped')).with({ wasReady: false }),
      [],
    ],
    ['is cancelled, without a reset, when the machine answers', cluster(1, 'ready'), ['CancelRebuild']],
    [
      'is cancelled when the provider reports the machine as running',
      only(silent(), reported('running')),
      ['CancelRebuild'],
    ],
    ['begins when the machine is destroyed', only({ destroyed: true }), ['BeginRestore']],
  ])('%s', (_, given, expected) => {
    expect(actions(rebuilding(given))).toEqual(expected);
  });
});

test.each<[string, SnapshotBuilder, string[]]>([
  ['restarts the kubelet first', failing(3), ['RestartKubelet']],
  ['waits after a kubelet restart', failing(3, tried('RestartKubelet', 1)), []],
  ['reboots if the kubelet restart did not help', failing(3, tried('RestartKubelet')), ['Reboot']],
  ['power-cycles if the reboot did not help', failing(3, { power: {} }, tried('Reboot')), ['PowerCycle']],
  [
    'replaces the machine if the power cycle did not help',
    failing(3, { power: {} }, tried('PowerCycle')),
    ['Remediate'],
  ],
  [
    'skips the power cycle if the provider has no power operations',
    failing(3, tried('Reboot')),
    ['Remediate'],
  ],
  ['starts over for a new failure', failing(3, tried('PowerCycle', RELAPSE_MS)), ['RestartKubelet']],
  [
    'checks the power state of an unreachable machine and power-cycles it',
    cluster(3, 'down', silent(), { power: {} }),
    ['CheckPower', 'PowerCycle'],
  ],
  ['powers a stopped machine on', only(silent(), reported('stopped')), ['PowerOn']],
  ['does nothing under an open circuit breaker', failing(3, { remediationPaused: true }), []],
  [
    'replaces a machine on request despite an open circuit breaker',
    failing(3, { remediationPaused: true }, asked),
    ['Remediate'],
  ],
  ['skips a machine that is excluded from replacement', failing(3, { kept: asked.replacementAsked }), []],
  [
    'takes a snapshot before it reboots the only member',
    failing(1, tried('RestartKubelet')),
    ['AskForBackup'],
  ],
  [
    'reboots the only member once it has a fresh backup',
    failing(1, tried('RestartKubelet')).with(backedUp(0)),
    ['Reboot'],
  ],
  [
    'does not reboot the only member while its API server is ready',
    failing(1, tried('RestartKubelet')).seen('a', { kubernetesReady: true }),
    [],
  ],
])('repair %s', (_, given, expected) => {
  expect(actions(given)).toEqual(expected);
});
