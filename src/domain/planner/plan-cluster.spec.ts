import { A_SPEC, aCluster, later, T0, type SnapshotBuilder } from '../../../test/support/a-cluster';
import { withFailedRelease } from '../../../test/support/a-failed-change';
import { BOOTSTRAP_SETTLE_MS } from './provision/plan-bootstrap';
import { CONFIG_SETTLE_MS, REJECTED_RETRY_MS } from './observe/changes/config-status';
import { poolRequests } from './observe/supply/observe-turnover';
import { planCluster } from './plan-cluster';
import { RESET_DEADLINE_MS, RESET_RETRY_MS } from './disruption/plan-machine-teardown';

/** Lists a plan's steps in order, as `Type target`. */
const stepsOf = (given: SnapshotBuilder): string[] =>
  planCluster(given.build()).steps.map((s) => `${s.type} ${s.target}`);
const readyOf = (given: SnapshotBuilder): string => {
  const ready = planCluster(given.build()).conditions.find((c) => c.type === 'Ready');
  return `${ready?.status} ${ready?.reason}`;
};

interface Row {
  name: string;
  given: SnapshotBuilder;
  steps: string[];
}

describe('building a cluster', () => {
  test.each<Row>([
    {
      name: 'a new cluster requests machines first, and generates its secrets meanwhile',
      given: aCluster(3)
        .with({ hasSecrets: false })
        .set({ id: 'cps', name: 'control-planes', replicas: 3, requestSet: undefined }),
      steps: ['CreateRequestSet control-planes', 'CreateSecrets demo'],
    },
    {
      name: 'missing machines are requested up to the size of the tier',
      given: aCluster(3).request('a'),
      steps: ['CreateRequests control-planes'],
    },
    {
      name: 'no more requests once all exist',
      given: aCluster(3).request('a').request('b').request('c'),
      steps: [],
    },
    {
      name: 'a request that is being deprovisioned does not count',
      given: aCluster(2).request('a').request('b').leaving('b', { gateOpenedAt: T0, neverClaimed: false }),
      steps: ['CreateRequests control-planes'],
    },
    {
      name: 'a failed request is retried by the provider, not replaced',
      given: aCluster(1).request('a', { phase: 'Failed', neverClaimed: false }),
      steps: [],
    },
    {
      name: 'machines in maintenance mode get their config, all at once',
      given: aCluster(2).machine('a', 'maintenance').machine('b', 'maintenance'),
      steps: ['ApplyConfig a', 'ApplyConfig b'],
    },
    {
      name: 'no config without secrets',
      given: aCluster(1).with({ hasSecrets: false }).machine('a', 'maintenance'),
      steps: ['CreateSecrets demo'],
    },
    {
      name: 'a machine that has not responded gets no config',
      given: aCluster(1).machine('a', 'new'),
      steps: [],
    },
    {
      name: 'a machine of another cluster gets no config',
      given: aCluster(1).machine('a', 'foreign'),
      steps: [],
    },
    {
      name: 'an accepted config is not sent again while the machine may still be installing',
      given: aCluster(1)
        .at(later(CONFIG_SETTLE_MS - 1))
        .machine('a', 'wiped'),
      steps: [],
    },
    {
      name: 'a machine that stays in maintenance mode after its config has failed to install',
      given: aCluster(1).at(later(CONFIG_SETTLE_MS)).machine('a', 'wiped'),
      steps: ['RecordFailedInstall a'],
    },
    {
      name: 'a changed config goes to the running machine',
      given: aCluster(1).with({ bootstrappedAt: T0 }).machine('a', 'ready', { desiredConfigHash: 'other' }),
      steps: ['ApplyConfig a'],
    },
    {
      name: 'a rejected config is not sent again, and blocks no other machine',
      given: aCluster(2)
        .machine('a', 'maintenance', { configRejection: { hash: 'hash', message: 'no', at: T0 } })
        .machine('b', 'waiting'),
      steps: ['PinBootstrap b'],
    },
    {
      name: 'a different config is sent at once after a rejection',
      given: aCluster(1).machine('a', 'maintenance', {
        configRejection: { hash: 'older', message: 'no', at: T0 },
      }),
      steps: ['ApplyConfig a'],
    },
    {
      name: 'a rejected config is retried after a delay',
      given: aCluster(1)
        .at(later(REJECTED_RETRY_MS))
        .machine('a', 'maintenance', { configRejection: { hash: 'hash', message: 'no', at: T0 } }),
      steps: ['ApplyConfig a'],
    },
    {
      name: 'the first machine that waits for etcd is pinned',
      given: aCluster(3).machine('c', 'waiting').machine('b', 'waiting').machine('a', 'installing'),
      steps: ['PinBootstrap b'],
    },
    {
      name: 'only the pinned machine is bootstrapped',
      given: aCluster(2).with({ bootstrapMachineId: 'b' }).machine('a', 'waiting').machine('b', 'waiting'),
      steps: ['Bootstrap b'],
    },
    {
      name: 'while etcd starts, nothing is sent again',
      given: aCluster(1)
        .with({ bootstrapMachineId: 'a', bootstrapSentAt: T0 })
        .at(later(BOOTSTRAP_SETTLE_MS - 1))
        .machine('a', 'waiting'),
      steps: [],
    },
    {
      name: 'a lost Bootstrap call is repeated',
      given: aCluster(1)
        .with({ bootstrapMachineId: 'a', bootstrapSentAt: T0 })
        .at(later(BOOTSTRAP_SETTLE_MS))
        .machine('a', 'waiting'),
      steps: ['Bootstrap a'],
    },
    {
      name: 'the pin stays while its machine is unreachable',
      given: aCluster(2).with({ bootstrapMachineId: 'b' }).machine('a', 'waiting').machine('b', 'down'),
      steps: [],
    },
    {
      name: 'a machine that is being removed is not bootstrapped',
      given: aCluster(2)
        .with({ bootstrapMachineId: 'b' })
        .machine('a', 'waiting')
        .machine('b', 'waiting')
        .leaving('b'),
      steps: ['CreateRequests control-planes', 'PinBootstrap a', 'RecordLeft b'],
    },
    {
      name: 'the pin moves only when its machine is gone for good',
      given: aCluster(2).with({ bootstrapMachineId: 'b' }).machine('a', 'waiting').machine('b', 'gone'),
      steps: ['PinBootstrap a', 'Remediate b'],
    },
    {
      name: 'the pin stays if the call may have reached a machine that could return',
      given: aCluster(2)
        .with({ bootstrapMachineId: 'b', bootstrapSentAt: T0 })
        .machine('a', 'waiting')
        .machine('b', 'gone'),
      steps: ['Remediate b'],
    },
    {
      name: 'the pin moves when its machine is confirmed destroyed',
      given: aCluster(2)
        .with({ bootstrapMachineId: 'b', bootstrapSentAt: T0 })
        .machine('a', 'waiting')
        .request('c'),
      steps: ['PinBootstrap a'],
    },
    {
      name: 'a member list anywhere proves the bootstrap, even when the pinned machine is gone',
      given: aCluster(2).with({ bootstrapMachineId: 'b' }).machine('a', 'member').machine('b', 'gone'),
      steps: ['RecordBootstrapped a', 'Remediate b'],
    },
    {
      name: 'a bootstrapped cluster is never bootstrapped again',
      given: aCluster(2)
        .with({ bootstrapMachineId: 'b', bootstrappedAt: T0 })
        .machine('a', 'waiting')
        .machine('b', 'waiting'),
      steps: [],
    },
    {
      name: 'a machine listed by ID is allocated when it is free',
      given: aCluster(1)
        .set({ id: 'cps', name: 'control-planes', replicas: 2, sourceKind: 'machines' })
        .named('a', 'free')
        .named('b', 'taken'),
      steps: ['AllocateMachine a'],
    },
    {
      name: 'a settled cluster plans nothing',
      given: aCluster(1).with({ bootstrappedAt: T0 }).machine('a', 'ready'),
      steps: [],
    },
  ])('$name', ({ given, steps }) => {
    expect(stepsOf(given)).toEqual(steps);
  });

  test('a shrinking worker set first drops a request that has no machine', () => {
    const cluster = aCluster(1).with({ bootstrappedAt: T0 }).machine('a', 'ready');
    cluster.set({ id: 'workers', name: 'workers', role: 'worker', replicas: 1, sourceKind: 'class' });
    cluster.machine('w1', 'ready', { setId: 'workers' }).request('w2', { setId: 'workers' });
    expect(stepsOf(cluster)).toEqual(['RequestDeprovision w2']);
  });
});

