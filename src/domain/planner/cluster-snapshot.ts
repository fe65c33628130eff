/** What the cluster planner looks at: one cluster, everything that belongs to it, at one moment. Plain values. */
import type { CaRotationView } from './ca-rotation-view';
import type { ManifestView } from './manifest-view';
import type { ClusterSpec } from '../cluster/cluster-spec';
import type { ComponentVersions, KubernetesComponent } from '../kubernetes/components';
import type { ConfigChange } from '../machine/config-change';
import type { MachineFacts } from '../machine/machine-facts';
import type { Presence } from '../machine/machine-presence';
import type { Repair } from '../machine/repair';
import type { ProviderHealth } from '../provider/judge-heartbeat';
import type { Hold } from '../shared/hold';
import type { MachineShape } from '../tiers/size-tiers';
import type { UnregisteredSchematic } from '../schematic/schematic';

export interface ClusterView {
  readonly id: string;
  readonly name: string;
  readonly managed: boolean;
  readonly generation: number;
  readonly spec: ClusterSpec;
  readonly deleteRequestedAt?: Date;
  readonly bootstrapMachineId?: string;
  /** The pinned machine may have taken the call: written before it is sent. */
  readonly bootstrapSentAt?: Date;
  /** The boot in which the pinned machine accepted that call. Absent until it has answered. */
  readonly bootstrapBootId?: string;
  readonly bootstrappedAt?: Date;
  readonly hasSecrets: boolean;
  readonly needsGatewayPort?: true;
  /** Somebody accepted that a control plane of one machine is upgraded without a verified backup. */
  readonly unprotectedUpgrade: boolean;
  /** Failed upgrades from before it count no more: somebody asked for another attempt. */
  readonly upgradeRetriedAt?: Date;
  /** Nothing is done to it until that is taken back. */
  readonly pause?: Hold;
  /** Staff hold the whole installation. */
  readonly freeze?: Hold;
  readonly upgradeHold?: UpgradeHold;
  /** Its create operation succeeded: from then on trouble is called Degraded. */
  readonly wasReady: boolean;
  /** Since when it can be used without a pause; absent while it cannot, and while nobody has seen it. */
  readonly availableSince?: Date;
  /** The change of etcd's members that was sent last; written before it is sent. */
  readonly membershipChange?: MembershipChange;
  /** Members that no machine owns, each since when. */
  readonly strays: readonly StrayMember[];
  /** The last look at its discovery records. */
  readonly discovery?: DiscoveryLook;
  /** Absent until the first backup was tried: there may be no store. */
  readonly backup?: BackupView;
  readonly restore?: RestoreView;
  /** The platform was restored from a backup, and no operator has let this cluster go on since. */
  readonly recovery?: RecoveryView;
  /** It gets new certificate authorities. */
  readonly caRotation?: CaRotationView;
  /** Absent: nobody knows how old they are. */
  readonly bootstrapManifests?: BootstrapManifests;
}

export interface RecoveryView {
  readonly at: Date;
  /** What the rows say is what was so then. */
  readonly backupAt: Date;
}

export interface BackupView {
  /** The newest verified one. */
  readonly newest?: { readonly id: string; readonly takenAt: Date };
  /** In a row, since then. */
  readonly failures: number;
  /** Somebody waits for one that is newer than this. */
  readonly askedAt?: Date;
  /** The last time that an etcd was started from one to see that it does; failures in a row. */
  readonly drill?: { readonly at: Date; readonly failures: number };
}

/** Its etcd begins anew from a backup. */
export interface RestoreView extends Hold {
  readonly backupId: string;
  /** Cluster whose backup it is. */
  readonly clusterId: string;
  /** What was written after it is lost. */
  readonly takenAt: Date;
  /** From then on nothing counts that its machines held before. */
  readonly begunAt?: Date;
  /** Hostnames of the control plane as it was: the backup still has their Nodes. */
  readonly formerNodes: readonly string[];
  /** Of an automatic rebuild: the request of the lost machine, which is fenced before the restore begins. */
  readonly replaces?: string;
  /** The automatic rebuild that this restore took over from, as stored. It resumes if this one is refused. */
  readonly superseded?: object;
}

/** What Talos once made in its Kubernetes (CoreDNS, flannel, kube-proxy, roles), as it was brought up to date last. */
export interface BootstrapManifests {
  /** Without v; of the Talos and the Kubernetes that they were made for. */
  readonly talosVersion: string;
  readonly kubernetesVersion: string;
  readonly at: Date;
  /** Fields that others have set otherwise. */
  readonly kept: readonly string[];
  /** Of the first object that could not be. */
  readonly failure?: { readonly since: Date; readonly message: string };
}

export interface DiscoveryLook {
  readonly lookedAt: Date;
  /** Records that no machine owns; as the look before left them when this one failed. */
  readonly stale: readonly StaleAffiliate[];
  /** Why the service could not be asked. */
  readonly failure?: string;
}

export interface StaleAffiliate {
  readonly affiliateId: string;
  readonly since: Date;
}

