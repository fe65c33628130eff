/** Everything that the cluster reconciler reads and writes in the database. Writes are fenced, idempotent, one transaction each. */
import type { PortRange } from '../../domain/cluster/gateway-ports';
import type { ConfigChange } from '../../domain/machine/config-change';
import type { MachineFacts } from '../../domain/machine/machine-facts';
import type { MachineHistory } from '../../domain/machine/machine-history';
import type { Repair } from '../../domain/machine/repair';
import type { StuckObject } from '../../domain/planner/model/cluster-plan';
import type { GateReason, RemediationOutcome } from '../../domain/planner/model/cluster-step';
import type {
  BackupView,
  BootstrapManifests,
  ConfigRejection,
  DiscoveryCheck,
  Drain,
  MachineKubernetes,
  MachineSetView,
  MembershipChange,
  SentComponent,
  ResetAttempts,
  SentUpgrade,
} from '../../domain/planner/model/cluster-snapshot';
import type { WorkloadRestart } from '../../domain/planner/model/ca-rotation-view';
import type { MachineShape } from '../../domain/tiers/size-tiers';
import type { Explain } from '../../domain/planner/model/plan';
import type { Condition, ConditionDraft } from '../../domain/shared/condition';
import type { Lease } from '../runtime/lease';
import type { BackupReason } from '../backup/backup-schedule.repository';
import type {
  ManifestRecord,
  ClusterRow,
  ClusterRows,
  MachineRow,
  OperationRow,
  ProjectionRow,
} from './cluster-rows';
import type { EtcdUpkeep } from '../../domain/planner/model/etcd-upkeep-view';
import type { HealthCheckRound } from '../../domain/planner/model/health-check-round';

/** An event for the tenant's timeline. It must not name objects hidden from the tenant. */
export interface ClusterEvent {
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
  readonly events: readonly ClusterEvent[];
}

export interface SeenFacts {
  readonly machineId: string;
  readonly facts: MachineFacts;
  readonly history: MachineHistory;
  readonly at: Date;
}

/** Why a machine is replaced, with the quorum numbers at that time. */
export interface RemediationStart {
  readonly requestId: string;
  readonly hostname: string;
  readonly reason: string;
  readonly message: string;
  readonly attempt: number;
  readonly arithmetic: Readonly<Record<string, unknown>>;
  readonly at: Date;
  /** Set when the machine was the only etcd member: its replacement restores this backup. */
  readonly restoreFrom?: KnownBackup;
  /** A user requested this rebuild, so it continues even if the machine returns. */
  readonly isRequested?: boolean;
}

export type KnownBackup = NonNullable<BackupView['newest']>;

export interface RestoreRefusal {
  readonly broken: string;
  /** The error for the user who requested the restore. */
  readonly message: string;
}

/** A partial update of a machine's Kubernetes state. `sent: null` clears the upgrade in progress. */
export type KubernetesChange = Partial<
  Pick<MachineKubernetes, 'versions' | 'images' | 'kubeletRestartedAt'>
> & {
  readonly sent?: SentComponent | null;
};

/** A partial update of a machine's config state. */
export interface ConfigState {
  /** The applied config's hash. Null means unknown, so the desired config is sent again. */
  readonly hash?: string | null;
  readonly change?: ConfigChange | null;
  readonly rejection?: ConfigRejection;
}

export interface GatewayPortRequest {
  readonly range: PortRange;
  readonly issuer: string;
  readonly at: Date;
}

export abstract class ClusterStateRepository {
  /**
   * Returns a repository that records the event in the same transaction as its write, so a crash cannot separate
   * them.
   */
  abstract withEvent(event: ClusterEvent): ClusterStateRepository;
  /** Reads a consistent snapshot; undefined if the cluster does not exist. */
  abstract load(clusterId: string): Promise<ClusterRows | undefined>;
  abstract writeFacts(lease: Lease, seen: readonly SeenFacts[]): Promise<void>;
  abstract putCondition(lease: Lease, draft: ConditionDraft, at: Date): Promise<void>;
  abstract writeStatus(lease: Lease, status: StatusWrite): Promise<void>;

