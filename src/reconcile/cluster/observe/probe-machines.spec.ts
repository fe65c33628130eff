import { aCluster, later, T0 } from '../../../../test/support/a-cluster';
import { CHECKED, pool, stepsOf, stored } from '../../../../test/support/a-pool';
import { LATE, living } from '../../../../test/support/a-running-control-plane';
import { aClusterRow, aMachineRow, aSetRow, clusterRows } from '../../../../test/support/cluster-rows';
import { stepTools } from '../../../../test/support/step-tools';
import type { EtcdMemberFact, MachineFacts } from '../../../domain/machines/machine-facts';
import { remember } from '../../../domain/machines/machine-history';
import { planRemediation } from '../../../domain/planner/remediation/plan-remediation';
import { UNHEALTHY_LIMIT_MS } from '../../../domain/planner/observe/health/unhealthy-machines';
import { hasNewTimeout, probeMachines, type ProbeTerms } from './probe-machines';
import { WorkerLags } from '../../../domain/shared/worker-lags';
import type { TalosTarget } from '../../ports/talos-machines';
import type { MachineRow } from '../cluster-rows';

const NOW = new Date('2026-01-01T00:00:00Z');

test.each([
  ['a minute ago is probed', -60_000, 1],
  ['just now is not probed', -100, 0],
  ['in the future, after the clock was set back, is probed', 3_600_000, 1],
])('a machine last seen %s (offset %i ms, %i probes)', async (_, ms, times) => {
  const probe = jest.fn().mockResolvedValue({ contact: 'unreachable' });
  const rows = clusterRows({ machines: [aMachineRow('a', { factsAt: new Date(NOW.getTime() + ms) })] });
  const tools = stepTools({ talos: { probe } });
  await probeMachines(tools, rows, { now: () => NOW, secrets: undefined });
  expect(probe).toHaveBeenCalledTimes(times);
});

test('a control plane that was probed just before its first worker got a config is asked about CoreDNS', async () => {
  const probe = jest.fn().mockResolvedValue({ contact: 'unreachable' });
  const facts = { contact: 'configured', kubernetesReady: true } as const;
  const rows = clusterRows({
    sets: [aSetRow(), aSetRow({ id: 'workers', name: 'workers', role: 'worker' })],
    machines: [
      aMachineRow('a', { facts, factsAt: new Date(NOW.getTime() - 100) }),
      aMachineRow('w', { setId: 'workers', factsAt: NOW, configAppliedAt: NOW }),
    ],
  });
  const tools = stepTools({ talos: { probe } });
  await probeMachines(tools, rows, { now: () => NOW, secrets: undefined });
  expect(probe.mock.calls).toMatchObject([[{ role: 'control-plane', hasWorkers: true }]]);
});

test.each([
  [10, undefined],
  [30, true],
])(
  'with an API server that has been down for %i s, a probe watches the memory: %s',
  async (seconds, watches) => {
    const probe = jest.fn().mockResolvedValue({ contact: 'unreachable' });
    const serving = { since: new Date(NOW.getTime() - seconds * 1000), probes: 3 };
    const rows = clusterRows({ machines: [aMachineRow('a', { history: { outages: { serving } } })] });
    await probeMachines(stepTools({ talos: { probe } }), rows, { now: () => NOW, secrets: undefined });
    expect(probe.mock.calls.map(([target]) => target.watchesMemory)).toEqual([watches]);
  },
);

