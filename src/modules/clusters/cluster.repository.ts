import { Injectable } from '@nestjs/common';
import type { StoredMove } from '../../domain/planner/model/move-view';
import type { ClusterSpec } from '../../domain/clusters/cluster-spec';
import type { MachineSetDraft } from '../../domain/clusters/list-machine-sets';
import type { TenantPatchDraft } from '../../domain/clusters/list-tenant-patches';
import { newClusterDefaults } from '../../domain/machine-config/render/new-cluster-defaults';
import { recordRequest, type MaintenanceRecord } from '../../domain/maintenance/maintenance-record';
import { handOverManifests } from '../../domain/manifest/hand-over-manifests';
import { Prisma, type Cluster } from '../../generated/prisma/client';
import { findOverview, findOverviews, listOverviews } from './cluster-overview.repository';
import { clientOf } from '../../database/prisma/prisma-tenant-unit-of-work';
import {
  keepGoodPatches,
  readSetTargets,
  writeMachineSets,
  writeTenantPatches,
} from '../../database/statements/write-cluster-parts';
import { cutPage, type Page, type PageRequest } from '../../platform/http/paging';
import { newId } from '../../platform/ids';
import type { TenantReader, TenantTx } from '../../database/tenant-unit-of-work';
import type {
  ClusterFilter,
  ClusterGroup,
  ClusterOverview,
  ClusterRow,
  StoredCaRotation,
  StoredHold,
  StoredRestore,
  StoredUpgradeHold,
} from './cluster-rows';
import { currentVerdict, IS_PLANNED, VERDICT_STATUS } from '../../database/statements/verdict-status';
import type { WriterRecord } from '../../domain/templates/writers/writer-record';
import type { SetTargets } from '../../domain/clusters/autoscale-range';
import type { ManifestSpec } from '../../domain/manifest/manifest-spec';
import { readNullable } from '../../database/statements/json-columns';
import { dropRestore } from '../../database/statements/write-restore';
import { RestoreView } from '../../domain/planner/model/stored/backups';
import { beginTakingBack } from '../../database/statements/begin-taking-back';
import { restartNotices } from '../../database/statements/restart-notices';
import type { LifetimeColumns } from '../../domain/clusters/lifetime';

export interface SpecWrite {
  readonly spec: ClusterSpec;
  readonly templateText: string;
  readonly writers?: WriterRecord;
  readonly sets: readonly MachineSetDraft[];
  /** The workers that the user chose for removal, by name. */
  readonly removeFirst?: readonly string[] | undefined;
  readonly patches: readonly TenantPatchDraft[];
  /** Whether the cluster uses embedded discovery. Once enabled, it stays enabled. */
  readonly embeddedDiscovery?: boolean;
  readonly deletionProtection?: boolean;
  /** If absent, a cluster keeps its own, and a new one has none. */
  readonly lifetime?: LifetimeColumns | undefined;
  /** The cluster is new to its tenant, who is told when it is Ready. */
  readonly awaitsReady?: boolean;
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
  readonly upgradeHold: StoredUpgradeHold | null;
  readonly maintenance?: MaintenanceRecord;
};

/** The rows of a tenant's clusters. `ClusterMachineRepository` has their machines. */
@Injectable()
export class ClusterRepository {
  /** Locks this cluster name until the transaction ends, even if no such cluster exists. */
  async lock(tx: TenantTx, name: string): Promise<ClusterRow | undefined> {
    const client = clientOf(tx);
    // An advisory lock reserves the cluster name before its row exists. A row lock keeps the reconciler from deleting it.
    await client.$executeRaw`SELECT pg_advisory_xact_lock(hashtextextended('cluster:' || ${tx.tenantId} || ':' || ${name}, 0))`;
    await client.$queryRaw`SELECT id FROM clusters WHERE name = ${name} FOR UPDATE`;
    return this.find(tx, name);
  }

  async find(tx: TenantTx, name: string): Promise<ClusterRow | undefined> {
    const row = await clientOf(tx).cluster.findFirst({ where: { name } });
    return row === null ? undefined : toClusterRow(row);
  }

