/** What the platform's own upgrades and reboots may disrupt: only in the window, and only within disruption budgets. */
import { A_SPEC, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { stored } from '../../../../test/support/a-pool';
import { ago, LATE, living, stepsOf, word } from '../../../../test/support/a-running-control-plane';
import type { ClusterSpec } from '../../clusters/cluster-spec';
import { WEEKDAYS } from '../../clusters/maintenance-window';
import { compareWithRecords } from '../backups/platform-recovery';
import type { ClusterView } from '../model/cluster-snapshot';
import type { MaintenanceView } from '../model/cluster-view';
import { planCluster } from '../plan-cluster';
import { isSettled } from '../status/condition-queries';
import type { BlockedDrain } from '../model/stored/rollout';
import type { NodeDrain } from '../model/stored/machine-removal';
import { previewRotation } from '../../preview/describe-rotation';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
/** The snapshots are taken at 01:00 UTC. */
const windowAt = (start: string): Partial<ClusterSpec> => ({
  maintenanceWindow: { days: WEEKDAYS, start, timeZone: 'UTC', durationSeconds: 3600, excludedDates: [] },
});
const OPEN = windowAt('00:30');
const CLOSED = windowAt('03:00');
const OLD = { talosVersion: '1.13.8' };
const PLATFORMS: MaintenanceView = {
  requested: 0,
  settled: 0,
  upgradedAt: ago(30 * MINUTE),
  platformVersions: ['talosVersion', 'kubernetesVersion'],
};
const ASKED = { requested: 1, requestedAt: ago(1000) };

const cluster = (
  spec: Partial<ClusterSpec>,
  maintenance: Partial<MaintenanceView> = {},
  more: Partial<ClusterView> = {},
): SnapshotBuilder =>
  living(3).with({ spec: { ...A_SPEC, ...spec }, maintenance: { ...PLATFORMS, ...maintenance }, ...more });

const withWorker = (given: SnapshotBuilder, drainLimitMs?: number): SnapshotBuilder =>
  given
    .set({
      id: 'w',
      name: 'w',
      role: 'worker',
      sourceKind: 'class',
      replicas: 1,
      ...(drainLimitMs && { drainLimitMs }),
    })
    .machine('w', 'ready', { setId: 'w' })
    .seen('w', { nodeReady: true });
const behind = (given: SnapshotBuilder, drainLimitMs?: number): SnapshotBuilder =>
  withWorker(given, drainLimitMs)
    .seen('w', { nodeReady: true, ...OLD })
    .marked('w', { configHash: 'old' });

const reasonOf = (given: SnapshotBuilder, type: string): string | undefined =>
  planCluster(given.build()).conditions.find((c) => c.type === type)?.reason;

describe('outside the window', () => {
  test("a restored machine that has its config does not begin the platform's waiting upgrade", () => {
    const given = cluster(CLOSED).seen('b', OLD);
    expect([stepsOf(given), reasonOf(given, 'TalosUpToDate')]).toEqual([[], 'OutsideWindow']);
  });

  test("a machine that joins with an older Talos after the platform's upgrade has ended is upgraded", () => {
    expect(
      stepsOf(
        cluster(CLOSED, { reachedTalos: A_SPEC.talosVersion })
          .seen('b', OLD)
          .marked('b', { configTalos: A_SPEC.talosVersion }),
      ),
    ).toEqual(['UpgradeTalos b']);
  });

  test("a healthy worker does not get the platform's waiting config during a restore", () => {
    const restore = { ...word, backupId: 'b', clusterId: 'c', takenAt: T0, begunAt: LATE, formerNodes: [] };
    const snapshot = withWorker(cluster(CLOSED, {}, { restore }))
      .marked('w', { configHash: 'old' })
      .build();
    const wiped = { ...snapshot.cluster, bootstrappedAt: undefined };
    expect(planCluster({ ...snapshot, cluster: wiped }).steps.filter(({ target }) => target === 'w')).toEqual(
      [],
    );
  });

  test.each([
    ['before', 40, []],
    ['after', 20, ['DrainNode w']],
  ])(
    "an unfinished change from %s the platform's upgrade began, %d minutes ago, leads to %j",
    (_, minutes, steps) => {
      expect(stepsOf(behind(cluster(CLOSED, { requested: 1, requestedAt: ago(minutes * MINUTE) })))).toEqual(
        steps,
      );
    },
  );

  test('a CA rotation reaches a machine whose upgrade waits, and does not begin the upgrade', () => {
    const given = behind(cluster(CLOSED, {}, { caRotation: { ...word, turnsLeft: 2 } }));
    expect([stepsOf(given), reasonOf(given, 'TalosUpToDate')]).toEqual([['ApplyConfig w'], 'OutsideWindow']);
  });
});

const drainedFor = (minutes: number, budgets = ['shop/db']): object => ({
  drain: { startedAt: ago(minutes * MINUTE), triedAt: ago(MINUTE), left: ['shop/db-0'], budgets },
});
const blocked = (more: Partial<BlockedDrain> = {}): { blockedDrain: BlockedDrain } => ({
  blockedDrain: {
    machineId: 'w',
    kind: 'upgrade',
    goal: A_SPEC.talosVersion,
    budgets: ['shop/db'],
    since: ago(10 * MINUTE),
    at: ago(10 * MINUTE),
    ...more,
  },
});
const NEEDS_REBOOT = {
  desiredConfigHash: 'new',
  configRejection: { hash: 'new', message: '', at: ago(1000), needsReboot: true },
} as const;

/** The platform's reboot was blocked, and then the tenant changed the machine's config. */
const CHANGED_SINCE = { ...blocked({ kind: 'config', goal: 'platform' }), ...ASKED };

/** The tenant changed a config before the platform had tried its own reboot. */
const CARRIED = { ...ASKED, carried: { hasTenantChange: true } };

describe('a drain that a disruption budget has blocked for 5 minutes', () => {
  const upgrading = (maintenance: Partial<MaintenanceView> = {}): SnapshotBuilder =>
    behind(cluster({}, maintenance)).marked('w', drainedFor(5));
  const rebooting = (
    maintenance: Partial<MaintenanceView> = {},
    more: Partial<ClusterView> = {},
    limitMs?: number,
  ): SnapshotBuilder =>
    withWorker(cluster({}, maintenance, more), limitMs).marked('w', { ...NEEDS_REBOOT, ...drainedFor(5) });
  const tried = (drain: Partial<NodeDrain>): SnapshotBuilder =>
    rebooting(ASKED).marked('w', {
      drain: { startedAt: ago(30 * MINUTE), triedAt: ago(MINUTE), left: ['shop/db-0'], ...drain },
    });
  const leaving = (minutes: number, limitMs?: number): SnapshotBuilder =>
    withWorker(cluster({}), limitMs)
      .marked('w', drainedFor(minutes + 1))
      .machine('successor', 'ready', { setId: 'w' })
      .leaving('w', { neverClaimed: false, ...stored('Draining', { reason: 'Repair' }) });

  test.each<[string, SnapshotBuilder, string]>([
    ["the platform's upgrade", upgrading(), 'DeferDrain'],
    ["the platform's upgrade, during a tenant's change", upgrading(ASKED), 'DeferDrain'],
    ["the platform's config", rebooting(), 'DeferDrain'],
    [
      "the platform's config, which was started early",
      rebooting({ ...ASKED, startedAt: ago(1000) }),
      'DeferDrain',
    ],
    [
      "the platform's upgrade, after an override of an earlier block",
      upgrading({ ...blocked({ goal: '1.13.8' }), budgetsOverriddenAt: ago(1000) }),
      'DeferDrain',
    ],
    [
      "the platform's upgrade, after an override",
      upgrading({ ...blocked(), startedAt: ago(6 * MINUTE), budgetsOverriddenAt: ago(6 * MINUTE) }),
      'GiveUpDrain',
    ],
    [
      "the platform's upgrade, if only slow pods are left",
      upgrading().marked('w', drainedFor(5, [])),
      'GiveUpDrain',
    ],
    ["the tenant's upgrade", upgrading({ ...ASKED, platformVersions: [] }), 'DrainNode'],
    ["the tenant's config", rebooting(ASKED), 'DrainNode'],
    ["the tenant's config, in a pool with a drainTimeout", rebooting(ASKED, {}, MINUTE), 'GiveUpDrain'],
    ["the platform's config, in a pool with a drainTimeout", rebooting({}, {}, MINUTE), 'DeferDrain'],
    ["the tenant's config, before a CA rotation", rebooting(ASKED, { caRotation: word }), 'GiveUpDrain'],
    [
      "the tenant's config, on an unhealthy worker",
      rebooting(ASKED)
        .seen('w', { ready: false })
        .marked('w', { history: { healthyAt: T0, unhealthySince: ago(HOUR) } }),
      'GiveUpDrain',
    ],
    [
      "the tenant's config, if the budget has just let go",
      tried({ blockedAt: ago(2 * MINUTE) }),
      'DrainNode',
    ],
    [
      "the tenant's config, if other work has interrupted the drain",
      tried({ triedAt: ago(29 * MINUTE) }),
      'DrainNode',
    ],
    ["the tenant's config, if the attempts fail", tried({ failure: 'denied' }), 'DrainNode'],
    ["the tenant's config, if only slow pods are left", tried({}), 'GiveUpDrain'],
    ["the platform's config that a tenant's change started", rebooting(CARRIED), 'DeferDrain'],
    [
      'that change, on a machine for which the platform has none',
      rebooting(CARRIED).marked('w', { goodConfigHash: 'hash' }),
      'DrainNode',
    ],
    ["the platform's blocked reboot, after a tenant's change", rebooting(CHANGED_SINCE), 'DeferDrain'],
    [
      "the platform's blocked reboot, after an override and a tenant's change",
      rebooting({ ...CHANGED_SINCE, budgetsOverriddenAt: ago(6 * MINUTE) }),
      'DrainNode',
    ],
    [
      "the tenant's config, while another set is blocked",
      rebooting({ ...blocked({ kind: 'config', machineId: 'a' }), ...ASKED }),
      'DrainNode',
    ],
    ["the platform's config, before a CA rotation", rebooting({}, { caRotation: word }), 'DeferDrain'],
    ['a phase of a CA rotation', rebooting({}, { caRotation: { ...word, turnsLeft: 2 } }), 'GiveUpDrain'],
    ['a removal', leaving(5), 'DrainNode'],
    ['a removal from a pool that allows 20 minutes', leaving(5, 20 * MINUTE), 'DrainNode'],
    ['a removal from a pool that allows 2 minutes', leaving(2, 2 * MINUTE), 'GiveUpDrain'],
  ])('for %s leads to the expected step', (_, given, step) => {
    expect(stepsOf(given).filter((one) => /Drain|Upgrade|Reboot/.test(one))).toEqual([`${step} w`]);
  });

  test.each([
    ['config', rebooting(ASKED)],
    ['upgrade', upgrading({ ...ASKED, platformVersions: [] })],
  ])("for the tenant's %s is stuck, and only the tenant sees the budget's name", (_, given) => {
    expect(planCluster(given.build()).stuck).toMatchObject([
      {
        name: 'w',
        waitsFor: 'DisruptionBudget',
        message: 'its reboot waits, because of PodDisruptionBudget shop/db',
        operatorMessage: expect.not.stringContaining('shop/db'),
        forceable: false,
      },
    ]);
  });

  test("for the tenant's config is named in the preview of a CA rotation, unlike the platform's", () => {
    const topicsOf = (given: SnapshotBuilder): unknown[] =>
      previewRotation(given.build(), {}).filter(({ topic }) => topic === 'Pending reboots');
    expect(topicsOf(rebooting(ASKED))).toMatchObject([
      { what: expect.stringMatching(/reboot w\..*against a disruption budget/) },
    ]);
    expect(topicsOf(rebooting())).toEqual([]);
  });

  test.each<[string, Partial<MaintenanceView>, boolean]>([
    ["the platform's config alone", {}, false],
    ['a newer config of the platform', blocked({ kind: 'config', goal: 'platform' }), false],
    ["a tenant's change since the block", CHANGED_SINCE, true],
    ["a tenant's change before the first attempt", CARRIED, true],
    ['a start of maintenance', { ...ASKED, startedAt: ago(1000) }, false],
    ["a start during a tenant's change", { ...ASKED, hasTenantChange: true, startedAt: ago(1000) }, true],
    [
      "a tenant's change that the platform's upgrade followed",
      { ...ASKED, hasTenantChange: true, requestedAt: ago(HOUR), upgradedAt: ago(1000) },
      true,
    ],
    [
      'a later attempt with that change',
      blocked({ kind: 'config', goal: 'new', at: ago(25 * HOUR), holdsTenantChange: true }),
      true,
    ],
  ])("for %s records whether a tenant's change waits too", (_, maintenance, expected) => {
    const { steps } = planCluster(rebooting(maintenance).build());
    expect(steps.map((one) => [one.type, 'holdsTenantChange' in one])).toEqual([['DeferDrain', expected]]);
  });
});

describe('after a drain was deferred', () => {
  test.each([
    ['upgrade', 'TalosUpToDate', behind(cluster({}, blocked()))],
    [
      'reboot',
      'ConfigUpToDate',
      withWorker(cluster({}, blocked({ kind: 'config', goal: 'new' }))).marked('w', NEEDS_REBOOT),
    ],
  ])('for an %s, the Node is uncordoned, and %s and stuck name the budget', (_, type, given) => {
    const { state, conditions, stuck } = planCluster(given.marked('w', drainedFor(5)).build());
    const message = expect.stringContaining('PodDisruptionBudget shop/db');
    expect([stepsOf(given), state, isSettled(conditions)]).toEqual([['UncordonNode w'], 'Ready', true]);
    expect(conditions.find((c) => c.type === type)).toMatchObject({ reason: 'DisruptionBudget', message });
    expect(stuck).toMatchObject([{ name: 'w', waitsFor: 'DisruptionBudget', message }]);
  });

  test.each<[string, Partial<ClusterSpec>, Partial<MaintenanceView>, string[]]>([
    ['23 hours later without a window', {}, blocked({ at: ago(23 * HOUR) }), []],
    ['24 hours later without a window', {}, blocked({ at: ago(24 * HOUR) }), ['DrainNode w']],
    ['in the same window', OPEN, blocked(), []],
    ['in the next window', OPEN, blocked({ at: ago(24 * HOUR - 10 * MINUTE) }), ['DrainNode w']],
    [
      'when maintenance is started',
      CLOSED,
      { ...blocked(), ...ASKED, startedAt: ago(1000) },
      ['DrainNode w'],
    ],
  ])('the upgrade %s has the expected steps', (_, spec, maintenance, steps) => {
    expect(stepsOf(behind(cluster(spec, maintenance)))).toEqual(steps);
  });

  test.each<[string, SnapshotBuilder, string]>([
    ['config change', behind(cluster({}, { ...blocked(), ...ASKED })), 'ApplyConfig w'],
    [
      'CA rotation',
      behind(cluster({}, blocked(), { caRotation: { ...word, turnsLeft: 2 } })),
      'ApplyConfig w',
    ],
    ['reboot', behind(cluster({}, { ...blocked(), ...ASKED })).marked('w', NEEDS_REBOOT), 'DrainNode w'],
    [
      'Kubernetes upgrade',
      behind(cluster({ kubernetesVersion: '1.36.4' }, { ...blocked(), ...ASKED })),
      'PullImages a',
    ],
    ['Talos upgrade', behind(cluster({}, { ...blocked(), ...ASKED, platformVersions: [] })), 'DrainNode w'],
  ])("the tenant's %s goes on", (_, given, step) => {
    expect(stepsOf(given)).toContain(step);
  });

  test.each<[string, object, boolean]>([
    ['has its config', {}, true],
    ['waits for its reboot', NEEDS_REBOOT, false],
    ['is locked before that reboot', { ...NEEDS_REBOOT, locked: true }, false],
    ['is locked with another config pending', { desiredConfigHash: 'other', locked: true }, true],
  ])('the block of a reboot whose machine %s is ended or kept', (_, machine, ends) => {
    const given = withWorker(cluster({}, blocked({ kind: 'config', goal: 'new' }))).marked('w', machine);
    expect(planCluster(given.build()).steps.map(({ type }) => type)).toEqual(ends ? ['EndBlockedDrain'] : []);
  });

  test("the platform's Kubernetes upgrade waits with it, and leaves the cluster Ready", () => {
    const given = behind(cluster({ kubernetesVersion: '1.36.4' }, blocked()));
    const { state, conditions } = planCluster(given.build());
    expect([stepsOf(given), state, isSettled(conditions)]).toEqual([[], 'Ready', true]);
  });

  test.each<[string, SnapshotBuilder]>([
    ['is upgraded', withWorker(cluster({}, blocked()))],
    ['is locked', behind(cluster({}, blocked())).marked('w', { locked: true })],
    ['is in a cluster that is being deleted', behind(cluster({}, blocked(), { deleteRequestedAt: LATE }))],
  ])('a machine that %s is not stuck', (_, given) => {
    expect(planCluster(given.build()).stuck).toEqual([]);
  });
});

describe('after a platform restore', () => {
  const recovery = { at: T0, backupAt: T0 };
  const patch = { kubernetesVersion: '1.36.4' };
  const running = (version: string): object => ({ kubernetesVersions: { apiServer: version } });

  test.each<[string, SnapshotBuilder, number]>([
    ['a Talos patch that waits for the window', behind(cluster(CLOSED)), 0],
    ['a Talos patch that waits for a budget', behind(cluster({}, blocked())), 0],
    [
      'a Kubernetes patch that waits for the window',
      cluster({ ...CLOSED, ...patch }).seen('a', running('1.36.3')),
      0,
    ],
    [
      'a component that was patched after the last record',
      cluster({ ...CLOSED, kubernetesVersion: '1.36.5' }).seen('a', running('1.36.4')),
      1,
    ],
    ['a newer Talos than the waiting patch', cluster(CLOSED).seen('a', { talosVersion: '1.14.0' }), 1],
    ["an older Talos than the tenant's template", behind(cluster(CLOSED, { platformVersions: [] })), 1],
  ])('%s makes the expected number of differences', (_, given, count) => {
    expect(compareWithRecords(given.build(), recovery)).toHaveLength(count);
  });
});