describe('while this process lags, a answers only within a long deadline, and b', () => {
  const REFUSED = { contact: 'unreachable' } as const;
  const machines = ['a', 'b'].map((name) =>
    aMachineRow(name, { talosEndpoint: name, factsAt: later(-30_000) }),
  );

  async function probeBoth(refuses: boolean, unobservedMs?: number) {
    let now = T0;
    const probed: string[] = [];
    const probe = async ({ talosEndpoint, hasLongDeadline }: TalosTarget): Promise<MachineFacts> => {
      probed.push(talosEndpoint);
      if (talosEndpoint === 'b' && refuses) {
        return REFUSED;
      }
      if (hasLongDeadline !== true) {
        throw new WorkerLags();
      }
      if (talosEndpoint === 'a') {
        return { contact: 'configured' };
      }
      await new Promise((resolve) => setImmediate(resolve));
      now = later(35_000);
      return { ...REFUSED, timedOut: true };
    };
    const terms = { now: () => now, secrets: undefined, unobservedMs };
    return {
      probed,
      ...(await probeMachines(stepTools({ talos: { probe } }), clusterRows({ machines }), terms)),
    };
  }

  test('drops the packets: no probe counts, and none is repeated', async () => {
    expect(await probeBoth(false)).toEqual({ probed: ['a', 'b'], seen: [], isComplete: false });
  });

  test('refuses the connection: that counts', async () => {
    expect(await probeBoth(true)).toMatchObject({ seen: [{ machineId: 'b' }], isComplete: false });
  });

  test('drops the packets in the next reconcile too: both count, and a is probed again after b', async () => {
    expect(await probeBoth(false, 1_000)).toMatchObject({
      probed: ['a', 'b', 'a'],
      seen: [{ at: later(35_000) }, { facts: { timedOut: true } }],
      isComplete: true,
    });
  });

  test.each([
    [60_000, undefined],
    [120_000, T0],
  ])('refuses after %i ms without a plan: the time limits restart at %s', async (ms, resumedAt) => {
    const { seen } = await probeBoth(true, ms);
    expect(seen.map(({ history }) => history.resumedAt)).toEqual([resumedAt, resumedAt]);
    expect(seen.map(({ history }) => history.heldUpAt)).toEqual([resumedAt, resumedAt]);
  });
});

test.each<[string, boolean, Partial<MachineRow>]>([
  ['was healthy', true, {}],
  ['was in maintenance mode', false, { facts: { contact: 'maintenance' } }],
  ['was down before', false, { facts: { contact: 'unreachable' } }],
  ['is being wiped', false, { resetSentAt: T0 }],
  [
    'reboots for an upgrade',
    false,
    { upgrade: { kind: 'upgrade', target: '1.13.10', sentAt: T0, bootId: 'b' } },
  ],
])('the timeout of a managed member that %s is a sign of load: %s', (_, isSign, values) => {
  const facts = living(1).build().machines[0]?.facts;
  const rows = clusterRows({
    cluster: aClusterRow({ managed: true }),
    machines: [aMachineRow('a', { facts, ...values })],
  });
  const seen = {
    machineId: 'a',
    facts: { contact: 'unreachable', timedOut: true },
    history: {},
    at: T0,
  } as const;
  expect(hasNewTimeout(rows, [seen])).toBe(isSign);
});

test.each<[string, boolean, MachineFacts]>([
  ['answered late', true, { contact: 'configured', answeredLate: true }],
  ['did not list its extensions in time', true, { contact: 'maintenance', timedOut: true }],
  ['timed out', false, { contact: 'unreachable', timedOut: true }],
])('a machine that %s gets a long deadline: %s', async (_, isLong, facts) => {
  const probe = jest.fn().mockResolvedValue(facts);
  const rows = clusterRows({ machines: [aMachineRow('a', { facts })] });
  await probeMachines(stepTools({ talos: { probe } }), rows, { now: () => NOW, secrets: undefined });
  expect(probe.mock.calls.map(([target]) => target.hasLongDeadline === true)).toEqual([isLong]);
});

test('members that were probed at different moments of a change are probed again', async () => {
  const members = ['a', 'b'].map((id) => ({ id, hostname: id, isLearner: false }));
  const joined = { id: 'c', hostname: 'c', isLearner: true };
  const facts = (memberId: string, list: EtcdMemberFact[]): MachineFacts => ({
    contact: 'configured',
    etcd: { memberId, leaderId: 'a', isLearner: false, alarms: [], members: list },
  });
  const probe = jest.fn().mockResolvedValue(facts('b', [...members, joined]));
  const rows = clusterRows({
    machines: [aMachineRow('a', { factsAt: NOW, facts: facts('a', members) }), aMachineRow('b')],
  });
  const tools = stepTools({ talos: { probe } });
  const { seen } = await probeMachines(tools, rows, { now: () => NOW, secrets: undefined });
  expect(seen.map(({ machineId, facts: { etcd } }) => [machineId, etcd?.members.length])).toEqual([
    ['a', 3],
    ['b', 3],
  ]);
});

