import { A_SPEC, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { ago, also, LATE, living, word } from '../../../../test/support/a-running-control-plane';
import { probed, UNREACHABLE, type Phase } from '../../../../test/support/probe-history';
import type { ClusterSpec } from '../../clusters/cluster-spec';
import type { MachineFacts } from '../../machines/machine-facts';
import { GIB, MINUTE_MS } from '../../shared/units';
import { BUILT_IN_TIERS } from '../../sizes/size-tiers';
import type { ClusterPlan } from '../model/cluster-plan';
import type { StoredVerdict } from '../model/verdict';
import { planCluster } from '../plan-cluster';
import { recordVerdict } from '../status/verdict/record-verdict';

const DOWN = { ready: false, kubernetesReady: false, staticPods: { 'kube-apiserver': false } };
const killed = (...minutesAgo: number[]): Partial<MachineFacts> => ({
  apiServerKills: minutesAgo.map((minutes) => ago(minutes * MINUTE_MS).toISOString()),
});
const KILLED = { ...DOWN, ...killed(9, 4) };
const FULL = { ...DOWN, memoryRatio: 0.95 };

const NO_LEADER = { etcd: { memberId: 'a', members: [], isLearner: false, alarms: [] } };

const sized = (size: string): ClusterSpec => ({
  ...A_SPEC,
  controlPlane: { ...A_SPEC.controlPlane, source: { kind: 'managed', provider: 'default', size } },
});

/** A control plane of size xs with a backup, whose machine has gone through the phases. */
const xs = (...phases: Phase[]): SnapshotBuilder =>
  probed(living(1), 'a', ...phases)
    .marked('a', { memoryBytes: 2 * GIB, power: { askedAt: LATE } })
    .with({ spec: sized('xs'), backup: { failures: 0, newest: { id: 'b1', takenAt: ago(10_000) } } });

const planOf = (given: SnapshotBuilder): ClusterPlan => planCluster(given.build());
const stepsOf = (given: SnapshotBuilder): string[] =>
  planOf(given)
    .steps.filter(({ type }) => type !== 'CheckPower')
    .map((step) => `${step.type === 'RepairMachine' ? step.action : step.type} ${step.target}`);
const repaired = (action: 'Reboot' | 'PowerCycle', minutes: number) =>
  ({ repair: { action, at: ago(minutes * MINUTE_MS) } }) as const;

// prettier-ignore
test.each<[string, string, string[], SnapshotBuilder]>([
  ['was killed twice', 'Overloaded', [], xs([KILLED, 600])],
  ['was killed twice, although its stale pod status is ready', 'Overloaded', [], xs([{ kubernetesReady: false, ...killed(9, 4) }, 600])],
  ['has no memory left', 'Overloaded', [], xs([FULL, 600])],
  ['was killed twice, and its machine missed one probe', 'Overloaded', [], xs([KILLED, 600], [UNREACHABLE, 0])],
  ['was killed twice before a reboot erased the log', 'Overloaded', [], xs([{ ...DOWN, ...killed(12, 9) }, 300], [DOWN, 360])],
  ['was killed once', 'ApiDown', ['RestartKubelet a'], xs([{ ...DOWN, ...killed(4) }, 600])],
  ['was killed twice an hour ago', 'ApiDown', ['RestartKubelet a'], xs([{ ...DOWN, ...killed(65, 60) }, 600])],
  ['had no memory left in one probe', 'ApiDown', ['RestartKubelet a'], xs([DOWN, 600], [FULL, 0])],
  ['was killed twice, and then its machine stopped answering', 'ApiDown', ['PowerCycle a'], xs([KILLED, 300], [UNREACHABLE, 130])],
])('an API server that %s has the verdict %s and gets the repairs %j', (_what, reason, steps, given) => {
  expect(planOf(given).verdict).toMatchObject({ status: 'unavailable', reason });
  expect(stepsOf(given)).toEqual(steps);
});

test('a member whose etcd fails while memory is free is repaired, although its API server was killed', () => {
  const etcd = { memberId: 'c', members: [], isLearner: false, alarms: ['CORRUPT'] };
  expect(stepsOf(probed(living(3), 'c', [{ ...KILLED, etcd }, 600]))).toEqual(['RestartKubelet c']);
});

test('a member whose etcd stops with its memory full is repaired, if the others carry the same load', () => {
  const etcd = { ...NO_LEADER.etcd, memberId: 'c' };
  expect(stepsOf(probed(living(3), 'c', [{ ...FULL, etcd }, 600]))).toEqual(['RestartKubelet c']);
});

test.each([
  ['protected', { kept: word }],
  ['locked', { locked: true }],
  ['under an open circuit breaker', { remediationPaused: true }],
] as const)('a cluster whose overloaded machine is %s is stuck only for its overload', (_what, mark) => {
  const { stuck } = planOf(xs([KILLED, 600]).marked('a', mark));
  expect(stuck.map(({ waitsFor }) => waitsFor)).toEqual(['Overloaded']);
});

test('the conditions name an overload, which tells a fleet rollout that the tenant must act', () => {
  const reasonOf = (facts: Partial<MachineFacts>): string | undefined =>
    planOf(xs([facts, 600])).conditions.find(({ type }) => type === 'Ready')?.reason;
  expect([reasonOf(KILLED), reasonOf(DOWN)]).toEqual(['Overloaded', 'NotAvailable']);
});

test('after every repair has failed, an overloaded cluster is advised a resize, and only another one a restore', () => {
  const adviceOf = (facts: Partial<MachineFacts>): string =>
    JSON.stringify(planOf(xs([facts, 1200]).marked('a', repaired('PowerCycle', 6))).stuck);
  expect(adviceOf(DOWN)).toContain('backup restore');
  expect(adviceOf(KILLED)).not.toMatch(/restore|replace/);
  expect(adviceOf(KILLED)).toContain('quorate cluster resize demo s');
});

test.each<[string, Partial<Parameters<SnapshotBuilder['with']>[0]>, number, string, string]>([
  ['xs', { spec: sized('xs') }, 2, 'tenant', 'quorate cluster resize demo s'],
  ['s, whose machines are those of m', { spec: sized('s') }, 4, 'tenant', 'quorate cluster resize demo l'],
  ['xl', { spec: sized('xl') }, 16, 'tenant', 'No size has more memory'],
  ['xs that is being resized', { spec: sized('s') }, 2, 'platform', 'resizing the control plane to s'],
  ['xs that is paused', { pause: word }, 2, 'tenant', 'Resume the cluster'],
])('the verdict on an overloaded %s says what to do', (_what, cluster, gib, actor, next) => {
  const given = xs([KILLED, 600])
    .with(cluster)
    .marked('a', { memoryBytes: gib * GIB });
  expect(planOf(given).verdict).toMatchObject({ actor, next: expect.stringContaining(next) });
});

test('the advice passes over a size that the operator has retired', () => {
  const sizes = BUILT_IN_TIERS.map((tier) => ({ ...tier, retired: tier.name === 's' }));
  expect(planCluster({ ...xs([KILLED, 600]).build(), sizes }).verdict.next).toContain('resize demo m');
});

test('between two kills the cluster is at risk, and is not left idle', () => {
  const discovery = { lookedAt: LATE, stale: [] };
  const { verdict, explain, watchedForMs } = planOf(xs([KILLED, 60], [killed(9, 4), 20]).with({ discovery }));
  expect(verdict).toMatchObject({ status: 'at-risk', reason: 'Overloaded', actor: 'tenant' });
  expect(explain.waiting).toMatchObject([{ on: 'a', message: expect.stringContaining('out of memory') }]);
  expect(watchedForMs).toBeUndefined();
});

test('between two kills a queued upgrade is not left to the probes of an idle cluster', () => {
  const spec = { ...sized('xs'), talosVersion: '1.13.10' };
  const plan = planOf(xs([KILLED, 60], [killed(9, 4), 20]).with({ spec, unprotectedUpgrade: true }));
  expect(plan.urgency).toBe('bulk-with-checks');
  expect(plan.steps).not.toEqual([]);
  expect(plan.watchedForMs).toBeUndefined();
});

test('the verdict ends once the API server has not been killed for a while', () => {
  expect(planOf(xs([{ ...DOWN, ...killed(32, 30) }, 60], [killed(32, 30), 1800])).verdict.reason).toBe(
    'Serving',
  );
});

test('an API server that was slow to start on a full machine is not overloaded once it serves', () => {
  expect(planOf(xs([FULL, 180], [{ memoryRatio: 0.95 }, 0])).verdict.reason).toBe('Serving');
});

test('an overload is announced once, also after its outage, however often the API server restarts', () => {
  const down = xs([KILLED, 600]);
  const up = xs([KILLED, 60], [killed(9, 4), 20]);
  let stored: StoredVerdict | undefined;
  const announced = [xs([DOWN, 600]), down, up, down, up, down].map((given) => {
    const recorded = recordVerdict(stored, planOf(given.with({ alarm: stored?.alarm })).verdict, LATE);
    ({ stored } = recorded);
    return recorded.event?.message.includes('resize demo s');
  });
  expect(announced).toEqual([false, true, undefined, undefined, undefined, undefined]);
});

test('of three overloaded members, one that becomes unreachable is repaired, and the others are not', () => {
  const given = probed(probed(living(3), 'a', [KILLED, 600]), 'b', [KILLED, 600]);
  probed(given, 'c', [KILLED, 300], [UNREACHABLE, 300])
    .members(also('c'))
    .marked('c', { power: { askedAt: LATE } });
  expect(stepsOf(given)).toEqual(['PowerCycle c']);
});

describe('a member of three that alone is overloaded', () => {
  const alone = (...phases: Phase[]): SnapshotBuilder =>
    probed(living(3), 'c', ...phases).marked('c', { power: { askedAt: LATE } });
  const requested = { action: 'Reboot', at: ago(120 * MINUTE_MS), request: { at: 'earlier' } } as const;
  const kubelet = { action: 'RestartKubelet', at: ago(3 * MINUTE_MS) } as const;

  // prettier-ignore
  test.each<[string, SnapshotBuilder]>([
    ['its memory is full', alone([FULL, 600])],
    ['its API server was killed twice', alone([KILLED, 600])],
    ['its kubelet was restarted in vain', alone([FULL, 600]).marked('c', { repair: kubelet })],
    ['its last reboot helped for more than a day', alone([FULL, 600]).marked('c', repaired('Reboot', 25 * 60))],
    ['an operator rebooted it before the overload', alone([FULL, 600]).marked('c', { repair: requested })],
  ])('is rebooted if %s', (_what, given) => {
    expect(stepsOf(given)).toEqual(['Reboot c']);
    expect(planOf(given).steps.at(-1)).toMatchObject({ disruptive: true });
  });

  // prettier-ignore
  test.each<[string, SnapshotBuilder]>([
    ['it has been unhealthy for only three minutes', alone([FULL, 180])],
    ['its reboot is under way', alone([FULL, 600]).marked('c', repaired('Reboot', 1))],
    ['it stayed overloaded after its reboot', alone([FULL, 1200]).marked('c', repaired('Reboot', 10))],
    ['the overload returned hours after its reboot', alone([FULL, 600]).marked('c', repaired('Reboot', 5 * 60))],
    ['it stayed overloaded for a day after its reboot', alone([FULL, 26 * 3600]).marked('c', repaired('Reboot', 25 * 60))],
    ['a peer that serves between its kills is overloaded too', probed(alone([FULL, 600]), 'b', [killed(9, 4), 20])],
    ["a peer's API server is not ready", probed(alone([FULL, 600]), 'b', [DOWN, 20])],
    ['a peer is unreachable', probed(alone([FULL, 600]), 'b', [UNREACHABLE, 20])],
    ['it is protected', alone([FULL, 600]).marked('c', { kept: word })],
    ['a circuit breaker is open', alone([FULL, 600]).marked('c', { remediationPaused: true })],
    ['the cluster is paused', alone([FULL, 600]).with({ pause: word })],
    ['a resize replaces it', alone([FULL, 600]).requested('c', { outdated: true })],
  ])('is neither repaired nor replaced if %s', (_what, given) => {
    expect(stepsOf(given).filter((one) => one.endsWith(' c'))).toEqual([]);
  });

  test('is not rebooted if release 0.7.0 found the overload', () => {
    const given = alone([FULL, 600]);
    const { overloadedSince: _, ...history } = given.build().machines.at(-1)?.history ?? {};
    expect(stepsOf(given.marked('c', { history }))).toEqual([]);
  });
});

test('a user may still replace an overloaded member', () => {
  const given = probed(living(3), 'c', [KILLED, 600]).marked('c', { replacementAsked: word });
  expect(stepsOf(given)).toEqual(['Remediate c']);
});

test.each([
  [4, 'is overloaded', 'GiveUpSuccessor b'],
  [2, 'is healthy', 'GiveUpSuccessor b'],
  [2, 'is overloaded', 'RequestDeprovision a'],
])(
  'an overloaded successor of 2 GiB beside an old machine of %i GiB that %s leads to %s',
  (gib, state, expected) => {
    const given = probed(living(1, 'ab'), 'b', [killed(9, 4), 20]);
    if (state === 'is overloaded') {
      probed(given, 'a', [killed(9, 4), 20]);
    }
    given
      .requested('a', { outdated: true })
      .marked('a', { memoryBytes: gib * GIB })
      .marked('b', { memoryBytes: 2 * GIB });
    expect(stepsOf(given)).toEqual([expected]);
  },
);

describe('while a resize waits for its machine', () => {
  const resizing = (given: SnapshotBuilder): SnapshotBuilder =>
    given.with({ spec: sized('s') }).requested('a', { outdated: true });
  const onOld = (given: SnapshotBuilder): string[] => stepsOf(given).filter((one) => one.endsWith(' a'));

  test('an only machine whose etcd has stopped is rebooted, which it is not otherwise', () => {
    const thrashing = (): SnapshotBuilder =>
      xs([{ ...FULL, ...NO_LEADER, staticPods: {} }, 600]).with({ backup: { failures: 0 } });
    expect(onOld(thrashing())).toEqual([]);
    expect(onOld(resizing(thrashing()))).toEqual(['Reboot a']);
  });

  test('such a machine is neither rebuilt nor advised a restore when its repairs have failed', () => {
    const given = resizing(xs([{ ...FULL, ...NO_LEADER }, 1200]).marked('a', repaired('PowerCycle', 6)));
    expect(onOld(given)).toEqual([]);
    expect(JSON.stringify(planOf(given).stuck)).not.toContain('restore');
  });

  test('an overloaded machine is not rebooted for a Talos upgrade', () => {
    const behind = (): SnapshotBuilder =>
      xs([{ ...KILLED, talosVersion: '1.12.6' }, 600]).with({ unprotectedUpgrade: true });
    expect(onOld(behind())).toEqual(['UpgradeTalos a']);
    expect(onOld(resizing(behind()))).toEqual([]);
  });
});

describe('in a resize, the larger machine joins', () => {
  const resizing = (given: SnapshotBuilder): SnapshotBuilder =>
    given
      .with({ spec: sized('s') })
      .requested('a', { outdated: true })
      .machine('b', 'maintenance');

  test('while the API server is down', () => {
    expect(stepsOf(resizing(xs([KILLED, 600])))).toEqual(['ApplyConfig b']);
  });

  test('once the machine is back from a reboot that was sent before the overload was known', () => {
    const rebooted = (...phases: Phase[]): string[] =>
      stepsOf(resizing(xs(...phases).marked('a', repaired('Reboot', 3))));
    expect(rebooted([DOWN, 600], [UNREACHABLE, 60], [KILLED, 60])).toEqual(['ApplyConfig b']);
    expect(rebooted([KILLED, 600])).toEqual([]);
  });

  test('although the config with the new etcd quota cannot be verified', () => {
    const podSpecs = { 'kube-apiserver': 'same' };
    const baseline = { passing: ['APIServerReady'], components: {}, podSpecs };
    const configChange = { hash: 'hash', sentAt: ago(MINUTE_MS), baseline };
    const changed = (spec: string): string[] =>
      stepsOf(
        resizing(
          xs([{ ...KILLED, staticPodSpecs: { 'kube-apiserver': spec } }, 600]).marked('a', { configChange }),
        ),
      );
    expect(changed('same')).toEqual(['ApplyConfig b']);
    expect(changed('another')).toEqual([]);
  });
});