  /** A row has the stored verdict, which may be stale. Call this before showing it. */
  async withCurrentVerdict(tx: TenantTx, row: ClusterRow): Promise<ClusterRow> {
    const [current] = await clientOf(tx).$queryRaw<Pick<ClusterRow, 'verdict'>[]>`
      SELECT ${currentVerdict()} AS verdict FROM clusters WHERE id = ${row.id}::uuid`;
    return { ...row, ...current };
  }

  findOverview(
    reader: TenantReader,
    by: { name: string } | { id: string },
  ): Promise<ClusterOverview | undefined> {
    return findOverview(reader, by);
  }

  findOverviews(
    reader: TenantReader,
    names: readonly string[],
  ): Promise<ReadonlyMap<string, ClusterOverview>> {
    return findOverviews(reader, names);
  }

  list(reader: TenantReader, page: PageRequest, input: ClusterFilter = {}): Promise<Page<ClusterOverview>> {
    return listOverviews(reader, page, input);
  }

  /** Counts the clusters by state, versions and verdict. `OFFSET 0` makes PostgreSQL compute each verdict only once. */
  count(tx: TenantTx): Promise<readonly ClusterGroup[]> {
    return clientOf(tx).$queryRaw<ClusterGroup[]>`
      SELECT CASE WHEN delete_requested_at IS NULL THEN state ELSE 'Deleting' END AS state,
             spec->>'talosVersion' AS "talosVersion", spec->>'kubernetesVersion' AS "kubernetesVersion",
             ${VERDICT_STATUS} AS verdict, ${IS_PLANNED} AS planned, running_versions AS "runningVersions", count(*)::int AS count
      FROM (SELECT state, delete_requested_at, spec, running_versions, ${currentVerdict()} AS verdict FROM clusters OFFSET 0) clusters
      GROUP BY 1, 2, 3, 4, 5, 6`;
  }

  async listStuck(tx: TenantTx, { size, after }: PageRequest): Promise<Page<ClusterRow>> {
    const rows = await clientOf(tx).cluster.findMany({
      where: { NOT: { stuck: { equals: [] } }, name: { gt: after?.[0] ?? '' } },
      orderBy: { name: 'asc' },
      take: size + 1,
    });
    return cutPage(rows.map(toClusterRow), size, (row) => [row.name]);
  }

  async create(tx: TenantTx, write: NewCluster): Promise<ClusterRow> {
    const { spec, templateText, endpointHost, hiddenNodes, konnectivityDefault, restore } = write;
    const managed = spec.controlPlane.source.kind === 'managed';
    const data = {
      id: newId(),
      tenantId: tx.tenantId,
      name: spec.name,
      spec: asJson(spec),
      templateText,
      writers: asJson(write.writers ?? {}),
      managed,
      hiddenNodes,
      konnectivityDefault,
      ...(write.embeddedDiscovery && { embeddedDiscovery: true }),
      ...(write.deletionProtection && { deletionProtection: true }),
      ...commonColumns(write),
      createdWithTalos: spec.talosVersion,
      configRevision: write.configRevision ?? 0,
      goodConfigRevision: write.configRevision ?? 0,
      endpointHost,
      gatewayPortOnDemand: true,
      signingKeyChecked: true,
      ...(restore && { restore: { ...restore, formerNodes: [...restore.formerNodes] } }),
    };
    const row = await clientOf(tx).cluster.create({ data });
    for (const patch of newClusterDefaults(spec.talosVersion)) {
      await clientOf(tx).configPatch.create({
        data: { ...patch, id: newId(), tenantId: tx.tenantId, clusterId: row.id },
      });
    }
    await this.writeParts(tx, row.id, write);
    return toClusterRow(row);
  }

