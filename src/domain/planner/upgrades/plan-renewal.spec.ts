import { A_CONFIG_CHANGE, A_SPEC, later, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { ago, healthy, LATE, living, stepsOf, word } from '../../../../test/support/a-running-control-plane';
import { WEEKDAYS } from '../../clusters/maintenance-window';
import type { ClusterSpec } from '../../clusters/cluster-spec';
import { DAY_MS, HOUR_MS } from '../../shared/units';
import type { ClusterView } from '../model/cluster-snapshot';
import { listRenewals } from '../observe/changes/renewal-dates';
import { ROOM_LIMIT_MS } from '../observe/supply/successor-failure';
import { planCluster } from '../plan-cluster';
import { isConverged } from '../status/cluster-state';

const specOf = (more: Partial<ClusterSpec> = {}): ClusterSpec => ({
  ...A_SPEC,
  features: { ...A_SPEC.features, backupIntervalSeconds: 300 },
  ...more,
});
const CLOSED = specOf({
  maintenanceWindow: {
    days: WEEKDAYS,
    start: '03:00',
    timeZone: 'UTC',
    durationSeconds: 3600,
    excludedDates: [],
  },
});
const backup = { failures: 0, newest: { id: 'b1', takenAt: ago(60_000) } };
const SETTLED = { requested: 0, settled: 0 };
const REQUESTED = { requested: 1, settled: 0, requestedAt: LATE };
const HOLD = { ...word, talosVersion: A_SPEC.talosVersion, kubernetesVersion: A_SPEC.kubernetesVersion };

/** All members booted `days` ago, and their renewal was announced `noticeDays` ago. From a year on they are stale. */
function aged(replicas: number, days: number, noticeDays = days - 156): SnapshotBuilder {
  const given = living(replicas).with({ spec: specOf(), backup, hiddenNodes: true });
  const age = {
    bootId: 'boot',
    bootedAt: ago(days * DAY_MS),
    ...(noticeDays >= 0 && { oldSince: ago(noticeDays * DAY_MS) }),
    ...(days >= 365 && { hasStaleStatuses: true as const }),
  };
  for (const name of 'abc'.slice(0, replicas)) {
    given.marked(name, { history: { ...healthy, memberId: name, ...age } }).seen(name, { bootId: 'boot' });
  }
  return given;
}

const conditionOf = (given: SnapshotBuilder) =>
  planCluster(given.build()).conditions.find(({ type }) => type === 'ControlPlaneRenewed');
const alertsOf = (given: SnapshotBuilder): string[] =>
  planCluster(given.build())
    .neededActions.filter(({ cause }) => cause.startsWith('Renewal'))
    .map(({ actor, cause }) => `${actor} ${cause}`);

describe('three old members', () => {
  const DUE = ['RebootForRenewal b'];
  const rebooting = { kind: 'renewal', target: '1.13.9', bootId: 'boot', sentAt: LATE } as const;
  const staticPodSpecs = { 'kube-apiserver': 'spec', 'kube-scheduler': 'spec' };
  const pods = (hasScheduler: boolean) => ({
    staticPodSpecs,
    staticPods: { 'kube-apiserver': true, ...(hasScheduler && { 'kube-scheduler': true }) },
  });
  const renewedB = (hasScheduler: boolean, othersHaveIt = true): SnapshotBuilder =>
    aged(3, 171)
      .marked('b', { history: { ...healthy, memberId: 'b', bootedAt: ago(HOUR_MS / 2) } })
      .seen('b', pods(hasScheduler))
      .seen('a', pods(othersHaveIt))
      .seen('c', pods(othersHaveIt));

  test.each<[string, SnapshotBuilder, string[]]>([
    ['are left alone at 169 days', aged(3, 169), []],
    ['reboot at 171 days, a follower first', aged(3, 171), DUE],
    ['wait for the member that is rebooting', aged(3, 171).marked('b', { upgrade: rebooting }), []],
    ['wait while one is not ready', aged(3, 171).seen('c', { kubernetesReady: false }), []],
    ['are left alone on the day on which they are first seen', aged(3, 250, 0.9), []],
    ['wait for the window', aged(3, 171).with({ spec: CLOSED }), []],
    [
      "wait for the window despite a tenant's request",
      aged(3, 171).with({ spec: CLOSED, maintenance: REQUESTED }),
      [],
    ],
    [
      'reboot once the maintenance is started',
      aged(3, 160).with({ spec: CLOSED, maintenance: { ...SETTLED, startedAt: ago(HOUR_MS) } }),
      DUE,
    ],
    [
      "ignore yesterday's start",
      aged(3, 171).with({ spec: CLOSED, maintenance: { ...SETTLED, startedAt: ago(DAY_MS) } }),
      [],
    ],
    ['skip a locked one', aged(3, 171).marked('b', { locked: true }), ['RebootForRenewal c']],
    ['wait while the rollout is paused', aged(3, 171).with({ upgradeHold: { ...HOLD, kind: 'paused' } }), []],
    [
      'reboot although an upgrade was aborted',
      aged(3, 171).with({ upgradeHold: { ...HOLD, kind: 'aborted' } }),
      DUE,
    ],
    [
      'are upgraded instead, if Talos is due',
      aged(3, 171).with({ spec: specOf({ talosVersion: '1.13.10' }) }),
      ['UpgradeTalos b'],
    ],
    [
      'are drained first if they have Nodes',
      aged(3, 171).with({ managed: false, hiddenNodes: false }).seen('b', { nodeReady: true }),
      ['DrainNode b'],
    ],
    [
      'skip one without a boot loader',
      aged(3, 171).seen('b', { lacksBootLoader: true }),
      ['RebootForRenewal c'],
    ],
    ['wait while a renewed one lacks its scheduler', renewedB(false), []],
    ['go on once it has its scheduler', renewedB(true), ['RebootForRenewal c']],
    ['go on if none has a status of its scheduler', renewedB(false, false), ['RebootForRenewal c']],
    ['are left alone in a standby', aged(3, 171).with({ standby: true }), []],
  ])('%s', (_name, given, expected) => {
    expect(stepsOf(given)).toEqual(expected);
  });

  test('defer a drain that a budget blocks, and return the Node to service until the next attempt', () => {
    const drain = { startedAt: ago(HOUR_MS / 2), triedAt: LATE, left: ['web'], budgets: ['shop/web'] };
    const draining = (): SnapshotBuilder =>
      aged(3, 171).seen('b', { nodeReady: true }).marked('b', { drain });
    expect(stepsOf(draining())).toEqual(['DeferDrain b']);

    const blockedDrain = {
      machineId: 'b',
      kind: 'renewal',
      goal: 'boot',
      budgets: drain.budgets,
      since: LATE,
      at: LATE,
    } as const;
    const blocked = draining()
      .seen('a', { nodeReady: true })
      .seen('c', { nodeReady: true })
      .with({ maintenance: { ...SETTLED, blockedDrain } });
    expect(stepsOf(blocked)).toEqual(['UncordonNode b']);
    expect(conditionOf(blocked)?.reason).toBe('RenewalBlocked');
    expect(planCluster(blocked.build()).stuck).toMatchObject([{ cause: 'MaintenanceBlocked' }]);
  });
});

describe('an old only member', () => {
  const replacing = (state: 'running' | 'in-place', msAgo: number): SnapshotBuilder =>
    aged(1, 171).marked('a', {
      upgradeReplacement: { state, target: '1.13.9', at: ago(msAgo), isRenewal: true },
    });
  const failed = (msAgo: number): Partial<ClusterView> => ({
    failedChanges: {
      renewal: {
        at: ago(msAgo),
        generation: 1,
        symptom: 'NotStarted',
        cause: 'platform',
        message: 'it failed',
      },
    },
  });
  const aborted = {
    spec: specOf({ talosVersion: '1.13.10' }),
    upgradeHold: { ...HOLD, talosVersion: '1.13.10', kind: 'aborted' },
  } as const;

  test.each<[string, SnapshotBuilder, string[]]>([
    ['is replaced', aged(1, 171), ['BeginUpgradeReplacement a']],
    ['is backed up first', aged(1, 171).with({ backup: { failures: 0 } }), ['AskForBackup demo']],
    ['does not reboot without backups', aged(1, 171).with({ spec: A_SPEC, backup: undefined }), []],
    [
      'reboots if the backup is waived',
      aged(1, 171).with({ spec: A_SPEC, backup: undefined, unprotectedUpgrade: true }),
      ['RebootForRenewal a'],
    ],
    [
      'does not reboot without a boot loader',
      aged(1, 171).marked('a', { kept: word }).seen('a', { lacksBootLoader: true }),
      [],
    ],
    ['reboots if it is protected', aged(1, 171).marked('a', { kept: word }), ['RebootForRenewal a']],
    [
      'reboots if a new machine would bring an aborted release',
      aged(1, 171).with(aborted),
      ['RebootForRenewal a'],
    ],
    [
      'stops waiting for room after a while',
      replacing('running', ROOM_LIMIT_MS),
      ['EndUpgradeReplacement a'],
    ],
    ['then reboots', replacing('in-place', 1_000), ['RebootForRenewal a']],
    [
      'is replaced although its previous renewal found no room',
      replacing('in-place', 171 * DAY_MS),
      ['BeginUpgradeReplacement a'],
    ],
    [
      'neither reboots nor is replaced on the day of a failed successor',
      aged(1, 171).with(failed(HOUR_MS)),
      [],
    ],
    ['gets another successor a day later', aged(1, 171).with(failed(DAY_MS)), ['BeginUpgradeReplacement a']],
  ])('%s', (_name, given, expected) => {
    expect(stepsOf(given)).toEqual(expected);
  });
});

describe('a change of a control plane with stale pod statuses', () => {
  const changed = (noticeDays: number): SnapshotBuilder =>
    aged(3, 400, noticeDays).marked('a', { desiredConfigHash: 'new' });
  const upgraded = (requestedAt: Date): SnapshotBuilder =>
    aged(3, 400, 0.5).with({
      spec: specOf({ kubernetesVersion: '1.37.0' }),
      maintenance: { ...REQUESTED, requestedAt },
    });

  test.each<[string, SnapshotBuilder, string[]]>([
    [
      'follows the renewal, which a tenant starts with it',
      changed(0).with({ spec: CLOSED, maintenance: REQUESTED }),
      ['RebootForRenewal b'],
    ],
    ["reboots nothing during the notice, if it is the platform's", changed(0.9), []],
    [
      'reboots nothing during the notice for a request from before it',
      changed(0.5).with({ maintenance: { ...REQUESTED, requestedAt: ago(30 * DAY_MS) } }),
      [],
    ],
    [
      'reboots nothing outside the window for such a request',
      changed(2).with({ spec: CLOSED, maintenance: { ...REQUESTED, requestedAt: ago(30 * DAY_MS) } }),
      [],
    ],
    [
      'reboots nothing during the notice for a CA rotation from before it',
      changed(0.5).with({ caRotation: { ...word, at: ago(30 * DAY_MS), turnsLeft: 2 } }),
      [],
    ],
    [
      'reboots nothing during the notice for a Kubernetes upgrade from before it',
      upgraded(ago(30 * DAY_MS)),
      [],
    ],
    ['starts the renewal for a later Kubernetes upgrade', upgraded(LATE), ['RebootForRenewal b']],
    [
      'starts the renewal for a later CA rotation',
      changed(0.5).with({ caRotation: { ...word, turnsLeft: 2 } }),
      ['RebootForRenewal b'],
    ],
    [
      'starts the renewal after the notice',
      changed(1).with({ bootstrappedAt: later(900) }),
      ['RebootForRenewal b'],
    ],
    [
      'that has cured a member is verified after its renewal',
      aged(1, 400, 0)
        .with({ maintenance: REQUESTED })
        .marked('a', { configChange: A_CONFIG_CHANGE, kept: word })
        .seen('a', { staticPods: {}, podStatusesStale: true }),
      ['RebootForRenewal a'],
    ],
    ['goes to an unhealthy member at once', changed(0).seen('a', { ready: false }), ['ApplyConfig a']],
  ])('%s', (_name, given, expected) => {
    expect(stepsOf(given).filter((one) => !one.startsWith('PullImages'))).toEqual(expected);
  });

  test('is announced as a reason for an earlier renewal', () => {
    expect(conditionOf(aged(3, 400, 0))?.message).toContain('or sooner if a change needs it');
  });
});

describe('an operation that waives the backup', () => {
  test.each<[string, SnapshotBuilder, boolean]>([
    ["stays open for an only member's renewal", aged(1, 171), false],
    ['ends if that member cannot reboot', aged(1, 171).seen('a', { lacksBootLoader: true }), true],
    ['does not wait for the renewal of three members', aged(3, 171), true],
  ])('%s', (_name, given, expected) => {
    const snapshot = given.with({ spec: A_SPEC, backup: undefined, unprotectedUpgrade: true }).build();
    expect(isConverged(snapshot, planCluster(snapshot).conditions)).toBe(expected);
  });
});

describe('the date of a renewal', () => {
  const daysUntil = (given: SnapshotBuilder, ms: number): number => {
    const [renewal] = listRenewals(given.with({ bootstrappedAt: later(ms) }).build());
    return Math.round((Number(renewal?.dueAt) - LATE.getTime()) / DAY_MS);
  };

  test.each([
    ['a new machine', 0, -1, [170, 172, 174]],
    ['a machine that is first seen at 250 days', 250, 0, [1, 8, 15]],
    ['a machine that is first seen at 178 days', 178, 0, [1, 2, 2]],
  ])('of %s differs between clusters', (_name, days, noticeDays, expected) => {
    expect([0, 500, 999].map((ms) => daysUntil(aged(1, days, noticeDays), ms))).toEqual(expected);
  });

  test('is announced although a locked member is overdue', () => {
    const history = { ...healthy, memberId: 'a', bootedAt: ago(300 * DAY_MS), oldSince: ago(144 * DAY_MS) };
    expect(conditionOf(aged(3, 157).marked('a', { history, locked: true }))?.reason).toBe('RenewalPlanned');
  });

  test('is in the condition', () => {
    expect(conditionOf(aged(1, 0))).toMatchObject({
      status: 'True',
      message: expect.stringContaining('2026-06-20'),
    });
  });
});

describe('the alert of a late renewal', () => {
  test.each<[string, SnapshotBuilder, string[]]>([
    ['is not raised by a pause with more than a week left', aged(3, 175).with({ pause: word }), []],
    ['tells a tenant who has paused the cluster', aged(3, 176).with({ pause: word }), ['tenant RenewalHeld']],
    ['tells the operators during a freeze', aged(3, 176).with({ freeze: word }), ['platform RenewalHeld']],
    [
      'tells the owner of a locked machine',
      aged(3, 176).with({ managed: false }).marked('a', { locked: true }),
      ['tenant RenewalHeld'],
    ],
    ['lasts beyond the deadline', aged(3, 200).with({ pause: word }), ['tenant RenewalHeld']],
    [
      'tells the operators if nothing holds it',
      aged(1, 176).with({ backup: { failures: 3 } }),
      ['platform RenewalOverdue'],
    ],
    [
      'is not raised for a cluster that is being deleted',
      aged(3, 176).with({ pause: word, deleteRequestedAt: LATE }),
      [],
    ],
  ])('%s', (_name, given, expected) => {
    expect(alertsOf(given)).toEqual(expected);
  });
});
