/** Everything that the cluster reconciler reads and writes in the database. Writes are fenced, idempotent, one transaction each. */
import type { PortRange } from '../../domain/cluster/gateway-ports';
import type { ConfigChange } from '../../domain/machine/config-change';
import type { MachineFacts } from '../../domain/machine/machine-facts';
import type { MachineHistory } from '../../domain/machine/machine-history';
import type { Repair } from '../../domain/machine/repair';
import type { StuckObject } from '../../domain/planner/find-stuck';
import type { GateReason, RemediationOutcome } from '../../domain/planner/cluster-step';
import type {
  BackupView,
  BootstrapManifests,
  ConfigRejection,
  DiscoveryLook,
  Drain,
  MachineKubernetes,
  MachineSetView,
  MembershipChange,
  SentComponent,
  SentUpgrade,
} from '../../domain/planner/cluster-snapshot';
import type { WorkloadRestart } from '../../domain/planner/ca-rotation-view';
import type { MachineShape } from '../../domain/tiers/size-tiers';
import type { Explain } from '../../domain/planner/plan';
import type { Condition, ConditionDraft } from '../../domain/shared/condition';
import type { Lease } from '../runtime/lease';
import type { BackupReason } from '../backup/backup-book';
import type { ManifestRecord } from './manifest-records';
import type { ClusterRow, ClusterRows, MachineRow, OperationRow, ProjectionRow } from './cluster-rows';

/** For the tenant's timeline; names no hidden object. */
export interface Happening {
  readonly type: 'Normal' | 'Warning';
  readonly reason: string;
  readonly message: string;
}

export interface StatusWrite {
  readonly state: string;
  readonly conditions: readonly Condition[];
  readonly explain: Explain;
  readonly stuck: readonly StuckObject[];
  readonly observedGeneration: number;
  readonly machines: { readonly put: readonly ProjectionRow[]; readonly remove: readonly string[] };
  readonly operations: readonly (OperationRow & {
    readonly error?: { readonly code: string; readonly message: string };
  })[];
  readonly happenings: readonly Happening[];
}

export interface SeenFacts {
  readonly machineId: string;
  readonly facts: MachineFacts;
  readonly history: MachineHistory;
  readonly at: Date;
}

/** Why a machine is given up; the numbers are kept with it. */
export interface RemediationStart {
  readonly requestId: string;
  readonly hostname: string;
  readonly reason: string;
  readonly message: string;
  readonly attempt: number;
  readonly arithmetic: Readonly<Record<string, unknown>>;
  readonly at: Date;
  /** It held all of etcd: the machine in its place begins from this backup. */
  readonly restoreFrom?: KnownBackup;
  /** Someone asked for this rebuild, so it goes on even if the machine returns. */
  readonly isRequested?: boolean;
}

export type KnownBackup = NonNullable<BackupView['newest']>;

export interface RestoreRefusal {
  /** What is wrong with the backup. */
  readonly broken: string;
  /** For whoever asked. */
  readonly message: string;
}

/** What is given takes the place of what is stored; `sent: null`: nothing is under way any more. */
export type KubernetesChange = Partial<
  Pick<MachineKubernetes, 'versions' | 'images' | 'kubeletRestartedAt'>
> & {
  readonly sent?: SentComponent | null;
};

/** Each given field replaces the stored one. */
export interface ConfigState {
  /** null: the machine's config is unknown, so it will be sent the desired one. */
  readonly hash?: string | null;
  readonly change?: ConfigChange | null;
  readonly rejection?: ConfigRejection;
}

export interface GatewayPortRequest {
  readonly range: PortRange;
  readonly issuer: string;
  readonly at: Date;
}

export abstract class ClusterStore {
  /**
   * This store, writing the event in the same transaction as the effect: whoever sees the one sees the other, wherever
   * the process dies.
   */
  abstract telling(happening: Happening): ClusterStore;
  /** All of it as of one point in time; undefined when there is no such cluster (any more). */
  abstract load(clusterId: string): Promise<ClusterRows | undefined>;
  abstract writeFacts(lease: Lease, seen: readonly SeenFacts[]): Promise<void>;
  /** In place of the cluster's condition of that type. */
  abstract putCondition(lease: Lease, draft: ConditionDraft, at: Date): Promise<void>;
  abstract writeStatus(lease: Lease, status: StatusWrite): Promise<void>;

