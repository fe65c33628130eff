/** The cluster reconciler's database access. Each write checks the lease, is idempotent and is one transaction. */
import type { TransferProgress } from '../../domain/backups/transfer-progress';
import type { Departure, Transition } from '../../domain/machines/departure';
import type { RotationScope } from '../../domain/machine-config/secrets/secrets-bundle';
import type { CredentialRecord } from '../../domain/rotation/credential-record';
import type { PortRange } from '../../domain/clusters/gateway-ports';
import type { MachineFacts } from '../../domain/machines/machine-facts';
import type { MachineHistory } from '../../domain/machines/machine-history';
import type { Repair } from '../../domain/machines/repair';
import type { StuckObject } from '../../domain/planner/model/cluster-plan';
import type {
  FailureRecord,
  GateReason,
  RemediationOutcome,
  StepOf,
} from '../../domain/planner/model/cluster-step';
import type { MachineSetView } from '../../domain/planner/model/cluster-snapshot';
import type { MachineShape } from '../../domain/sizes/size-tiers';
import type { Explain } from '../../domain/planner/model/plan';
import type { Condition, ConditionDraft } from '../../domain/shared/condition';
import type { Lease } from '../runtime/lease';
import type { BackupReason } from '../backup/backup-schedule.repository';
import type { ClusterRow, ClusterRows, MachineRow, OperationRow, ProjectionRow } from './cluster-rows';
import type { StoredVerdict } from '../../domain/planner/model/verdict';
import type { ChangeReport } from '../../domain/planner/model/change-report';
import type { RunningVersions } from '../../domain/versions/running-versions';
import type { Claims, StandInTerms } from '../../domain/clusters/turnover';
import type { BackupView, RestoreView } from '../../domain/planner/model/stored/backups';
import type { BlockedDrain } from '../../domain/planner/model/stored/rollout';
import type { BootstrapManifests } from '../../domain/planner/model/stored/bootstrap';
import type { EtcdUpkeep, MembershipChange } from '../../domain/planner/model/stored/etcd';
import type { NodeTask } from '../../domain/planner/model/stored/nodes';
import type { RotationProgress } from '../../domain/planner/model/stored/secrets';
import type {
  MachineKubernetes,
  SentComponent,
  SentUpgrade,
} from '../../domain/planner/model/stored/machine-upgrade';
import type { ResetAttempts } from '../../domain/planner/model/stored/machine-removal';
import type { ManifestRecord } from '../../domain/planner/model/stored/manifests';
import type { ChangeOf } from '../../domain/shared/stored';
import type { CLUSTER_COLUMNS, MACHINE_COLUMNS } from '../../domain/planner/model/stored/columns';
import type { EventDraft } from '../../domain/shared/event-draft';

export interface Reissue {
  readonly requestId: string;
  /** How many active requests the set is to have. */
  readonly alive: number;
  readonly at: Date;
}

export interface Abandonment extends Pick<
  StepOf<'AbandonMachines'>,
  'requestIds' | 'leftRunning' | 'isRecovery'
> {
  /** The machines' IDs in the discovery service. */
  readonly nodeIds: readonly string[];
  readonly at: Date;
}

/** An event for the tenant's timeline. It must not name objects hidden from the tenant. */
export interface RequestEnd {
  /** The kind of the request's operation. */
  readonly kind: 'remediate' | 'repair' | 'defragment';
  /** The ID of the machine's mark. Absent for a defragmentation. */
  readonly markedId?: string | undefined;
  readonly message: string;
  /** The error code; absent if the request succeeded. */
  readonly code?: string;
}

export interface StatusWrite {
  readonly state: string;
  readonly conditions: readonly Condition[];
  readonly explain: Explain;
  readonly stuck: readonly StuckObject[];
  readonly verdict: StoredVerdict;
  readonly changeReport: ChangeReport;
  readonly runningVersions: RunningVersions;
  readonly observedGeneration: number;
  readonly observedPlatformConfigId?: string | undefined;
  /** See `MaintenanceView.settled`. */
  readonly settledChanges: number;
  readonly reachedTalos?: string | undefined;
  readonly provenTalos?: string | undefined;
  /** Its events tell the tenant that the new cluster is Ready, which happens once. */
  readonly isFirstReady?: boolean;
  readonly machines: { readonly put: readonly ProjectionRow[]; readonly remove: readonly string[] };
  readonly operations: readonly (OperationRow & {
    readonly error?: { readonly code: string; readonly message: string };
  })[];
  readonly events: readonly EventDraft[];
}