describe('shrinking', () => {
  const workers = { id: 'workers', name: 'workers', role: 'worker', replicas: 0 } as const;
  const living = (): SnapshotBuilder => aCluster(1).with({ bootstrappedAt: T0 }).machine('a', 'ready');
  const drain = { startedAt: T0, triedAt: T0, left: [], endedAt: T0 };
  test.each<Row>([
    {
      name: 'a set removed from the template releases its machines',
      given: living()
        .set({ ...workers, sourceKind: 'class', retired: true })
        .machine('w', 'ready', { setId: 'workers' }),
      steps: ['RequestDeprovision w'],
    },
    {
      name: 'a drained worker is reset before it is deprovisioned',
      given: living()
        .set({ ...workers, sourceKind: 'class' })
        .machine('w', 'ready', { setId: 'workers', drain })
        .leaving('w'),
      steps: ['ResetMachine w'],
    },
    {
      name: 'a drained worker that the template no longer lists is wiped',
      given: living()
        .set({ ...workers, sourceKind: 'machines' })
        .bare('w', 'ready', { setId: 'workers', drain }),
      steps: ['ResetMachine w'],
    },
    {
      name: 'a wiped worker is returned to its owner',
      given: living()
        .set({ ...workers, sourceKind: 'machines' })
        .bare('w', 'wiped', { setId: 'workers', resetSentAt: T0 }),
      steps: ['RemoveTraces w', 'ReleaseMachine w'],
    },
    {
      name: 'a released worker does not get the cluster config again',
      given: living()
        .at(later(CONFIG_SETTLE_MS))
        .set({ ...workers, sourceKind: 'machines' })
        .bare('w', 'wiped', { setId: 'workers', configAppliedAt: T0, resetSentAt: later(1000) }),
      steps: ['RemoveTraces w', 'ReleaseMachine w'],
    },
    ...[
      { silentMs: RESET_DEADLINE_MS - 1, steps: [] },
      { silentMs: RESET_DEADLINE_MS, steps: ['RemoveTraces w', 'ReleaseMachine w'] },
    ].map(({ silentMs, steps }) => ({
      name: `a released worker that is unreachable for ${silentMs} ms is returned only at the reset deadline`,
      given: living()
        .at(later(silentMs))
        .set({ ...workers, sourceKind: 'machines' })
        .bare('w', 'down', { setId: 'workers', drain, history: { unhealthySince: T0 } }),
      steps,
    })),
    {
      name: 'an empty set that was removed from the template is deleted',
      given: living().set({ ...workers, sourceKind: 'class', retired: true }),
      steps: ['ForgetMachineSet workers'],
    },
    {
      name: 'an empty set that is still in the template stays',
      given: living().set({ ...workers, sourceKind: 'class' }),
      steps: [],
    },
  ])('$name', ({ given, steps }) => {
    expect(stepsOf(given)).toEqual(steps);
  });
});

