/** The planner's input: a point-in-time view of one cluster, as plain data. */
import type { ConfigRejection } from './config-rejection';
import type { UndecidedDeletion } from './undecided-deletion';
import type { CaRotationView } from './ca-rotation-view';
import type { ManifestView } from './manifest-view';
import type { AutoscaleRange, ClusterSpec, RepairPolicy } from '../../clusters/cluster-spec';
import type { Turnover } from '../../clusters/turnover';
import type { ComponentVersions } from '../../kubernetes/components';
import type { ConfigChange } from '../../machines/config-change';
import type { MachineFacts } from '../../machines/machine-facts';
import type { Presence } from '../../machines/machine-presence';
import type { Repair, RepairRequest } from '../../machines/repair';
import type { ServingApproval } from '../../metrics-server/serving-certificates';
import type { ProviderHealth } from '../../providers/evaluate-heartbeat';
import type { MoveView } from './move-view';
import type { Hold } from '../../shared/hold';
import type { MachineShape } from '../../sizes/size-tiers';
import type { UnregisteredSchematic } from '../../schematic/schematic';
import type { DiscoveryCheck } from './discovery-check';
import type { Drain } from './drain';
import type { EtcdUpkeep } from './etcd-upkeep-view';
import type { ImageReplacement } from './image-replacement';
import type { MaintenanceView } from './maintenance-view';
import type { UpgradeHold } from './upgrade-hold-view';
import type { NodeCleanup } from './node-cleanup';
import type { SentComponent } from './sent-component';
import type { RestoreView } from './restore-view';
import type { RecoveryView } from './recovery-view';
import type { HealthCheckRound } from './health-check-round';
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
  readonly bootstrapManifests?: BootstrapManifests;
  readonly healthChecks?: HealthCheckRound | undefined;
  readonly nodeCleanup?: NodeCleanup | undefined;
  readonly poolNodes?: PoolNodesRecord | undefined;
  readonly servingApproval?: ServingApproval | undefined;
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
  /** When a backup was last requested. Only a backup taken after that time satisfies the request. */
  readonly askedAt?: Date;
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
  /** The machine set was removed from the template, and is deleted with its last machine. */
  readonly retired: boolean;
  /** The provider of the set's new machines. Absent if the set lists machine IDs, or its class or provider is missing. */
  readonly supply?: SetSupply;
  readonly requestSet?: RequestSetView;
  /** The config failure that made this machine set revert to its last good patches. */
  readonly revert?: ConfigRejection;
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
  readonly deprovisionRequestedAt?: Date;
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
  /** An operator has declared the provider of this control-plane machine lost. */
  readonly isAtLostSite?: true;
}

export interface MachineView extends Presence {
  readonly id: string;
  readonly setId: string;
  readonly role: 'control-plane' | 'worker';
  readonly hostname: string;
  readonly requestId?: string;
  readonly failureDomain?: string;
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
  /** After a rollback or a rejection, the hash of the desired config with the last good patches. */
  readonly goodConfigHash?: string;
  /** The desired config only starts or stops the autoscaler, which disturbs nothing. */
  readonly needsNoWindow?: true;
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
  /** The machine would connect to the cluster's own gateway port, and the cluster has none. */
  readonly awaitsGatewayPort?: true;
  readonly removal?: Removal;
  readonly drain?: Drain;
}

/** When the first and the latest call to reset a machine were made, including calls that failed. */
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
