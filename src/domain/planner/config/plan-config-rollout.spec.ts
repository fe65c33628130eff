import { aCluster, later, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { also } from '../../../../test/support/a-running-control-plane';
import {
  baselineOf,
  NO_EVIDENCE_WAIT_MS,
  POD_STATUS_DELAY_MS,
  SPEC_DELAY_MS,
  type ConfigChange,
} from '../../machines/config-change';
import type { MachineFacts } from '../../machines/machine-facts';
import type { MachineView } from '../model/cluster-snapshot';
import { INSTALL_ATTEMPTS, REJECTED_RETRY_MS } from '../observe/changes/config-status';
import { CONFIG_CHANGE_LIMIT_MS as LIMIT_MS } from '../observe/changes/observe-config-change';
import { planCluster } from '../plan-cluster';
import { SUPERSEDE_AFTER_MS } from './plan-config-rollout';
import { BOOT_STUCK_MS } from './plan-machine-configs';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { healthProblems } from '../observe/health/unhealthy-machines';
import { probed, UNREACHABLE } from '../../../../test/support/probe-history';

const NOW = later(3_600_000);
const ago = (ms: number): Date => new Date(NOW.getTime() - ms);
const history = { healthyAt: T0, unhealthySince: NOW };
const old = { desiredConfigHash: 'new' };

const pod = (spec: string, id: string, restarts = 0, name = 'kube-apiserver'): Partial<MachineFacts> => ({
  staticPodSpecs: { [name]: spec },
  staticPods: { [name]: restarts === 0 },
  containers: { [name]: { id, restarts, ...(restarts > 0 && { waiting: 'CrashLoopBackOff' }) } },
});
const DOWN = { ready: false, kubernetesReady: false };
const STALE = { ...pod('2', 'x'), kubernetesReady: false, apiServerRejectsFlags: true } as const;
const rejected = (ms: number, more = {}) => ({
  ...old,
  configRejection: { hash: 'new', message: 'no', at: ago(ms), ...more },
});

/** Control-plane machines a, b, c, and workers w1, w2, ... of which two may change at once. */
function cluster(...workers: readonly Partial<MachineView>[]): SnapshotBuilder {
  const given = aCluster(3).at(NOW).with({ bootstrappedAt: T0, wasReady: true });
  ['a', 'b', 'c'].forEach((name) => given.machine(name, 'ready', { history }));
  const set = { id: 'w', name: 'w', role: 'worker', sourceKind: 'class', updateParallelism: 2 } as const;
  given.set({ ...set, replicas: workers.length });
  workers.forEach((worker, index) =>
    given.machine(`w${index + 1}`, 'ready', { setId: 'w', history, ...worker }),
  );
  return given;
}

const outdated = (): SnapshotBuilder => cluster().marked('a', old).marked('b', old).marked('c', old);

function sent(ms: number, before = pod('1', 'x'), more: Partial<ConfigChange> = {}): Partial<MachineView> {
  const baseline = baselineOf(cluster().seen('a', before).build().machines[0]?.facts, 'control-plane');
  const configChange = {
    hash: 'new',
    sentAt: ago(ms),
    baseline,
    previous: { hash: 'hash', sealed: '' },
    ...more,
  };
  return { ...old, configHash: 'new', configChange };
}

/** Machine a got the new config `ms` ago and now reports `facts`. */
const after = (ms: number, facts: Partial<MachineFacts>, before?: Partial<MachineFacts>): SnapshotBuilder =>
  outdated().marked('a', sent(ms, before)).seen('a', facts);
const scheduler = (restarts: number) =>
  after(60_000, pod('2', 'y', restarts, 'kube-scheduler'), pod('1', 'x', 0, 'kube-scheduler'));
const unready = (ms: number) =>
  after(ms, { ...pod('2', 'y'), ...DOWN }).marked('a', { history: { ...history, unhealthySince: ago(ms) } });
const booting = (marks: Partial<MachineView>) =>
  aCluster(1)
    .at(NOW)
    .machine('a', 'waiting', { configAppliedAt: ago(BOOT_STUCK_MS), ...marks })
    .seen('a', { services: {} });
const specs = (digest: string) => ({ staticPodSpecs: { 'kube-apiserver': digest } });
const kubelet = (since: string, healthy: boolean | 'unknown' = true): Partial<MachineFacts> => ({
  ...pod('1', 'x'),
  kubeletSpec: '1',
  services: { kubelet: { state: 'Running', healthy, since } },
});
const running = (...ids: string[]) => ({ runningContainers: { 'kube-apiserver': ids } });
const returned = (marks: Partial<MachineView>) =>
  aCluster(1)
    .at(NOW)
    .machine('a', 'wiped', { configAppliedAt: ago(60_000), ...marks });

test.each<[string, SnapshotBuilder, string[]]>([
  ['control-plane machines are configured one at a time', outdated(), ['ApplyConfig a']],
  [
    'the next machine is configured once the previous one is verified',
    outdated().marked('a', { configHash: 'new' }),
    ['ApplyConfig b'],
  ],
  ['a machine whose API server is down goes first', outdated().seen('c', DOWN), ['ApplyConfig c']],
  ['no config is applied while another API server is down', cluster().marked('a', old).seen('c', DOWN), []],
  ['a ready old pod does not verify the change', after(NO_EVIDENCE_WAIT_MS, pod('2', 'x')), []],
  [
    'a new pod that fails /readyz does not verify the change',
    after(60_000, { ...pod('2', 'y'), kubernetesReady: false }),
    [],
  ],
  [
    'a new pod that passes /readyz verifies the change',
    after(SPEC_DELAY_MS, pod('2', 'y')),
    ['EndConfigChange a'],
  ],
  [
    'a change that touches no pod is verified soon',
    after(SPEC_DELAY_MS, pod('1', 'x')),
    ['EndConfigChange a'],
  ],
  [
    'a change is not verified before Talos has derived the pod specs',
    after(SPEC_DELAY_MS - 1, pod('1', 'x')),
    [],
  ],
  [
    'a kubelet that restarts with the same spec does not verify the change while its health is unknown',
    after(SPEC_DELAY_MS, { ...kubelet('now', 'unknown'), ...running('x') }, kubelet('then')),
    [],
  ],
  [
    'a new kubelet that kept the pods verifies the change',
    after(SPEC_DELAY_MS, { ...kubelet('now'), ...running('x') }, kubelet('then')),
    ['EndConfigChange a'],
  ],
  [
    'a new kubelet does not verify the change while the old API server runs beside the new one',
    after(SPEC_DELAY_MS, { ...kubelet('now'), ...pod('1', 'y'), ...running('x', 'y') }, kubelet('then')),
    [],
  ],
  [
    'a new kubelet makes the rollout wait if the running containers are unknown',
    after(NO_EVIDENCE_WAIT_MS - 1, kubelet('now'), kubelet('then')),
    [],
  ],
  [
    'a ready status of a container that has exited does not verify the change',
    after(SPEC_DELAY_MS, { ...pod('2', 'y'), ...running() }),
    [],
  ],
  ['without pod statuses the rollout waits', after(NO_EVIDENCE_WAIT_MS - 1, {}, {}), []],
  [
    'without pod statuses, unchanged pod specs verify the change of a self-hosted control plane',
    after(SPEC_DELAY_MS, specs('1'), specs('1')).with({ managed: false }),
    ['EndConfigChange a'],
  ],
  [
    'without pod statuses, a changed pod spec makes the rollout wait',
    after(SPEC_DELAY_MS, specs('2'), specs('1')),
    [],
  ],
  ['the rollout waits when pod statuses have just disappeared', after(NO_EVIDENCE_WAIT_MS - 1, {}), []],
  [
    'without pod statuses, /readyz verifies the change of a self-hosted control plane after a timeout',
    after(NO_EVIDENCE_WAIT_MS, {}, {}).with({ managed: false }),
    ['EndConfigChange a'],
  ],
  [
    'a managed control plane that never had pod statuses gets no further config',
    after(4 * LIMIT_MS, {}, {}),
    [],
  ],
  [
    'a corrected config may replace one that lacks pod statuses',
    after(4 * LIMIT_MS, {}, {}).marked('a', { desiredConfigHash: 'newer' }),
    ['ApplyConfig a'],
  ],
  [
    'a config that made the pod statuses of a managed machine vanish is rolled back',
    after(LIMIT_MS, {}),
    ['RollBackConfig a'],
  ],
  [
    'a flag error in the log causes no rollback before the timeout',
    after(NO_EVIDENCE_WAIT_MS - 1, STALE),
    [],
  ],
  [
    'a flag error in the log causes a rollback after the timeout',
    after(NO_EVIDENCE_WAIT_MS, STALE),
    ['RollBackConfig a'],
  ],
  ['one crash is tolerated', after(60_000, { ...pod('2', 'y', 1), ...DOWN }), []],
  ['a crash loop is rolled back', after(60_000, { ...pod('2', 'y', 2), ...DOWN }), ['RollBackConfig a']],
  ['four scheduler restarts cause no rollback', scheduler(4), []],
  ['five scheduler restarts cause a rollback', scheduler(5), ['RollBackConfig a']],
  ['an unready machine is not replaced while it is verified', unready(LIMIT_MS - 1), []],
  ['an unready machine is rolled back at the timeout', unready(LIMIT_MS), ['RollBackConfig a']],
  [
    'time spent rebooting does not count towards the timeout',
    unready(LIMIT_MS).marked('a', { history: { ...history, returnedAt: ago(1) } }),
    [],
  ],
  [
    'a corrected config replaces a failing one',
    unready(SUPERSEDE_AFTER_MS).marked('a', { desiredConfigHash: 'fixed' }),
    ['ApplyConfig a'],
  ],
  [
    'a config whose answer was lost is sent again',
    after(1, pod('2', 'x')).marked('a', { configHash: undefined }),
    ['ApplyConfig a'],
  ],
  [
    'a rollback whose response was lost is sent again',
    outdated().marked('a', sent(1, {}, { hash: 'hash', isRollback: true })),
    ['RollBackConfig a'],
  ],
  [
    'a rolled-back config is not tried again',
    outdated().marked('a', rejected(REJECTED_RETRY_MS, { rolledBack: true })),
    [],
  ],
  ['a rejected config stops at the first machine', cluster(rejected(1), old, old), []],
  [
    'a rejected config is retried only on the machine that rejected it',
    cluster(old, rejected(REJECTED_RETRY_MS), old),
    ['ApplyConfig w2'],
  ],
  [
    'a rejected config also blocks reboots of other machines',
    cluster(rejected(1), rejected(1, { needsReboot: true })),
    [],
  ],
  [
    'workers are configured within the parallelism of their set',
    cluster(old, old, old),
    ['ApplyConfig w1', 'ApplyConfig w2'],
  ],
  ['unverified workers count towards the parallelism', cluster(sent(1), old, old), ['ApplyConfig w2']],
  [
    'a cluster that was never ready configures all workers at once',
    cluster(old, old, old).with({ wasReady: false }),
    ['ApplyConfig w1', 'ApplyConfig w2', 'ApplyConfig w3'],
  ],
  ['a machine stuck in booting gets the corrected config', booting(old), ['ApplyConfig a']],
  [
    'a machine stuck in booting gets a corrected config that needs a reboot',
    booting({ ...rejected(1, { needsReboot: true }), history: { unhealthySince: ago(BOOT_STUCK_MS) } }),
    ['ApplyConfig a'],
  ],
  ['a return to maintenance mode is reported', returned({}), ['RecordFailedInstall a']],
  ['a failed installation is retried', returned(rejected(1, { failedInstalls: 1 })), ['ApplyConfig a']],
  [
    'a failed installation is not retried after the attempt limit',
    returned(rejected(1, { failedInstalls: INSTALL_ATTEMPTS })),
    [],
  ],
])('%s', (_, given, steps) => {
  expect(planCluster(given.build()).steps.map((s) => `${s.type} ${s.target}`)).toEqual(steps);
});

describe("a config during a member's Kubernetes upgrade", () => {
  const upgrading = (ms: number, configAppliedAt = ago(ms)): SnapshotBuilder => {
    const {
      cluster: { spec },
      machines,
    } = cluster().build();
    const upgrade = { component: 'apiServer', target: spec.kubernetesVersion, sentAt: ago(ms) } as const;
    const kubernetes = { versions: machines[0]?.kubernetes.versions ?? {}, sent: upgrade };
    return outdated().marked('a', { configAppliedAt, kubernetes });
  };

  test.each<[string, SnapshotBuilder, string[]]>([
    ['waits for the outcome', upgrading(SUPERSEDE_AFTER_MS), []],
    ['waits while the API server restarts', upgrading(SUPERSEDE_AFTER_MS - 1).seen('a', DOWN), []],
    ['goes to a machine that stays unhealthy', upgrading(SUPERSEDE_AFTER_MS).seen('a', DOWN), ['a']],
    ['goes out if the upgrade was not acknowledged', upgrading(1, T0), ['a']],
  ])('%s', (_, given, targets) => {
    const applied = planCluster(given.build()).steps.filter(({ type }) => type === 'ApplyConfig');
    expect(applied.map(({ target }) => target)).toEqual(targets);
  });
});

test('a machine that hangs after its failed installations counts as unhealthy, so that it can be repaired', () => {
  const failed = () => returned(rejected(1, { failedInstalls: INSTALL_ATTEMPTS }));
  const unhealthyIn = (snapshot: ClusterSnapshot) =>
    snapshot.sets.flatMap((set) => healthProblems(snapshot, set));
  expect(unhealthyIn(failed().build())).toEqual([]);
  expect(unhealthyIn(probed(failed(), 'a', [UNREACHABLE, 600]).build())).toHaveLength(1);
});

test('a timeout during a wider outage is not blamed on the config', () => {
  const { steps } = planCluster(unready(LIMIT_MS).seen('b', DOWN).build());
  expect(steps.map(({ type }) => type)).not.toContain('RollBackConfig');
});

test.each([
  { change: 'a reboot', bootId: 'next', peer: 'healthy', isRolledBack: true },
  { change: 'no reboot', bootId: 'boot', peer: 'down', isRolledBack: true },
  { change: 'a reboot', bootId: 'next', peer: 'down', isRolledBack: false },
])(
  'a failed change that needed $change is rolled back while a departing voter is $peer: $isRolledBack',
  ({ bootId, peer, isRolledBack }) => {
    const given = unready(LIMIT_MS).seen('a', { bootId }).leaving('c');
    if (peer === 'down') {
      given
        .marked('c', { facts: { contact: 'unreachable' }, history: { ...history, memberId: 'c' } })
        .members(also('c'));
    }
    expect(planCluster(given.build()).steps.some(({ type }) => type === 'RollBackConfig')).toBe(isRolledBack);
  },
);

test.each<[string, SnapshotBuilder, string, boolean]>([
  ['AllApplied', cluster(), 'True', true],
  ['Applying', cluster().marked('c', sent(1)), 'False', false],
  ['ConfigRejected', cluster(rejected(1), old), 'False', true],
  ['ConfigRolledBack', outdated().marked('a', rejected(1, { rolledBack: true })), 'False', true],
])('ConfigUpToDate has the reason %s', (reason, given, status, complete) => {
  const plan = planCluster(given.build());
  expect(plan.conditions.find(({ type }) => type === 'ConfigUpToDate')).toMatchObject({ status, reason });
  expect(plan.complete).toBe(complete);
  expect((plan.requeueAfterMs ?? 0) <= 1_000).toBe(!complete);
});

test('the control plane is not ready while Talos says ready and the API server is down', () => {
  const { conditions } = planCluster(cluster().seen('a', { ready: true, kubernetesReady: false }).build());
  expect(conditions.find(({ type }) => type === 'ControlPlaneReady')?.status).toBe('False');
});

describe('a config that is not verified in time', () => {
  const NO_NODE = { ...pod('2', 'y'), ready: false, nodeReady: undefined, unmetConditions: ['nodeReady'] };
  const timedOut = (more = {}) => rejected(1, { rolledBack: true, timedOut: true, ...more });
  const rollingBack = (ms: number, facts: Partial<MachineFacts>, more = timedOut()): SnapshotBuilder =>
    outdated()
      .marked('a', { ...sent(ms, {}, { hash: 'hash', isRollback: true }), ...more, configHash: 'hash' })
      .marked('a', { goodConfigHash: 'hash' })
      .seen('a', facts);
  const uncured = (more = {}): SnapshotBuilder =>
    outdated().marked('a', { ...timedOut({ curedNothing: true, ...more }), goodConfigHash: 'hash' });
  const typesOf = (given: SnapshotBuilder): string[] =>
    planCluster(given.build()).steps.map(({ type }) => type);
  const reasonOf = (given: SnapshotBuilder, type: string): string | undefined =>
    planCluster(given.build()).conditions.find((one) => one.type === type)?.reason;

  test('is neither rolled back nor sent to the next machine while only the Node is missing', () => {
    expect(typesOf(after(LIMIT_MS, NO_NODE))).toEqual([]);
  });

  test('is not rolled back while a Node that has just returned is not ready yet', () => {
    const given = after(LIMIT_MS, { ...pod('2', 'y'), ready: false, nodeReady: false });
    expect(typesOf(given)).toEqual(['RollBackConfig']);
    expect(typesOf(given.marked('a', { history: { ...history, nodeReturnedAt: ago(1) } }))).toEqual([]);
  });

  test('is rolled back on a worker that has had no Node since it rebooted into the config', () => {
    const worker = (bootId: string) => cluster(sent(LIMIT_MS, {})).seen('w1', { ...NO_NODE, bootId });
    expect(typesOf(worker('next'))).toContain('RollBackConfig');
    expect(typesOf(worker('boot'))).not.toContain('RollBackConfig');
  });

  test('is being rolled back for as long as the pod statuses may be those of the failed pods', () => {
    const ready = (ms: number, acceptedMs = ms): SnapshotBuilder => {
      const given = rollingBack(ms, pod('1', 'y'));
      const change = given.build().machines[0]!.configChange!;
      const configChange = { ...change, baseline: { ...change.baseline, components: {} } };
      return given.marked('a', { configChange, configAppliedAt: ago(acceptedMs) });
    };
    expect(typesOf(ready(POD_STATUS_DELAY_MS - 1))).not.toContain('EndConfigChange');
    expect(typesOf(ready(2 * POD_STATUS_DELAY_MS, SPEC_DELAY_MS))).not.toContain('EndConfigChange');
    expect(typesOf(ready(POD_STATUS_DELAY_MS))).toContain('EndConfigChange');
  });

  test('is not blamed if the machine stays unhealthy after the rollback', () => {
    expect(planCluster(rollingBack(LIMIT_MS, DOWN).build()).steps).toMatchObject([
      { type: 'EndConfigChange', curedNothing: true },
    ]);
  });

  test('is tried again after a rollback that cured nothing, but only once the machine is healthy', () => {
    expect(typesOf(uncured().seen('a', DOWN))).toEqual([]);
    expect(reasonOf(uncured().seen('a', DOWN), 'ConfigUpToDate')).toBe('Applying');
    expect(typesOf(uncured())).toEqual(['ApplyConfig']);
  });

  test('halts the set after the third rollback', () => {
    expect(typesOf(uncured({ rollbacks: 3 }))).toEqual(['RevertPatches']);
    expect(reasonOf(uncured({ rollbacks: 3 }), 'ConfigUpToDate')).toBe('ConfigRolledBack');
  });

  test('does not keep a machine from being repaired after a rollback that cured nothing', () => {
    const given = uncured()
      .seen('a', DOWN)
      .marked('a', { history: { ...history, unhealthySince: ago(LIMIT_MS) } });
    expect(typesOf(given)).toContain('RepairMachine');
  });

  test('does not keep a machine from being repaired if it fails after a rollback that cured it', () => {
    const given = outdated()
      .marked('a', { ...timedOut(), history: { ...history, unhealthySince: ago(LIMIT_MS) } })
      .seen('a', DOWN);
    expect(typesOf(given)).toContain('RepairMachine');
  });

  test.each([
    ['its API server is still down', DOWN],
    ['it reboots', { contact: 'unreachable' }],
  ] as const)('is not reported as rolled back while %s', (_state, facts) => {
    expect(reasonOf(rollingBack(60_000, facts), 'ConfigAccepted')).toBe('NoneRefused');
  });
});