test('a shrinking set removes locked and excluded machines last', () => {
  const w = { setId: 'w' } as const;
  const claimed = { ...w, neverClaimed: false } as const;
  const word = { by: 'token:ann', at: T0, reason: 'its disk is being read' };
  const given = (replicas: number): SnapshotBuilder =>
    aCluster(1)
      .with({ bootstrappedAt: T0 })
      .machine('a', 'ready')
      .set({ id: 'w', name: 'w', role: 'worker', sourceKind: 'class', replicas })
      .request('unclaimed', w)
      .request('failed', { ...claimed, phase: 'Failed' })
      .machine('joining', 'installing', w)
      .machine('ill', 'ready', w)
      .seen('ill', { ready: false })
      .machine('newest', 'ready', w)
      .requested('newest', { createdAt: later(1) })
      .machine('oldest', 'ready', w)
      .machine('locked', 'ready', { ...w, locked: true })
      .machine('kept', 'down', { ...w, kept: word });
  const order = ['unclaimed', 'failed', 'joining', 'ill', 'newest', 'oldest', 'kept', 'locked'];
  order.forEach((_, count) => {
    const snapshot = given(order.length - count).build();
    const pools = snapshot.sets.map((set) => poolRequests(snapshot, set));
    const beyondSize = pools.flatMap(({ surplus, standIns }) => [...surplus, ...standIns]);
    expect(beyondSize.map(({ name }) => name)).toEqual(order.slice(0, count));
  });
});

