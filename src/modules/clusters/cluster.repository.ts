import type { BackupSpec } from '../../domain/backup/backup-interval';
import type { ClusterSpec, MachineSetSpec } from '../../domain/cluster/cluster-spec';
import type { MachineSetDraft } from '../../domain/cluster/list-machine-sets';
import type { VersionSpan } from '../../domain/kubernetes/components';
import type { TenantPatchDraft } from '../../domain/cluster/list-tenant-patches';
import type { MaintenanceRecord } from '../../domain/maintenance/maintenance-record';
import type { MachineMark, MarkKind } from '../../domain/machine/machine-marks';
import type { UpgradeHold } from '../../domain/planner/model/upgrade-hold-view';
import type { RemediationOutcome } from '../../domain/planner/model/cluster-step';
import type { StuckObject } from '../../domain/planner/model/cluster-plan';
import type { Explain } from '../../domain/planner/model/plan';
import type { Condition } from '../../domain/shared/condition';
import type { Hold } from '../../domain/shared/hold';
import type { Page, PageRequest } from '../../platform/http/paging';
import type { TenantReader, TenantTx } from '../tenancy/tenant-unit-of-work';

/** What the API shows of a cluster. It omits the template, patches and manifests, which can take megabytes. */
export interface ClusterOverview {
  readonly id: string;
  readonly name: string;
  readonly spec: Pick<ClusterSpec, 'talosVersion' | 'kubernetesVersion' | 'follows' | 'labels'> &
    BackupSpec & { readonly workers: readonly Pick<MachineSetSpec, 'name' | 'source'>[] };
  readonly managed: boolean;
  readonly hiddenNodes: boolean;
  readonly generation: number;
  readonly observedGeneration: number;
  readonly version: number;
  readonly state: string;
  readonly conditions: readonly Condition[];
  readonly endpointHost: string;
  readonly deleteRequestedAt: Date | null;
  readonly deletionProtection: boolean;
  readonly pause: StoredHold | null;
  readonly upgradeHold: StoredUpgradeHold | null;
  readonly maintenance: MaintenanceRecord;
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
  /** The reconciler's records, by manifest name. One with a hash has been applied. */
  readonly manifests: Readonly<Record<string, { readonly hash?: string }>>;
  readonly konnectivityDefault: boolean;
  readonly configRevision: number | null;
  readonly goodConfigRevision: number | null;
  readonly embeddedDiscovery: boolean;
  readonly createdWithTalos: string;
  readonly unprotectedUpgrade: boolean;
  readonly explain: Partial<Explain>;
  readonly stuck: readonly StoredStuck[];
}

/** The state of the cluster's backups. Times are ISO 8601. */
export interface StoredBackup {
  readonly newest?: { readonly id: string; readonly takenAt: string };
  readonly lastFailure?: { readonly at: string; readonly message: string };
  readonly minIntervalSeconds?: number;
}
export interface StoredRestore extends StoredHold {
  readonly backupId: string;
  readonly clusterId: string;
  readonly takenAt: string;
  readonly begunAt?: string;
  readonly formerNodes: readonly string[];
  /** The automatic rebuild that this manual restore replaced. */
  readonly superseded?: object;
}
/** A pause or lock as it is stored in JSON, with `at` in ISO 8601. */
export type StoredHold = Omit<Hold, 'at'> & { readonly at: string };
export type StoredCaRotation = StoredHold & { readonly issueAfter?: string };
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

export interface SpecWrite {
  readonly spec: ClusterSpec;
  readonly templateText: string;
  readonly sets: readonly MachineSetDraft[];
  readonly patches: readonly TenantPatchDraft[];
  /** Whether the cluster uses embedded discovery. Once enabled, it stays enabled. */
  readonly embeddedDiscovery?: boolean;
  readonly deletionProtection?: boolean;
  /** The revision of the config fixes. If absent, a cluster keeps its own, and a new one has none. */
  readonly configRevision?: number;
}

export type NewCluster = SpecWrite & {
  readonly endpointHost: string;
  readonly hiddenNodes: boolean;
  readonly konnectivityDefault: boolean;
  readonly restore?: StoredRestore;
};

export type SpecUpdate = SpecWrite & {
  readonly unprotectedUpgrade: boolean;
  readonly upgradeHold: StoredUpgradeHold | null;
  readonly maintenance?: MaintenanceRecord;
};

export const CLUSTER_ORDERS = ['name', '-name', 'createdAt', '-createdAt'] as const;

/** The filters and order of a cluster list. The default is all clusters by name. */
export interface ClusterFilter {
  readonly order?: (typeof CLUSTER_ORDERS)[number];
  /** A substring of the cluster name. */
  readonly search?: string | undefined;
  readonly states?: readonly string[] | undefined;
  readonly talosVersion?: string | undefined;
  readonly kubernetesVersion?: string | undefined;
}