export interface SeenFacts {
  readonly machineId: string;
  readonly facts: MachineFacts;
  readonly history: MachineHistory;
  readonly at: Date;
}

/** Why a machine is replaced, with the etcd member counts at that time. */
export interface RemediationStart {
  readonly requestId: string;
  readonly hostname: string;
  readonly reason: string;
  readonly message: string;
  readonly attempt: number;
  readonly arithmetic: Readonly<Record<string, unknown>>;
  readonly at: Date;
  /** The backup to restore on the replacement machine. Set only if the old machine was the only etcd member. */
  readonly restoreFrom?: KnownBackup;
  /** A user requested the cluster's rebuild, so it continues even if the old machine returns. */
  readonly isRequested?: boolean;
  /** The provider is asked to keep the old machine's disks for a day. */
  readonly keepsDataDisk?: true;
  /** Set for a worker. */
  readonly departure?: Departure;
  readonly standIns?: StandInTerms;
}

export type KnownBackup = NonNullable<BackupView['newest']>;

export type EndedRestore = Readonly<Record<'from' | 'until' | 'endedAt', Date>>;

export interface RestoreError {
  readonly code: string;
  readonly message: string;
}

export interface RestoreRefusal {
  readonly broken: string;
  /** The error message for the user who requested the restore. */
  readonly message: string;
}

/** A partial update of a machine's Kubernetes state. `sent: null` clears the upgrade in progress. */
export type KubernetesChange = Partial<
  Pick<MachineKubernetes, 'versions' | 'images' | 'kubeletRestartedAt' | 'leaseMoves' | 'restarted'>
> & {
  readonly sent?: SentComponent | null;
};

export interface AppliedConfig {
  readonly configHash: string;
  readonly configAppliedAt: Date;
  /** See `MachineRow`. These two stay as they are if left out. */
  readonly configTalos?: string;
  readonly awaitedTalos?: string | null;
}

/** A write of one of these carries a rule, so it has a method of its own, or only commands may make it. */
type GuardedClusterColumn =
  | 'bootstrapMachineId'
  | 'bootstrappedAt'
  | 'credentials'
  | 'defragmentRequest'
  | 'deleteRequestedAt'
  | 'etcdUpkeep'
  | 'failedChanges'
  | 'membershipChange'
  | 'nodeCleanup'
  | 'pause'
  | 'recovery'
  | 'restore'
  | 'takesBackSince'
  | 'upgradeHold'
  | 'upgradeRetriedAt';
type GuardedMachineColumn = 'configAppliedAt' | 'removal' | 'repair' | 'resetSentAt';

export interface ClusterChange extends Omit<ChangeOf<typeof CLUSTER_COLUMNS>, GuardedClusterColumn> {
  readonly blockedDrain?: BlockedDrain | null;
  readonly revertedSets?: ClusterRow['revertedSets'];
}

/** A null `configHash` means that the machine's config is unknown, so the desired one is sent again. */
export type MachineChange = Omit<ChangeOf<typeof MACHINE_COLUMNS>, GuardedMachineColumn>;

export interface GatewayPortRequest {
  /** Undefined if the cluster needs no port. */
  readonly range: PortRange | undefined;
  readonly issuer: string;
  readonly at: Date;
}

export type BackupTerms = Pick<StepOf<'AskForBackup'>, 'goal' | 'survivorId'>;

export type Rebuild = Pick<RemediationStart, 'requestId' | 'hostname' | 'message' | 'at'> &
  Pick<StepOf<'RebuildFromSurvivor'>, 'restoreFrom'>;