describe('status', () => {
  const bootstrapped = { bootstrapMachineId: 'a', bootstrappedAt: T0 };
  test.each([
    { name: 'no machines yet', given: aCluster(3).request('a'), ready: 'False WaitingForMachines' },
    {
      name: 'the provider gave up',
      given: aCluster(1).request('a', { givenUp: true, phase: 'Failed' }),
      ready: 'False ProvisioningFailed',
    },
    {
      name: 'members missing',
      given: aCluster(2).with(bootstrapped).machine('a', 'ready').machine('b', 'waiting'),
      ready: 'False WaitingForMembers',
    },
    {
      name: 'no member answers',
      given: aCluster(1).with(bootstrapped).machine('a', 'down'),
      ready: 'Unknown MembershipUnknown',
    },
    {
      name: 'everything is healthy',
      given: aCluster(2).with(bootstrapped).machine('a', 'ready').machine('b', 'ready'),
      ready: 'True ControlPlaneReady',
    },
  ])('$name: $ready', ({ given, ready }) => {
    expect(readyOf(given)).toBe(ready);
  });

  test('a cluster that was ready is Degraded, one that is being built is Provisioning', () => {
    const down = (wasReady: boolean): string =>
      planCluster(
        aCluster(1)
          .with({ ...bootstrapped, wasReady })
          .machine('a', 'down')
          .build(),
      ).state;
    expect([down(true), down(false)]).toEqual(['Degraded', 'Provisioning']);
  });

  test('an operation waits only for workers that are available', () => {
    const ready = (): SnapshotBuilder => aCluster(1).with(bootstrapped).machine('a', 'ready');
    const named = {
      id: 'w',
      name: 'w',
      role: 'worker',
      replicas: 1,
      sourceKind: 'machines',
      wantedMachineIds: ['m'],
    } as const;
    const made = { id: 'w', name: 'w', role: 'worker', replicas: 1, sourceKind: 'class' } as const;
    const complete = (given: SnapshotBuilder): boolean => planCluster(given.build()).complete;
    expect([
      complete(ready()),
      complete(ready().set(named).named('m', 'absent', 'w')),
      complete(ready().set(named).named('m', 'allocated', 'w').bare('m', 'installing', { setId: 'w' })),
      complete(ready().set(named).named('m', 'allocated', 'w').bare('m', 'ready', { setId: 'w' })),
      complete(ready().set(made).request('w1', { setId: 'w' })),
      complete(ready().set(made).machine('w1', 'ready', { setId: 'w' })),
    ]).toEqual([true, true, false, true, false, true]);
  });

  test('an operation does not wait for a halted Talos upgrade, or the Kubernetes upgrade after it', () => {
    const upgrade = { kind: 'upgrade', target: A_SPEC.talosVersion, sentAt: T0, bootId: 'before' } as const;
    const given = aCluster(1)
      .with({ spec: { ...A_SPEC, kubernetesVersion: '1.36.4' }, bootstrappedAt: T0, wasReady: true })
      .with(withFailedRelease())
      .machine('a', 'ready', { upgrade: { ...upgrade, failure: 'RolledBack' } })
      .seen('a', { talosVersion: '1.13.8' });
    expect(planCluster(given.build())).toMatchObject({ state: 'Ready', complete: true, steps: [] });
  });

  test('an upgrade reports its progress', () => {
    const given = aCluster(1)
      .with({ ...bootstrapped, wasReady: true })
      .machine('a', 'ready')
      .seen('a', { talosVersion: '1.12.11' });
    expect(planCluster(given.build()).explain.summary).toBe(
      `1 of 1 machine not yet on Talos ${A_SPEC.talosVersion}; the control plane is ready`,
    );
  });

  test('planning twice gives the same plan', () => {
    const snapshot = aCluster(3).machine('a', 'maintenance').machine('b', 'waiting').request('c').build();
    expect(planCluster(snapshot)).toEqual(planCluster(snapshot));
  });

  test('one member is shown as the etcd leader', () => {
    const three = aCluster(3).machine('a', 'ready').machine('b', 'ready').machine('c', 'ready');
    const leaders = planCluster(three.build()).machines.filter(({ conditions }) =>
      conditions.some(({ type }) => type === 'EtcdLeader'),
    );
    expect(leaders.map(({ name }) => name)).toEqual(['a']);
  });

  test('the tenant sees the ID of a machine request, never of the machine', () => {
    const { machines } = planCluster(aCluster(1).machine('a', 'ready').build());
    expect(machines.flatMap((m) => m.conditions).map((c) => c.status)).toEqual(Array(9).fill('True'));
    expect(machines.map(({ conditions: _, ...machine }) => machine)).toEqual([
      {
        id: 'request-a',
        setName: 'control-planes',
        name: 'a',
        role: 'control-plane',
        managed: true,
        state: 'Running',
        ready: true,
        talosVersion: '1.13.9',
        message: '',
      },
    ]);
  });
});

