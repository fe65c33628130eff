/** What the store reads of one cluster, at one point in time. */
import type { ClusterSpec } from '../../domain/cluster/cluster-spec';
import type { ConfigChange } from '../../domain/machine/config-change';
import type { MachineFacts } from '../../domain/machine/machine-facts';
import type { MachineMark } from '../../domain/machine/machine-marks';
import type { WeightedPatch } from '../../domain/machine-config/machine-config-input';
import type { MachineProjection } from '../../domain/planner/cluster-plan';
import type { StuckObject } from '../../domain/planner/find-stuck';
import type { Presence } from '../../domain/machine/machine-presence';
import type { Repair } from '../../domain/machine/repair';
import type {
  BackupView,
  BootstrapManifests,
  ConfigRejection,
  DiscoveryLook,
  Drain,
  MachineKubernetes,
  MachineRequestView,
  MachineSetView,
  MembershipChange,
  RecoveryView,
  RemediationView,
  Removal,
  RestoreView,
  SentUpgrade,
  StrayMember,
  UpgradeHold,
} from '../../domain/planner/cluster-snapshot';
import type { CaRotationView } from '../../domain/planner/ca-rotation-view';
import type { TimedRung } from '../../domain/planner/merge-ladder';
import type { Explain } from '../../domain/planner/plan';
import type { Condition } from '../../domain/shared/condition';
import type { Hold } from '../../domain/shared/hold';
import type { ManifestRecord } from './manifest-records';

export interface ClusterRow {
  readonly id: string;
  readonly tenantId: string;
  readonly name: string;
  readonly managed: boolean;
  /** The kubelets of its control plane do not register. */
  readonly hiddenNodes: boolean;
  /** Without v. */
  readonly createdWithTalos: string;
  readonly unprotectedUpgrade: boolean;
  readonly upgradeRetriedAt?: Date;
  readonly pause?: Hold;
  /** Of the whole installation. */
  readonly freeze?: Hold;
  readonly upgradeHold?: UpgradeHold;
  readonly generation: number;
  readonly observedGeneration: number;
  readonly spec: ClusterSpec;
  readonly state: string;
  readonly conditions: readonly Condition[];
  readonly explain: Explain | undefined;
  readonly stuck: readonly StuckObject[];
  readonly endpointHost: string;
  readonly gatewayPort?: number;
  readonly gatewayPortTriedAt?: Date;
  /** Of its service-account tokens. */
  readonly issuer?: string;
  readonly hasSecrets: boolean;
  /** How often the bundle was replaced. */
  readonly secretsRevision: number;
  readonly affiliatesCleaned: boolean;
  readonly deleteRequestedAt?: Date;
  readonly bootstrapMachineId?: string;
  readonly bootstrapSentAt?: Date;
  readonly bootstrapBootId?: string;
  readonly bootstrappedAt?: Date;
  readonly membershipChange?: MembershipChange;
  readonly strays: readonly StrayMember[];
  readonly discovery?: DiscoveryLook;
  /** What the Image Factory said to each schematic, by the key of `wantedImage`. */
  readonly schematics: Readonly<Record<string, SchematicAnswer>>;
  readonly backup?: BackupView;
  readonly restore?: RestoreView;
  readonly recovery?: RecoveryView;
  readonly caRotation?: CaRotationView;
  readonly bootstrapManifests?: BootstrapManifests;
  /** The tenant's patches before its last change. */
  readonly goodPatches?: readonly PatchRow[];
  /** By set id. `hash` is of the patches that failed. */
  readonly revertedSets?: Readonly<Record<string, ConfigRejection>>;
  /** By the name of the manifest. */
  readonly manifests: Readonly<Record<string, ManifestRecord>>;
}

/** The id under which it makes images, or why there is none. */
type SchematicAnswer =
  | { readonly id: string }
  | { readonly failure: { readonly at: Date; readonly message: string } };

export interface MachineRow extends Presence {
  readonly id: string;
  readonly tenantId: string;
  readonly setId: string;
  readonly hostname: string;
  readonly requestId?: string;
  readonly failureDomain?: string;
  readonly gone: boolean;
  readonly talosEndpoint: string;
  readonly kubernetesEndpoint: string;
  readonly addresses: readonly string[];
  readonly facts?: MachineFacts;
  readonly factsAt?: Date;
  readonly configHash?: string;
  readonly configRejection?: ConfigRejection;
  readonly configChange?: ConfigChange;
  readonly configAppliedAt?: Date;
  readonly resetSentAt?: Date;
  readonly upgrade?: SentUpgrade;
  /** Absent before its first config. */
  readonly kubernetes?: MachineKubernetes;
  readonly firstSeenAt: Date;
  readonly repair?: Repair;
  readonly remediationPaused?: true;
  readonly removal?: Removal;
  readonly drain?: Drain;
}

export interface OperationRow {
  readonly id: string;
  readonly kind: string;
  readonly generation: number;
  readonly state: string;
  readonly steps: readonly TimedRung[];
  readonly message: string;
  readonly createdAt: Date;
}

export interface PatchRow extends WeightedPatch {
  readonly machineSetId?: string;
  readonly machineId?: string;
}

/** The machine is called by its id in the tenant's list. */
export interface MarkRow extends MachineMark {
  readonly machineId: string;
}

export interface NamedMachineRow {
  readonly machineId: string;
  readonly availability: 'free' | 'allocated' | 'taken' | 'absent';
}

/** A machine as its tenant last saw it; its conditions know since when they hold. */
export interface ProjectionRow extends Omit<MachineProjection, 'conditions'> {
  readonly conditions: readonly Condition[];
}

export interface ClusterRows {
  readonly cluster: ClusterRow;
  readonly sets: readonly MachineSetView[];
  readonly requests: readonly MachineRequestView[];
  readonly machines: readonly MachineRow[];
  readonly named: readonly NamedMachineRow[];
  readonly remediations: readonly RemediationView[];
  readonly marks: readonly MarkRow[];
  readonly patches: readonly PatchRow[];
  readonly projections: readonly ProjectionRow[];
  /** Pending and running ones. */
  readonly operations: readonly OperationRow[];
}
