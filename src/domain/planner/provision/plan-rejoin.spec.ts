import { aCluster, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { ago, also, LATE, living, stepsOf, word } from '../../../../test/support/a-running-control-plane';
import type { MachineFacts } from '../../machines/machine-facts';
import { remember } from '../../machines/machine-history';
import type { MachineView } from '../model/cluster-snapshot';
import { planCluster } from '../plan-cluster';

const minutesAgo = (minutes: number): Date => ago(minutes * 60_000);
const ERROR = 'failed to pull image "registry.corp/installer:v1": dial tcp 10.9.8.7:443: connection refused';
const GAVE_UP = { kind: 'install', message: ERROR, at: minutesAgo(4) } as const;
const SILENT = { silentSince: minutesAgo(3), unhealthySince: minutesAgo(10) };
const LOST: Partial<MachineView> = {
  linked: true,
  configAppliedAt: minutesAgo(10),
  power: { askedAt: LATE },
  history: SILENT,
  rejoin: { lostAt: minutesAgo(1) },
};
/** Its startup timeout has passed. */
const OLD = {
  configAppliedAt: minutesAgo(50),
  history: { silentSince: minutesAgo(25), unhealthySince: minutesAgo(50) },
};

/** The third machine of a running control plane has rebooted without an installed Talos. */
const lost = (values: Partial<MachineView> = {}): SnapshotBuilder =>
  living(3, 'ab')
    .machine('c', 'down', { ...LOST, ...values })
    .seen('c', { link: 'Disconnected' });
const back = (values: Partial<MachineView>): SnapshotBuilder =>
  living(3, 'ab').machine('c', 'wiped', { ...LOST, history: {}, installFailure: GAVE_UP, ...values });
const first = (): SnapshotBuilder => aCluster(1).at(LATE).machine('c', 'down', LOST);
const withoutRejoin = { rejoin: undefined } as unknown as Partial<MachineView>;

test.each<[string, SnapshotBuilder]>([
  ['has called without its identity', lost()],
  ['has logged a failed installation', lost({ rejoin: {}, installFailure: GAVE_UP })],
  ['is past its startup timeout', lost(OLD)],
  ['was last restarted 5 minutes ago', lost({ rejoin: { lostAt: minutesAgo(1), askedAt: minutesAgo(5) } })],
  ["is a new cluster's only one", first()],
])('an unreachable new machine that %s is restarted, and not replaced', (_, given) => {
  expect(stepsOf(given)).toEqual(['RejoinMachine c']);
});

test.each<[string, SnapshotBuilder]>([
  ['is only unreachable', lost({ rejoin: {} })],
  ['has been unreachable for only a minute', lost({ history: { silentSince: minutesAgo(1) } })],
  ['still answers', lost({ history: {} }).seen('c', { contact: 'configured', stage: 'installing' })],
  ['answered long after the refused call', lost({ rejoin: { lostAt: minutesAgo(9) } })],
  ['still retries its pull', lost({ rejoin: {}, installFailure: { ...GAVE_UP, kind: 'pull' } })],
  [
    'logged its failure before its last restart',
    lost({ rejoin: { askedAt: minutesAgo(6) }, installFailure: { ...GAVE_UP, at: minutesAgo(9) } }),
  ],
  ['was restarted 4 minutes ago', lost({ rejoin: { lostAt: minutesAgo(1), askedAt: minutesAgo(4) } })],
  ['awaits its restart', lost({ rejoin: { lostAt: LATE, askedAt: minutesAgo(9), isPending: true } })],
  ['was seen installed', lost({ history: { ...SILENT, disk: 'booted' } })],
  ['came with Talos on its disk', lost({ history: { ...SILENT, disk: 'partitioned' } })],
  ['is in the etcd member list', lost().members(also('1', 'c', true))],
  ['may be the etcd member without a name', lost().members(also('1', '', true))],
  ['was told to bootstrap etcd', first().with({ bootstrapMachineId: 'c', bootstrapSentAt: T0 })],
  ['is of a cluster whose member list is unknown', first().with({ bootstrappedAt: T0 })],
  ['comes from an earlier release', lost({ ...withoutRejoin, installFailure: GAVE_UP })],
  ['is locked', lost({ locked: true })],
  ['is being removed', lost().leaving('c')],
  ['is of a paused cluster', lost().with({ pause: word })],
  ['is of a frozen platform', lost().with({ freeze: word })],
  ['is of a deleted cluster', lost().with({ deleteRequestedAt: LATE })],
])('a new machine that %s is not restarted', (_, given) => {
  expect(stepsOf(given)).not.toContain('RejoinMachine c');
});

test.each<[string, SnapshotBuilder, string[]]>([
  [
    'Talos still retries its pull',
    lost({ ...OLD, rejoin: {}, installFailure: { ...GAVE_UP, kind: 'pull', at: minutesAgo(21) } }),
    [],
  ],
  [
    'its restart was ordered 19 minutes ago',
    lost({ ...OLD, rejoin: { askedAt: minutesAgo(19), isPending: true } }),
    [],
  ],
  [
    'its restart was ordered 20 minutes ago',
    lost({ ...OLD, rejoin: { askedAt: minutesAgo(20), isPending: true } }),
    ['Remediate c'],
  ],
  [
    'its provider cannot restart it',
    lost({ ...OLD, ...withoutRejoin, installFailure: GAVE_UP }),
    ['Remediate c'],
  ],
  [
    'it has joined, but its provider has not reported',
    back({ ...OLD, rejoin: { askedAt: LATE, isPending: true } }),
    [],
  ],
  [
    'it is back in maintenance mode',
    back({ ...OLD, rejoin: { askedAt: minutesAgo(40) } }),
    ['RecordFailedInstall c'],
  ],
])('past its startup timeout, a machine is replaced only if no attempt is left: %s', (_, given, steps) => {
  expect(stepsOf(given)).toEqual(steps);
});

describe('the report of a failed installation', () => {
  const worker = (values: Partial<MachineView>): SnapshotBuilder =>
    living(3)
      .set({ id: 'pool', name: 'pool', role: 'worker', sourceKind: 'class', replicas: 1 })
      .machine('c2', 'down', { ...LOST, setId: 'pool', installFailure: GAVE_UP, ...values });

  test.each<[string, SnapshotBuilder]>([
    ['a managed machine', lost({ installFailure: GAVE_UP })],
    ['a managed machine that has joined again', back({ rejoin: { askedAt: LATE } })],
    ["a worker at the platform's provider", worker({ installFailure: { ...GAVE_UP, ofPlatform: true } })],
  ])("of %s has Talos's error only for operators", (_, given) => {
    const { stuck, ...plan } = planCluster(given.build());
    expect(stuck).toMatchObject([
      { waitsFor: 'InstallFailed', operatorAction: expect.stringContaining(ERROR) },
    ]);
    const seenByTenant = JSON.stringify([plan, stuck.map((one) => ({ ...one, operatorAction: '' }))]);
    expect(seenByTenant).toContain('the Talos installation failed: an image could not be pulled');
    expect(seenByTenant).not.toMatch(/registry\.corp|10\.9\.8\.7|tunnel/);
  });

  test("of a tenant's own machine has Talos's error", () => {
    const { explain } = planCluster(worker({ rejoin: { askedAt: LATE } }).build());
    expect(explain.waiting).toContainEqual(
      expect.objectContaining({ on: 'c2', cause: 'InstallFailed', message: expect.stringContaining(ERROR) }),
    );
  });

  test.each([
    ['Preparing', ['ImagePullFailed']],
    ['Running', []],
  ])('a failed pull on an installed machine whose kubelet is %s is reported as %j', (state, expected) => {
    const given = worker({ history: { disk: 'booted' }, installFailure: { ...GAVE_UP, kind: 'pull' } });
    given.seen('c2', {
      contact: 'configured',
      stage: 'booting',
      services: { kubelet: { state, healthy: 'unknown' } },
    });
    expect(planCluster(given.build()).stuck.map(({ waitsFor }) => waitsFor)).toEqual(expected);
  });
});

test.each<[MachineFacts, string | undefined]>([
  [{ contact: 'maintenance', isInstalled: false }, undefined],
  [{ contact: 'maintenance', isInstalled: true }, 'partitioned'],
  [{ contact: 'configured', stage: 'booting', services: {} }, undefined],
  [{ contact: 'configured', stage: 'installing' }, undefined],
  [
    {
      contact: 'configured',
      stage: 'booting',
      services: { etcd: { state: 'Preparing', healthy: 'unknown' } },
    },
    'booted',
  ],
  [{ contact: 'configured', stage: 'running' }, 'booted'],
  [{ contact: 'configured', stage: 'running', lacksBootLoader: true }, 'partitioned'],
])('after the probe %j, the disk is %s, also once the machine is unreachable', (facts, disk) => {
  const history = remember({ history: {} }, facts, 'control-plane', T0);
  expect(remember({ history }, { contact: 'unreachable' }, 'control-plane', LATE).disk).toBe(disk);
});

test.each([
  [2_999, []],
  [3_000, ['Bootstrap a']],
])('%i ms after Talos refused to bootstrap, the steps are %j', (ms, steps) => {
  const given = aCluster(1).at(LATE).machine('a', 'waiting', { configAppliedAt: LATE });
  expect(stepsOf(given.with({ bootstrapMachineId: 'a', bootstrapRefusedAt: ago(ms) }))).toEqual(steps);
});

test('explain says once that an unhealthy machine is being restarted for another installation', () => {
  const given = lost({ ...OLD, kept: word, rejoin: { askedAt: minutesAgo(20), isPending: true } });
  const { explain } = planCluster(given.build());
  expect(explain.waiting.filter(({ on }) => on === 'c')).toMatchObject([
    { cause: 'ReplacementRefused', message: expect.stringContaining('being restarted for another attempt') },
  ]);
});