test.each([
  ['spared while its Node is Ready', true, { steps: [], refused: [{ reason: 'NodeStillReady' }] }],
  ['replaced once its Node is NotReady', false, { steps: [{ type: 'Remediate', target: 'w' }] }],
])('an unreachable worker whose hostname comes from a patch is %s', async (_, isNodeReady, plan) => {
  const now = later(UNHEALTHY_LIMIT_MS);
  const names = { hostname: 'storage-1', nodeName: 'storage-1' };
  const running = { contact: 'configured', stage: 'running', ready: true, ...names } as const;
  const history = { ...remember({ history: {} }, running, 'worker', T0), unhealthySince: T0 };
  const cluster = aCluster(1)
    .at(now)
    .with({ bootstrappedAt: T0, wasReady: true })
    .machine('a', 'ready', { history: { healthyAt: T0, memberId: 'a' } })
    .set({ id: 'workers', name: 'workers', role: 'worker', sourceKind: 'class', replicas: 1 })
    .machine('w', 'down', { setId: 'workers', history, factsAt: later(UNHEALTHY_LIMIT_MS - 60_000) });
  const { sets, machines } = cluster.build();
  const rows = clusterRows({
    cluster: { state: 'Degraded', bootstrappedAt: T0 },
    sets,
    machines: machines.map((machine) => aMachineRow(machine.id, machine)),
  });
  const tools = stepTools({
    talos: { probe: async () => ({ contact: 'unreachable' }) },
    nodes: { isReady: async (_via, name) => (name === 'storage-1' ? isNodeReady : undefined) },
  });

  const { seen } = await probeMachines(tools, rows, { now: () => now, secrets: {} as ProbeTerms['secrets'] });

  for (const { machineId, facts, history: remembered, at } of seen) {
    cluster.marked(machineId, { facts, history: remembered, factsAt: at });
  }
  expect(planRemediation(cluster.build())).toMatchObject(plan);
});

test.each([
  ['is NotReady is given up', async () => false, false, 'OpenGate z'],
  ['was deleted is given up', async () => undefined, false, 'OpenGate z'],
  ['is NotReady is stranded if a check held it', async () => false, true, 'RecordDeparture z'],
  ['is Ready waits for its checks', async () => true, true, 'RunHealthChecks z'],
  [
    'cannot be read waits for its checks',
    () => Promise.reject(new Error('timeout')),
    true,
    'RunHealthChecks z',
  ],
])(
  'after six minutes of probes, an unreachable leaving worker whose Node %s',
  async (_, isReady, isHeld, next) => {
    const given = pool(2).with({ spec: CHECKED }).leaving('z', stored('Waiting', { isHeld }));
    const tools = stepTools({
      talos: { probe: async () => ({ contact: 'unreachable' }) },
      nodes: { isReady },
    });
    for (let minute = 1; minute <= 7; minute++) {
      const now = new Date(LATE.getTime() + minute * 60_000);
      ['a', 'x', 'y'].forEach((name) => given.marked(name, { factsAt: now }));
      const { sets, machines } = given.at(now).build();
      const rows = clusterRows({
        sets,
        machines: machines.map((machine) => aMachineRow(machine.id, machine)),
      });
      const { seen } = await probeMachines(tools, rows, {
        now: () => now,
        secrets: {} as ProbeTerms['secrets'],
      });
      seen.forEach(({ machineId, facts, history }) =>
        given.marked(machineId, { facts, history, factsAt: now }),
      );
    }
    expect(stepsOf(given).filter((step) => step.endsWith(' z'))).toEqual([next]);
  },
);
