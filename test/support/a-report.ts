/** Lets the planner report on a cluster that is given by its conditions and by a few facts about its machines. */
import type { MemberCluster } from '../../src/domain/fleet-upgrades/fleet-member';
import { conditionForOperators } from '../../src/domain/operator-view/conditions';
import type { ChangeReport } from '../../src/domain/planner/model/change-report';
import type { ClusterState, StuckObject } from '../../src/domain/planner/model/cluster-plan';
import type {
  ClusterSnapshot,
  ClusterView,
  MachineView,
} from '../../src/domain/planner/model/cluster-snapshot';
import type { HeldPeriod } from '../../src/domain/planner/model/verdict';
import { projectMachines } from '../../src/domain/planner/status/project-machines';
import { reportChange } from '../../src/domain/planner/status/report/report-change';
import type { Condition } from '../../src/domain/shared/condition';
import { A_SPEC, SnapshotBuilder, T0 } from './a-cluster';

export interface GivenStatus {
  readonly state: string;
  readonly conditions: readonly Condition[];
  readonly heldPeriods?: readonly HeldPeriod[];
  readonly configWait?: HeldPeriod;
  readonly isSelfHosted?: boolean;
  readonly isRestoring?: boolean;
  readonly isRotating?: boolean;
  readonly failsHealthCheck?: boolean;
  /** A Talos upgrade that stops holds no other change. */
  readonly takesBack?: boolean;
  readonly isPlatformTalos?: boolean;
  /** When probing last resumed after a break. */
  readonly resumedAt?: string;
  readonly konnectivityKilledAt?: string;
  readonly hasLeaseWebhook?: boolean;
  /** The control plane has the versions. `blocked` means that a worker is down. */
  readonly remainingWorkers?: 'upgrading' | 'blocked';
  /** The kinds of machines on which an upgrade or a config has failed. */
  readonly failedOn?: readonly ('managed' | 'offered' | 'tenant')[];
  /** Further values of the cluster, and of each of its control-plane machines. */
  readonly stored?: Partial<ClusterView>;
  readonly members?: readonly Partial<MachineView>[];
}

type Versions = 'talosVersion' | 'kubernetesVersion';

export interface GivenCluster
  extends
    GivenStatus,
    Pick<MemberCluster, Versions>,
    Partial<Omit<MemberCluster, Versions | 'state' | 'report' | 'verdict' | 'begunAt' | 'isRestoring'>> {
  /** False if the cluster has no current report. */
  readonly isObserved?: boolean;
  readonly isDown?: boolean;
  /** By default the rollout has just reached it, unless it is waiting. */
  readonly begunAt?: string;
  readonly isStartedByTenant?: boolean;
}

const HOLD = { by: 'ann', at: T0, reason: 'asked' };
const FAILED_CHECK = { name: 'web', state: 'failed', message: '', startedAt: 0, checkedAt: 0 } as const;

const dateOf = (at: string | undefined): Date | undefined => (at === undefined ? undefined : new Date(at));

function clusterOf(given: GivenStatus): Partial<ClusterView> {
  const restore = { ...HOLD, backupId: 'b', clusterId: 'c', takenAt: T0, formerNodes: [] };
  return {
    managed: given.isSelfHosted !== true,
    restore: given.isRestoring ? restore : undefined,
    caRotation: given.isRotating ? HOLD : undefined,
    healthChecks: given.failsHealthCheck ? { round: '1', results: [FAILED_CHECK] } : undefined,
    takesBackSince: given.takesBack ? T0 : undefined,
    maintenance: {
      requested: 0,
      settled: 0,
      platformVersions: given.isPlatformTalos ? ['talosVersion'] : [],
    },
    ...given.stored,
  };
}

