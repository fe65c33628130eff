/** The planner's input: a point-in-time view of one cluster, as plain data. */
import type { CaRotationView } from './ca-rotation-view';
import type { ManifestView } from './manifest-view';
import type { ClusterSpec } from '../../cluster/cluster-spec';
import type { ComponentVersions, KubernetesComponent } from '../../kubernetes/components';
import type { ConfigChange } from '../../machine/config-change';
import type { MachineFacts } from '../../machine/machine-facts';
import type { Presence } from '../../machine/machine-presence';
import type { Repair } from '../../machine/repair';
import type { ProviderHealth } from '../../provider/evaluate-heartbeat';
import type { Hold } from '../../shared/hold';
import type { MachineShape } from '../../tiers/size-tiers';
import type { UnregisteredSchematic } from '../../schematic/schematic';
import type { EtcdUpkeep } from './etcd-upkeep-view';
import type { RecoveryView } from './recovery-view';
import type { HealthCheckRound } from './health-check-round';

export interface ClusterView {
  readonly id: string;
  readonly name: string;
  readonly managed: boolean;
  readonly konnectivity?: boolean;
  readonly generation: number;
  readonly spec: ClusterSpec;
  readonly deleteRequestedAt?: Date;
  /** When the deletion began to remove machines. A pause or the final backup can delay that. */
  readonly teardownStartedAt?: Date;
  readonly bootstrapMachineId?: string;
  /** Recorded before the Bootstrap call, so the machine may not have received it. */
  readonly bootstrapSentAt?: Date;
  /** Boot ID of the machine when it accepted the Bootstrap call. */
  readonly bootstrapBootId?: string;
  readonly bootstrappedAt?: Date;
  readonly hasSecrets: boolean;
  readonly needsGatewayPort?: true;
  /** The user accepted upgrading a one-machine control plane without a verified backup. */
  readonly unprotectedUpgrade: boolean;
  /** When a user last retried the upgrade. Earlier failures are ignored. */
  readonly upgradeRetriedAt?: Date;
  /** While the cluster is paused, no steps run. */
  readonly pause?: Hold;
  /** An operator froze the whole installation. */
  readonly freeze?: Hold;
  readonly upgradeHold?: UpgradeHold;
  /** The create operation succeeded, so later problems make the cluster Degraded. */
  readonly wasReady: boolean;
  /** Start of the current period of availability; absent if unavailable or unknown. */
  readonly availableSince?: Date;
  /** The latest etcd membership change, written before it is sent. */
  readonly membershipChange?: MembershipChange;
  readonly strays: readonly StrayMember[];
  readonly discovery?: DiscoveryCheck;
  /** Backup status. Absent until the first attempt, as the installation may have no backup store. */
  readonly backup?: BackupView;
  readonly restore?: RestoreView;
  readonly etcdUpkeep?: EtcdUpkeep;
  /** The hold after a platform restore, until an operator releases the cluster. */
  readonly recovery?: RecoveryView;
  readonly caRotation?: CaRotationView;
  readonly bootstrapManifests?: BootstrapManifests;
  readonly healthChecks?: HealthCheckRound | undefined;
}

export interface BackupView {
  /** The newest verified backup. */
  readonly newest?: { readonly id: string; readonly takenAt: Date };
  /** Failed attempts since the newest backup. */
  readonly failures: number;
  /** When a backup was requested. Only a newer backup satisfies the request. */
  readonly askedAt?: Date;
  /** The latest restore drill, and the number of consecutive failed drills. */
  readonly drill?: { readonly at: Date; readonly failures: number };
}

export interface RestoreView extends Hold {
  readonly backupId: string;
  readonly clusterId: string;
  /** When the backup was taken. Later writes are lost. */
  readonly takenAt: Date;
  /** When the restore began. Machine state from before then is ignored. */
  readonly begunAt?: Date;
  /** Hostnames of the old control plane, whose Nodes are still in the backup. */
  readonly formerNodes: readonly string[];
  /** In an automatic rebuild, the lost machine's request. That machine is fenced before the restore begins. */
  readonly replaces?: string;
  /** The automatic rebuild that this restore replaced. It resumes if this restore is refused. */
  readonly superseded?: object;
}

/** The latest update of Talos's bootstrap manifests: CoreDNS, flannel, kube-proxy and their roles. */
export interface BootstrapManifests {
  /** The versions that the manifests were rendered for, without the `v` prefix. */
  readonly talosVersion: string;
  readonly kubernetesVersion: string;
  readonly at: Date;
  /** Fields left unchanged because another field manager set them. */
  readonly kept: readonly string[];
  /** The error of the first object that failed to apply. */
  readonly failure?: { readonly since: Date; readonly message: string };
}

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

