import type { SnapshotBuilder } from '../../../../test/support/a-cluster';
import {
  BLOCKED,
  CHECKED,
  down,
  FORCED,
  pool,
  stepsOf,
  stored,
  stuckOf,
} from '../../../../test/support/a-pool';
import { ago, LATE } from '../../../../test/support/a-running-control-plane';
import { listNodeGroups } from '../autoscaling/node-groups';
import { planCluster } from '../plan-cluster';
import type { HealthCheckResult } from '../model/stored/rollout';

/** Stores a result for the round that the plan would start. */
function withResult(
  given: SnapshotBuilder,
  state: HealthCheckResult['state'],
  round?: string,
): SnapshotBuilder {
  const run = planCluster(given.build()).steps.find((step) => step.type === 'RunHealthChecks');
  const at = ago(1_000).getTime();
  const results = [{ name: 'replicas', state, message: '', startedAt: at, checkedAt: at }];
  return given.with({ healthChecks: { round: round ?? run?.round ?? '', results } });
}

describe('a pool that shrinks', () => {
  const turnover = { parallelism: 5 };

  it('removes as many machines at once as its strategy allows, but one if they have data disks', () => {
    expect(stepsOf(pool(1, { turnover }, false))).toHaveLength(2);
    expect(stepsOf(pool(1, { turnover }))).toEqual(['RequestDeprovision z']);
  });

  it('drains one of two leaving machines with data disks, and the next when the first is gone', () => {
    const given = pool(1).leaving('x').leaving('y');
    expect(stepsOf(given)).toEqual(['DrainNode x']);
    given
      .marked('x', { resetSentAt: LATE })
      .seen('x', { contact: 'maintenance' })
      .requested('x', { gateOpenedAt: LATE });
    expect(stepsOf(given)).toEqual([]);
    expect(stepsOf(pool(2).leaving('y'))).toEqual(['DrainNode y']);
  });

  it('lets a machine that is down go first, without health checks, and records its volumes', () => {
    const given = down(pool(1).with({ spec: CHECKED }).leaving('x').leaving('y', stored('Waiting')), 'y');
    expect(planCluster(given.build()).steps).toMatchObject([
      { type: 'OpenGate', target: 'y', wipes: { machineId: 'y', viaMachineId: 'a' } },
    ]);
  });

  it('waits while another machine with a data disk reboots', () => {
    const upgrade = { kind: 'upgrade', target: '1.14.0', sentAt: LATE, bootId: 'boot' } as const;
    expect(stepsOf(pool(2).leaving('x'))).toEqual(['DrainNode x']);
    const { steps, explain } = planCluster(pool(2).leaving('x').marked('y', { upgrade }).build());
    expect(steps.map(({ type }) => type)).not.toContain('DrainNode');
    expect(explain.waiting).toContainEqual(expect.objectContaining({ on: 'x', cause: 'DataDiskQueue' }));
  });
});

describe('the health checks', () => {
  const leaving = (): SnapshotBuilder => pool(2).with({ spec: CHECKED }).leaving('x');

  it('run before the drain of a machine with a data disk only', () => {
    expect(stepsOf(leaving())).toEqual(['RunHealthChecks x']);
    expect(stepsOf(withResult(leaving(), 'passed'))).toEqual(['DrainNode x']);
    expect(stepsOf(pool(2, {}, false).with({ spec: CHECKED }).leaving('x'))).toEqual(['DrainNode x']);
  });

  it('hold the machine while they fail, until a person forces it', () => {
    const given = withResult(leaving(), 'failed');
    expect([stepsOf(given), stuckOf(given)]).toEqual([[], ['x HealthCheck true']]);
    expect(stepsOf(given.marked('x', FORCED))).toEqual(['ResetMachine x']);
  });

  it("do not overwrite a rollout's round", () => {
    expect(stepsOf(withResult(leaving(), 'running', '1 Talos y '))).toEqual([]);
  });

  it('run again after another machine with a data disk has joined', () => {
    const given = withResult(leaving(), 'passed').marked('z', { firstSeenAt: LATE });
    expect(stepsOf(given)).toEqual(['RunHealthChecks x']);
  });
});

