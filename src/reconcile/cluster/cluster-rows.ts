/** One cluster's stored state at one point in time. */
import type { ServingApproval } from '../../domain/metrics-server/serving-certificates';
import type { ClusterSpec, ManifestSpec } from '../../domain/clusters/cluster-spec';
import type { ConfigChange } from '../../domain/machines/config-change';
import type { MachineFacts } from '../../domain/machines/machine-facts';
import type { MachineMark } from '../../domain/machines/machine-marks';
import type { WeightedPatch } from '../../domain/machine-config/machine-config-input';
import type { PlatformConfig } from '../../domain/patch/platform-config';
import type { MachineProjection, StuckObject } from '../../domain/planner/model/cluster-plan';
import type { Presence } from '../../domain/machines/machine-presence';
import type { InstallFailure } from '../../domain/link/install-failure';
import type { Rejoin } from '../../domain/machines/installation';
import type { InstallerRun } from '../../domain/machines/installer-run';
import type { Repair } from '../../domain/machines/repair';
import type {
  MachineRequestView,
  MachineSetView,
  ManifestView,
  RemediationView,
  SetAsideMachine,
} from '../../domain/planner/model/cluster-snapshot';
import type {
  BackupView,
  BootstrapManifests,
  CaRotationView,
  DiscoveryCheck,
  EtcdUpkeep,
  HealthCheckRound,
  MaintenanceView,
  MembershipChange,
  NodeCleanup,
  RecoveryView,
  RestoreView,
  StrayMember,
  UpgradeHold,
} from '../../domain/planner/model/cluster-view';
import type {
  ConfigRejection,
  NodeDrain,
  ImageReplacement,
  MachineKubernetes,
  Removal,
  ResetAttempts,
  SentUpgrade,
  UpgradeReplacement,
} from '../../domain/planner/model/machine-view';
import type { ConfigFeatures } from '../../domain/patch/config-features';
import type { OperationStep } from '../../domain/operations/operation-step';
import type { Explain } from '../../domain/planner/model/plan';
import type { MachineQuota } from '../../domain/quota/machine-quotas';
import type { CredentialRecord } from '../../domain/rotation/credential-record';
import type { Condition } from '../../domain/shared/condition';
import type { AbandonedMachines } from '../../domain/moves/lost-site';
import type { MoveView } from '../../domain/planner/model/move-view';
import type { SizeTier } from '../../domain/sizes/size-tiers';
import type { Hold } from '../../domain/shared/hold';
import type { YamlVersion } from '../../domain/manifest/manifest-json';
import type { ObjectRef } from '../../domain/manifest/read-manifest';
import type { StoredVerdict } from '../../domain/planner/model/verdict';
import type { RunningVersions } from '../../domain/version/running-versions';
import type { PoolNodesRecord } from '../../domain/planner/model/autoscaling-view';
import type { ProviderRoom } from '../../domain/capacity/spare-room';
import type { FailedChanges } from '../../domain/planner/model/failed-changes';
import type { ComponentVersions } from '../../domain/kubernetes/components';