  /** Replaces a cluster's spec, machine sets and tenant patches, and increments its generation. */
  async update(tx: TenantTx, id: string, write: SpecUpdate): Promise<ClusterRow> {
    await keepGoodPatches(clientOf(tx), id);
    const select = { spec: true, manifests: true };
    const before = (await clientOf(tx).cluster.findUniqueOrThrow({ where: { id }, select })) as unknown as {
      readonly spec: ClusterSpec;
      readonly manifests: Record<string, Pick<ManifestSpec, 'mode'>>;
    };
    const row = await updateRow(tx, id, {
      manifests: handOverManifests(before.manifests, [...before.spec.manifests, ...write.spec.manifests]),
      spec: asJson(write.spec),
      templateText: write.templateText,
      writers: asJson(write.writers ?? {}),
      ...(write.embeddedDiscovery && { embeddedDiscovery: true }),
      ...(write.deletionProtection !== undefined && { deletionProtection: write.deletionProtection }),
      ...(write.configRevision !== undefined && { configRevision: write.configRevision }),
      ...commonColumns(write),
      upgradeHold: asNullableJson(write.upgradeHold),
      ...(write.maintenance && { maintenance: asJson(write.maintenance) }),
      generation: { increment: 1 },
    });
    await this.writeParts(tx, id, write);
    return row;
  }

  setTargets(tx: TenantTx, id: string): Promise<SetTargets> {
    return readSetTargets(tx, id);
  }

  /** Updates only a cluster's template text and its writers, which needs no reconcile. */
  async updateText(tx: TenantTx, id: string, templateText: string, writers: WriterRecord): Promise<void> {
    await clientOf(tx).cluster.update({ where: { id }, data: { templateText, writers: asJson(writers) } });
  }

  restore(tx: TenantTx, id: string, restore: StoredRestore): Promise<ClusterRow> {
    return updateRow(tx, id, { restore: { ...restore, formerNodes: [...restore.formerNodes] } });
  }

  async cancelRestore(tx: TenantTx, cluster: ClusterRow, message: string): Promise<ClusterRow> {
    const { id } = cluster;
    const restore = readNullable(cluster, 'restore', RestoreView);
    const error = { code: 'RESTORE_CANCELLED', message };
    await dropRestore(clientOf(tx), { id, tenantId: tx.tenantId, restore }, error);
    return updateRow(tx, id, {});
  }

  requestDelete(tx: TenantTx, id: string, deleteRequestedAt: Date): Promise<ClusterRow> {
    return updateRow(tx, id, { deleteRequestedAt });
  }

  /** Lets a halted upgrade continue, by clearing its earlier failures and any abort. */
  async retryUpgrade(tx: TenantTx, id: string, at: Date): Promise<void> {
    await this.liftHalts(tx, id, at);
    await this.requestChanges(tx, id);
  }

  /** Unlike a retry, this lets no work pass the maintenance window that had to wait for it. */
  async liftHalts(tx: TenantTx, id: string, upgradeRetriedAt: Date): Promise<void> {
    const hold = await clientOf(tx).cluster.findFirst({ where: { id }, select: { upgradeHold: true } });
    const isAborted = (hold?.upgradeHold as { kind?: string } | null)?.kind === 'aborted';
    const data = { upgradeRetriedAt, ...(isAborted && { upgradeHold: Prisma.DbNull }) };
    await clientOf(tx).cluster.update({ where: { id }, data });
    await beginTakingBack(clientOf(tx), id);
  }

  /** Lets the other changes go on without an upgrade that has halted or was aborted. Returns whether anything held them. */
  async giveUpUpgrade(tx: TenantTx, id: string): Promise<boolean> {
    const wasUnmarked = await beginTakingBack(clientOf(tx), id);
    return (await this.allowReboots(tx, id)) || wasUnmarked;
  }

  /** Lets the reboots for config changes go on after an abort. Returns whether it held them. */
  private async allowReboots(tx: TenantTx, id: string): Promise<boolean> {
    const row = await clientOf(tx).cluster.findFirst({ where: { id }, select: { upgradeHold: true } });
    const hold = row?.upgradeHold as StoredUpgradeHold | null | undefined;
    if (hold?.kind !== 'aborted' || hold.allowsReboots === true) {
      return false;
    }
    const allowing: StoredUpgradeHold = { ...hold, allowsReboots: true };
    await updateRow(tx, id, { upgradeHold: asNullableJson(allowing) });
    return true;
  }

  async setMaintenance(tx: TenantTx, id: string, record: MaintenanceRecord): Promise<void> {
    await updateRow(tx, id, { maintenance: asJson(record) });
  }

