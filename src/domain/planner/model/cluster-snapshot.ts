/** The planner's input: a point-in-time view of one cluster, as plain data. */
import type { AutoscaleRange, ClusterSpec, RepairPolicy } from '../../clusters/cluster-spec';
import type { Turnover } from '../../clusters/turnover';
import type { ComponentVersions } from '../../kubernetes/components';
import type { ConfigChange } from '../../machines/config-change';
import type { Departure } from '../../machines/departure';
import type { InstallFailure } from '../../link/install-failure';
import type { Rejoin } from '../../machines/installation';
import type { MachineFacts } from '../../machines/machine-facts';
import type { Presence } from '../../machines/machine-presence';
import type { Repair, RepairRequest } from '../../machines/repair';
import type { ServingApproval } from '../../metrics-server/serving-certificates';
import type { ProviderHealth } from '../../providers/evaluate-heartbeat';
import type { MachineQuota } from '../../quota/machine-quotas';
import type { RotationScope } from '../../machine-config/secrets/secrets-bundle';
import type { CredentialRecord } from '../../rotation/credential-record';
import type { VersionPart } from '../../version/resolve-versions';
import type { RestartStage } from '../../kubernetes/restart-stages';
import type { KubernetesComponent } from '../../kubernetes/components';
import type { ComponentInstances } from '../../machines/component-instances';
import type { ObjectFault } from '../../manifest/object-error';
import type { MoveView } from './move-view';
import type { Hold } from '../../shared/hold';
import type { MachineShape } from '../../sizes/size-tiers';
import type { UnregisteredSchematic } from '../../schematic/schematic';
import type { Alarm } from './verdict';
import type { GrowthLimit, PoolNodesRecord } from './autoscaling-view';