  /** Stores the issuer and takes a free port. When the range is full, the cluster gets none and a warning event. */
  abstract assignGatewayPort(lease: Lease, request: GatewayPortRequest): Promise<void>;
  /** With its first requests, in one transaction. */
  abstract createRequestSet(lease: Lease, cluster: ClusterRow, set: MachineSetView): Promise<void>;
  abstract resizeRequestSet(
    lease: Lease,
    requestSetId: string,
    replicas: number,
    shape: MachineShape,
  ): Promise<void>;
  /** Makes requests until so many of the set are alive; never more, whoever made the others. */
  abstract createRequests(
    lease: Lease,
    cluster: ClusterRow,
    set: MachineSetView,
    alive: number,
  ): Promise<void>;
  abstract allocateMachine(
    lease: Lease,
    cluster: ClusterRow,
    machineId: string,
    setId: string,
    hostname: string,
  ): Promise<void>;
  abstract recordConfig(lease: Lease, machineId: string, configHash: string, at: Date): Promise<void>;
  abstract recordConfigState(lease: Lease, machineId: string, state: ConfigState): Promise<void>;
  abstract recordRevertedSets(lease: Lease, sets: ClusterRow['revertedSets']): Promise<void>;
  /** Only where the pin is still `insteadOf`. */
  abstract pinBootstrap(
    lease: Lease,
    clusterId: string,
    machineId: string,
    insteadOf: string | null,
    at: Date,
  ): Promise<void>;
  /** Before the call is sent; null when the machine did not take it. With `bootId`: it accepted the call. */
  abstract recordBootstrapSent(
    lease: Lease,
    clusterId: string,
    at: Date | null,
    bootId?: string,
  ): Promise<void>;
  /** `made`: what its Talos makes in a new Kubernetes; absent where a backup brings what is there. */
  abstract recordBootstrapped(
    lease: Lease,
    clusterId: string,
    at: Date,
    made?: BootstrapManifests,
  ): Promise<void>;
  /** Its turn comes at once; keeps the time of the first who asks. */
  abstract askForBackup(lease: Lease, cluster: ClusterRow, reason: BackupReason, at: Date): Promise<void>;
  /** Its etcd was never started, as far as anybody knows from now on. */
  abstract beginRestore(lease: Lease, rows: ClusterRows, at: Date): Promise<void>;
  abstract endRestore(lease: Lease, cluster: ClusterRow): Promise<void>;
  /** Before it has begun: the backup is marked, the operation fails, and the cluster stays as it is. */
  abstract refuseRestore(lease: Lease, cluster: ClusterRow, refusal: RestoreRefusal): Promise<void>;
  /** Nothing else is left of its etcd: `older` takes the place of a broken one. */
  abstract restoreOlder(lease: Lease, cluster: ClusterRow, broken: string, older: KnownBackup): Promise<void>;
  /** Over when the cluster's secrets have that revision. */
  abstract beginCaRotation(lease: Lease, cluster: ClusterRow, toRevision: number): Promise<void>;
  abstract recordWorkloadRestart(lease: Lease, clusterId: string, restart: WorkloadRestart): Promise<void>;
  abstract endCaRotation(lease: Lease, clusterId: string): Promise<void>;
  abstract requestDeprovision(lease: Lease, requestId: string, at: Date): Promise<void>;
  /** Of a named machine; keeps the time of the first request. */
  abstract markRemoval(lease: Lease, machineId: string, at: Date): Promise<void>;
  /** Those that were there before keep their time. */
  abstract markStrays(lease: Lease, clusterId: string, memberIds: readonly string[], at: Date): Promise<void>;
  /** Before it is sent. `leaving`: the machine that is told to leave; keeps when it was told first. */
  abstract recordMembershipChange(
    lease: Lease,
    clusterId: string,
    change: MembershipChange,
    leaving?: string,
  ): Promise<void>;
  abstract recordLeft(lease: Lease, machineId: string, at: Date): Promise<void>;
  /** Asks the provider for the power state of the request's machine. */
  abstract checkPower(lease: Lease, requestId: string, at: Date): Promise<void>;
  /** A power action is handed to the provider in the same transaction. */
  abstract recordRepair(lease: Lease, machine: MachineRow, repair: Repair): Promise<void>;
  /** @throws DomainError `unavailable` while an agent holds the lost machine's request. */
  abstract cancelRebuild(lease: Lease, cluster: ClusterRow, at: Date): Promise<void>;
  /** Gives the request up and makes another in its place, with a row that says why; nothing when it was given up before. */
  abstract remediate(
    lease: Lease,
    cluster: ClusterRow,
    set: MachineSetView,
    start: RemediationStart,
  ): Promise<void>;
  /** The mark goes, and the operation of whoever asked fails with that message. */
  abstract refuseReplacement(
    lease: Lease,
    cluster: ClusterRow,
    markedId: string,
    message: string,
  ): Promise<void>;
  abstract endRemediation(
    lease: Lease,
    remediationId: string,
    outcome: RemediationOutcome,
    at: Date,
  ): Promise<void>;
  abstract recordDiscoveryLook(lease: Lease, clusterId: string, look: DiscoveryLook): Promise<void>;
  /** Those that are outdated are forgotten with it. */
  abstract recordSchematic(
    lease: Lease,
    clusterId: string,
    answer: ClusterRow['schematics'],
    outdated: readonly string[],
  ): Promise<void>;
  /** null: nothing of it is left. */
  abstract recordDrain(lease: Lease, machineId: string, drain: Drain | null): Promise<void>;
  /** undefined: nothing is left of it. */
  abstract recordManifest(
    lease: Lease,
    clusterId: string,
    name: string,
    record?: ManifestRecord,
  ): Promise<void>;
  abstract recordBootstrapManifests(lease: Lease, clusterId: string, made: BootstrapManifests): Promise<void>;
  abstract recordReset(lease: Lease, machineId: string, at: Date): Promise<void>;
  /** Before the call is sent. */
  abstract recordUpgradeSent(lease: Lease, machineId: string, upgrade: SentUpgrade): Promise<void>;
  /** null: it is back as it should be, and nothing of the upgrade is kept. */
  abstract recordUpgradeEnd(
    lease: Lease,
    machineId: string,
    failure: SentUpgrade['failure'] | null,
  ): Promise<void>;
  /**
   * Before what it tells of is sent, together with the span of versions in the cluster, by which later changes are judged.
   * `asked`: of the spec that it is done for.
   * @throws DomainError `stale` when the spec asks for another version by now: nothing is written.
   */
  abstract recordKubernetes(
    lease: Lease,
    machineId: string,
    change: KubernetesChange,
    asked?: string,
  ): Promise<void>;
  abstract openGate(lease: Lease, requestId: string, reason: GateReason, at: Date): Promise<void>;
  /**
   * Removes a request whose machine is gone, or that never had one, together with its machine's row. Forced: also one whose
   * machine its provider may still have.
   */
  abstract forgetRequest(lease: Lease, requestId: string, forced: boolean): Promise<void>;
  /** Gives a named machine back to its owner. */
  abstract releaseMachine(lease: Lease, machineId: string): Promise<void>;
  /** Removes an empty set and what was made for it. */
  abstract forgetMachineSet(lease: Lease, setId: string): Promise<void>;
  /** The last act: every row of the cluster goes, its delete operation succeeds, its name is free. */
  abstract deleteCluster(lease: Lease, cluster: ClusterRow): Promise<void>;
  /** An event that tells of no effect in the database; others go with theirs, see `telling`. */
  abstract recordHappening(lease: Lease, happening: Happening): Promise<void>;
}
