/** Leaving workers that a disruption budget holds, or that have claimed local volumes. */
import { T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { BLOCKED, down, FORCED, pool, stepsOf, stored, stuckOf } from '../../../../test/support/a-pool';
import { ago, LATE, living } from '../../../../test/support/a-running-control-plane';
import { MINUTE_MS } from '../../shared/units';
import type { MachineSetView } from '../model/cluster-snapshot';
import { holdsData } from '../observe/supply/observe-data-disks';
import { planCluster } from '../plan-cluster';

const LIMITED = { drainLimitMs: 30_000 };
const DRAINED = { startedAt: T0, triedAt: LATE, left: [], endedAt: LATE };
const HALF_HOUR_DOWN = { healthyAt: T0, unhealthySince: ago(30 * MINUTE_MS) };

const claims = (holders: string[], ageMs = 0, failures = 0): Partial<MachineSetView> => ({
  turnover: { parallelism: 5, claims: { holders, triedAt: ago(ageMs).getTime(), failures } },
});
const ON_X = claims(['x']);
const STALE = claims([], 2 * MINUTE_MS);

/** A pool without data disks, from which x leaves. */
const leaving = (set: Partial<MachineSetView>, ...state: Parameters<typeof stored>): SnapshotBuilder =>
  pool(2, set, false).leaving('x', stored(...state));
const held = (set: Partial<MachineSetView>, terms: Parameters<typeof stored>[1] = {}): SnapshotBuilder =>
  leaving(set, 'Draining', terms).marked('x', { drain: BLOCKED });
/** Its Talos API still answers, so it could be reset. */
const withoutKubelet = (given: SnapshotBuilder): SnapshotBuilder =>
  given.seen('x', { nodeReady: false }).marked('x', { history: HALF_HOUR_DOWN });

describe('a budget that has refused evictions for half an hour', () => {
  test.each<[string, string, SnapshotBuilder]>([
    ['a scale-down', 'DrainNode x', held({})],
    ['a repair', 'DrainNode x', held({}, { reason: 'Repair' })],
    ['a scale-down with a drainTimeout', 'GiveUpDrain x', held(LIMITED)],
    ['a repair with a drainTimeout', 'GiveUpDrain x', held(LIMITED, { reason: 'Repair' })],
    ['a roll with a drainTimeout', 'DrainNode x', held(LIMITED, { reason: 'Roll' })],
    [
      'the scale-down of a claim with a drainTimeout',
      'DrainNode x',
      held({ ...LIMITED, ...ON_X }, { isHeld: true }),
    ],
    ['a scale-down with a drainTimeout and an old listing', 'ListClaims w', held({ ...LIMITED, ...STALE })],
    [
      'a scale-down with a drainTimeout whose listings keep failing',
      'DrainNode x',
      held({ ...LIMITED, ...claims([], 0, 20) }, { isHeld: true }),
    ],
    ['a forced scale-down', 'ResetMachine x', held(STALE).marked('x', FORCED)],
  ])('in %s leads to %s', (_, step, given) => {
    expect(stepsOf(given)).toEqual([step]);
  });

  test('is named to the tenant with the remedy, and not to operators', () => {
    const [stuck] = planCluster(held({}).build()).stuck;
    expect(stuck).toMatchObject({
      name: 'x',
      waitsFor: 'DisruptionBudget',
      forceable: true,
      message: 'its removal waits, because of PodDisruptionBudget s/guard',
      operatorMessage: "a PodDisruptionBudget holds the worker's removal",
      action: expect.stringMatching(/^Let the budget allow an eviction.*force-delete demo x/s),
    });
  });

  test("does not hold the cluster's deletion, which keeps no disk", () => {
    const given = withoutKubelet(held(ON_X)).with({ deleteRequestedAt: T0 });
    expect(stepsOf(given)).toContain('ResetMachine x');
  });
});

describe('a worker with a claimed local volume', () => {
  test.each<[string, SnapshotBuilder]>([
    ['its drain begins', leaving(STALE, 'Waiting')],
    ['it is wiped without a drain', down(leaving(STALE, 'Waiting'), 'x')],
    [
      'it is repaired after a reboot for which it was drained',
      down(leaving(STALE, 'Waiting', { reason: 'Repair' }), 'x').marked('x', { drain: DRAINED }),
    ],
    ['two drains begin', pool(1, STALE, false).leaving('x').leaving('y')],
  ])('is looked for once before %s', (_, given) => {
    expect(stepsOf(given)).toEqual(['ListClaims w']);
  });

  test('leaves after another one, but beside a worker without data', () => {
    const given = pool(0, claims(['x', 'y']), false)
      .leaving('x')
      .leaving('y')
      .leaving('z');
    expect(stepsOf(given)).toEqual(['DrainNode x', 'DrainNode z']);
  });

  test('is stranded if it goes down while a budget holds it', () => {
    expect(planCluster(down(held(ON_X, { isHeld: true }), 'x').build()).steps).toMatchObject([
      { type: 'RecordDeparture', transition: { to: { state: 'Stranded' } } },
    ]);
  });

  const repaired = (set: Partial<MachineSetView>): SnapshotBuilder =>
    leaving(set, 'Waiting', { reason: 'Repair' });
  const drained = (reason: 'Repair' | 'ScaleDown'): SnapshotBuilder =>
    leaving(ON_X, 'Draining', { reason }).marked('x', { drain: DRAINED });

  test.each<[string, string, true | undefined, SnapshotBuilder]>([
    ['is repaired while it is unreachable', 'OpenGate', true, down(repaired(ON_X), 'x')],
    ['is repaired while it could be reset', 'OpenGate', true, withoutKubelet(repaired(ON_X))],
    ['was drained for a repair', 'OpenGate', true, drained('Repair')],
    ['was being handed over before a crash', 'OpenGate', true, withoutKubelet(leaving(ON_X, 'Wiping'))],
    ['was drained for a scale-down', 'ResetMachine', undefined, drained('ScaleDown')],
    ['is forced', 'ResetMachine', undefined, withoutKubelet(repaired(ON_X)).marked('x', FORCED)],
    ['has lost its claim', 'ResetMachine', undefined, withoutKubelet(repaired(claims([])))],
  ])('that %s ends with %s, and keeps its disks: %s', (_, type, keeps, given) => {
    const ends = planCluster(given.build()).steps.map((one) => [
      one.type,
      'transition' in one && one.transition?.keepsDataDisk,
    ]);
    expect(ends).toEqual([[type, keeps]]);
  });

  test('is not reset if its claim is deleted before its provider has stopped it, unless a person forces that', () => {
    const [gate] = planCluster(drained('Repair').build()).steps;
    expect(gate).toMatchObject({ type: 'OpenGate', reason: 'DisksKept' });
    const given = leaving(claims([]), 'Wiping', { reason: 'Repair' })
      .marked('x', { drain: DRAINED })
      .requested('x', { gateOpenedAt: LATE, keepsLocalVolumes: true });
    expect(stepsOf(given)).toEqual([]);
    expect(stepsOf(given.marked('x', FORCED))).toEqual(['ResetMachine x']);
  });

  test.each([
    [[{ name: 'pv', node: 'x', claim: 'shop/orders' }], true],
    [[{ name: 'pv', node: 'x' }], false],
    [undefined, true],
  ])('is recognized by a fresh listing of %j: %s', (volumes, expected) => {
    const snapshot = pool(3, {}, false).build();
    const machine = snapshot.machines.find(({ id }) => id === 'x')!;
    expect(holdsData(snapshot, machine, { hostname: 'x', hasDataDisk: false, volumes })).toBe(expected);
  });
});

describe('a worker that its pool no longer lists by ID', () => {
  const unlisted = (set: Partial<MachineSetView>, names = ['x']): SnapshotBuilder => {
    const given = living(1).with({ availableSince: T0 });
    given.set({ id: 'w', name: 'w', role: 'worker', sourceKind: 'machines', replicas: 0, ...set });
    for (const name of names) {
      given.bare(name, 'ready', { setId: 'w', history: { healthyAt: T0 } }).seen(name, { nodeReady: true });
    }
    return given;
  };

  test.each([
    ['still refuses', BLOCKED],
    ['was overridden for a reboot', { ...BLOCKED, endedAt: ago(1_000) }],
  ])('waits for a budget that %s', (_, drain) => {
    const given = unlisted({}).marked('x', { drain });
    expect([stepsOf(given), stuckOf(given)]).toEqual([['DrainNode x'], ['x DisruptionBudget true']]);
  });

  test('is stranded with its claim if it goes down while a budget holds it, until a person forces it', () => {
    const given = withoutKubelet(unlisted(ON_X).marked('x', { drain: BLOCKED }));
    expect([stepsOf(given), stuckOf(given)]).toEqual([[], ['x DataDisk true']]);
    expect(stepsOf(given.marked('x', FORCED))).toEqual(['ResetMachine x']);
  });

  test('leaves after another one with a claim', () => {
    expect(stepsOf(unlisted(claims(['x', 'y']), ['x', 'y', 'z']))).toEqual(['DrainNode x', 'DrainNode z']);
  });
});

describe('beside a repaired worker that a budget holds, with a quota of 3 and an allowance of 1', () => {
  const flapping = (given: SnapshotBuilder): SnapshotBuilder =>
    given.seen('y', { ready: false, stage: 'booting' }).marked('y', { history: HALF_HOUR_DOWN });

  test.each<[string, number, boolean, (given: SnapshotBuilder) => SnapshotBuilder]>([
    ['still runs pods', 3, true, flapping],
    ['still runs pods', 4, false, flapping],
    ['is down', 4, true, (given) => down(given, 'y')],
    ['is down', 5, false, (given) => down(given, 'y')],
  ])('a worker that %s, when the tenant has %i, may be replaced: %s', (_, count, mayBeReplaced, fail) => {
    const given = fail(held({}, { reason: 'Repair' }).remediated({ hostname: 'x', setId: 'w', endedAt: T0 }));
    const { explain } = planCluster({ ...given.build(), quotas: [{ limit: 3, held: count, repaired: 1 }] });
    expect(explain.refused.some(({ reason }) => reason === 'MachineBeingDeleted')).toBe(!mayBeReplaced);
  });

  test.each([
    [1, ['MachineBeingDeleted']],
    [0, []],
  ])(
    'with %i of them in other clusters and the allowance used up, the refusals are %j',
    (repaired, reasons) => {
      const quotas = [{ limit: 3, held: 4, repaired }];
      const { explain } = planCluster({ ...flapping(pool(3, {}, false)).build(), quotas });
      expect(explain.refused.map(({ reason }) => reason)).toEqual(reasons);
    },
  );
});
