import { A_SPEC, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { ago, also, healthy, LATE, living, word } from '../../../../test/support/a-running-control-plane';
import { probed, WAITING } from '../../../../test/support/probe-history';
import { WEEKDAYS } from '../../clusters/maintenance-window';
import { STARTUP_LIMIT_MS } from '../../machines/startup-progress';
import type { ClusterSpec } from '../../clusters/cluster-spec';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { ROOM_LIMIT_MS, SECOND_VOTER_LIMIT_MS } from '../observe/supply/successor-failure';
import { planCluster } from '../plan-cluster';
import { withFailedRelease } from '../../../../test/support/a-failed-change';

const TARGET = '1.13.10';
const specOf = (more: Partial<ClusterSpec> = {}, backupIntervalSeconds = 300): ClusterSpec => ({
  ...A_SPEC,
  talosVersion: TARGET,
  features: { ...A_SPEC.features, backupIntervalSeconds },
  ...more,
});
const backup = { failures: 0, newest: { id: 'b1', takenAt: ago(60_000) } };

/** The only machine `a` runs the previous patch release. */
const due = (): SnapshotBuilder => living(1).with({ spec: specOf(), backup, hiddenNodes: true });

const begun = (msAgo = 1_000): SnapshotBuilder =>
  due().marked('a', { upgradeReplacement: { state: 'running', target: TARGET, at: ago(msAgo) } });

const withVoter = (): SnapshotBuilder =>
  begun()
    .machine('b', 'ready', { history: { ...healthy, memberId: 'b' } })
    .seen('b', { talosVersion: TARGET });

const withBlockedVoter = (seconds: number): SnapshotBuilder => probed(withVoter(), 'b', [WAITING, seconds]);

const registered = (holders?: readonly string[]): SnapshotBuilder =>
  due()
    .with({ hiddenNodes: false })
    .seen('a', { nodeReady: true })
    .set({
      id: 'cps',
      name: 'control-planes',
      replicas: 1,
      ...(holders && { turnover: { claims: { holders, triedAt: LATE.getTime() } } }),
    });

const CLOSED = {
  days: WEEKDAYS,
  start: '03:00',
  timeZone: 'UTC',
  durationSeconds: 3600,
  excludedDates: [],
};
const PLATFORMS = { requested: 0, settled: 0, platformVersions: ['talosVersion'] } as const;
const outsideWindow = (given: SnapshotBuilder): SnapshotBuilder =>
  given.with({ spec: specOf({ maintenanceWindow: CLOSED }), maintenance: PLATFORMS });

const PAUSED = { ...word, kind: 'paused', talosVersion: TARGET, kubernetesVersion: '1.36.3' } as const;

type Row = [name: string, given: SnapshotBuilder, steps: string[], more?: Partial<ClusterSnapshot>];

function check(...[, given, expected, more]: Row): void {
  const { steps } = planCluster({ ...given.build(), ...more });
  const described = steps.map((one) =>
    one.type === 'EndUpgradeReplacement' ? one.outcome : `${one.type} ${one.target}`,
  );
  expect(described).toEqual(expected);
}
const table = (rows: readonly Row[]): void => rows.forEach((row) => test(row[0], () => check(...row)));

const REBOOT = ['UpgradeTalos a'];
const waived = (state: object): SnapshotBuilder =>
  due().with({ backup: { failures: 0, ...state }, unprotectedUpgrade: true });
const HALT = ['GiveUpSuccessor b'];

describe('the only machine', () => {
  table([
    ['is replaced for a patch release', due(), ['BeginUpgradeReplacement a']],
    ['waits for the maintenance window', outsideWindow(due()), []],
    ['waits for a fresh backup', due().with({ backup: { failures: 0 } }), ['AskForBackup demo']],
    [
      'waits for the health checks',
      due().with({ spec: specOf({ healthChecks: [{ name: 'web', content: '', intervalSeconds: 30 }] }) }),
      ['RunHealthChecks a'],
    ],
    [
      'reboots for a minor release',
      due().with({
        spec: specOf({ talosVersion: '1.14.0' }),
        backup: { ...backup, minorUpgrade: { goal: 'Talos 1.14', askedAt: ago(120_000) } },
      }),
      REBOOT,
    ],
    ['reboots without backups', due().with({ spec: specOf({}, 0), unprotectedUpgrade: true }), REBOOT],
    ['asks for a waived backup, which a replacement needs', waived({}), ['AskForBackup demo']],
    ['waits for a waived backup that is only queued', waived({ askedAt: ago(300_000) }), []],
    [
      'reboots once a waived backup has failed',
      waived({
        askedAt: ago(9_000),
        failures: 1,
        lastFailure: { at: ago(1_000), code: 'FAILED', message: '' },
      }),
      REBOOT,
    ],
    [
      'waits for a waived backup that runs after an earlier failure',
      waived({
        askedAt: ago(9_000),
        runningSince: ago(5_000),
        failures: 1,
        lastFailure: { at: ago(600_000), code: 'FAILED', message: '' },
      }),
      [],
    ],
    [
      'reboots once a waived backup has hung for half an hour',
      waived({
        askedAt: ago(9_000),
        failures: 1,
        lastFailure: { at: ago(1_800_000), code: 'FAILED', message: '' },
      }),
      REBOOT,
    ],
    [
      'asks for a waived backup again after a restore',
      waived({ askedAt: ago(300_000) }).with({ bootstrappedAt: ago(60_000) }),
      ['AskForBackup demo'],
    ],
    ['reboots if it is protected', due().marked('a', { kept: word }), REBOOT],
    ['reboots if the operator has turned replacements off', due(), REBOOT, { upgradesInPlace: true }],
    [
      'reboots once no room was found',
      due().marked('a', { upgradeReplacement: { state: 'in-place', target: TARGET, at: T0 } }),
      REBOOT,
    ],
    [
      'is not rebooted while a resize replaces it',
      due()
        .requested('a', { outdated: true })
        .request('b', { createdAt: ago(1_000) }),
      [],
    ],
    ['has its volumes listed if it is a Node', registered(), ['ListClaims a']],
    ['is replaced if its Node has none', registered([]), ['BeginUpgradeReplacement a']],
    ['reboots if its Node has a claimed local volume', registered(['a']), REBOOT],
  ]);
});

describe('a replacement', () => {
  const SPARE = { providerRoom: 'spare' } as const;
  const late = { createdAt: ago(STARTUP_LIMIT_MS), neverClaimed: false };
  const unclaimed = { ...late, neverClaimed: true, phase: 'Pending', providerHealth: 'Offline' } as const;
  const giveUp = (outcome: string): string[] => [outcome, 'RequestDeprovision b'];
  table([
    ['requests a machine if there is room', begun(), ['CreateRequests control-planes'], SPARE],
    ['still does so after a long pause', begun(3_000_000), ['CreateRequests control-planes'], SPARE],
    ['waits for room', begun(), [], { providerRoom: 'none' }],
    ['becomes a reboot without room', begun(ROOM_LIMIT_MS), ['in-place'], { providerRoom: 'none' }],
    [
      'becomes a reboot if the provider is full',
      begun().request('b', { ...late, phase: 'Failed', lacksCapacity: true }),
      giveUp('in-place'),
    ],
    [
      'gives its machine up for a repair',
      begun().machine('b', 'maintenance'),
      ['RequestDeprovision b'],
      { providerRoom: 'needed' },
    ],
    [
      'halts if the provider delivers no machine that boots',
      begun().request('b', { ...late, phase: 'Provisioned' }),
      HALT,
    ],
    [
      "does not count the time in the provider's queue",
      begun().request('b', { ...late, phase: 'Provisioned', firstClaimedAt: ago(60_000) }),
      [],
    ],
    [
      'waits as long as an online provider has not taken its request',
      begun().request('b', { ...late, neverClaimed: true, phase: 'Pending' }),
      [],
    ],
    [
      'waits if the provider has just gone offline after a long queue',
      begun().request('b', { ...unclaimed, providerSeenAt: ago(120_000) }),
      [],
    ],
    [
      'becomes a reboot once that provider has been offline for long',
      begun().request('b', { ...unclaimed, providerSeenAt: ago(ROOM_LIMIT_MS) }),
      giveUp('in-place'),
    ],
    ['lets its machine join', begun().machine('b', 'maintenance'), ['ApplyConfig b']],
    [
      'becomes a reboot if its machine has another Talos installed',
      begun().machine('b', 'maintenance').seen('b', { isInstalled: true, talosVersion: '1.13.5' }),
      giveUp('in-place'),
    ],
    ['halts if the installed image does not boot', begun().machine('b', 'installing'), HALT],
    ['removes the old machine when the new one serves', withVoter(), ['RequestDeprovision a']],
    ['finishes after the window has closed', outsideWindow(withVoter()), ['RequestDeprovision a']],
    ['finishes in a paused rollout', withVoter().with({ upgradeHold: PAUSED }), ['RequestDeprovision a']],
    [
      'stops in a paused rollout if its machine has no config',
      begun().machine('b', 'maintenance').with({ upgradeHold: PAUSED }),
      giveUp('withdrawn'),
    ],
    [
      'stops if the version is raised again',
      withVoter().with({ spec: specOf({ talosVersion: '1.13.11' }) }),
      giveUp('withdrawn'),
    ],
    [
      'halts if a voter does not start its API server',
      withVoter()
        .seen('b', { kubernetesReady: false })
        .marked('b', { history: { memberId: 'b', unhealthySince: ago(SECOND_VOTER_LIMIT_MS) } }),
      HALT,
    ],
    ['keeps the old machine while the new one waits for an extension service', withBlockedVoter(60), []],
    ['halts if that lasts', withBlockedVoter(600), HALT],
  ]);
});

describe('one of two voters is lost:', () => {
  const SINCE = ago(10 * 60_000);
  const RUNNING = { etcd: { state: 'Running', healthy: false } };
  /** A probe gets no etcd status from `a`. */
  const broken = (is: 'down' | 'gone', state: 'running' | 'stopped' | 'absent'): SnapshotBuilder =>
    living(1, '')
      .with({ spec: specOf({ talosVersion: A_SPEC.talosVersion }), backup })
      .machine('a', 'waiting', { history: { ...healthy, memberId: 'a', unhealthySince: SINCE } })
      .seen('a', { stage: 'running', services: RUNNING })
      .machine('b', is, {
        facts: { contact: 'unreachable' },
        history: { ...healthy, memberId: 'b', unhealthySince: SINCE, silentSince: SINCE },
        power: { askedAt: LATE, report: { state, at: LATE } },
      })
      .members(also('b'));
  test('on a self-hosted control plane, stuck has the restore and warns of its wipe', () => {
    expect(planCluster(broken('gone', 'absent').with({ managed: false }).build()).stuck).toContainEqual(
      expect.objectContaining({
        action: expect.stringContaining('wipes the volumes'),
        command: expect.stringContaining('backup restore'),
      }),
    );
  });

  const cycled = { repair: { action: 'PowerCycle', at: ago(6 * 60_000) } } as const;
  const older = { backup: { failures: 0, newest: { id: 'b0', takenAt: T0 } } };
  table([
    ['it is power-cycled', broken('down', 'running'), ['RepairMachine b']],
    ['nothing is wiped while it may run', broken('down', 'running').marked('b', cycled), []],
    [
      'the other is backed up before anything is wiped',
      broken('gone', 'absent').with(older),
      ['AskForBackup demo'],
    ],
    ['that backup is restored', broken('gone', 'absent'), ['RebuildFromSurvivor b']],
    ['also if it stays off', broken('down', 'stopped').marked('b', cycled), ['RebuildFromSurvivor b']],
    [
      'a voter that was told to leave may lack writes, so it is not used',
      broken('gone', 'absent').marked('a', { removal: { leaveAskedAt: SINCE } }),
      [],
    ],
    [
      'neither is a member that has not voted since a restore',
      broken('gone', 'absent').with({ bootstrappedAt: ago(9 * 60_000) }),
      [],
    ],
    [
      'a backup from while it still answered is not restored',
      broken('gone', 'absent')
        .marked('b', {
          history: { ...healthy, memberId: 'b', silentSince: ago(4 * 60_000) },
        })
        .with({ backup: { failures: 0, newest: { id: 'b0', takenAt: ago(5 * 60_000) } } }),
      ['AskForBackup demo'],
    ],
    [
      "a user's request for a backup does not delay that of the other",
      broken('gone', 'absent').with({ backup: { ...older.backup, askedAt: ago(1_000) } }),
      ['AskForBackup demo'],
    ],
    [
      'that backup is requested once',
      broken('gone', 'absent').with({
        backup: { ...older.backup, askedAt: ago(1_000), survivor: { machineId: 'a', askedAt: ago(1_000) } },
      }),
      [],
    ],
    [
      'an upgrade that brought it halts first',
      broken('gone', 'absent')
        .with({ spec: specOf() })
        .marked('a', { upgradeReplacement: { state: 'running', target: TARGET, at: T0 } }),
      HALT,
    ],
    [
      'that backup is restored although three machines are wanted',
      broken('gone', 'absent')
        .set({ id: 'cps', name: 'control-planes', replicas: 3 })
        .request('c')
        .request('d'),
      ['RebuildFromSurvivor b'],
    ],
    [
      'it is not restored if a third machine has its config, and may vote',
      broken('gone', 'absent')
        .set({ id: 'cps', name: 'control-planes', replicas: 3 })
        .machine('c', 'installing', { configAppliedAt: ago(60_000) }),
      [],
    ],
    [
      'the other is not wiped if it may have local volumes',
      broken('gone', 'absent').with({ managed: false }),
      [],
    ],
    ['the other is not wiped if it is protected', broken('gone', 'absent').marked('a', { kept: word }), []],
  ]);

  describe("the restore of the other's backup", () => {
    const restore = {
      backupId: 'b1',
      clusterId: 'c1',
      takenAt: ago(60_000),
      formerNodes: ['b'],
      by: 'platform',
      reason: 'lost',
      at: ago(30_000),
      checkedAt: ago(15_000),
      replaces: 'request-b',
      isFromSurvivor: true,
    } as const;
    const BEGUN = { restore: { ...restore, begunAt: ago(10_000) }, bootstrappedAt: undefined };
    const HANDED_OVER = { deprovisionRequestedAt: ago(30_000), gateOpenedAt: ago(30_000) };
    const fencing = (): SnapshotBuilder =>
      broken('gone', 'absent').with({ restore }).requested('b', HANDED_OVER);
    const fenced = (): SnapshotBuilder => fencing().marked('b', { destroyed: true });
    const serves = { kubernetesReady: true };
    const served = { history: { ...healthy, memberId: 'a', apiReturnedAt: ago(20_000) } };
    const DECISIONS = ['BeginRestore', 'ResetMachine', 'CancelRebuild', 'WithdrawRestore'];

    test.each<[string, SnapshotBuilder, string[]]>([
      ['waits until the lost machine is destroyed', fencing(), []],
      ['is cancelled if the other serves meanwhile', fencing().seen('a', serves), ['CancelRebuild']],
      ['then begins', fenced(), ['BeginRestore']],
      ['is withdrawn if the other serves then', fenced().seen('a', serves), ['WithdrawRestore']],
      ['also if it served only for a while', fenced().marked('a', served), ['WithdrawRestore']],
      ['also just before the wipe', fenced().with(BEGUN).seen('a', serves), ['WithdrawRestore']],
      [
        'goes on once the wipe was ordered',
        fenced()
          .with(BEGUN)
          .seen('a', serves)
          .marked('a', { resetSentAt: ago(5_000) }),
        [],
      ],
    ])('%s', (_, given, expected) => {
      const types = planCluster(given.build()).steps.map(({ type }) => type);
      expect(types.filter((type) => DECISIONS.includes(type))).toEqual(expected);
    });
  });
});

describe('a successor that serves the API, but is not ready', () => {
  const unready = (minutes: number): SnapshotBuilder =>
    withVoter()
      .marked('b', { configAppliedAt: ago(minutes * 60_000), history: { memberId: 'b' } })
      .seen('b', { ready: false, nodeReady: false });

  test('keeps the old machine', () => {
    const { steps, explain } = planCluster(unready(7).build());
    expect(steps).toEqual([]);
    expect(JSON.stringify(explain.waiting)).toContain('Talos or its Node is not ready');
  });

  test("leaves after ten minutes, and halts only its tenant's upgrade", () => {
    expect(planCluster(unready(11).build()).steps).toMatchObject([
      { type: 'GiveUpSuccessor', failedChanges: { release: { symptom: 'NotReady', cause: 'tenant' } } },
    ]);
  });
});

describe('a retry', () => {
  const failedInPlace = (given: SnapshotBuilder): SnapshotBuilder =>
    given.with({
      ...withFailedRelease({ talosVersion: TARGET, workingVersion: A_SPEC.talosVersion }),
      upgradeRetriedAt: ago(30 * 60_000),
    });
  const arrived = (msAgo: number): SnapshotBuilder =>
    begun(msAgo).machine('b', 'maintenance', { firstSeenAt: LATE });
  const CHECKED = { spec: specOf({ healthChecks: [{ name: 'ceph', content: '', intervalSeconds: 30 }] }) };
  const STALE = { backup: { failures: 0, newest: { id: 'b1', takenAt: T0 } } };
  const rolledBack = {
    kind: 'upgrade',
    target: TARGET,
    bootId: 'old',
    sentAt: T0,
    failure: 'RolledBack',
  } as const;
  const IN_PLACE = { upgradesInPlace: true } as const;

  table([
    ['of a release that failed in place waits for room', failedInPlace(begun(ROOM_LIMIT_MS)), []],
    ['reboots if no successor can try the release', failedInPlace(due()), REBOOT, IN_PLACE],
    [
      'runs the health checks before it reboots',
      failedInPlace(due()).with(CHECKED).marked('a', { upgrade: rolledBack }),
      ['RunHealthChecks a'],
      IN_PLACE,
    ],
    ['lets a machine join that arrived in time', arrived(1_000).with(CHECKED), ['ApplyConfig b']],
    [
      'runs the health checks again for a late machine',
      arrived(ROOM_LIMIT_MS).with(CHECKED),
      ['RunHealthChecks b'],
    ],
    ['takes another backup for a late machine', arrived(ROOM_LIMIT_MS).with(STALE), ['AskForBackup demo']],
    [
      'stops if the window has closed when room appears',
      outsideWindow(failedInPlace(begun(ROOM_LIMIT_MS))),
      ['withdrawn'],
      { providerRoom: 'spare' },
    ],
  ]);
});

describe('the wait for a successor', () => {
  const waitOf = (given: SnapshotBuilder): string | undefined =>
    planCluster(given.build()).explain.waiting.find(({ message }) => message.startsWith('being replaced'))
      ?.message;

  test('says when one that does not work is given up', () => {
    const given = withVoter()
      .seen('b', { kubernetesReady: false })
      .marked('b', { history: { memberId: 'b', unhealthySince: ago(4 * 60_000) } });
    expect(waitOf(given)).toBe(
      `being replaced by a new machine with Talos ${TARGET}; unless b is ready by 2026-01-01T01:06:00Z, Quorate removes it and halts the upgrade`,
    );
  });

  test('says that after an abort too', () => {
    const { kubernetesVersion } = A_SPEC;
    const given = withVoter()
      .with({
        upgradeHold: {
          kind: 'aborted',
          by: 'ann',
          at: ago(0),
          reason: 'sale',
          talosVersion: TARGET,
          kubernetesVersion,
        },
      })
      .seen('b', { kubernetesReady: false })
      .marked('b', { history: { memberId: 'b', unhealthySince: ago(4 * 60_000) } });
    expect(planCluster(given.build()).explain.waiting).toContainEqual(
      expect.objectContaining({
        on: 'a',
        message: expect.stringMatching(
          /^upgrades are aborted.*; unless b is ready by 2026-01-01T01:06:00Z, Quorate removes it/,
        ),
      }),
    );
  });

  test('promises no removal of one that has the only working API server', () => {
    const given = withVoter()
      .seen('b', { staticPodSpecs: { 'kube-scheduler': 'spec' }, staticPods: { 'kube-scheduler': false } })
      .marked('b', {
        history: { memberId: 'b', outages: { pods: { since: ago(4 * 60_000), probes: 9, confirmed: true } } },
      });
    expect(waitOf(given.seen('a', { kubernetesReady: true }))).toContain('Quorate removes it');
    expect(waitOf(given.seen('a', { kubernetesReady: false }))).toBe(
      `being replaced by a new machine with Talos ${TARGET}`,
    );
  });

  test('ends for one whose pod statuses have become stale', () => {
    const stale = {
      staticPodSpecs: { 'kube-scheduler': 'spec' },
      runningContainers: { 'kube-scheduler': ['1'] },
      podStatusesStale: true,
    };
    const given = withVoter()
      .seen('a', stale)
      .seen('b', stale)
      .marked('b', { configAppliedAt: ago(SECOND_VOTER_LIMIT_MS + 1) });
    expect(planCluster(given.build()).steps).toContainEqual(
      expect.objectContaining({
        type: 'GiveUpSuccessor',
        because: "the new machine b did not take over, because its kubelet's certificate has expired",
      }),
    );
  });

  test('names no time limit for one that has yet to start', () => {
    expect(waitOf(begun().machine('b', 'maintenance'))).toBe(
      `being replaced by a new machine with Talos ${TARGET}`,
    );
  });
});
