import type { TransferProgress } from '../../domain/backups/transfer-progress';
import type { VersionFilters } from '../../domain/versions/version-filter';
import type { LastRestore } from '../../domain/backups/find-lost-writes';
import type { BackupSpec } from '../../domain/clusters/backup-interval';
import type { ClusterSpec, MachineSetSpec } from '../../domain/clusters/cluster-spec';
import type { WriterRecord } from '../../domain/templates/writers/writer-record';
import type { MachineMark } from '../../domain/machines/machine-marks';
import type { MaintenanceRecord } from '../../domain/maintenance/maintenance-record';
import type { StuckObject } from '../../domain/planner/model/cluster-plan';
import type { RemediationOutcome } from '../../domain/planner/model/cluster-step';
import type { Explain } from '../../domain/planner/model/plan';
import type { Condition } from '../../domain/shared/condition';
import type { Hold } from '../../domain/shared/hold';
import type { StoredVerdict, VerdictStatus } from '../../domain/planner/model/verdict';
import type { RunningVersions } from '../../domain/versions/running-versions';
import type { UpgradeHold } from '../../domain/planner/model/stored/rollout';
import type { ConfigFeatures } from '../../domain/templates/config-features';
import type { VersionSpan } from '../../domain/versions/version-verdict';
import type { LifetimeColumns } from '../../domain/clusters/lifetime';
import type { LabelSelector } from '../../domain/shared/label-selector';

/** What the API shows of a cluster. It omits the template, patches and manifests, which can take megabytes. */
export interface ClusterOverview extends LifetimeColumns {
  readonly id: string;
  readonly name: string;
  readonly spec: Pick<ClusterSpec, 'talosVersion' | 'kubernetesVersion' | 'follows' | 'labels'> &
    BackupSpec & { readonly workers: readonly Pick<MachineSetSpec, 'name' | 'source'>[] };
  readonly managed: boolean;
  readonly hiddenNodes: boolean;
  /** When a conversion gave it hidden nodes and konnectivity. */
  readonly convertedAt?: Date | null;
  readonly generation: number;
  readonly observedGeneration: number;
  readonly version: number;
  readonly state: string;
  readonly conditions: readonly Condition[];
  readonly stuck: readonly StoredStuck[];
  readonly verdict: StoredVerdict | null;
  readonly runningVersions: RunningVersions | null;
  readonly endpointHost: string;
  readonly deleteRequestedAt: Date | null;
  readonly deletionProtection: boolean;
  readonly pause: StoredHold | null;
  readonly upgradeHold: StoredUpgradeHold | null;
  readonly maintenance: MaintenanceRecord;
  /** The latest Talos version that all of its machines have run. */
  readonly reachedTalos?: string | null;
  /** The range of Kubernetes versions that the cluster's machines run; null before their first config. */
  readonly kubernetesSpan: VersionSpan | null;
  readonly bootstrappedAt: Date | null;
  readonly backup: StoredBackup | null;
  readonly restore: StoredRestore | null;
  readonly caRotation: StoredCaRotation | null;
  readonly createdAt: Date;
  readonly updatedAt: Date;
}

export interface ClusterRow extends ClusterOverview {
  readonly spec: ClusterSpec;
  readonly templateText: string;
  /** Set while it is on hold after a platform restore. */
  readonly recovery?: object | null;
  readonly takesBackSince?: Date | null;
  readonly writers?: WriterRecord | null;
  /** The reconciler's records, by manifest name. One with a hash has been applied. */
  readonly manifests: Readonly<Record<string, { readonly hash?: string }>>;
  readonly konnectivityDefault: boolean;
  readonly goodFeatures?: ConfigFeatures | null;
  readonly configRevision: number;
  readonly goodConfigRevision: number;
  readonly embeddedDiscovery: boolean;
  readonly createdWithTalos: string;
  readonly explain: Partial<Explain>;
}

/** The state of the cluster's backups. Times are ISO 8601. */
export interface StoredBackup {
  readonly newest?: { readonly id: string; readonly takenAt: string };
  readonly lastFailure?: { readonly at: string; readonly message: string };
  readonly minIntervalSeconds?: number;
  readonly defaultIntervalSeconds?: number;
  readonly lastRestore?: LastRestore;
  readonly transfer?: StoredTransfer;
  readonly restoreTransfer?: StoredTransfer;
}

type StoredTransfer = Omit<TransferProgress, 'at'> & { readonly at: string };

export interface StoredRestore extends StoredHold {
  readonly backupId: string;
  readonly clusterId: string;
  readonly takenAt: string;
  readonly begunAt?: string;
  readonly formerNodes: readonly string[];
  /** The automatic rebuild that this manual restore replaced. */
  readonly superseded?: object;
  /** A platform operator requested it. */
  readonly onlyIfDown?: true;
  readonly allowUnprotected?: true;
}

/** A pause or lock as it is stored in JSON, with `at` in ISO 8601. */
export type StoredHold = Omit<Hold, 'at'> & { readonly at: string };

export type StoredCaRotation = StoredHold & {
  readonly issueAfter?: string;
  readonly replaceDiscoveryIdentity?: boolean;
  readonly replaceSigningKey?: boolean;
};

export type StoredUpgradeHold = Omit<UpgradeHold, 'at'> & { readonly at: string };

export type StoredStuck = Omit<StuckObject, 'since'> & { readonly since: string };

export interface ClusterMachineRow {
  readonly id: string;
  readonly clusterId: string;
  readonly setName: string;
  readonly name: string;
  readonly role: string;
  readonly managed: boolean;
  readonly state: string;
  readonly ready: boolean;
  readonly talosVersion: string | null;
  readonly kubernetesVersion: string | null;
  readonly message: string;
  readonly conditions: readonly Condition[];
  readonly marks: readonly MachineMark[];
  readonly createdAt: Date;
  readonly updatedAt: Date;
}

export interface ReplacementRow {
  readonly hostname: string;
  readonly reason: string;
  readonly message: string;
  readonly arithmetic: Readonly<Record<string, unknown>>;
  readonly attempt: number;
  readonly startedAt: Date;
  readonly endedAt: Date | null;
  /** How the machine replacement ended; null while it is in progress. */
  readonly outcome: RemediationOutcome | null;
}

export const CLUSTER_ORDERS = ['name', '-name', 'createdAt', '-createdAt'] as const;

/** The filters and order of a cluster list. The default is all clusters by name. */
export interface ClusterFilter extends VersionFilters {
  readonly order?: (typeof CLUSTER_ORDERS)[number];
  /** A substring of the cluster name. */
  readonly search?: string | undefined;
  readonly labelSelector?: LabelSelector | undefined;
  readonly states?: readonly string[] | undefined;
  readonly verdicts?: readonly string[] | undefined;
}

/** A count of clusters with the same state, verdict and versions. */
export interface ClusterGroup {
  readonly verdict: VerdictStatus;
  readonly planned: boolean;
  readonly state: string;
  readonly talosVersion: string;
  readonly kubernetesVersion: string;
  readonly runningVersions: RunningVersions | null;
  readonly count: number;
}