/** No further machine is upgraded or rebooted into a config; the one in flight finishes. */
export interface UpgradeHold extends Hold {
  /** A pause holds whatever is asked for; an abort holds what was asked for then. */
  readonly kind: 'paused' | 'aborted';
  /** What the spec asked for when the word was given. */
  readonly talosVersion: string;
  readonly kubernetesVersion: string;
}

export interface MembershipChange {
  /** 16 hex digits: the member that is to go. */
  readonly memberId: string;
  readonly sentAt: Date;
}

export interface StrayMember {
  readonly memberId: string;
  readonly since: Date;
}

/** Where a set that is not made of named machines gets them. */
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
  /** The template no longer names it: it goes with its last machine. */
  readonly retired: boolean;
  /** Absent for named machines, and when the class or the alias it names does not exist (any more). */
  readonly supply?: SetSupply;
  readonly requestSet?: RequestSetView;
  /** Why it uses its last good patches, not the template's. */
  readonly revert?: ConfigRejection;
  /** How many of its machines may be away for an upgrade at one time. */
  readonly upgradeParallelism: number;
  /** The same for a config that needs a reboot. */
  readonly updateParallelism: number;
  /** Image of the machines that are made from now on; absent: the plain one. */
  readonly schematicId?: string;
  /** Its machines are to be made from an image that cannot be made yet. */
  readonly awaitsImage?: true;
  /** sourceKind `machines`: the ids that the template names. */
  readonly wantedMachineIds: readonly string[];
}

export interface RequestSetView {
  readonly id: string;
  readonly replicas: number;
  /** The shape of the machines that it asks for is not the one of the set any more. */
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
  /** No agent ever claimed it: nothing can exist for it at the provider. */
  readonly neverClaimed: boolean;
  readonly machineId?: string;
  readonly deprovisionRequestedAt?: Date;
  readonly gateOpenedAt?: Date;
  /** Its provider refuses to destroy the machine while it may be running. */
  readonly onlyIfStopped?: true;
  /** Of the provider that it was asked of. */
  readonly providerHealth?: ProviderHealth;
  /** Somebody does not wait for an offline provider any more. */
  readonly endForced?: Hold;
  readonly lastError?: string;
  /** Failed for good: no attempt will follow. */
  readonly givenUp: boolean;
  /** It was made in another shape than its set asks for now. */
  readonly outdated: boolean;
}

export interface MachineView extends Presence {
  readonly id: string;
  readonly setId: string;
  readonly role: 'control-plane' | 'worker';
  readonly hostname: string;
  readonly requestId?: string;
  /** What it shares its failures with, where its provider has several. */
  readonly failureDomain?: string;
  /** It no longer exists; see `isGone`. */
  readonly gone: boolean;
  readonly facts?: MachineFacts;
  readonly factsAt?: Date;
  /** Hash of the inputs of the config that was applied last. */
  readonly configHash?: string;
  readonly configAppliedAt?: Date;
  /** It was about to be sent a config, written before: it may have one, though nobody knows its answer. */
  readonly configSent?: true;
  /** Hash of the inputs of the config that it should have. */
  readonly desiredConfigHash: string;
  /** After a rollback: the same with the last good patches. */
  readonly goodConfigHash?: string;
  /** The image that the template asks for; absent: it keeps the one that it came with. */
  readonly wantedSchematic?: string;
  /** The template asks for an image that cannot be made yet. */
  readonly awaitsImage?: true;
  readonly resetSentAt?: Date;
  readonly configRejection?: ConfigRejection;
  readonly configChange?: ConfigChange;
  /** The template or an operator holds changes of it back. */
  readonly locked: boolean;
  /** It is never replaced by itself, whatever is wrong with it. */
  readonly kept?: Hold;
  /** Somebody asked for another machine in its place. */
  readonly replacementAsked?: Hold;
  readonly upgrade?: SentUpgrade;
  readonly kubernetes: MachineKubernetes;
  readonly firstSeenAt: Date;
  readonly repair?: Repair;
  /** An open circuit breaker covers it. */
  readonly remediationPaused?: true;
  readonly removal?: Removal;
  readonly drain?: Drain;
}

/** Its Node takes no new pods, and those that are there were asked to go. */
export interface Drain {
  readonly startedAt: Date;
  readonly triedAt: Date;
  /** `namespace/name` of the pods that were still there then. */
  readonly left: readonly string[];
  /** Nothing is left, or it was given up. */
  readonly endedAt?: Date;
}

/** What the config of a machine says of Kubernetes, and how far its upgrade is. */
export interface MachineKubernetes {
  readonly versions: ComponentVersions;
  /** The last look whether its images can be had; they are pulled before anything is restarted. */
  readonly images?: PulledImages;
  /** The component that was changed last; written before it is sent, removed when it runs as it should. */
  readonly sent?: SentComponent;
  /** When its kubelet was last told to start anew because its Node was gone; written before it is told. */
  readonly kubeletRestartedAt?: Date;
}

