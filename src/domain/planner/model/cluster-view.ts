/** The parts of `ClusterView`, by feature. Their keys are required, so a builder that forgets one does not compile. */
import type { ClusterSpec } from '../../clusters/cluster-spec';
import type { ServingApproval } from '../../metrics-server/serving-certificates';
import type { RotationScope } from '../../machine-config/secrets/secrets-bundle';
import type { CredentialRecord } from '../../rotation/credential-record';
import type { VersionPart } from '../../version/resolve-versions';
import type { RestartStage } from '../../kubernetes/restart-stages';
import type { MoveView } from './move-view';
import type { Hold } from '../../shared/hold';
import type { Alarm } from './alarm';
import type { PoolNodesRecord } from './autoscaling-view';
import type { FailedChanges } from './failed-changes';

export interface ClusterIdentityView {
  readonly id: string;
  readonly name: string;
  readonly managed: boolean;
  /** No tenant has claimed it yet. Once it is Ready, its pool replaces it instead of repairing or changing it. */
  readonly standby: true | undefined;
  readonly generation: number;
  readonly spec: ClusterSpec;
}

export interface ClusterNetworkView {
  readonly konnectivity: boolean;
  /** Since when a restart of konnectivity's agents has been waiting or running. */
  readonly agentsOutdatedSince: Date | undefined;
  readonly needsGatewayPort: true | undefined;
  readonly discovery: DiscoveryCheck | undefined;
}

/** The latest check of a cluster's records in the discovery service. */
export interface DiscoveryCheck {
  readonly lookedAt: Date;
  /** Discovery records that belong to no machine. A failed check keeps the previous list. */
  readonly stale: readonly StaleAffiliate[];
  readonly failure?: string;
}

export interface StaleAffiliate {
  readonly affiliateId: string;
  readonly since: Date;
}

export interface ClusterBootstrapView {
  readonly bootstrapMachineId: string | undefined;
  /** When the etcd Bootstrap call was made. It is recorded beforehand, so the machine may not have received the call. */
  readonly bootstrapSentAt: Date | undefined;
  /** The machine's boot ID when it accepted the etcd Bootstrap call. */
  readonly bootstrapBootId: string | undefined;
  /** When Talos last answered that it cannot bootstrap yet. */
  readonly bootstrapRefusedAt: Date | undefined;
  readonly bootstrappedAt: Date | undefined;
  readonly bootstrapManifests: BootstrapManifests | undefined;
}

/** The latest update of Talos's bootstrap manifests: CoreDNS, flannel, kube-proxy and their roles. */
export interface BootstrapManifests {
  /** The versions that the bootstrap manifests were rendered for, without the `v` prefix. */
  readonly talosVersion: string;
  readonly kubernetesVersion: string;
  readonly at: Date;
  /** Fields of the bootstrap manifests that were left unchanged, because another field manager had set them. */
  readonly kept: readonly string[];
  /** CoreDNS was set up to run on every node. */
  readonly nodeLocalDns?: true;
  /** Talos renders no CoreDNS, so there is no node-local DaemonSet to restore. */
  readonly withoutCoreDns?: true;
  /** The error of the first bootstrap manifest object that failed to apply. */
  readonly failure?: { readonly since: Date; readonly message: string };
}

export interface ClusterSecretsView {
  readonly hasSecrets: boolean;
  /** The journal cannot be written, and lacks the cluster's newest secrets or would lack those of its CA rotation. */
  readonly unrecorded: 'secrets' | 'rotation' | undefined;
  readonly caRotation: CaRotationView | undefined;
  /** The number of CA rotations that have reached their last phase. */
  readonly rotations: number;
  readonly credentials: CredentialRecord | undefined;
  /** From its first CA rotation on, its API servers serve a certificate chain that two CAs accept. */
  readonly mayServeChain: boolean;
}

export interface CaRotationView extends Hold {
  /** How many phases of the CA rotation remain. Absent until the rotation starts. */
  readonly turnsLeft?: number;
  /** When the new CAs may start issuing. Until then, users can fetch kubeconfigs that trust both the old and new CAs. */
  readonly issueAfter?: Date;
  /** The request asked for a new discovery identity too. */
  readonly replaceDiscoveryIdentity?: boolean;
  /** Absent until the rotation starts, and if a release before 0.6.0 started it. */
  readonly scope?: RotationScope;
  /** All workers have the new trustd token and discovery identity, so the control plane may drop the old ones. */
  readonly workersSwitched?: true;
  /** Absent if a release up to 0.6.0 accepted the request, because its preview promised that no machine reboots. */
  readonly rebootsLeavingWorkers?: true;
  /** The hostnames of the workers that got new secrets, and were to leave during the rotation. */
  readonly leavingRecipients?: readonly string[];
  readonly restart?: WorkloadRestart;
}

