/** One cluster's stored state at one point in time. */
import type { ClusterSpec } from '../../domain/clusters/cluster-spec';
import type { MachineFacts } from '../../domain/machines/machine-facts';
import type { MachineMark } from '../../domain/machines/machine-marks';
import type { WeightedPatch } from '../../domain/machine-config/machine-config-input';
import type { PlatformConfig } from '../../domain/platform-config/platform-config';
import type { MachineProjection, StuckObject } from '../../domain/planner/model/cluster-plan';
import type { ChangeReport } from '../../domain/planner/model/change-report';
import type { Presence } from '../../domain/machines/machine-presence';
import type { InstallFailure } from '../../domain/link/install-failure';
import type { Rejoin } from '../../domain/machines/installation';
import type {
  ClusterSnapshot,
  MachineRequestView,
  MachineSetView,
  RemediationView,
  SetAsideMachine,
} from '../../domain/planner/model/cluster-snapshot';
import type { MaintenanceView } from '../../domain/planner/model/cluster-view';
import type { ConfigFeatures } from '../../domain/templates/config-features';
import type { OperationStep } from '../../domain/operations/operation-step';
import type { Explain } from '../../domain/planner/model/plan';
import type { MachineQuota } from '../../domain/quota/machine-quotas';
import type { Condition } from '../../domain/shared/condition';
import type { AbandonedMachines } from '../../domain/moves/lost-site';
import type { MoveView } from '../../domain/planner/model/move-view';
import type { SizeTier } from '../../domain/sizes/size-tiers';
import type { Hold } from '../../domain/shared/hold';
import type { StoredVerdict } from '../../domain/planner/model/verdict';
import type { RunningVersions } from '../../domain/versions/running-versions';
import type { ProviderRoom } from '../../domain/capacity/spare-room';
import type { ComponentVersions } from '../../domain/kubernetes/components';
import type { BackupView } from '../../domain/planner/model/stored/backups';
import type { CaRotationView } from '../../domain/planner/model/stored/secrets';
import type { StrayMember } from '../../domain/planner/model/stored/etcd';
import type { MachineKubernetes } from '../../domain/planner/model/stored/machine-upgrade';
import type { StoredCluster, StoredMachine } from '../../domain/planner/model/stored/columns';
import type { SchematicAnswers } from '../../domain/schematic/schematic-answers';
import type { Stored } from '../../domain/shared/stored';
import type { RevertedSets } from '../../domain/planner/model/stored/machine-config';
import type { ManifestRecords } from '../../domain/planner/model/stored/manifests';
import type { RecoveryView } from '../../domain/planner/model/stored/holds';

export interface ClusterRow extends StoredCluster {
  readonly id: string;
  readonly tenantId: string;
  readonly name: string;
  /** The neutral name that a cluster from a standby pool keeps in its machine configs. */
  readonly talosName: string | undefined;
  readonly managed: boolean;
  /** The cluster's control-plane kubelets do not register as Nodes. */
  readonly hiddenNodes: boolean;
  readonly konnectivityDefault: boolean;
  /** A conversion is under way, so its new machines and its workers have konnectivity whatever the template says. */
  readonly isConverting?: boolean | undefined;
  /** The revision of its config fixes. */
  readonly configRevision: number;
  readonly platformConfigId: string | undefined;
  /** The platform config that the status is about. */
  readonly observedPlatformConfigId: string | undefined;
  /** What that ID stands for in a managed cluster. Set by `withPlatformConfig`. */
  readonly platformConfig?: PlatformConfig;
  readonly embeddedDiscovery: boolean;
  /** The Talos version that the cluster was created with, without the `v` prefix. */
  readonly createdWithTalos: string;
  readonly unprotectedUpgrade: boolean;
  /** It is new, and has not been Ready for its tenant yet. */
  readonly awaitsReady?: true;
  readonly freeze: Hold | undefined;
  /** The Talos version that new machines get instead of the template's. Set by `withWorkingRelease`. */
  readonly workingRelease: string | undefined;
  /** The template's Talos release has been withdrawn. Set by `withWorkingRelease`. */
  readonly isTalosWithdrawn: true | undefined;
  readonly maintenance: MaintenanceView | undefined;
  readonly generation: number;
  readonly observedGeneration: number;
  readonly spec: ClusterSpec;
  readonly state: string;
  readonly conditions: readonly Condition[];
  readonly explain: Explain | undefined;
  readonly stuck: readonly StuckObject[];
  readonly verdict: StoredVerdict | undefined;
  readonly changeReport: ChangeReport | undefined;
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
  readonly strays: readonly StrayMember[];
  readonly schematics: SchematicAnswers;
  readonly backup: BackupView | undefined;
  readonly move: MoveView | undefined;
  readonly recovery: RecoveryView | undefined;
  readonly abandoned: AbandonedMachines | undefined;
  readonly caRotation: CaRotationView | undefined;
  /** The tenant's patches before their last change, kept for rollbacks. */
  readonly goodPatches: readonly PatchRow[] | undefined;
  readonly goodFeatures: ConfigFeatures | undefined;
  /** The revision of the config fixes that went with `goodPatches`. */
  readonly goodConfigRevision: number;
  readonly revertedSets: Stored<typeof RevertedSets> | undefined;
  readonly manifests: Stored<typeof ManifestRecords>;
}

export interface MachineRow extends StoredMachine, Presence {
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
  /** The template's Talos version, if the machine joined with an earlier one. */
  readonly awaitedTalos: string | undefined;
  /** The machine's Kubernetes versions and upgrade state. Undefined until its first config. */
  readonly kubernetes: MachineKubernetes | undefined;
  readonly firstSeenAt: Date;
  readonly remediationPaused: true | undefined;
  readonly linked: true | undefined;
  readonly installFailure: InstallFailure | undefined;
  readonly rejoin: Rejoin | undefined;
  /** Kernel arguments that connect the machine to SideroLink without a config. Set by `withImages`. */
  readonly linkArgs?: readonly string[];
  /** When the machine last reported a status change. */
  readonly eventAt: Date | undefined;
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
  /** The Talos releases that an operator has withdrawn. */
  readonly withdrawnTalos?: readonly string[];
  readonly named: readonly NamedMachineRow[];
  readonly remediations: readonly RemediationView[];
  readonly marks: readonly MarkRow[];
  readonly patches: readonly PatchRow[];
  readonly projections: readonly ProjectionRow[];
  readonly operations: readonly OperationRow[];
}

export interface ObservedCluster {
  readonly rows: ClusterRows;
  readonly snapshot: ClusterSnapshot;
}