export interface PulledImages {
  /** Without v. */
  readonly version: string;
  readonly at: Date;
  /** Why they cannot be had. */
  readonly failure?: string;
  /** APIs that this version drops and somebody still uses, and since when that is known. */
  readonly dropped?: { readonly names: readonly string[]; readonly since: Date };
}

export interface SentComponent {
  readonly component: KubernetesComponent;
  /** Without v. */
  readonly target: string;
  readonly sentAt: Date;
  /** Since when the kubelet that was to be replaced was healthy; absent where nothing is restarted. */
  readonly replaces?: string;
  readonly failure?: ComponentFailure;
}

export type ComponentFailure = 'ComponentTimedOut' | 'ComponentRefused';

/** Marks on the way of a control-plane machine out of its cluster; what is not marked is derived from what is seen. */
export interface Removal {
  /** Named machines only: for others, when their request was given up. */
  readonly requestedAt?: Date;
  /** When it was first told to leave etcd by itself; after a while a peer removes its member. */
  readonly leaveAskedAt?: Date;
  /** When its member was first seen to be gone. */
  readonly leftAt?: Date;
}

/** The last reboot into another Talos, or into a config, that was sent; written before, removed when the machine is back. */
export interface SentUpgrade {
  readonly kind: 'upgrade' | 'config';
  /** Without v. */
  readonly target: string;
  readonly sentAt: Date;
  /** Of its new image, where the template asks for one. */
  readonly schematicId?: string;
  /** Boot of the machine when it was sent: another one means that it went down since. */
  readonly bootId: string;
  readonly failure?: 'RolledBack' | 'UpgradeTimedOut';
}

/** What the machine said of the last config that it did not take. */
export interface ConfigRejection {
  /** Of the inputs, as in `configHash`. */
  readonly hash: string;
  readonly message: string;
  readonly at: Date;
  /** It would take it with a reboot: no refusal, a matter of turns. */
  readonly needsReboot?: true;
  /** It accepted the config, became unhealthy, and was given its previous one. */
  readonly rolledBack?: true;
  /** How often it has returned to maintenance mode after accepting this config. */
  readonly failedInstalls?: number;
}

/** A machine that was given up because it was unhealthy, and what became of its replacement. */
export interface RemediationView {
  readonly id: string;
  readonly setId: string;
  /** Request and hostname of the machine that was given up. */
  readonly requestId: string;
  readonly hostname: string;
  readonly replacementRequestId?: string;
  /** 1 for the first of a line of replacements. */
  readonly attempt: number;
  readonly startedAt: Date;
  readonly endedAt?: Date;
}

/** A machine that the template names: where it stands for this cluster. */
export interface WantedMachineView {
  readonly machineId: string;
  readonly setId: string;
  readonly hostname: string;
  readonly availability: 'free' | 'allocated' | 'taken' | 'absent';
}

export interface ClusterSnapshot {
  readonly now: Date;
  readonly cluster: ClusterView;
  /** In the spec's order: the control plane first. */
  readonly sets: readonly MachineSetView[];
  readonly requests: readonly MachineRequestView[];
  readonly machines: readonly MachineView[];
  readonly wanted: readonly WantedMachineView[];
  readonly unregistered: readonly UnregisteredSchematic[];
  readonly manifests: readonly ManifestView[];
  /** Of this cluster's sets, oldest first; ended ones while they count for the retries. */
  readonly remediations: readonly RemediationView[];
  /** Tear-down only: the affiliates were removed, or the attempt was given up. */
  readonly affiliatesCleaned: boolean;
}

export const controlPlaneSet = (s: ClusterSnapshot): MachineSetView | undefined =>
  s.sets.find((set) => set.role === 'control-plane');

/** It serves: whoever is disrupted or joins now can cost somebody something. */
export const isLiving = ({ cluster }: ClusterSnapshot): boolean =>
  cluster.bootstrappedAt !== undefined && cluster.wasReady;

/** Machines that the planner counts on: the provider has them and no one asked for their end. */
export function livingMachines(s: ClusterSnapshot): readonly MachineView[] {
  const leaving = new Set(s.requests.filter((r) => r.deprovisionRequestedAt !== undefined).map((r) => r.id));
  return s.machines.filter((m) => !m.gone && (m.requestId === undefined || !leaving.has(m.requestId)));
}

/** Workers that the template no longer names: they are wiped and given back. */
export function unnamedWorkers(s: ClusterSnapshot, set: MachineSetView): readonly MachineView[] {
  if (set.role !== 'worker' || set.sourceKind !== 'machines') {
    return [];
  }
  const named = new Set(set.wantedMachineIds);
  return s.machines.filter((m) => m.setId === set.id && !named.has(m.id));
}

/** Machines by the request they were made for: plans stay linear in the number of machines. */
export const machinesByRequest = (s: ClusterSnapshot): ReadonlyMap<string, MachineView> =>
  new Map(s.machines.flatMap((m) => (m.requestId === undefined ? [] : [[m.requestId, m] as const])));
