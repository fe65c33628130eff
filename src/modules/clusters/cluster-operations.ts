import { Injectable } from '@nestjs/common';
import { isStaff } from '../../domain/access/staff-actor';
import { platformVersionsOf } from '../../domain/maintenance/maintenance-record';
import { OPERATION_KINDS, type OperationKind } from '../../domain/operations/step-table';
import {
  MAINTENANCE_KINDS,
  OperationRepository,
  TEMPLATE_KINDS,
  type OperationChoice,
  type OperationRow,
} from '../operations/operation.repository';
import { Outbox } from '../../database/outbox';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import type { ClusterRow } from './cluster-rows';
import { awaitingWindow } from './upgrade-run';

/** Maintenance and CA rotations run alongside other operations. */
const CONCURRENT_KINDS: readonly OperationKind[] = [...MAINTENANCE_KINDS, 'rotate-ca'];

/** Lists the operation kinds that a new operation supersedes: all for a deletion, and older changes for a template change. */
function supersededBy(kind: OperationKind): readonly OperationKind[] {
  if (kind === 'delete') {
    return OPERATION_KINDS;
  }
  if (CONCURRENT_KINDS.includes(kind)) {
    return [];
  }
  // A restore goes on through a sync or a retry.
  return kind === 'restore' ? [...TEMPLATE_KINDS, 'restore'] : TEMPLATE_KINDS;
}

const SUPERSEDING: Partial<Record<OperationKind, string>> = {
  delete: 'the deletion of the cluster',
  restore: 'the restore of a backup',
};

/** The platform's upgrade may stay open for days or fail, and `sync --wait` must do neither with it. */
function isPlatformUpgrade({ kind, requestedBy, finishedAt }: OperationRow, cluster: ClusterRow): boolean {
  const isOfTalos = isStaff(requestedBy) && platformVersionsOf(cluster.maintenance).includes('talosVersion');
  return (
    kind.startsWith('upgrade') && (awaitingWindow(cluster).length > 0 || (isOfTalos && finishedAt === null))
  );
}

@Injectable()
export class ClusterOperations {
  constructor(
    private readonly operations: OperationRepository,
    private readonly outbox: Outbox,
  ) {}

  async start(
    tx: TenantTx,
    cluster: ClusterRow,
    kind: OperationKind,
    requestedBy: string,
  ): Promise<OperationRow> {
    return this.startInOrder(tx, cluster, [kind], requestedBy);
  }

  /** Starts operations that run in order, and returns the last. Operations that they supersede get the message `what`. */
  async startInOrder(
    tx: TenantTx,
    cluster: ClusterRow,
    kinds: readonly [OperationKind, ...OperationKind[]],
    requestedBy: string,
    what = SUPERSEDING[kinds[0]] ?? 'a newer template',
  ): Promise<OperationRow> {
    await this.supersede(tx, cluster, { kinds: supersededBy(kinds[0]) }, what);
    return this.create(tx, cluster, kinds, requestedBy);
  }

  /** Starts operations that leave all others running. */
  startBeside(
    tx: TenantTx,
    cluster: ClusterRow,
    requestedBy: string,
    kinds: readonly [OperationKind, ...OperationKind[]] = ['update'],
  ): Promise<OperationRow> {
    return this.create(tx, cluster, kinds, requestedBy);
  }

  /** Starts the operations of an upgrade in place of its earlier ones, and leaves all others running. */
  async restartUpgrade(
    tx: TenantTx,
    cluster: ClusterRow,
    kinds: readonly [OperationKind, ...OperationKind[]],
    requestedBy: string,
  ): Promise<OperationRow> {
    await this.supersede(tx, cluster, { kinds: ['upgrade', 'upgrade-kubernetes'] }, 'upgrade retry');
    return this.create(tx, cluster, kinds, requestedBy);
  }

  /** Starts the operation of a machine's replacement, in place of the operations with the IDs in `supersedes`. */
  async startReplacement(
    tx: TenantTx,
    cluster: ClusterRow,
    { machineId, supersedes }: { readonly machineId: string; readonly supersedes: readonly string[] },
    requestedBy: string,
  ): Promise<OperationRow> {
    await this.supersede(tx, cluster, { ids: supersedes }, 'the replacement of another machine');
    return this.create(tx, cluster, ['remediate'], requestedBy, machineId);
  }

  private async supersede(
    tx: TenantTx,
    cluster: ClusterRow,
    which: OperationChoice,
    what: string,
  ): Promise<void> {
    for (const id of await this.operations.supersede(
      tx,
      cluster.id,
      which,
      `superseded by ${what}`,
      new Date(),
    )) {
      await this.outbox.append(tx, { kind: 'Operation', objectId: id, change: 'updated' });
    }
  }

  private async create(
    tx: TenantTx,
    { id: clusterId, name: clusterName, generation }: ClusterRow,
    [kind, ...later]: readonly [OperationKind, ...OperationKind[]],
    requestedBy: string,
    machineId: string | null = null,
  ): Promise<OperationRow> {
    const now = new Date();
    const begin = async (one: OperationKind): Promise<OperationRow> => {
      const draft = { clusterId, clusterName, kind: one, generation, requestedBy, machineId };
      const begun = await this.operations.create(tx, draft, now);
      await this.outbox.append(tx, { kind: 'Operation', objectId: begun.id, change: 'created' });
      return begun;
    };
    let operation = await begin(kind);
    for (const next of later) {
      operation = await begin(next);
    }
    await this.outbox.append(tx, {
      kind: 'Cluster',
      objectId: clusterId,
      change: kind === 'create' ? 'created' : 'updated',
      hintKey: `cluster:${clusterId}`,
    });
    return operation;
  }

  async awaitAcknowledgement(tx: TenantTx, operation: OperationRow): Promise<OperationRow> {
    await this.operations.setAwaitsAcknowledgement(tx, operation.id, true);
    return { ...operation, awaitsAcknowledgement: true };
  }

  /** Triggers a reconcile and notifies watches, for a cluster change that has no operation. */
  async announce(tx: TenantTx, clusterId: string, machineId?: string): Promise<void> {
    const hintKey = `cluster:${clusterId}`;
    const of = machineId === undefined ? 'Cluster' : 'ClusterMachine';
    await this.outbox.append(tx, { kind: of, objectId: machineId ?? clusterId, change: 'updated', hintKey });
  }

  /** For a template sync without changes, returns the latest operation that applied the template, running or finished. */
  async latest(tx: TenantTx, cluster: ClusterRow, requestedBy: string): Promise<OperationRow> {
    const newest = await this.operations.findNewest(tx, cluster.id);
    if (newest !== undefined && isPlatformUpgrade(newest, cluster)) {
      return this.startBeside(tx, cluster, requestedBy);
    }
    // If the cluster's old operations were pruned, start a new one that tracks whether it has converged.
    return newest ?? this.start(tx, cluster, 'update', requestedBy);
  }
}
