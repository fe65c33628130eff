/** The desired state of a cluster: its parsed template. Stored as `clusters.spec`. */
import type { AuditPolicyName } from '../logs/audit-policies';
import type { MaintenanceWindow } from './maintenance-window';
import type { ChosenSize } from '../sizes/size-tiers';
import type { ManifestSpec } from '../manifest/manifest-spec';

export interface PatchSpec {
  /** The patch's `name`, or else its file name. Unique in its scope. */
  readonly name: string;
  readonly idOverride?: string;
  /** The patch as YAML, possibly several documents. */
  readonly content: string;
  /** The patch as the template has it, if `content` is a translation of its Talos 1.14 documents. */
  readonly written?: string;
  /** Set on a cluster-wide patch that skips the managed control plane. */
  readonly workersOnly?: true;
}

/** The three mutually exclusive machine sources of a set. */
export type MachineSource =
  | ({ readonly kind: 'managed'; readonly provider: string } & ChosenSize)
  | { readonly kind: 'machines'; readonly machineIds: readonly string[] }
  | {
      readonly kind: 'class';
      readonly className: string;
      /** In an autoscaled pool, the minimum. The pool's target is `machine_sets.replicas`. */
      readonly size: number | 'unlimited';
      readonly autoscale?: AutoscaleRange;
    };

export interface AutoscaleRange {
  readonly min: number;
  readonly max: number;
}

export const DEFAULT_PARALLELISM = 1;

export interface RollingStrategy {
  readonly maxParallelism: number;
  /** The template says `type: Unset`, which lifts the limit of a `deleteStrategy`. */
  readonly isUnset?: true;
}

/** When a pool's unhealthy workers are repaired and replaced. Absent fields have the defaults. */
export interface RepairPolicy {
  readonly enabled?: false;
  readonly afterSeconds?: number;
  /** A number of machines, or a percentage of the pool such as `40%`. */
  readonly maxUnhealthy?: number | `${number}%`;
}

/** If more of a pool is unhealthy, the cause is probably shared, so automatic replacement stops. */
export const DEFAULT_MAX_UNHEALTHY = '40%';

export const DEFAULT_MAX_SURGE = 1;

/** How a pool's workers are changed, replaced and repaired. Each field has a row in `templates/pool-table.ts`. */
export interface PoolSettings {
  readonly updateStrategy?: RollingStrategy;
  readonly deleteStrategy?: RollingStrategy;
  readonly upgradeStrategy?: RollingStrategy;
  /** How long the drain of one worker may take. */
  readonly drainTimeoutSeconds?: number;
  /** How many new workers may join before old ones have left. */
  readonly maxSurge?: number;
  readonly repair?: RepairPolicy;
  readonly nodeLabels?: Readonly<Record<string, string>>;
  /** `value:Effect` or `Effect`, by key. */
  readonly nodeTaints?: Readonly<Record<string, string>>;
}

/** Of the pools' settings, a control plane can have only `upgradeStrategy`. */
export interface MachineSetSpec extends PoolSettings {
  readonly name: string;
  readonly role: 'control-plane' | 'worker';
  readonly source: MachineSource;
  readonly patches: readonly PatchSpec[];
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  /** System extensions. Undefined inherits them; an empty list clears them. */
  readonly systemExtensions?: readonly string[];
  readonly kernelArgs?: readonly string[];
  readonly bootstrapSpec?: { readonly clusterUUID: string; readonly snapshot: string };
}

export interface MachineSpec {
  readonly machineId: string;
  readonly locked: boolean;
  readonly installDisk?: string;
  readonly installDiskSelector?: string;
  readonly patches: readonly PatchSpec[];
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  readonly systemExtensions?: readonly string[];
  readonly kernelArgs?: readonly string[];
}

export interface HealthCheckSpec {
  readonly name: string;
  readonly content: string;
  readonly intervalSeconds: number;
}

export interface ClusterFeatures {
  readonly diskEncryption: boolean;
  readonly enableWorkloadProxy: boolean;
  readonly useEmbeddedDiscoveryService: boolean;
  readonly disablePublicDiscoveryService?: boolean;
  /** If absent, the default from the cluster's creation applies. */
  readonly konnectivity?: boolean;
  /** If absent, the template leaves the protection as it is. */
  readonly deletionProtection?: boolean;
  /** The addresses and CIDRs that may connect to the Kubernetes API. If absent, all may. */
  readonly authorizedNetworks?: readonly string[];
  /** The policy by which the API servers send audit events to Quorate. If absent, they send none. */
  readonly auditLog?: AuditPolicyName;
  /** Service-account tokens name a public issuer. */
  readonly workloadIdentity?: true;
  /** Quorate runs metrics-server, and workers request serving certificates that it can verify. */
  readonly metricsServer?: true;
  /** How many addresses its workers' provider keeps for its load balancers. Absent for none. */
  readonly serviceAddresses?: number;
  readonly enableNodeAuditSkip: boolean;
  /** 0 disables scheduled backups. `wantedBackupSeconds` applies the default for the cluster's size. */
  readonly backupIntervalSeconds: number;
}

export interface ClusterSpec {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  /** Both versions have no `v` prefix. */
  readonly talosVersion: string;
  readonly kubernetesVersion: string;
  /** The versions of which the template names only the minor version. The platform keeps them patched. */
  readonly follows?: readonly ('talosVersion' | 'kubernetesVersion')[];
  readonly maintenanceWindow?: MaintenanceWindow;
  /** Absent for `normal`. */
  readonly upgradeOrder?: 'early' | 'late';
  /** The length of its lifetime. The end is stored beside the spec; see `lifetime.ts`. */
  readonly ttlSeconds?: number;
  readonly features: ClusterFeatures;
  /**
   * The template names an interval that the spec could also have by default: 1h, or 0 on the tenant's machines (see
   * `lacksBackupChoice`). Older releases would export it if it were a feature.
   */
  readonly explicitBackupInterval?: true;
  readonly patches: readonly PatchSpec[];
  readonly manifests: readonly ManifestSpec[];
  readonly healthChecks?: readonly HealthCheckSpec[];
  readonly systemExtensions?: readonly string[];
  readonly kernelArgs?: readonly string[];
  readonly controlPlane: MachineSetSpec;
  readonly workers: readonly MachineSetSpec[];
  readonly machines: readonly MachineSpec[];
}

export const CONTROL_PLANE_SET = 'control-planes';

export function isManaged(spec: ClusterSpec): boolean {
  return spec.controlPlane.source.kind === 'managed';
}