/** The machines have the faults that the conditions state. */
function snapshotOf(given: GivenStatus, now: Date): ClusterSnapshot {
  const has = (reason: string): boolean => given.conditions.some((one) => one.reason === reason);
  const isBlocked = has('BlockedByWebhook');
  const history = {
    resumedAt: dateOf(given.resumedAt),
    konnectivityKilledAt: dateOf(given.konnectivityKilledAt),
    ...(has('Overloaded') && { overloadedAt: now }),
    ...(isBlocked && { leaderlessSince: new Date(0) }),
  };
  const builder = new SnapshotBuilder(1).at(now).with(clusterOf(given));
  builder.set({ id: 'pool', name: 'pool', replicas: 1, role: 'worker', sourceKind: 'class' });
  builder
    .machine('managed', 'ready', { history: { ...history, runs: {} } })
    .machine('offered', 'ready', { setId: 'pool' });
  builder.machine('tenant', 'ready', { setId: 'pool' });
  given.members?.forEach((values, index) => builder.machine(`member-${index}`, 'ready', values));
  const etcd = builder.build().machines[0]!.facts!.etcd!;
  const { talosVersion, kubernetesVersion } = A_SPEC;
  return builder
    .seen('managed', {
      talosVersion: given.remainingWorkers === undefined ? '1.0.0' : talosVersion,
      kubernetesVersions: { apiServer: kubernetesVersion },
      ...(has('NoSpace') && { etcd: { ...etcd, alarms: ['NOSPACE'] } }),
      ...(isBlocked && { expiredLeases: ['kube-scheduler'] }),
      ...((given.hasLeaseWebhook ?? isBlocked) && {
        blockingWebhooks: [{ configuration: 'policy', blocks: ['leases'] }],
      }),
    })
    .build();
}

export function reportOf(given: GivenStatus, now: Date): ChangeReport {
  const snapshot = snapshotOf(given, now);
  const waitsFor = given.conditions.some(({ type }) => type === 'TalosUpToDate')
    ? 'RolledBack'
    : 'ConfigRejected';
  const workerDown = { type: 'WorkersReady', status: 'False' } as Condition;
  const refusal = {
    action: 'upgrade',
    target: 'managed',
    reason: 'HealthCheckNotPassed',
    message: '',
  } as const;
  return reportChange({
    snapshot,
    platformConfigId: undefined,
    state: given.state as ClusterState,
    conditions: [...given.conditions, ...(given.remainingWorkers === 'blocked' ? [workerDown] : [])],
    verdict: given,
    stuck: (given.failedOn ?? []).map((name) => ({ name, waitsFor }) as StuckObject),
    explain: { summary: '', next: [], waiting: [], refused: given.failsHealthCheck ? [refusal] : [] },
    machines: projectMachines(snapshot),
    describe: (condition) => condition.message,
  });
}

/** The same, with the messages that operators may read. */
export const reportForOperators = (given: GivenStatus, now: Date): ChangeReport =>
  reportOf({ ...given, conditions: given.conditions.map(conditionForOperators) }, now);

export function memberOf(given: GivenCluster, now: Date, hasBegun = true): MemberCluster {
  const begunAt = dateOf(given.begunAt);
  // The planner has sent the config at once, unless the test says otherwise.
  const sentAt = begunAt && new Date(begunAt.getTime() - 1).toISOString();
  const configWait = given.configWait ?? (sentAt === undefined ? undefined : { from: sentAt, until: sentAt });
  const byDefault = hasBegun ? now : undefined;
  return {
    isDeleting: false,
    held: undefined,
    timing: {},
    order: 'normal',
    hasLifetime: false,
    releasedAt: undefined,
    hasChanged: false,
    talosReturns: [],
    move: undefined,
    providers: ['old'],
    isExposed: true,
    isRestoring: false,
    newestBackupId: undefined,
    lastRestore: undefined,
    restoreCancelledAt: undefined,
    ...given,
    begunAt: given.isStartedByTenant ? undefined : (begunAt ?? byDefault),
    verdict: {
      status: given.isDown ? 'unavailable' : 'available',
      heldPeriods: given.heldPeriods,
      configWait,
    },
    report: given.isObserved === false ? undefined : reportOf({ ...given, configWait }, now),
  };
}