export interface ClusterView {
  readonly id: string;
  readonly name: string;
  readonly managed: boolean;
  /** No tenant has claimed it yet. Once it is Ready, its pool replaces it instead of repairing or changing it. */
  readonly standby?: true;
  readonly konnectivity?: boolean;
  /** The control-plane machines register no Nodes. */
  readonly hiddenNodes?: boolean;
  readonly generation: number;
  readonly spec: ClusterSpec;
  readonly deleteRequestedAt?: Date;
  /** When the cluster's deletion began to remove machines. A pause or the final backup can delay that. */
  readonly teardownStartedAt?: Date;
  readonly bootstrapMachineId?: string;
  /** When the etcd Bootstrap call was made. It is recorded beforehand, so the machine may not have received the call. */
  readonly bootstrapSentAt?: Date;
  /** The machine's boot ID when it accepted the etcd Bootstrap call. */
  readonly bootstrapBootId?: string;
  /** When Talos last answered that it cannot bootstrap yet. */
  readonly bootstrapRefusedAt?: Date | undefined;
  readonly bootstrappedAt?: Date;
  readonly hasSecrets: boolean;
  /** The journal cannot be written, and lacks the cluster's newest secrets or would lack those of its CA rotation. */
  readonly unrecorded?: 'secrets' | 'rotation';
  readonly needsGatewayPort?: true;
  /** The user accepted upgrading a one-machine control plane without a verified backup. */
  readonly unprotectedUpgrade: boolean;
  /** When a user last retried a halted upgrade. Failures before that time are ignored. */
  readonly upgradeRetriedAt?: Date;
  /** While the cluster is paused, no steps run. */
  readonly pause?: Hold;
  /** An operator froze the whole installation. */
  readonly freeze?: Hold;
  readonly upgradeHold?: UpgradeHold;
  readonly maintenance?: MaintenanceView | undefined;
  /** The create operation succeeded, so later problems make the cluster Degraded. */
  readonly wasReady: boolean;
  /** Since when the cluster has been available without a break; absent if it is unavailable or its state is unknown. */
  readonly availableSince?: Date;
  /** The alarm that webhooks were last sent, until the cluster recovers. */
  readonly alarm?: Alarm;
  /** Webhooks were told that workers are lost, and not yet that they are back. */
  readonly hasLostWorkers?: true;
  /** The latest etcd membership change, recorded before it is sent. */
  readonly membershipChange?: MembershipChange;
  readonly strays: readonly StrayMember[];
  readonly discovery?: DiscoveryCheck;
  /** The cluster's backup status. Absent until the first attempt, because the installation may have no backup store. */
  readonly backup?: BackupView;
  readonly restore?: RestoreView;
  readonly etcdUpkeep?: EtcdUpkeep;
  readonly defragmentRequest?: Hold;
  readonly move?: MoveView;
  /** Set after a platform restore. No steps run on the cluster until an operator releases it. */
  readonly recovery?: RecoveryView;
  readonly caRotation?: CaRotationView;
  readonly credentials?: CredentialRecord | undefined;
  /** From its first CA rotation on, its API servers serve a certificate chain that two CAs accept. */
  readonly mayServeChain?: boolean;
  readonly bootstrapManifests?: BootstrapManifests;
  readonly healthChecks?: HealthCheckRound | undefined;
  readonly nodeCleanup?: NodeCleanup | undefined;
  readonly poolNodes?: PoolNodesRecord | undefined;
  readonly servingApproval?: ServingApproval | undefined;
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
  /** When someone last started the platform's waiting work. */
  readonly startedAt?: Date;
  /** When an operator last let the platform's blocked work ignore disruption budgets. */
  readonly budgetsOverriddenAt?: Date;
  readonly blockedDrain?: BlockedDrain;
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
  /** The automatic rebuild that this manual restore replaced. It resumes if the manual restore is refused. */
  readonly superseded?: object;
  /** The restore comes from a platform backup, so it may have run already. */
  readonly mayHaveEnded?: true;
  /** A platform operator requested it, so it is withdrawn if the cluster recovers before the wipe. */
  readonly onlyIfDown?: true;
  /** The restore creates a cluster and is no export, so the cluster may have its source's signing key. */
  readonly sharesSigningKey?: true;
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

/** The state of a cluster whose records were restored from a platform backup. */
export interface RecoveryView {
  readonly at: Date;
  /** The time that the platform was restored to: that of the last journal record, or else of the backup. */
  readonly backupAt: Date;
  /** How the machines' configs and the manifests' objects differ from the records. It is observed, not stored. */
  readonly drift?: readonly string[];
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

/** A change of a Node that the Kubernetes API refused, for example because of a broken webhook. Times are ISO 8601. */
export interface NodeTask {
  readonly action: 'delete' | 'uncordon';
  readonly triedAt: string;
  readonly failure: string;
}

/** The tasks to try again, by Node name. */
export type NodeCleanup = Readonly<Record<string, NodeTask>>;

export interface BackupView {
  /** The newest verified backup of etcd's current history. Right after a restore, that is the restored one. */
  readonly newest?: { readonly id: string; readonly takenAt: Date };
  /** The number of failed backup attempts since the newest backup. */
  readonly failures: number;
  /** When the latest attempt began and why it failed. A backup clears it. */
  readonly lastFailure?: { readonly at: Date; readonly message: string };
  /** The shortest backup interval that the size of etcd allows. */
  readonly minIntervalSeconds?: number;
  /** When a backup was last requested. Only a backup taken after that time satisfies the request. */
  readonly askedAt?: Date;
  /** The latest request for a backup before a minor upgrade, such as one to `Kubernetes 1.37`. */
  readonly minorUpgrade?: { readonly goal: string; readonly askedAt: Date };
  /** When the backup that is being taken now began. */
  readonly runningSince?: Date;
  /** The latest restore drill, the number of consecutive failed drills, and the etcd version that a skipped one lacked. */
  readonly drill?: { readonly at: Date; readonly failures: number; readonly needsEtcd?: string };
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

export interface MembershipChange {
  /** The etcd member to remove, as 16 hex digits. */
  readonly memberId: string;
  readonly sentAt: Date;
}

export interface StrayMember {
  readonly memberId: string;
  readonly since: Date;
}

/** The provider that creates a machine set's machines, and the size and settings that it is asked for. */
export interface SetSupply {
  readonly providerId: string;
  /** Absent for a managed control plane. */
  readonly className?: string;
  /** Set if the machines come from a class that the platform offers. */
  readonly offeredClass?: string;
  readonly shape: MachineShape;
}

export interface MachineSetView {
  readonly id: string;
  readonly name: string;
  readonly role: 'control-plane' | 'worker';
  readonly sourceKind: 'managed' | 'machines' | 'class';
  readonly replicas: number;
  /** Set if the autoscaler chooses `replicas`. */
  readonly autoscale?: AutoscaleRange;
  readonly growthLimit?: GrowthLimit;
  /** The hostnames of the machines that held a claimed local volume when the autoscaler wanted to remove them. */
  readonly volumeHolders?: readonly string[];
  /** The machine set was removed from the template, and is deleted with its last machine. */
  readonly retired: boolean;
  /** The provider of the set's new machines. Absent if the set lists machine IDs, or its class or provider is missing. */
  readonly supply?: SetSupply;
  readonly requestSet?: RequestSetView;
  /** The config failure that made this machine set revert to its last good patches. */
  readonly revert?: ConfigRejection;
  /** A config has failed that had other changes too. Only new and restored machines get the last good patches. */
  readonly sparesNewMachines?: true;
  /** How many of the set's machines may upgrade at once. */
  readonly upgradeParallelism: number;
  /** How many of the set's machines may take a config change at once. */
  readonly updateParallelism: number;
  /** How many new workers may join before old ones have left; absent for the default. */
  readonly maxSurge?: number;
  readonly repair?: RepairPolicy;
  readonly turnover?: Turnover;
  /** How long the drain of one of the set's machines may take; absent for the default. */
  readonly drainLimitMs?: number;
  /** The Image Factory schematic for the set's new machines; absent for the default image. */
  readonly schematicId?: string;
  /** The set's image is not available from the Image Factory yet. */
  readonly awaitsImage?: true;
  /** The machine IDs that the template lists for this set. Empty if a provider supplies its machines. */
  readonly wantedMachineIds: readonly string[];
}

export interface RequestSetView {
  readonly id: string;
  readonly replicas: number;
  /** The machine set now asks for another size or settings than its provider was last told. */
  readonly reshaped: boolean;
}

export const REQUEST_PHASES = [
  'Pending',
  'Claimed',
  'Provisioning',
  'Provisioned',
  'Joined',
  'Failed',
  'Deprovisioning',
  'Deprovisioned',
] as const;
export type RequestPhase = (typeof REQUEST_PHASES)[number];

export interface MachineRequestView {
  readonly id: string;
  readonly name: string;
  readonly setId: string;
  readonly phase: RequestPhase;
  readonly createdAt: Date;
  /** No provider agent has claimed the machine request, so the provider has nothing to clean up. */
  readonly neverClaimed: boolean;
  readonly machineId?: string;
  /** The class that a worker was requested with. */
  readonly className?: string | undefined;
  readonly offeredClass?: string;
  /** When its removal began. Withdrawing a worker's removal clears it. */
  readonly deprovisionRequestedAt?: Date;
  /** The input of `readDeparture`. Rules use the machine's `departure`. */
  readonly storedDeparture?: Departure;
  readonly gateOpenedAt?: Date;
  /** The provider must not destroy the machine while it may be running. */
  readonly onlyIfStopped?: true;
  readonly providerHealth?: ProviderHealth;
  /** A user forced the machine's deletion without waiting for its offline provider. */
  readonly endForced?: Hold;
  /** The provider cannot prove that the machine is ours, so its owner must approve the deletion or forget it. */
  readonly undecided?: UndecidedDeletion;
  readonly lastError?: string;
  /** The provider's latest failure was for lack of capacity or of its own quota. */
  readonly lacksCapacity?: true;
  /** The provider failed permanently to create the machine, and the request is not retried. */
  readonly givenUp: boolean;
  /** The machine was requested with another size, class or settings than its set now asks for. */
  readonly outdated: boolean;
  /** The cluster has a move, and this control-plane machine is not at its provider. */
  readonly isElsewhere?: true;
  /** The control plane's new machines now come from another provider than this one did. */
  readonly isMisplaced?: true;
  /** An operator has declared the provider of this control-plane machine lost. */
  readonly isAtLostSite?: true;
}

export interface UndecidedDeletion {
  /** The provider belongs to the platform, so the decision is a platform operator's. */
  readonly ofPlatform: boolean;
  /** The time of an approval that was not passed on to the provider yet. */
  readonly approvedAt?: Date;
}

export interface MachineView extends Presence {
  readonly id: string;
  readonly setId: string;
  readonly role: 'control-plane' | 'worker';
  readonly hostname: string;
  readonly requestId?: string;
  readonly failureDomain?: string;
  /** It was requested with a data disk. */
  readonly hasDataDisk?: true;
  /** The provider destroyed the machine, or it is otherwise confirmed to be absent; see `isGone`. */
  readonly gone: boolean;
  readonly facts?: MachineFacts;
  readonly factsAt?: Date;
  /** A hash of the inputs of the config that the machine last accepted. */
  readonly configHash?: string;
  readonly configAppliedAt?: Date;
  /** A config was sent to the machine. This is recorded beforehand, because the machine's response may be lost. */
  readonly configSent?: true;
  /** A hash of the inputs of the config that the machine should have. */
  readonly desiredConfigHash: string;
  /** After a rollback, a rejection or a call for a reboot, the hash of the desired config with the last good patches. */
  readonly goodConfigHash?: string;
  /** The desired config only starts or stops the autoscaler, or completes a new machine's with its serving chain. */
  readonly needsNoWindow?: true;
  /** The desired config still has a trustd token or discovery identity that a rotation is replacing. */
  readonly keepsRetiring?: true;
  /** The desired config renames a flag with which the controller manager exits on Talos 1.14. */
  readonly renamesNodeMask?: true;
  /** The Image Factory schematic that the template asks for. If absent, the machine keeps its current image. */
  readonly wantedSchematic?: string;
  /** The machine's image is not available from the Image Factory yet. */
  readonly awaitsImage?: true;
  /** When the machine last accepted a reset call. */
  readonly resetSentAt?: Date;
  readonly resetAttempts?: ResetAttempts;
  readonly configRejection?: ConfigRejection;
  readonly configChange?: ConfigChange;
  /** The template or an operator locked the machine against changes. */
  readonly locked: boolean;
  /** A user excluded the machine from automatic replacement. */
  readonly kept?: Hold;
  readonly replacementAsked?: Hold;
  /** A user forced the machine's removal to go on without a drain. */
  readonly drainSkipAsked?: Hold | undefined;
  /** An operator's request to repair the machine. It stays until its outcome is known. */
  readonly repairAsked?: RepairRequest;
  readonly upgrade?: SentUpgrade;
  readonly imageReplacement?: ImageReplacement;
  readonly kubernetes: MachineKubernetes;
  readonly firstSeenAt: Date;
  readonly repair?: Repair;
  /** An open circuit breaker pauses this machine's remediation. */
  readonly remediationPaused?: true;
  /** The machine is connected through SideroLink. */
  readonly linked?: true;
  /** The latest failure in its kernel log. A tenant must not see the message if the platform runs the machine. */
  readonly installFailure?: InstallFailure;
  /** Absent unless its provider can make it join again. */
  readonly rejoin?: Rejoin;
  /** The machine would connect to the cluster's own gateway port, and the cluster has none. */
  readonly awaitsGatewayPort?: true;
  /** The state of a worker's removal. A control-plane machine has `removal` instead, and is always in service here. */
  readonly departure: Departure;
  readonly removal?: Removal;
  readonly drain?: NodeDrain;
}

/** Why the latest config failed on a machine. */
export interface ConfigRejection {
  /** A hash of the rejected config's inputs, which shows whether the desired config has changed since. */
  readonly hash: string;
  readonly message: string;
  readonly at: Date;
  /** The machine's new config is valid, but waits for a scheduled reboot. */
  readonly needsReboot?: true;
  /**
   * Talos rejected the config at the first attempt since it changed or a retry was requested. Earlier releases did not
   * record this, so upgrading Quorate lifts no halt.
   */
  readonly rejectedAtOnce?: true;
  /** The machine became unhealthy with the new config, and was rolled back to its previous one. */
  readonly rolledBack?: true;
  /** The only evidence against the config was that it was not verified in time. */
  readonly timedOut?: true;
  /** After such a timeout, the machine stayed unhealthy with its previous config too. */
  readonly curedNothing?: true;
  /** In the record of a set that reverted: it did so only for new and restored machines. */
  readonly onlyNewMachines?: true;
  /** How often this config has been rolled back on the machine. */
  readonly rollbacks?: number;
  /** How often installing Talos with this config failed, leaving the machine in maintenance mode. */
  readonly failedInstalls?: number;
}

/** The latest attempt to upgrade a machine in maintenance mode to the image that its template asks for. */
export interface ImageReplacement {
  readonly schematicId: string;
  readonly at: Date;
  /** Why the machine refused the upgrade, or its installer failed. */
  readonly failure?: string;
}

/** The progress of a drain: the machine's Node is cordoned and its pods are being evicted. */
export interface NodeDrain {
  readonly startedAt: Date;
  readonly triedAt: Date;
  /** The pods that remained after the latest eviction attempt, as `namespace/name`, or else the attached volumes. */
  readonly left: readonly string[];
  /** The PodDisruptionBudgets that refused the latest evictions, as `namespace/name`. */
  readonly budgets?: readonly string[];
  /** The creation time of the newest pod that the drain found at first, by the API server's clock. */
  readonly newestPodAt?: string | undefined;
  /** When a budget last refused an eviction. */
  readonly blockedAt?: Date;
  /** When an attempt last failed. */
  readonly failedAt?: Date;
  /** Why the latest attempt could not cordon the Node or list its pods. */
  readonly failure?: string;
  readonly endedAt?: Date;
}

/** The latest drain for the platform's own work that disruption budgets blocked until its time limit. */
export interface BlockedDrain {
  readonly machineId: string;
  readonly kind: 'upgrade' | 'config';
  /** The Talos version, or the hash of the machine's config, that needs the reboot. */
  readonly goal: string;
  readonly budgets: readonly string[];
  /** The config also has a later change of the tenant, which no rollout has verified. */
  readonly holdsTenantChange?: true;
  /** When this work was first blocked. */
  readonly since: Date;
  /** When the latest attempt ended. */
  readonly at: Date;
}

/** When the first and the latest call to reset or shut down a machine were made, including calls that failed. */
export interface ResetAttempts {
  readonly firstAt: Date;
  readonly lastAt: Date;
}

/** A machine's configured Kubernetes versions and upgrade progress. */
export interface MachineKubernetes {
  readonly versions: ComponentVersions;
  /** The latest pull of Kubernetes images for an upgrade. Images are pulled before any component restarts. */
  readonly images?: PulledImages;
  /** The Kubernetes component being upgraded. Recorded before its config is sent, and removed once it is ready. */
  readonly sent?: SentComponent;
  /** When the kubelet was last restarted to register its Node again. Recorded before the restart. */
  readonly kubeletRestartedAt?: Date;
}

/** An upgrade of Kubernetes components that was sent to a machine in one config. */
export interface SentComponent {
  readonly component: KubernetesComponent;
  /** The other components that the same config upgrades. */
  readonly others?: readonly KubernetesComponent[];
  /** What ran before the upgrade. Absent if an earlier release sent it. */
  readonly baseline?: ComponentInstances;
  readonly target: string;
  readonly sentAt: Date;
  /** Identifies the kubelet process from before the upgrade, by when it became healthy. Absent if it is not restarted. */
  readonly replaces?: string;
  readonly failure?: ComponentFailure;
}

export type ComponentFailure = 'ComponentTimedOut' | 'ComponentRefused';

export interface PulledImages {
  readonly version: string;
  readonly at: Date;
  readonly failure?: string;
  /** APIs that the target Kubernetes version removes but clients still use, and when that was first seen. */
  readonly dropped?: { readonly names: readonly string[]; readonly since: Date };
}

/** When a control-plane machine's removal reached each stage that probes cannot show. */
export interface Removal {
  /** When the removal of a machine listed by ID was requested. Other machines use their request's deprovision time. */
  readonly requestedAt?: Date;
  /** When the machine was first told to leave etcd. After a timeout, a peer removes it. */
  readonly leaveAskedAt?: Date;
  /** When the machine was first seen missing from the etcd member list. */
  readonly leftAt?: Date;
}

/** A Talos upgrade or config reboot in progress. Recorded before the call, and removed when the machine is back. */
export interface SentUpgrade {
  readonly kind: 'upgrade' | 'config';
  readonly target: string;
  readonly sentAt: Date;
  readonly schematicId?: string;
  /** The machine's boot ID before the upgrade. A different boot ID means that it has rebooted. */
  readonly bootId: string;
  readonly failure?: 'RolledBack' | 'UpgradeTimedOut';
}

/** The replacement of an unhealthy machine, and its outcome. */
export interface RemediationView {
  readonly id: string;
  readonly setId: string;
  readonly requestId: string;
  readonly hostname: string;
  readonly replacementRequestId?: string;
  /** The position of this machine replacement in a series of consecutive attempts, from 1. */
  readonly attempt: number;
  readonly startedAt: Date;
  readonly endedAt?: Date;
}

/** Whether a machine that the template lists by ID is free, in use or unknown. */
export interface WantedMachineView {
  readonly machineId: string;
  readonly setId: string;
  readonly hostname: string;
  readonly availability: 'free' | 'allocated' | 'taken' | 'absent';
}

/** A manifest that is in the template, or was removed from it. */
export interface ManifestView {
  readonly name: string;
  readonly mode: 'full' | 'one-time';
  readonly need: 'application' | 'removal' | 'nothing';
  /** Applying it begins the rollout of konnectivity's direct routes, which restarts the agent on each Node. */
  readonly restartsAgents?: true;
  readonly appliedAt?: Date;
  /** Set while applying the manifest fails. A `final` failure means that the API server rejects the manifest as written. */
  readonly failure?: Readonly<{
    at: Date;
    since?: Date;
    message: string;
    final: boolean;
    fault?: ObjectFault;
  }>;
}

export interface ClusterSnapshot {
  readonly now: Date;
  /** How long a starting machine may go without progress; absent for the default. */
  readonly startupLimitMs?: number;
  /** The CIDRs in which no worker of a managed cluster may have an address. */
  readonly platformNetworks?: readonly string[];
  readonly cluster: ClusterView;
  /** The cluster's machine sets in template order, with the control plane first. */
  readonly sets: readonly MachineSetView[];
  readonly requests: readonly MachineRequestView[];
  readonly machines: readonly MachineView[];
  /** The tenant's quotas. They are read only while a pool changes. */
  readonly quotas?: readonly MachineQuota[] | undefined;
  readonly wanted: readonly WantedMachineView[];
  readonly unregistered: readonly UnregisteredSchematic[];
  readonly manifests: readonly ManifestView[];
  /** Machine replacements, oldest first. Finished ones are included while they count toward the retry limit. */
  readonly remediations: readonly RemediationView[];
  /** During a cluster's deletion, whether its discovery records were removed or the attempt timed out. */
  readonly affiliatesCleaned: boolean;
}

export const controlPlaneSet = (s: ClusterSnapshot): MachineSetView | undefined =>
  s.sets.find((set) => set.role === 'control-plane');

/** Whether the cluster is in service, so that disruptions and joins can affect users. */
export const isInService = ({ cluster }: ClusterSnapshot): boolean =>
  cluster.bootstrappedAt !== undefined && cluster.wasReady;

/** Whether a user has locked the machine, or excluded it from replacement. */
export const isProtected = ({ locked, kept }: MachineView): boolean => locked || kept !== undefined;

/** Lists the cluster's machines that still exist and are not being removed. */
export function activeMachines(s: ClusterSnapshot): readonly MachineView[] {
  const leaving = new Set(s.requests.filter((r) => r.deprovisionRequestedAt !== undefined).map((r) => r.id));
  return s.machines.filter((m) => !m.gone && (m.requestId === undefined || !leaving.has(m.requestId)));
}

/** Lists the workers that a set no longer lists by ID. They are wiped and returned to their owner. */
export function unnamedWorkers(s: ClusterSnapshot, set: MachineSetView): readonly MachineView[] {
  if (set.role !== 'worker' || set.sourceKind !== 'machines') {
    return [];
  }
  const named = new Set(set.wantedMachineIds);
  return s.machines.filter((m) => m.setId === set.id && !named.has(m.id));
}

/** Indexes machines by request ID, which keeps planning linear in the number of machines. */
export const machinesByRequest = (s: ClusterSnapshot): ReadonlyMap<string, MachineView> =>
  new Map(s.machines.flatMap((m) => (m.requestId === undefined ? [] : [[m.requestId, m] as const])));