/** A count of clusters with the same state and versions. */
export interface ClusterGroup {
  readonly state: string;
  readonly talosVersion: string;
  readonly kubernetesVersion: string;
  readonly count: number;
}

export abstract class ClusterRepository {
  /** Locks this cluster name until the transaction ends, even if no such cluster exists. */
  abstract lock(tx: TenantTx, name: string): Promise<ClusterRow | undefined>;
  abstract find(tx: TenantTx, name: string): Promise<ClusterRow | undefined>;
  abstract findOverview(
    reader: TenantReader,
    by: { name: string } | { id: string },
  ): Promise<ClusterOverview | undefined>;
  abstract list(
    reader: TenantReader,
    page: PageRequest,
    input?: ClusterFilter,
  ): Promise<Page<ClusterOverview>>;
  abstract count(tx: TenantTx): Promise<readonly ClusterGroup[]>;
  abstract listStuck(tx: TenantTx, page: PageRequest): Promise<Page<ClusterRow>>;
  abstract create(tx: TenantTx, cluster: NewCluster): Promise<ClusterRow>;
  /** Replaces a cluster's spec, machine sets and tenant patches, and increments its generation. */
  abstract update(tx: TenantTx, id: string, write: SpecUpdate): Promise<ClusterRow>;
  /** Updates only a cluster's template text, which needs no reconcile. */
  abstract updateText(tx: TenantTx, id: string, templateText: string): Promise<void>;
  abstract requestDelete(tx: TenantTx, id: string, at: Date): Promise<ClusterRow>;
  abstract listMachines(tx: TenantTx, clusterId: string, page: PageRequest): Promise<Page<ClusterMachineRow>>;
  /** Returns the last 20 machine replacements, newest first. */
  abstract lastReplacements(tx: TenantTx, clusterId: string): Promise<readonly ReplacementRow[]>;
  abstract findMachine(tx: TenantTx, id: string): Promise<ClusterMachineRow | undefined>;
  abstract findMachineByName(
    tx: TenantTx,
    clusterId: string,
    name: string,
  ): Promise<ClusterMachineRow | undefined>;
  /** Sets a machine's lock, exclusion from replacement or replacement request. Null removes it. */
  abstract mark(
    tx: TenantTx,
    machine: ClusterMachineRow,
    kind: MarkKind,
    mark: Hold | null,
  ): Promise<ClusterMachineRow>;
  /** Returns those of the given names that are machine classes of the tenant. */
  abstract knownClasses(
    tx: TenantTx,
    names: readonly string[],
  ): Promise<ReadonlyMap<string, 'provider' | 'selector'>>;
  /** Returns those of the given machines that are registered, and whether each is available to the cluster. */
  abstract seenMachines(
    tx: TenantTx,
    ids: readonly string[],
    clusterId: string | undefined,
  ): Promise<ReadonlyMap<string, { readonly isFree: boolean }>>;
  /** The Talos versions that the cluster's machines last reported, without the `v` prefix. */
  abstract observedTalosVersions(tx: TenantTx, clusterId: string): Promise<readonly string[]>;
  abstract restore(tx: TenantTx, id: string, restore: StoredRestore): Promise<ClusterRow>;
  abstract rotateCa(tx: TenantTx, id: string, rotation: StoredCaRotation): Promise<ClusterRow>;
  abstract setDeletionProtection(tx: TenantTx, id: string, deletionProtection: boolean): Promise<ClusterRow>;
  abstract requestDefragmentation(tx: TenantTx, id: string, request: StoredHold): Promise<ClusterRow>;
  abstract setPause(tx: TenantTx, id: string, pause: StoredHold | null): Promise<ClusterRow>;
  abstract setUpgradeHold(tx: TenantTx, id: string, hold: StoredUpgradeHold | null): Promise<ClusterRow>;
  abstract setMaintenance(tx: TenantTx, id: string, record: MaintenanceRecord): Promise<void>;
  /** Lets the pending upgrades and config changes run to their end, whatever the maintenance window. */
  abstract requestChanges(tx: TenantTx, id: string): Promise<void>;
  /** Whether the workers of an older release still reconcile the clusters, as during a rolling upgrade. */
  abstract hasOlderWorkers(tx: TenantTx): Promise<boolean>;
  /** Lets a halted upgrade continue, by clearing its earlier failures and any abort. */
  abstract retryUpgrade(tx: TenantTx, clusterId: string, at: Date): Promise<void>;
  /** The names of the cluster's machine sets that currently have machines. */
  abstract occupiedSets(tx: TenantTx, clusterId: string): Promise<readonly string[]>;
}