export interface ClusterRow {
  readonly id: string;
  readonly tenantId: string;
  readonly name: string;
  /** The neutral name that a cluster from a standby pool keeps in its machine configs. */
  readonly talosName: string | undefined;
  readonly managed: boolean;
  /** The cluster's control-plane kubelets do not register as Nodes. */
  readonly hiddenNodes: boolean;
  readonly konnectivityDefault: boolean;
  /** The revision of its config fixes; undefined if it has none. */
  readonly configRevision: number | undefined;
  readonly platformConfigId: string | undefined;
  /** The platform config that the status is about. */
  readonly observedPlatformConfigId: string | undefined;
  /** What that ID stands for in a managed cluster. Set by `withPlatformConfig`. */
  readonly platformConfig?: PlatformConfig;
  readonly embeddedDiscovery: boolean;
  /** The Talos version that the cluster was created with, without the `v` prefix. */
  readonly createdWithTalos: string;
  readonly unprotectedUpgrade: boolean;
  readonly upgradeRetriedAt: Date | undefined;
  readonly pause: Hold | undefined;
  readonly freeze: Hold | undefined;
  readonly upgradeHold: UpgradeHold | undefined;
  readonly failedChanges: FailedChanges | undefined;
  /** The Talos version that new machines get instead of the template's. Set by `withWorkingRelease`. */
  readonly workingRelease: string | undefined;
  readonly maintenance: MaintenanceView | undefined;
  readonly generation: number;
  readonly observedGeneration: number;
  readonly spec: ClusterSpec;
  readonly state: string;
  readonly conditions: readonly Condition[];
  readonly explain: Explain | undefined;
  readonly stuck: readonly StuckObject[];
  readonly verdict: StoredVerdict | undefined;
  readonly runningVersions: RunningVersions | undefined;
  readonly endpointHost: string;
  readonly gatewayPort: number | undefined;
  readonly gatewayPortTriedAt: Date | undefined;
  readonly gatewayPortOnDemand: true | undefined;
  /** The issuer of the cluster's service-account tokens. */
  readonly issuer: string | undefined;
  readonly hasSecrets: boolean;
  /** How many times the cluster's secrets were replaced by a CA rotation phase. */
  readonly secretsRevision: number;
  /** No journal record has that revision yet. */
  readonly secretsPending: true | undefined;
  /** How often the CA of the autoscaler's gateway was replaced; undefined if never. */
  readonly providerCaRevision: number | undefined;
  readonly affiliatesCleaned: boolean;
  readonly deleteRequestedAt: Date | undefined;
  readonly teardownStartedAt: Date | undefined;
  readonly bootstrapMachineId: string | undefined;
  readonly bootstrapSentAt: Date | undefined;
  readonly bootstrapBootId: string | undefined;
  readonly bootstrapRefusedAt: Date | undefined;
  readonly bootstrappedAt: Date | undefined;
  readonly membershipChange: MembershipChange | undefined;
  readonly strays: readonly StrayMember[];
  readonly discovery: DiscoveryCheck | undefined;
  /** The Image Factory's response to each of the cluster's schematics, by the key that `wantedImage` computes. */
  readonly schematics: Readonly<Record<string, SchematicAnswer>>;
  readonly backup: BackupView | undefined;
  readonly restore: RestoreView | undefined;
  readonly etcdUpkeep: EtcdUpkeep | undefined;
  readonly defragmentRequest: Hold | undefined;
  readonly move: MoveView | undefined;
  readonly abandoned: AbandonedMachines | undefined;
  readonly recovery: RecoveryView | undefined;
  readonly caRotation: CaRotationView | undefined;
  readonly credentials: CredentialRecord | undefined;
  readonly bootstrapManifests: BootstrapManifests | undefined;
  readonly healthChecks: HealthCheckRound | undefined;
  readonly nodeCleanup: NodeCleanup | undefined;
  readonly servingApproval: ServingApproval | undefined;
  readonly poolNodes: PoolNodesRecord | undefined;
  /** The tenant's patches before their last change, kept for rollbacks. */
  readonly goodPatches: readonly PatchRow[] | undefined;
  readonly goodFeatures: ConfigFeatures | undefined;
  /** The revision of the config fixes that went with `goodPatches`. */
  readonly goodConfigRevision: number | undefined;
  /** The machine sets that reverted to their last good patches, by set ID. `hash` identifies the patches that failed. */
  readonly revertedSets: Readonly<Record<string, ConfigRejection>> | undefined;
  readonly manifests: Readonly<Record<string, ManifestRecord>>;
}

/** The result of registering a schematic with the Image Factory: its ID, or the error. */
type SchematicAnswer =
  | { readonly id: string }
  | { readonly failure: { readonly at: Date; readonly message: string } };

