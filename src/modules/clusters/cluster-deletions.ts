import { Injectable } from '@nestjs/common';
import { AuditLog } from '../../database/audit-log';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import type { Invocation } from '../../platform/http/invocation';
import type { OperationRow } from '../operations/operation.repository';
import { BackupAvailability } from './backup-availability';
import { ClusterOperations } from './cluster-operations';
import type { ClusterRow } from './cluster-rows';
import { ClusterRepository } from './cluster.repository';

/** Starts the deletion that a tenant has requested, or that a cluster's lifetime calls for. */
@Injectable()
export class ClusterDeletions {
  constructor(
    private readonly clusters: ClusterRepository,
    private readonly operations: ClusterOperations,
    private readonly audit: AuditLog,
    private readonly backups: BackupAvailability,
  ) {}

  /** The caller has locked the cluster. Throws BACKUP_REQUIRED. */
  async start(
    tx: TenantTx,
    invocation: Invocation,
    cluster: ClusterRow,
    allowUnprotected: boolean,
  ): Promise<OperationRow> {
    await this.backups.admitDeletion(cluster, allowUnprotected);
    const marked = await this.clusters.requestDelete(tx, cluster.id, new Date());
    const operation = await this.operations.start(tx, marked, 'delete', invocation.actor);
    const detail = { operation: operation.id, ...(allowUnprotected && { allowUnprotected }) };
    await this.audit.allowed(tx, invocation, 'cluster.delete', `cluster/${cluster.name}`, detail);
    return operation;
  }
}