describe('deleting a cluster', () => {
  const deleted = { deleteRequestedAt: T0, teardownStartedAt: T0 };
  const workers = {
    id: 'workers',
    name: 'workers',
    role: 'worker',
    replicas: 1,
    sourceKind: 'class',
  } as const;
  test.each<Row>([
    {
      name: 'requests are deprovisioned and running machines are reset, without leaving etcd',
      given: aCluster(2).with(deleted).machine('a', 'ready').machine('b', 'ready'),
      steps: ['ResetMachine a', 'ResetMachine b', 'RequestDeprovision a', 'RequestDeprovision b'],
    },
    {
      name: 'workers are reset before the control plane',
      given: aCluster(1)
        .with(deleted)
        .set(workers)
        .machine('a', 'ready')
        .leaving('a')
        .machine('w', 'ready', { setId: 'workers' })
        .leaving('w'),
      steps: ['ResetMachine w'],
    },
    {
      name: 'an unclaimed request is deleted at once',
      given: aCluster(1).with(deleted).request('a').leaving('a'),
      steps: ['ForgetRequest a'],
    },
    {
      name: 'a claimed request without a machine is handed to the provider',
      given: aCluster(1)
        .with(deleted)
        .request('a', { neverClaimed: false, phase: 'Provisioning' })
        .leaving('a'),
      steps: ['OpenGate a'],
    },
    {
      name: 'a machine that never had a config needs no reset',
      given: aCluster(1).with(deleted).machine('a', 'maintenance').leaving('a'),
      steps: ['OpenGate a'],
    },
    {
      name: 'a machine is not deprovisioned until its reset is confirmed',
      given: aCluster(1).with(deleted).machine('a', 'down', { resetSentAt: T0 }).leaving('a'),
      steps: [],
    },
    {
      name: 'a machine is deprovisioned once its reset is confirmed',
      given: aCluster(1).with(deleted).machine('a', 'wiped', { resetSentAt: T0 }).leaving('a'),
      steps: ['OpenGate a'],
    },
    {
      name: 'a recent reset is not repeated',
      given: aCluster(1)
        .with(deleted)
        .at(later(59_000))
        .machine('a', 'ready', { resetSentAt: T0 })
        .leaving('a'),
      steps: [],
    },
    {
      name: 'a reset that was lost in a power cut is repeated',
      given: aCluster(1)
        .with(deleted)
        .at(later(60_000))
        .machine('a', 'ready', { resetSentAt: T0 })
        .leaving('a'),
      steps: ['ResetMachine a'],
    },
    {
      name: 'a lost reset is repeated even if the teardown was paused past the deadline',
      given: aCluster(1)
        .with(deleted)
        .at(later(RESET_RETRY_MS))
        .machine('a', 'ready', { resetSentAt: T0, resetAttempts: { firstAt: T0, lastAt: T0 } })
        .leaving('a'),
      steps: ['ResetMachine a'],
    },
    {
      name: 'a machine that ignores repeated resets is deprovisioned',
      given: aCluster(1)
        .with(deleted)
        .at(later(2 * RESET_DEADLINE_MS))
        .machine('a', 'ready', {
          resetSentAt: later(RESET_DEADLINE_MS),
          resetAttempts: { firstAt: T0, lastAt: later(RESET_DEADLINE_MS) },
        })
        .leaving('a'),
      steps: ['OpenGate a'],
    },
    {
      name: 'a machine that just accepted its config may still be installing',
      given: aCluster(1)
        .with(deleted)
        .at(later(CONFIG_SETTLE_MS - 1))
        .machine('a', 'wiped')
        .leaving('a'),
      steps: [],
    },
    {
      name: 'an unreachable machine is not deprovisioned before the deadline',
      given: aCluster(1)
        .with(deleted)
        .at(later(RESET_DEADLINE_MS - 1))
        .machine('a', 'down')
        .leaving('a'),
      steps: [],
    },
    {
      name: 'an unreachable machine is deprovisioned at the deadline',
      given: aCluster(1).with(deleted).at(later(RESET_DEADLINE_MS)).machine('a', 'down').leaving('a'),
      steps: ['OpenGate a'],
    },
    {
      name: 'a reachable control plane is wiped, however long the workers took',
      given: aCluster(1).with(deleted).at(later(RESET_DEADLINE_MS)).machine('a', 'ready').leaving('a'),
      steps: ['ResetMachine a'],
    },
    {
      name: 'a reachable machine is reset however long the teardown was paused',
      given: aCluster(1)
        .with(deleted)
        .at(later(10 * RESET_RETRY_MS))
        .machine('a', 'ready')
        .leaving('a'),
      steps: ['ResetMachine a'],
    },
    {
      name: 'a failed reset is retried after a long pause',
      given: aCluster(1)
        .with(deleted)
        .at(later(10 * RESET_RETRY_MS))
        .machine('a', 'ready', { resetAttempts: { firstAt: T0, lastAt: later(1000) } })
        .leaving('a'),
      steps: ['ResetMachine a'],
    },
    {
      name: 'reset calls that failed before the teardown began do not count',
      given: aCluster(1)
        .with(deleted)
        .at(later(RESET_RETRY_MS))
        .machine('a', 'ready', { resetAttempts: { firstAt: later(-RESET_RETRY_MS), lastAt: T0 } })
        .leaving('a'),
      steps: ['ResetMachine a'],
    },
    {
      name: 'a machine whose reset calls keep failing is deprovisioned',
      given: aCluster(1)
        .with(deleted)
        .at(later(RESET_RETRY_MS))
        .machine('a', 'ready', { resetAttempts: { firstAt: T0, lastAt: later(RESET_RETRY_MS) } })
        .leaving('a'),
      steps: ['OpenGate a'],
    },
    {
      name: 'a machine that became unreachable late in the teardown gets the full deadline',
      given: aCluster(1)
        .with(deleted)
        .at(later(RESET_RETRY_MS))
        .machine('a', 'down', { history: { silentSince: later(RESET_RETRY_MS - 1000) } })
        .leaving('a'),
      steps: [],
    },
    {
      name: 'a machine whose config response was lost is wiped too',
      given: aCluster(1).with(deleted).machine('a', 'ready', { configAppliedAt: undefined }).leaving('a'),
      steps: ['ResetMachine a'],
    },
    {
      name: 'a machine that the provider lost is deprovisioned at once',
      given: aCluster(1).with(deleted).machine('a', 'gone').leaving('a'),
      steps: ['OpenGate a'],
    },
    {
      name: 'no step runs while the provider destroys the machine',
      given: aCluster(1)
        .with(deleted)
        .machine('a', 'wiped', { resetSentAt: T0 })
        .leaving('a', { gateOpenedAt: T0 }),
      steps: [],
    },
    {
      name: 'the records of destroyed machines are deleted',
      given: aCluster(1)
        .with(deleted)
        .machine('a', 'gone')
        .leaving('a', { gateOpenedAt: T0, phase: 'Deprovisioned' }),
      steps: ['ForgetRequest a'],
    },
    {
      name: 'a machine listed by ID returns to its owner',
      given: aCluster(1).with(deleted).bare('a', 'wiped', { resetSentAt: T0 }),
      steps: ['ReleaseMachine a'],
    },
    {
      name: 'discovery records are deleted after the machines',
      given: aCluster(1).with(deleted),
      steps: ['CleanAffiliates demo'],
    },
    {
      name: 'the cluster rows are deleted last',
      given: aCluster(1).with(deleted).cleaned(),
      steps: ['DeleteCluster demo'],
    },
    {
      name: 'a cluster without secrets has no discovery records to delete',
      given: aCluster(1).with({ ...deleted, hasSecrets: false }),
      steps: ['DeleteCluster demo'],
    },
  ])('$name', ({ given, steps }) => {
    expect(stepsOf(given)).toEqual(steps);
  });

  test('the reason for allowing deprovisioning is recorded', () => {
    const [open] = planCluster(
      aCluster(1).with(deleted).at(later(RESET_DEADLINE_MS)).machine('a', 'down').leaving('a').build(),
    ).steps;
    expect(open).toMatchObject({ type: 'OpenGate', reason: 'ResetSkipped' });
  });
});