  /** Lets the pending upgrades and config changes run to their end, whatever the maintenance window. */
  async requestChanges(tx: TenantTx, id: string, isTenantChange = false): Promise<void> {
    const [after] = await clientOf(tx).cluster.updateManyAndReturn({
      where: { id },
      data: { requestedChanges: { increment: 1 }, changesRequestedAt: new Date() },
      select: { maintenance: true, requestedChanges: true, settledChanges: true, conditions: true },
    });
    if (after === undefined) {
      return;
    }
    const record = after.maintenance as MaintenanceRecord;
    const before = {
      requestedChanges: after.requestedChanges - 1,
      settledChanges: after.settledChanges,
      conditions: after.conditions as unknown as ClusterRow['conditions'],
    };
    const changed = recordRequest(record, before, isTenantChange);
    if (changed !== record) {
      await this.setMaintenance(tx, id, changed);
    }
  }

  async rotateCa(tx: TenantTx, id: string, rotation: StoredCaRotation): Promise<ClusterRow> {
    await this.allowReboots(tx, id);
    return updateRow(tx, id, { caRotation: { ...rotation, rebootsLeavingWorkers: true } });
  }

  setDeletionProtection(tx: TenantTx, id: string, deletionProtection: boolean): Promise<ClusterRow> {
    return updateRow(tx, id, { deletionProtection });
  }

  setLifetime(tx: TenantTx, id: string, lifetime: LifetimeColumns): Promise<ClusterRow> {
    return updateRow(tx, id, lifetimeColumns(lifetime));
  }

  requestDefragmentation(tx: TenantTx, id: string, request: StoredHold): Promise<ClusterRow> {
    return updateRow(tx, id, { defragmentRequest: asNullableJson(request) });
  }

  setMove(tx: TenantTx, id: string, move: StoredMove): Promise<ClusterRow> {
    return updateRow(tx, id, { move: asNullableJson(move) });
  }

  async setPause(tx: TenantTx, id: string, pause: StoredHold | null): Promise<ClusterRow> {
    await restartNotices(clientOf(tx), id);
    return updateRow(tx, id, { pause: asNullableJson(pause) });
  }

  async setUpgradeHold(tx: TenantTx, id: string, hold: StoredUpgradeHold | null): Promise<ClusterRow> {
    if (hold?.kind === 'aborted') {
      await beginTakingBack(clientOf(tx), id);
    }
    return updateRow(tx, id, { upgradeHold: asNullableJson(hold) });
  }

  private async writeParts(
    tx: TenantTx,
    clusterId: string,
    { sets, patches, removeFirst }: SpecWrite,
  ): Promise<void> {
    const setIds = await writeMachineSets(tx, clusterId, sets, removeFirst);
    await writeTenantPatches(tx, clusterId, setIds, patches);
  }
}

/** Prisma types the JSON columns as any JSON, and `ClusterRow` as what Quorate writes into them. */
const toClusterRow = (row: Cluster): ClusterRow => row as unknown as ClusterRow;

/** Prisma accepts a plain object as JSON, but not an interface. */
const asJson = (value: ClusterSpec | MaintenanceRecord | WriterRecord): object => value;

/** Null clears the column. */
const asNullableJson = (hold: StoredHold | null): Prisma.InputJsonObject | typeof Prisma.DbNull =>
  hold === null ? Prisma.DbNull : { ...hold };

type SharedColumns = Pick<Prisma.ClusterCreateInput, 'expiresAt' | 'expiry' | 'awaitsReady'>;

const lifetimeColumns = ({ expiresAt, expiry }: LifetimeColumns): SharedColumns => ({
  expiresAt,
  expiry: expiry === null ? Prisma.DbNull : { ...expiry },
});

/** A new cluster is either created, or an update of a claimed standby. */
const commonColumns = ({ lifetime, awaitsReady }: SpecWrite): SharedColumns => ({
  ...(lifetime && lifetimeColumns(lifetime)),
  ...(awaitsReady === true && { awaitsReady }),
});

/** Writes the values and increments the row's version. */
async function updateRow(tx: TenantTx, id: string, values: Prisma.ClusterUpdateInput): Promise<ClusterRow> {
  const data = { ...values, updatedAt: new Date(), version: { increment: 1 } };
  return toClusterRow(await clientOf(tx).cluster.update({ where: { id }, data }));
}
