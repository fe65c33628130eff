import { A_SPEC, aCluster, later, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { formatTime } from '../../shared/format-time';
import { planCluster } from '../plan-cluster';
import type { UpgradeHold } from '../model/stored/rollout';
import type { SentUpgrade } from '../model/stored/machine-upgrade';

const OLD = '1.12.11';
const { talosVersion, kubernetesVersion } = A_SPEC;
const hold = (over: Partial<UpgradeHold> = {}): { upgradeHold: UpgradeHold } => ({
  upgradeHold: {
    kind: 'paused',
    by: 'token:ann',
    at: T0,
    reason: 'sale',
    talosVersion,
    kubernetesVersion,
    ...over,
  },
});
const aborted = (over: Partial<UpgradeHold> = {}): { upgradeHold: UpgradeHold } =>
  hold({ kind: 'aborted', ...over });
const inFlight: SentUpgrade = { kind: 'upgrade', target: talosVersion, sentAt: T0, bootId: 'before' };
const needsReboot = { hash: 'new', message: '', at: T0, needsReboot: true } as const;

const three = (): SnapshotBuilder =>
  aCluster(3)
    .with({ bootstrappedAt: T0, wasReady: true })
    .machine('a', 'ready')
    .machine('b', 'ready')
    .machine('c', 'ready');
const behind = (): SnapshotBuilder =>
  three().seen('b', { talosVersion: OLD }).seen('c', { talosVersion: OLD });
const changed = (): SnapshotBuilder =>
  aCluster(3)
    .with({ bootstrappedAt: T0, wasReady: true })
    .machine('a', 'ready')
    .machine('b', 'ready', { desiredConfigHash: 'new', configRejection: needsReboot })
    .machine('c', 'ready');

const stepsOf = (given: SnapshotBuilder): string[] =>
  planCluster(given.build()).steps.map(({ type, target }) => `${type} ${target}`);
const conditionOf = (given: SnapshotBuilder, type: string): string => {
  const found = planCluster(given.build()).conditions.find((c) => c.type === type);
  return `${found?.status} ${found?.reason}`;
};

describe('paused and aborted upgrades', () => {
  test.each<{ name: string; given: SnapshotBuilder; steps: string[] }>([
    { name: 'an upgrade runs without a pause or abort', given: behind(), steps: ['UpgradeTalos b'] },
    { name: 'a pause stops the upgrade', given: behind().with(hold()), steps: [] },
    {
      name: 'a pause applies to any target version',
      given: behind().with(hold({ talosVersion: '1.13.1' })),
      steps: [],
    },
    { name: 'an abort stops the upgrade', given: behind().with(aborted()), steps: [] },
    {
      name: 'an abort ends when the Talos version changes',
      given: behind().with(aborted({ talosVersion: '1.13.1' })),
      steps: ['UpgradeTalos b'],
    },
    {
      name: 'another Kubernetes version does not end the abort of a Talos upgrade',
      given: behind().with(aborted({ kubernetesVersion: '1.35.0' })),
      steps: [],
    },
    {
      name: 'the machine being upgraded is still tracked',
      given: aCluster(3)
        .with({ bootstrappedAt: T0, wasReady: true, ...hold() })
        .machine('a', 'ready')
        .machine('b', 'ready', { upgrade: inFlight })
        .machine('c', 'ready')
        .seen('c', { talosVersion: OLD }),
      steps: ['EndUpgrade b'],
    },
    { name: 'a reboot runs without a pause', given: changed(), steps: ['RebootIntoConfig b'] },
    { name: 'a pause also stops reboots', given: changed().with(hold()), steps: [] },
    {
      name: 'other work continues',
      given: behind()
        .with(hold())
        .set({ id: 'w', name: 'w', role: 'worker', replicas: 1, sourceKind: 'class' }),
      steps: ['CreateRequests w'],
    },
  ])('$name', ({ given, steps }) => {
    expect(stepsOf(given)).toEqual(steps);
  });

  test.each([
    { name: 'paused', given: behind().with(hold()), type: 'TalosUpToDate', is: 'False Paused' },
    { name: 'aborted', given: behind().with(aborted()), type: 'TalosUpToDate', is: 'False Aborted' },
    {
      name: 'an abort with no pending upgrade',
      given: three().with(aborted()),
      type: 'TalosUpToDate',
      is: 'True AllAtVersion',
    },
    { name: 'a paused reboot', given: changed().with(hold()), type: 'ConfigUpToDate', is: 'False Paused' },
  ])('$name is $is', ({ given, type, is }) => {
    expect(conditionOf(given, type)).toBe(is);
  });

  test('a pause is explained with its author, time and reason', () => {
    const { explain } = planCluster(behind().with(hold()).build());
    expect(explain.refused).toContainEqual({
      action: 'UpgradeTalos',
      target: 'b',
      reason: 'UpgradePaused',
      arithmetic: { by: 'token:ann', at: T0.toISOString(), why: 'sale' },
    });
    expect(explain.waiting).toContainEqual(
      expect.objectContaining({
        on: 'b',
        cause: 'UpgradesHeld',
        message: `upgrades are paused by token:ann at ${formatTime(T0)}: sale`,
      }),
    );
  });

  test('paused work reports no other blocker', () => {
    const given = aCluster(3)
      .with({ bootstrappedAt: T0, wasReady: true, ...aborted() })
      .machine('a', 'ready')
      .machine('b', 'ready')
      .seen('b', { talosVersion: OLD });
    const { waiting } = planCluster(given.build()).explain;
    expect(waiting.filter(({ on }) => on === 'b').map(({ message }) => message)).toEqual([
      `upgrades are aborted by token:ann at ${formatTime(T0)}: sale`,
    ]);
  });

  test.each([
    { name: 'was aborted', given: behind().with(aborted()), complete: true },
    { name: 'is paused', given: behind().with(hold()), complete: true },
    { name: 'is running', given: behind(), complete: false },
  ])('if the upgrade $name, the plan is complete: $complete', ({ given, complete }) => {
    expect(planCluster(given.build()).complete).toBe(complete);
  });

  test('a pause with only a locked worker outdated reports Locked, not Paused', () => {
    const given = three()
      .with(hold())
      .set({ id: 'w', name: 'w', role: 'worker', replicas: 1 })
      .machine('w1', 'ready', { setId: 'w', locked: true })
      .seen('w1', { talosVersion: OLD });
    expect(conditionOf(given, 'TalosUpToDate')).toBe('False Locked');
    expect(planCluster(given.build()).complete).toBe(true);
  });
});

describe('a paused cluster', () => {
  const pause = { pause: { by: 'token:ann', at: T0, reason: 'audit' } };
  test.each<{ name: string; given: SnapshotBuilder }>([
    { name: 'is not built', given: aCluster(3).with({ hasSecrets: false }) },
    { name: 'is not upgraded', given: behind() },
    { name: 'loses no machine', given: three().machine('d', 'gone') },
    { name: 'is not deleted', given: three().with({ deleteRequestedAt: T0 }) },
    {
      name: 'keeps its record even when no machines are left',
      given: aCluster(3).with({ deleteRequestedAt: T0, hasSecrets: false }),
    },
    {
      name: 'records no upgrade outcome',
      given: aCluster(1)
        .with({ bootstrappedAt: T0, wasReady: true })
        .at(later(60 * 60_000))
        .machine('a', 'down', { upgrade: inFlight }),
    },
  ])('$name', ({ given }) => {
    expect(stepsOf(given)).not.toEqual([]);
    const plan = planCluster(given.with(pause).build());
    expect(plan.steps).toEqual([]);
    expect(plan.explain.next).toEqual([]);
    expect(plan.explain.refused).toContainEqual(
      expect.objectContaining({ reason: 'Paused', arithmetic: expect.objectContaining({ by: 'token:ann' }) }),
    );
    expect(plan.conditions).toContainEqual({
      type: 'Paused',
      status: 'True',
      reason: 'PausedOnRequest',
      message: `paused by token:ann at ${formatTime(T0)}: audit`,
    });
    expect(plan.requeueAfterMs).toBeGreaterThan(0);
  });

  test('still gets status updates', () => {
    expect(conditionOf(three().with(pause), 'Ready')).toBe('True ControlPlaneReady');
  });
});

describe('during a change freeze', () => {
  const freeze = { freeze: { by: 'token:ann', at: T0, reason: 'the storage is moved' } };
  test('starts no upgrade, and shows the reason but not the operator', () => {
    const { steps, explain } = planCluster(behind().with(freeze).build());
    expect(steps).toEqual([]);
    expect(explain.summary).toContain('the storage is moved');
    expect(explain.refused).toContainEqual(
      expect.objectContaining({ action: 'UpgradeTalos', target: 'b', reason: 'PlatformFrozen' }),
    );
    expect(JSON.stringify(explain)).not.toContain('ann');
  });

  test('an idle cluster is planned as usual', () => {
    expect(planCluster(three().with(freeze).build())).toEqual(planCluster(three().build()));
  });
});