export abstract class ClusterStateRepository {
  /**
   * Returns a repository that records the event in the same transaction as its write, so a crash cannot separate
   * them.
   */
  abstract withEvent(event: EventDraft): ClusterStateRepository;
  /** Reads a consistent snapshot of a cluster's rows; undefined if the cluster does not exist. */
  abstract load(clusterId: string): Promise<ClusterRows | undefined>;
  /** Sets columns of the leased cluster. Undefined leaves a column as it is, and null clears it. */
  abstract changeCluster(lease: Lease, change: ClusterChange): Promise<void>;
  /** Does the same for one of its machines, unless that has left the cluster. */
  abstract changeMachine(lease: Lease, machineId: string, change: MachineChange): Promise<void>;
  abstract writeFacts(lease: Lease, seen: readonly SeenFacts[]): Promise<void>;
  abstract putCondition(lease: Lease, draft: ConditionDraft, at: Date): Promise<void>;
  abstract writeStatus(lease: Lease, status: StatusWrite): Promise<void>;
  /** Saves the current patches as the last good ones, if the stored status shows that every machine has them. */
  abstract keepGoodPatches(lease: Lease): Promise<void>;

  /** Assigns the cluster a free gateway port and stores its token issuer. If no port is free, records a warning event. */
  abstract assignGatewayPort(lease: Lease, request: GatewayPortRequest): Promise<void>;
  /** Creates a machine set's request set and its first machine requests, in one transaction. */
  abstract createRequestSet(lease: Lease, cluster: ClusterRow, set: MachineSetView): Promise<void>;
  /** Does nothing if an operator has replaced the cluster's move since it was read. */
  abstract advanceMove(
    lease: Lease,
    cluster: ClusterRow,
    step: StepOf<'AdvanceMove'>,
    at: Date,
  ): Promise<void>;
  /** Sets when the time limits of the cluster's move begin to count; undefined stops them. */
  abstract timeMove(lease: Lease, cluster: ClusterRow, since: Date | undefined): Promise<void>;

  /** @param convertedAt undefined if the conversion is taken back. */
  abstract endConversion(lease: Lease, clusterId: string, convertedAt: Date | undefined): Promise<void>;
  abstract reissueRequest(
    lease: Lease,
    cluster: ClusterRow,
    set: MachineSetView,
    reissue: Reissue,
  ): Promise<void>;