export interface WorkloadRestart {
  /** The current stage; absent for the first. */
  readonly stage?: RestartStage;
  /** When the current stage was first tried, or began to roll. */
  readonly since: Date;
  readonly triedAt: Date;
  /** The restart of kube-system workloads succeeded or was abandoned. */
  readonly done: boolean;
  readonly failure?: string;
  /** The workloads of the current stage that still replace their pods. */
  readonly rolling?: readonly string[];
  /** Why some workloads of the earlier stages were not restarted. */
  readonly skipped?: readonly string[];
}

export interface ClusterHoldsView {
  /** While the cluster is paused, no steps run. */
  readonly pause: Hold | undefined;
  /** An operator froze the whole installation. */
  readonly freeze: Hold | undefined;
  /** Set after a platform restore. No steps run on the cluster until an operator releases it. */
  readonly recovery: RecoveryView | undefined;
}

/** The state of a cluster whose records were restored from a platform backup. */
export interface RecoveryView {
  readonly at: Date;
  /** The time that the platform was restored to: that of the last journal record, or else of the backup. */
  readonly backupAt: Date;
  /** How the machines' configs and the manifests' objects differ from the records. It is observed, not stored. */
  readonly drift?: readonly string[];
}

export interface ClusterRolloutView {
  /** The user accepted upgrading a one-machine control plane without a verified backup. */
  readonly unprotectedUpgrade: boolean;
  /** When a user last retried a halted upgrade. Failures before that time are ignored. */
  readonly upgradeRetriedAt: Date | undefined;
  readonly upgradeHold: UpgradeHold | undefined;
  readonly failedChanges: FailedChanges | undefined;
  /** The Talos version that new machines get instead of the template's, while no member works with that one. */
  readonly workingRelease: string | undefined;
  readonly maintenance: MaintenanceView | undefined;
  readonly healthChecks: HealthCheckRound | undefined;
  readonly move: MoveView | undefined;
}

/** A paused or aborted upgrade: the current machine finishes, and no other is upgraded or rebooted. */
export interface UpgradeHold extends Hold {
  /** A pause applies to any target version. An abort applies only to the target versions at the time of the abort. */
  readonly kind: 'paused' | 'aborted';
  /** The upgrade's target versions at the time it was paused or aborted. */
  readonly talosVersion: string;
  readonly kubernetesVersion: string;
}

/** Whose work the pending upgrades and config changes are. Only the platform's waits for the maintenance window. */
export interface MaintenanceView {
  /** How often someone has asked for machines to be upgraded or reconfigured at once. */
  readonly requested: number;
  /** When someone last asked for that. */
  readonly requestedAt?: Date;
  /** The value of `requested` when such work last ended. */
  readonly settled: number;
  /** The requested work includes a config change that the platform had pending. */
  readonly carried?: { readonly hasTenantChange: boolean };
  /** When the latest patch upgrade began. */
  readonly patchedAt?: Date;
  /** When the platform last began an upgrade that keeps to the window. */
  readonly upgradedAt?: Date;
  /** The versions in the spec that the platform chose. */
  readonly platformVersions?: readonly VersionPart[];
  /** The latest Talos target that all machines were seen to run. */
  readonly reachedTalos?: string;
  /** The newest Talos version with which a control-plane machine worked when one was last seen working. */
  readonly provenTalos?: string;
  /** When someone last started the platform's waiting work. */
  readonly startedAt?: Date;
  /** When an operator last let the platform's blocked work ignore disruption budgets. */
  readonly budgetsOverriddenAt?: Date;
  readonly blockedDrain?: BlockedDrain;
}

/** The latest drain for the platform's own work that disruption budgets blocked until its time limit. */
export interface BlockedDrain {
  readonly machineId: string;
  readonly kind: 'upgrade' | 'config';
  /** The Talos version, or the hash of the machine's config, that needs the reboot. */
  readonly goal: string;
  readonly budgets: readonly string[];
  /** The blocked reboot would also apply a config change of the tenant, so that change is blocked too. */
  readonly holdsTenantChange?: true;
  /** When this work was first blocked. */
  readonly since: Date;
  /** When the latest attempt ended. */
  readonly at: Date;
}

/** The results of a template's health checks before one step of a rollout. Times are epoch milliseconds. */
export interface HealthCheckRound {
  /** Identifies the rollout step that the health check results apply to. */
  readonly round: string;
  readonly results: readonly HealthCheckResult[];
}

export interface HealthCheckResult {
  readonly name: string;
  readonly state: 'running' | 'passed' | 'failed';
  readonly message: string;
  readonly startedAt: number;
  readonly checkedAt: number;
  /** When the check last passed in this round, unless it has failed since. */
  readonly passedAt?: number | undefined;
}

export interface ClusterHealthView {
  /** The create operation succeeded, so later problems make the cluster Degraded. */
  readonly wasReady: boolean;
  /** Since when the cluster has been available without a break; undefined if it is unavailable or its state is unknown. */
  readonly availableSince: Date | undefined;
  /** The alarm that webhooks were last sent, until the cluster recovers. */
  readonly alarm: Alarm | undefined;
  /** Webhooks were told that workers are lost, and not yet that they are back. */
  readonly hasLostWorkers: true | undefined;
}