  /** Stores the token issuer and assigns a free gateway port. If none is free, records a warning event. */
  abstract assignGatewayPort(lease: Lease, request: GatewayPortRequest): Promise<void>;
  /** Creates the request set and its first requests in one transaction. */
  abstract createRequestSet(lease: Lease, cluster: ClusterRow, set: MachineSetView): Promise<void>;
  abstract resizeRequestSet(
    lease: Lease,
    requestSetId: string,
    replicas: number,
    shape: MachineShape,
  ): Promise<void>;
  /** Creates requests until the set has the given number of active ones, and never more. */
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
  abstract recordEtcdUpkeep(lease: Lease, round: EtcdUpkeep): Promise<void>;
  abstract beginTeardown(lease: Lease, at: Date): Promise<void>;
  /** Records the bootstrap machine, only if the recorded one is still `insteadOf`. */
  abstract pinBootstrap(
    lease: Lease,
    clusterId: string,
    machineId: string,
    insteadOf: string | null,
    at: Date,
  ): Promise<void>;
  /** Call before sending Bootstrap; with null if the machine refused it; and with `bootId` once it accepted. */
  abstract recordBootstrapSent(
    lease: Lease,
    clusterId: string,
    at: Date | null,
    bootId?: string,
  ): Promise<void>;
  /** `made` holds the versions of the bootstrap manifests. It is absent after a restore. */
  abstract recordBootstrapped(
    lease: Lease,
    clusterId: string,
    at: Date,
    made?: BootstrapManifests,
  ): Promise<void>;
  abstract askForBackup(lease: Lease, cluster: ClusterRow, reason: BackupReason, at: Date): Promise<void>;
  /** Marks the cluster's etcd as not bootstrapped. */
  abstract beginRestore(lease: Lease, rows: ClusterRows, at: Date): Promise<void>;
  abstract endRestore(lease: Lease, cluster: ClusterRow): Promise<void>;
  /** Rejects a restore that has not begun: marks the backup broken and fails the operation. */
  abstract refuseRestore(lease: Lease, cluster: ClusterRow, refusal: RestoreRefusal): Promise<void>;
  /** Switches to `older` when the backup is broken and no etcd data is left. */
  abstract restoreOlder(lease: Lease, cluster: ClusterRow, broken: string, older: KnownBackup): Promise<void>;
  /** The rotation is complete when the cluster's secrets reach `toRevision`. */
  abstract beginCaRotation(lease: Lease, cluster: ClusterRow, toRevision: number): Promise<void>;
  abstract recordWorkloadRestart(lease: Lease, clusterId: string, restart: WorkloadRestart): Promise<void>;
  abstract endCaRotation(lease: Lease, clusterId: string): Promise<void>;
  abstract requestDeprovision(lease: Lease, requestId: string, at: Date): Promise<void>;
  /** Starts removing a machine that the template listed by ID. Keeps the time of the first request. */
  abstract markRemoval(lease: Lease, machineId: string, at: Date): Promise<void>;
  /** Stray members that were already recorded keep their first-seen time. */
  abstract markStrays(lease: Lease, clusterId: string, memberIds: readonly string[], at: Date): Promise<void>;
  /** Call before sending an etcd membership change. Keeps the time when `leaving` was first told to leave. */
  abstract recordMembershipChange(
    lease: Lease,
    clusterId: string,
    change: MembershipChange,
    leaving?: string,
  ): Promise<void>;
  abstract recordLeft(lease: Lease, machineId: string, at: Date): Promise<void>;
  abstract checkPower(lease: Lease, requestId: string, at: Date): Promise<void>;
  /** Records a repair. A power action is queued for the provider in the same transaction. */
  abstract recordRepair(lease: Lease, machine: MachineRow, repair: Repair): Promise<void>;
  /** @throws DomainError `unavailable` while a provider agent is working on the lost machine's request. */
  abstract cancelRebuild(lease: Lease, cluster: ClusterRow, at: Date): Promise<void>;
  /** Replaces a machine request with a new one and records why. Does nothing if it was already dropped. */
  abstract remediate(
    lease: Lease,
    cluster: ClusterRow,
    set: MachineSetView,
    start: RemediationStart,
  ): Promise<void>;
  /** Clears a user's request to replace a machine, and fails its operation with the message. */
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
  abstract recordDiscoveryCheck(lease: Lease, clusterId: string, look: DiscoveryCheck): Promise<void>;
  /** Stores the Image Factory's response and deletes outdated schematic records. */
  abstract recordSchematic(
    lease: Lease,
    clusterId: string,
    answer: ClusterRow['schematics'],
    outdated: readonly string[],
  ): Promise<void>;
  abstract recordDrain(lease: Lease, machineId: string, drain: Drain | null): Promise<void>;
  /** An undefined record deletes the manifest's entry. */
  abstract recordManifest(
    lease: Lease,
    clusterId: string,
    name: string,
    record?: ManifestRecord,
  ): Promise<void>;
  abstract recordBootstrapManifests(lease: Lease, clusterId: string, made: BootstrapManifests): Promise<void>;
  abstract recordHealthChecks(lease: Lease, clusterId: string, round: HealthCheckRound): Promise<void>;
  /** Records that the machine accepted the latest reset call. */
  abstract recordReset(lease: Lease, machineId: string, attempts: ResetAttempts): Promise<void>;
  abstract recordFailedReset(lease: Lease, machineId: string, attempts: ResetAttempts): Promise<void>;
  /** Call before sending the Talos upgrade. */
  abstract recordUpgradeSent(lease: Lease, machineId: string, upgrade: SentUpgrade): Promise<void>;
  /** Records an upgrade's failure. Null means success, and clears the upgrade record. */
  abstract recordUpgradeEnd(
    lease: Lease,
    machineId: string,
    failure: SentUpgrade['failure'] | null,
  ): Promise<void>;
  /**
   * Call before sending the change. Also updates the cluster's version range, which later spec changes are checked
   * against. @throws DomainError `stale`, without writing, if the spec's version is no longer `asked`.
   */
  abstract recordKubernetes(
    lease: Lease,
    machineId: string,
    change: KubernetesChange,
    asked?: string,
  ): Promise<void>;
  abstract openGate(lease: Lease, requestId: string, reason: GateReason, at: Date): Promise<void>;
  /** Deletes a request that has no machine any more, and the machine's row. `forced` skips that check. */
  abstract forgetRequest(lease: Lease, requestId: string, forced: boolean): Promise<void>;
  /** Returns a machine that the template listed by ID to its owner. */
  abstract releaseMachine(lease: Lease, machineId: string): Promise<void>;
  /** Deletes an empty set and its dependent rows. */
  abstract forgetMachineSet(lease: Lease, setId: string): Promise<void>;
  /** Deletes the cluster's rows, completes its delete operation and frees its name. */
  abstract deleteCluster(lease: Lease, cluster: ClusterRow): Promise<void>;
  /** Records an event without a database change. Otherwise use `withEvent`. */
  abstract recordEvent(lease: Lease, event: ClusterEvent): Promise<void>;
}