  /** Removes machines of a lost site from the cluster, and places its control plane with that site's successor. */
  abstract abandonMachines(lease: Lease, cluster: ClusterRow, abandonment: Abandonment): Promise<void>;
  abstract resizeRequestSet(
    lease: Lease,
    requestSetId: string,
    replicas: number,
    shape: MachineShape,
  ): Promise<void>;
  /** Creates machine requests until the set has the given number of active ones, or its tenant's quotas are used up. */
  abstract createRequests(
    lease: Lease,
    cluster: ClusterRow,
    set: MachineSetView,
    growth: Pick<StepOf<'CreateRequests'>, 'alive' | 'surge' | 'isOptional'>,
  ): Promise<void>;
  abstract allocateMachine(
    lease: Lease,
    cluster: ClusterRow,
    machineId: string,
    setId: string,
    hostname: string,
  ): Promise<void>;
  abstract recordConfig(lease: Lease, machineId: string, config: AppliedConfig): Promise<void>;
  /** Also keeps backups away from a defragmentation. A requested round clears the request. */
  abstract recordEtcdUpkeep(lease: Lease, cluster: ClusterRow, round: EtcdUpkeep): Promise<void>;
  /** Records the machine chosen to bootstrap etcd, but only if the one recorded so far is still `insteadOf`. */
  abstract pinBootstrap(
    lease: Lease,
    clusterId: string,
    machineId: string,
    insteadOf: string | null,
    at: Date,
  ): Promise<void>;
  /** Records that etcd is bootstrapped. `made` holds the bootstrap manifests' versions, and is absent after a restore. */
  abstract recordBootstrapped(
    lease: Lease,
    clusterId: string,
    at: Date,
    made?: BootstrapManifests,
  ): Promise<void>;
  abstract askForBackup(
    lease: Lease,
    cluster: ClusterRow,
    reason: BackupReason,
    at: Date,
    terms?: BackupTerms,
  ): Promise<void>;
  /** @throws DomainError `stale` if the restore was cancelled or superseded. So does every other write of a restore. */
  abstract recordRestore(lease: Lease, cluster: ClusterRow, restore: RestoreView): Promise<void>;
  /** Null ends the report. Any other is also `stale` once the cluster is paused or being deleted. */
  abstract recordRestoreTransfer(
    lease: Lease,
    cluster: ClusterRow,
    progress: TransferProgress | null,
  ): Promise<void>;
  /** Returns a restore that has wiped nothing to the state in which it was requested. */
  abstract postponeRestore(lease: Lease, cluster: ClusterRow, at: Date): Promise<void>;
  /** Ends a restore that has not begun, and fails its operation. */
  abstract dropRestore(lease: Lease, cluster: ClusterRow, error: RestoreError): Promise<void>;
  /** Begins a restore by marking the cluster's etcd as not bootstrapped. The kept requests' removal is cancelled. */
  abstract beginRestore(
    lease: Lease,
    rows: ClusterRows,
    at: Date,
    keptRequestIds: readonly string[],
  ): Promise<void>;
  /** Also records the period whose writes the restore has discarded. */
  abstract endRestore(lease: Lease, cluster: ClusterRow, ended: EndedRestore): Promise<void>;
  /** Drops a restore that restored nothing: keeps the running etcd, and fails the operation. */
  abstract abandonRestore(lease: Lease, cluster: ClusterRow, message: string, at: Date): Promise<void>;
  /** Rejects a restore that has not begun: marks the backup broken and fails the operation. */
  abstract refuseRestore(lease: Lease, cluster: ClusterRow, refusal: RestoreRefusal): Promise<void>;
  /** Switches a restore to the `older` backup, when its own backup is broken and no etcd data is left. */
  abstract restoreOlder(lease: Lease, cluster: ClusterRow, broken: string, older: KnownBackup): Promise<void>;
  /** Starts a CA rotation, which is complete when the cluster's secrets have been through all its phases. */
  abstract beginCaRotation(lease: Lease, cluster: ClusterRow, scope: RotationScope): Promise<void>;
  abstract recordRotationProgress(lease: Lease, progress: RotationProgress): Promise<void>;
  abstract recordCredentials(lease: Lease, change: CredentialRecord): Promise<void>;
  abstract endCaRotation(lease: Lease, cluster: ClusterRow, result: string): Promise<void>;
  abstract requestDeprovision(lease: Lease, requestId: string, at: Date, approvedAt?: Date): Promise<void>;
  /** Writes nothing. @throws FencedOut if the lease was lost. */
  abstract confirmLease(lease: Lease): Promise<void>;
  abstract recordClaims(lease: Lease, setId: string, claims: Claims): Promise<void>;
  /** @throws a `stale` error if a command has changed the cluster since `rows` were read. */
  abstract recordDeparture(
    lease: Lease,
    rows: ClusterRows,
    machine: MachineRow,
    transition: Transition,
    at: Date,
  ): Promise<void>;
  /** Starts removing a machine that the template listed by ID. Repeating the call keeps the time of the first one. */
  abstract markRemoval(lease: Lease, machineId: string, at: Date): Promise<void>;
  /** Records the etcd members that have no machine. Those already recorded keep the time they were first seen. */
  abstract markStrays(lease: Lease, clusterId: string, memberIds: readonly string[], at: Date): Promise<void>;
  /** Records an etcd membership change before it is sent, and when the `leaving` machine was first told to leave. */
  abstract recordMembershipChange(
    lease: Lease,
    clusterId: string,
    change: MembershipChange,
    leaving?: string,
  ): Promise<void>;
  abstract recordLeft(lease: Lease, machineId: string, at: Date, keepsVolumes: boolean): Promise<void>;
  abstract askRejoin(lease: Lease, requestId: string, at: Date): Promise<void>;
  abstract checkPower(lease: Lease, requestId: string, at: Date): Promise<void>;
  /** Records a machine's repair action. A power action is queued for its provider in the same transaction, as of `checkedAt`. */
  abstract recordRepair(lease: Lease, machine: MachineRow, repair: Repair, checkedAt: Date): Promise<void>;
  /** Lets agents take a power cycle again. Does nothing if one has taken it. */
  abstract renewPowerCycle(lease: Lease, requestId: string, checkedAt: Date): Promise<void>;
  /** Deletes a power cycle and the record of its repair. Throws `stale` if an agent has taken it. */
  abstract withdrawPowerCycle(lease: Lease, machine: MachineRow): Promise<void>;
  /** Hands a lost voter to its provider, and starts an automatic rebuild that waits for its destruction. */
  abstract rebuildFromSurvivor(lease: Lease, cluster: ClusterRow, rebuild: Rebuild): Promise<void>;
  /** Cancels an automatic rebuild. Throws `unavailable` while a provider agent is working on the lost machine. */
  abstract cancelRebuild(lease: Lease, cluster: ClusterRow, at: Date): Promise<void>;
  /** Replaces a machine request with a new one and records why. Does nothing if the old one is already being removed. */
  abstract remediate(
    lease: Lease,
    cluster: ClusterRow,
    set: MachineSetView,
    start: RemediationStart,
  ): Promise<void>;
  /** Clears a user's request, and ends its operation. */
  abstract endRequest(lease: Lease, cluster: ClusterRow, end: RequestEnd): Promise<void>;
  abstract endRemediation(
    lease: Lease,
    remediationId: string,
    outcome: RemediationOutcome,
    at: Date,
  ): Promise<void>;
  /** Stores the Image Factory's response to a schematic, and deletes the records of outdated schematics. */
  abstract recordSchematic(
    lease: Lease,
    clusterId: string,
    answer: ClusterRow['schematics'],
    outdated: readonly string[],
  ): Promise<void>;
  /** Stores the record of an applied manifest. An undefined record deletes it. */
  abstract recordManifest(
    lease: Lease,
    clusterId: string,
    name: string,
    record?: ManifestRecord,
  ): Promise<void>;
  /** Omitting `task` deletes it. */
  abstract recordNodeTask(lease: Lease, node: string, task?: NodeTask): Promise<void>;