export interface ClusterEtcdView {
  /** The latest etcd membership change, recorded before it is sent. */
  readonly membershipChange: MembershipChange | undefined;
  readonly strays: readonly StrayMember[];
  readonly etcdUpkeep: EtcdUpkeep | undefined;
  readonly defragmentRequest: Hold | undefined;
}

export interface MembershipChange {
  /** The etcd member to remove, as 16 hex digits. */
  readonly memberId: string;
  readonly sentAt: Date;
}

export interface StrayMember {
  readonly memberId: string;
  readonly since: Date;
}

/** The latest round of etcd maintenance. */
export interface EtcdUpkeep {
  readonly cause: 'no-space' | 'fragmentation' | 'request';
  readonly startedAt: Date;
  /** When the latest etcd maintenance action ran. Earlier probes do not show its result. */
  readonly updatedAt: Date;
  /** etcd's effective quota, recorded when it is compacted. Only recovery from a NOSPACE alarm compacts. */
  readonly quotaBytes?: number;
  /** The etcd members that were asked to defragment. Recorded beforehand, so that a round tries each member once. */
  readonly attempted: readonly string[];
  /** The etcd member whose defragmentation is not confirmed yet. */
  readonly pending?: string | undefined;
  readonly compactionFailed?: boolean;
  readonly outcome?: 'done' | 'full';
}

export interface ClusterBackupsView {
  /** The cluster's backup status. Undefined until the first attempt, because the installation may have no backup store. */
  readonly backup: BackupView | undefined;
  readonly restore: RestoreView | undefined;
}

export interface BackupView {
  /** The newest verified backup of etcd's current history. Right after a restore, that is the restored one. */
  readonly newest?: { readonly id: string; readonly takenAt: Date };
  /** The number of failed backup attempts since the newest backup. */
  readonly failures: number;
  /** When the latest attempt began and why it failed. A backup clears it. */
  readonly lastFailure?: { readonly at: Date; readonly message: string };
  /** The shortest backup interval that the size of etcd allows. */
  readonly minIntervalSeconds?: number;
  /** The interval that the latest snapshot's size gives a control plane of several machines by default. */
  readonly defaultIntervalSeconds?: number;
  /** When a backup was last requested. Only a backup taken after that time satisfies the request. */
  readonly askedAt?: Date;
  /** The latest request for a backup before a minor upgrade, such as one to `Kubernetes 1.37`. */
  readonly minorUpgrade?: { readonly goal: string; readonly askedAt: Date };
  /** The latest request for a backup of the one voter that is left of two. */
  readonly survivor?: { readonly machineId: string; readonly askedAt: Date };
  /** When the backup that is being taken now began. */
  readonly runningSince?: Date;
  /** The latest restore drill, the number of consecutive failed drills, and the etcd version that a skipped one lacked. */
  readonly drill?: { readonly at: Date; readonly failures: number; readonly needsEtcd?: string };
}

export interface RestoreView extends Hold {
  readonly backupId: string;
  readonly clusterId: string;
  /** When the backup being restored was taken. Later writes to etcd are lost. */
  readonly takenAt: Date;
  /** When the restore began. Machine state from before then is ignored. */
  readonly begunAt?: Date;
  /** Hostnames of the control-plane machines from before the restore, whose Nodes are still in the backup. */
  readonly formerNodes: readonly string[];
  /** In an automatic rebuild, the request ID of the lost machine, which must be destroyed before the restore begins. */
  readonly replaces?: string;
  /** The backup was made by the one voter that is left of two, so its machine still has the data too. */
  readonly isFromSurvivor?: true;
  /** The automatic rebuild that this manual restore replaced. It resumes if the manual restore is refused. */
  readonly superseded?: object;
  /** The restore comes from a platform backup, so it may have run already. */
  readonly mayHaveEnded?: true;
  /** A platform operator requested it, so it is withdrawn if the cluster recovers before the wipe. */
  readonly onlyIfDown?: true;
  /** The restore creates a cluster and is no export, so the cluster may have its source's signing key. */
  readonly sharesSigningKey?: true;
}

export interface ClusterNodesView {
  /** The control-plane machines register no Nodes. */
  readonly hiddenNodes: boolean;
  readonly nodeCleanup: NodeCleanup | undefined;
  readonly poolNodes: PoolNodesRecord | undefined;
  readonly servingApproval: ServingApproval | undefined;
}

/** A change of a Node that the Kubernetes API refused, for example because of a broken webhook. Times are ISO 8601. */
export interface NodeTask {
  readonly action: 'delete' | 'uncordon';
  readonly triedAt: string;
  readonly failure: string;
}

/** The tasks to try again, by Node name. */
export type NodeCleanup = Readonly<Record<string, NodeTask>>;

export interface ClusterDeletionView {
  readonly deleteRequestedAt: Date | undefined;
  /** When the cluster's deletion began to remove machines. A pause or the final backup can delay that. */
  readonly teardownStartedAt: Date | undefined;
}
