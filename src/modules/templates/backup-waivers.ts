import { Injectable } from '@nestjs/common';
import { AuditLog } from '../../database/audit-log';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import type { Invocation } from '../../platform/http/invocation';
import { ClusterOperations } from '../clusters/cluster-operations';
import type { ClusterRow } from '../clusters/cluster-rows';
import { isUpgradeOpen, upgradeKinds } from '../clusters/upgrade-run';
import { OperationRepository, type OperationRow } from '../operations/operation.repository';
import type { ChangeTerms } from './ports/template-compiler';
import type { SyncPlan } from './sync-plan';
import { nextRenewalOf } from '../../domain/maintenance/planned-renewal';

/** Ties `allowUnprotected` to an operation, so that it ends with it. */
@Injectable()
export class BackupWaivers {
  constructor(
    private readonly operations: ClusterOperations,
    private readonly repository: OperationRepository,
    private readonly audit: AuditLog,
  ) {}

  /**
   * Starts the operation of a change. One that keeps the target versions carries on the work of the operation that it
   * supersedes, and so takes over its waiver.
   */
  async start(
    tx: TenantTx,
    { existing, spec }: SyncPlan,
    { allowUnprotected }: ChangeTerms,
    start: () => Promise<OperationRow>,
  ): Promise<OperationRow> {
    if (existing === undefined) {
      return start();
    }
    const keepsVersions = upgradeKinds(existing.spec, spec).length === 0;
    const isWaived =
      allowUnprotected || (keepsVersions && (await this.repository.isBackupWaived(tx, existing.id)));
    const operation = await start();
    if (isWaived) {
      await this.repository.waiveBackup(tx, operation.id);
    }
    return operation;
  }

  /** For a sync without changes: waives the backup for the upgrade, rollout, renewal or CA rotation that is under way. */
  async waiveOpenWork(tx: TenantTx, invocation: Invocation, cluster: ClusterRow): Promise<void> {
    if (await this.repository.isBackupWaived(tx, cluster.id)) {
      return;
    }
    const operation = await this.findOpenWork(tx, cluster, invocation.actor);
    if (operation === undefined) {
      return;
    }
    await this.repository.waiveBackup(tx, operation.id);
    await this.operations.announce(tx, cluster.id);
    await this.audit.allowed(tx, invocation, 'cluster.update', `cluster/${cluster.name}`, {
      allowUnprotected: true,
      operation: operation.id,
    });
  }

  private async findOpenWork(
    tx: TenantTx,
    cluster: ClusterRow,
    actor: string,
  ): Promise<OperationRow | undefined> {
    const rotation = await this.repository.findUnfinished(tx, cluster.id, 'rotate-ca');
    const hasWork = isUpgradeOpen(cluster) || nextRenewalOf(cluster.conditions)?.planned === true;
    if (rotation !== undefined || !hasWork) {
      return rotation;
    }
    const newest = await this.repository.findNewest(tx, cluster.id);
    // A rollout of the platform's config, or a renewal, has no operation yet.
    return newest?.finishedAt === null ? newest : this.operations.start(tx, cluster, 'update', actor);
  }
}