export interface MachineRow extends Presence {
  readonly id: string;
  readonly tenantId: string;
  readonly setId: string;
  readonly hostname: string;
  readonly requestId: string | undefined;
  readonly failureDomain: string | undefined;
  readonly hasDataDisk: true | undefined;
  /** The memory that it was requested with; undefined if it has no request. */
  readonly memoryBytes: number | undefined;
  /** The schematic that its request names; absent if the template named no image then. */
  readonly requestedSchematic?: string;
  readonly gone: boolean;
  readonly talosEndpoint: string;
  readonly kubernetesEndpoint: string;
  readonly addresses: readonly string[];
  readonly facts: MachineFacts | undefined;
  readonly factsAt: Date | undefined;
  readonly configHash: string | undefined;
  readonly configRejection: ConfigRejection | undefined;
  readonly configChange: ConfigChange | undefined;
  readonly configAppliedAt: Date | undefined;
  /** The template's Talos version, if the machine's config is for an earlier one. */
  readonly awaitedTalos: string | undefined;
  readonly resetSentAt: Date | undefined;
  readonly resetAttempts: ResetAttempts | undefined;
  readonly upgrade: SentUpgrade | undefined;
  readonly upgradeReplacement: UpgradeReplacement | undefined;
  readonly installerRun: InstallerRun | undefined;
  readonly imageReplacement: ImageReplacement | undefined;
  /** The machine's Kubernetes versions and upgrade state. Undefined until its first config. */
  readonly kubernetes: MachineKubernetes | undefined;
  readonly firstSeenAt: Date;
  readonly repair: Repair | undefined;
  readonly remediationPaused: true | undefined;
  readonly linked: true | undefined;
  readonly installFailure: InstallFailure | undefined;
  readonly rejoin: Rejoin | undefined;
  /** Kernel arguments that connect the machine to SideroLink without a config. Set by `withImages`. */
  readonly linkArgs?: readonly string[];
  /** When the machine last reported a status change. */
  readonly eventAt: Date | undefined;
  readonly removal: Removal | undefined;
  readonly drain: NodeDrain | undefined;
}

export interface OperationRow {
  readonly id: string;
  readonly kind: string;
  readonly generation: number;
  readonly state: string;
  readonly steps: readonly OperationStep[];
  /** The machine to replace, as its tenant sees its ID. */
  readonly machineId?: string;
  readonly message: string;
  readonly createdAt: Date;
}

export interface PatchRow extends WeightedPatch {
  readonly machineSetId?: string;
  readonly machineId?: string;
}

/** A machine's lock, exclusion from replacement or replacement request, by the machine ID that the tenant sees. */
export interface MarkRow extends MachineMark {
  readonly machineId: string;
}

export interface NamedMachineRow {
  readonly machineId: string;
  readonly availability: 'free' | 'allocated' | 'taken' | 'absent';
}

/** A machine as the tenant sees it, stored with the transition times of its conditions. */
export interface ProjectionRow extends Omit<MachineProjection, 'conditions'> {
  readonly conditions: readonly Condition[];
}

export interface ClusterRows {
  /** What the control plane ran before all its machines were lost, if the template asks for a later version. */
  readonly lostKubernetes?: ComponentVersions;
  readonly providerRoom?: ProviderRoom;
  readonly cluster: ClusterRow;
  readonly sets: readonly MachineSetView[];
  readonly requests: readonly MachineRequestView[];
  readonly machines: readonly MachineRow[];
  readonly setAside?: readonly SetAsideMachine[];
  readonly quotas?: readonly MachineQuota[];
  readonly sizes?: readonly SizeTier[];
  readonly named: readonly NamedMachineRow[];
  readonly remediations: readonly RemediationView[];
  readonly marks: readonly MarkRow[];
  readonly patches: readonly PatchRow[];
  readonly projections: readonly ProjectionRow[];
  readonly operations: readonly OperationRow[];
}

export interface ManifestRecord {
  readonly mode: ManifestSpec['mode'];
  /** A hash of the manifest content that was last applied. */
  readonly hash?: string;
  /** A hash of manifest content that was applied and then undone by a restore. If it is set, `hash` is not. */
  readonly revertedHash?: string;
  /** Only for konnectivity's agents: a hash of the applied content without its images. Release 0.6 stored none. */
  readonly imagelessHash?: string;
  /** Only for konnectivity's agents: the `hash` from before their last planned restart, to which a rollback returns. */
  readonly formerHash?: string;
  readonly appliedAt?: Date;
  /** The YAML version that the applied manifest was parsed with. Absent in records of release 0.1, which used 1.2. */
  readonly yaml?: YamlVersion;
  /** The Kubernetes objects that the manifest created. In `full` mode they are deleted when the manifest is removed. */
  readonly objects: readonly ObjectRef[];
  /** The latest failure to apply the manifest, with the hash of the content that failed. */
  readonly failure?: NonNullable<ManifestView['failure']> & { readonly hash: string };
}