/** A paused or aborted upgrade: the current machine finishes, and no other is upgraded or rebooted. */
export interface UpgradeHold extends Hold {
  /** A pause applies to any target version; an abort only to the recorded ones. */
  readonly kind: 'paused' | 'aborted';
  /** The target versions at the time of the pause or abort. */
  readonly talosVersion: string;
  readonly kubernetesVersion: string;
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

/** The provider and shape for a set that requests its machines. */
export interface SetSupply {
  readonly providerId: string;
  readonly shape: MachineShape;
}

export interface MachineSetView {
  readonly id: string;
  readonly name: string;
  readonly role: 'control-plane' | 'worker';
  readonly sourceKind: 'managed' | 'machines' | 'class';
  readonly replicas: number;
  /** The set was removed from the template, and is deleted with its last machine. */
  readonly retired: boolean;
  /** Where new machines come from. Absent if the set lists machine IDs, or its class or provider alias is missing. */
  readonly supply?: SetSupply;
  readonly requestSet?: RequestSetView;
  /** The config rejection that reverted this set to its last good patches. */
  readonly revert?: ConfigRejection;
  /** How many of the set's machines may upgrade at once. */
  readonly upgradeParallelism: number;
  /** How many of the set's machines may take a config change at once. */
  readonly updateParallelism: number;
  /** The image for new machines; absent for the default image. */
  readonly schematicId?: string;
  /** The set's image is not available from the Image Factory yet. */
  readonly awaitsImage?: true;
  /** The machine IDs that the template lists, if `sourceKind` is `machines`. */
  readonly wantedMachineIds: readonly string[];
}

export interface RequestSetView {
  readonly id: string;
  readonly replicas: number;
  /** The requested machine shape differs from the set's current one. */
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
  /** No agent has claimed the request, so the provider has nothing to clean up. */
  readonly neverClaimed: boolean;
  readonly machineId?: string;
  readonly deprovisionRequestedAt?: Date;
  readonly gateOpenedAt?: Date;
  /** The provider must not destroy the machine while it may be running. */
  readonly onlyIfStopped?: true;
  readonly providerHealth?: ProviderHealth;
  /** A user forced deletion without waiting for the offline provider. */
  readonly endForced?: Hold;
  readonly lastError?: string;
  /** The request failed permanently and is not retried. */
  readonly givenUp: boolean;
  /** The machine's shape differs from the one its set now asks for. */
  readonly outdated: boolean;
}

export interface MachineView extends Presence {
  readonly id: string;
  readonly setId: string;
  readonly role: 'control-plane' | 'worker';
  readonly hostname: string;
  readonly requestId?: string;
  readonly failureDomain?: string;
  /** The machine no longer exists; see `isGone`. */
  readonly gone: boolean;
  readonly facts?: MachineFacts;
  readonly factsAt?: Date;
  /** Hash of the inputs of the config that was applied last. */
  readonly configHash?: string;
  readonly configAppliedAt?: Date;
  /** Written before a config is sent, so the machine may be configured even if its response was lost. */
  readonly configSent?: true;
  /** Hash of the inputs of the desired config. */
  readonly desiredConfigHash: string;
  /** After a rollback: the desired config's hash, computed with the last good patches. */
  readonly goodConfigHash?: string;
  /** The image that the template asks for. If absent, the machine keeps its current image. */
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
  /** The machine is never replaced automatically. */
  readonly kept?: Hold;
  readonly replacementAsked?: Hold;
  readonly upgrade?: SentUpgrade;
  readonly kubernetes: MachineKubernetes;
  readonly firstSeenAt: Date;
  readonly repair?: Repair;
  /** An open circuit breaker pauses this machine's remediation. */
  readonly remediationPaused?: true;
  /** The machine is connected through SideroLink. */
  readonly linked?: true;
  readonly removal?: Removal;
  readonly drain?: Drain;
}

/** When the first and the latest call to reset a machine were made, including calls that failed. */
export interface ResetAttempts {
  readonly firstAt: Date;
  readonly lastAt: Date;
}

/** The machine's Node is cordoned and its pods are being evicted. */
export interface Drain {
  readonly startedAt: Date;
  readonly triedAt: Date;
  /** `namespace/name` of the pods that remained after the latest attempt. */
  readonly left: readonly string[];
  readonly endedAt?: Date;
}

/** A machine's configured Kubernetes versions and upgrade progress. */
export interface MachineKubernetes {
  readonly versions: ComponentVersions;
  /** The latest image pull. Images are pulled before any component restarts. */
  readonly images?: PulledImages;
  /** The component being upgraded. Written before the config is sent, and removed once it is ready. */
  readonly sent?: SentComponent;
  /** When the kubelet was last restarted to re-register its Node. Written before the call. */
  readonly kubeletRestartedAt?: Date;
}

export interface PulledImages {
  readonly version: string;
  readonly at: Date;
  readonly failure?: string;
  /** APIs that this version removes but clients still use, and when that was first seen. */
  readonly dropped?: { readonly names: readonly string[]; readonly since: Date };
}

export interface SentComponent {
  readonly component: KubernetesComponent;
  readonly target: string;
  readonly sentAt: Date;
  /** When the old kubelet process became healthy, which identifies it. Absent if the kubelet is not restarted. */
  readonly replaces?: string;
  readonly failure?: ComponentFailure;
}

export type ComponentFailure = 'ComponentTimedOut' | 'ComponentRefused';

/** Recorded milestones of a control-plane machine's removal. The rest is derived from observation. */
export interface Removal {
  /** When removal was requested. Only for machines listed by ID; others use their request's deprovision time. */
  readonly requestedAt?: Date;
  /** When the machine was first told to leave etcd. After a timeout, a peer removes it. */
  readonly leaveAskedAt?: Date;
  /** When the machine was first seen missing from the etcd member list. */
  readonly leftAt?: Date;
}

/** A Talos upgrade or config reboot in progress. Written before the call, and removed when the machine is back. */
export interface SentUpgrade {
  readonly kind: 'upgrade' | 'config';
  readonly target: string;
  readonly sentAt: Date;
  readonly schematicId?: string;
  /** The boot ID before the upgrade. A different one means the machine has rebooted. */
  readonly bootId: string;
  readonly failure?: 'RolledBack' | 'UpgradeTimedOut';
}

/** Why the latest config failed on a machine. */
export interface ConfigRejection {
  /** Hash of the rejected config's inputs, comparable to `configHash`. */
  readonly hash: string;
  readonly message: string;
  readonly at: Date;
  /** The config is valid, but waits for a scheduled reboot. */
  readonly needsReboot?: true;
  /** The machine became unhealthy with this config and was rolled back. */
  readonly rolledBack?: true;
  /** How often the machine returned to maintenance mode after accepting this config. */
  readonly failedInstalls?: number;
}

/** The replacement of an unhealthy machine, and its outcome. */
export interface RemediationView {
  readonly id: string;
  readonly setId: string;
  readonly requestId: string;
  readonly hostname: string;
  readonly replacementRequestId?: string;
  /** The number of consecutive replacements of this machine, from 1. */
  readonly attempt: number;
  readonly startedAt: Date;
  readonly endedAt?: Date;
}

/** The allocation status of a machine that the template names. */
export interface WantedMachineView {
  readonly machineId: string;
  readonly setId: string;
  readonly hostname: string;
  readonly availability: 'free' | 'allocated' | 'taken' | 'absent';
}

export interface ClusterSnapshot {
  readonly now: Date;
  readonly cluster: ClusterView;
  /** Machine sets in spec order, control plane first. */
  readonly sets: readonly MachineSetView[];
  readonly requests: readonly MachineRequestView[];
  readonly machines: readonly MachineView[];
  readonly wanted: readonly WantedMachineView[];
  readonly unregistered: readonly UnregisteredSchematic[];
  readonly manifests: readonly ManifestView[];
  /** Remediations, oldest first. Finished ones are included while they count toward the retry limit. */
  readonly remediations: readonly RemediationView[];
  /** During deletion: the discovery records were removed, or the attempt timed out. */
  readonly affiliatesCleaned: boolean;
}

export const controlPlaneSet = (s: ClusterSnapshot): MachineSetView | undefined =>
  s.sets.find((set) => set.role === 'control-plane');

/** Whether the cluster is in service, so that disruptions and joins can affect users. */
export const isLiving = ({ cluster }: ClusterSnapshot): boolean =>
  cluster.bootstrappedAt !== undefined && cluster.wasReady;

/** Machines that exist at their provider and are not being removed. */
export function livingMachines(s: ClusterSnapshot): readonly MachineView[] {
  const leaving = new Set(s.requests.filter((r) => r.deprovisionRequestedAt !== undefined).map((r) => r.id));
  return s.machines.filter((m) => !m.gone && (m.requestId === undefined || !leaving.has(m.requestId)));
}

/** Workers removed from the template, which are wiped and released. */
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