describe('a disruption budget', () => {
  it('holds a machine with a data disk beyond the drain limit, until a person forces it', () => {
    const limit = { drainLimitMs: 30_000 };
    expect(stepsOf(pool(2, limit, false).leaving('x').marked('x', { drain: BLOCKED }))).toEqual([
      'GiveUpDrain x',
    ]);
    const given = pool(2, limit)
      .leaving('x', stored('Draining', { isHeld: true }))
      .marked('x', { drain: BLOCKED });
    expect([stepsOf(given), stuckOf(given)]).toEqual([['DrainNode x'], ['x DisruptionBudget true']]);
    expect(planCluster(given.marked('x', FORCED).build()).steps).toMatchObject([
      { type: 'ResetMachine', wipes: { machineId: 'x' } },
    ]);
  });

  it('that an upgrade has overridden does not stay overridden for the removal', () => {
    const given = pool(2).leaving('x', {
      deprovisionRequestedAt: LATE,
      ...stored('Waiting', { isHeld: true }),
    });
    expect(stepsOf(given.marked('x', { drain: { ...BLOCKED, endedAt: ago(1_000) } }))).toEqual([
      'UncordonNode x',
    ]);
  });
});

test.each([
  ['an automatic repair', {}, true],
  ['a requested replacement', { replacementAsked: { by: 'me', at: LATE, reason: '' } }, undefined],
])('%s of a machine that is gone keeps its data disk: %j, %s', (_, marks, keepsDataDisk) => {
  const { steps } = planCluster(
    down(pool(3), 'x')
      .marked('x', { ...marks, gone: true })
      .build(),
  );
  expect(steps.flatMap((step) => (step.type === 'Remediate' ? [step.keepsDataDisk] : []))).toEqual([
    keepsDataDisk,
  ]);
});

test('the autoscaler may remove one machine with a data disk, and none while one is leaving', () => {
  const autoscale = { min: 0, max: 5 };
  const room = { isSuspended: false, machines: 9, classes: new Map() };
  const minSizeOf = (given: SnapshotBuilder): number | undefined =>
    listNodeGroups(given.build(), room)[0]?.minSize;
  expect(minSizeOf(pool(3, { autoscale }, false))).toBe(0);
  expect(minSizeOf(pool(3, { autoscale }))).toBe(2);
  expect(minSizeOf(pool(2, { autoscale }).leaving('x'))).toBe(2);
});

describe('an autoscaled pool with data disks and health checks', () => {
  const checked = (min = 0): SnapshotBuilder =>
    pool(3, { autoscale: { min, max: 5 } }).with({ spec: CHECKED });

  it("runs them while it could shrink, but not over a rollout's round", () => {
    expect(stepsOf(checked())).toEqual(['RunHealthChecks w']);
    expect(stepsOf(checked(3))).toEqual([]);
    expect(stepsOf(withResult(checked(), 'passed', '1 Talos y '))).toEqual([]);
  });

  it.each([
    ['have failed', 3, 'failed', undefined],
    ['have passed', 2, 'passed', 1],
    ['run again after a pass', 2, 'running', 6],
    ['last passed 20 minutes ago', 3, 'running', 20],
  ] as const)('when they %s has a minimum of %i', (_, minSize, state, minutes) => {
    const { round, results } = withResult(checked(), state).build().cluster.healthChecks!;
    const passedAt = minutes && ago(minutes * 60_000).getTime();
    const given = checked().with({ healthChecks: { round, results: [{ ...results[0]!, passedAt }] } });
    const room = { isSuspended: false, machines: 9, classes: new Map() };
    expect(listNodeGroups(given.build(), room)).toMatchObject([{ minSize }]);
  });
});