  /** Records that the machine accepted the latest reset call. */
  abstract recordReset(lease: Lease, machineId: string, attempts: ResetAttempts): Promise<void>;
  /** With `requestId`, it also gives up the machine that has failed. */
  abstract recordFailedChanges(
    lease: Lease,
    record: FailureRecord & { readonly requestId?: string },
    at: Date,
  ): Promise<void>;
  abstract recordShutDown(lease: Lease, machineId: string, at: Date): Promise<void>;
  /** Throws `stale`, without writing, if a sync has changed the cluster since it was read. */
  abstract recordUpgradeStart(
    lease: Lease,
    cluster: ClusterRow,
    machineId: string,
    upgrade: SentUpgrade,
  ): Promise<void>;
  /** Records how a machine's Talos upgrade ended. A null failure means success, and clears the upgrade's record. */
  abstract recordUpgradeEnd(
    lease: Lease,
    machineId: string,
    failure: SentUpgrade['failure'] | null,
  ): Promise<void>;
  /**
   * Records a machine's Kubernetes versions before they are sent, and the cluster's version range, which later template
   * changes are checked against. Throws `stale`, without writing, if the template's version is no longer `asked`.
   */
  abstract recordKubernetes(
    lease: Lease,
    machineId: string,
    change: KubernetesChange,
    asked?: string,
  ): Promise<void>;
  abstract openGate(lease: Lease, requestId: string, reason: GateReason, at: Date): Promise<void>;
  /** Deletes a machine request and its machine's row once the machine is destroyed. `forced` does not wait for that. */
  abstract forgetRequest(lease: Lease, requestId: string, forced: boolean): Promise<void>;
  /** Returns a machine that the template listed by ID to its owner. */
  abstract releaseMachine(lease: Lease, machineId: string): Promise<void>;
  /** Deletes an empty machine set and its dependent rows. */
  abstract forgetMachineSet(lease: Lease, setId: string): Promise<void>;
  /** Deletes the cluster's rows, completes its delete operation and frees its name. */
  abstract deleteCluster(lease: Lease, cluster: ClusterRow): Promise<void>;
  /** Records a cluster event on its own. For an event that belongs to a database change, use `withEvent`. */
  abstract recordEvent(lease: Lease, event: EventDraft): Promise<void>;
}
