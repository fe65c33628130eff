import { Injectable } from '@nestjs/common';
import { isPlatformRole } from '../../domain/access/roles';
import type { ClusterSnapshot } from '../../domain/planner/model/cluster-snapshot';
import { REBUILD_ACTOR } from '../../domain/planner/observe/etcd/observe-restore';
import { checkOperatorRestore } from '../../domain/planner/status/check-actions';
import { DomainError } from '../../domain/shared/errors';
import { BackupRepository, type BackupRow } from '../backups/backup.repository';
import { TenantUnitOfWork, type TenantTx } from '../../database/tenant-unit-of-work';
import { admitToCluster, type Caller } from './machines/admit-to-machine';
import type { ClusterRow } from './cluster-rows';
import { ClusterRepository } from './cluster.repository';
import { refuse } from './evaluate-cluster-actions';
import { existing } from './existing-cluster';
import { ClusterInspector } from './ports/cluster-inspector';
import { checkSource } from './restore-source';
import { refuseWhileDeleting, refuseWhilePaused } from '../../domain/clusters/refuse-maintenance';

/** The checks that a restore and its preview share. */
@Injectable()
export class RestoreChecks {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
    private readonly backups: BackupRepository,
    private readonly inspector: ClusterInspector,
  ) {}

  /** Checks the records, and returns the backup. */
  async ofRecords(tx: TenantTx, caller: Caller, cluster: ClusterRow, backupId: string): Promise<BackupRow> {
    const { name, restore } = cluster;
    const isOperator = isPlatformRole(caller.role);
    admitToCluster(caller, { resource: 'backup', verb: 'restore' }, cluster);
    refuse(refuseWhileDeleting(cluster) ?? (isOperator ? refuseWhilePaused(cluster) : undefined));
    // Only the tenant may choose another backup for an automatic rebuild.
    if (restore !== null && (isOperator || restore.by !== REBUILD_ACTOR)) {
      throw new DomainError('refused', 'RESTORE_RUNNING', `cluster ${name} is already being restored`);
    }
    const backup = await this.backups.find(tx, backupId);
    if (backup === undefined) {
      throw new DomainError('not-found', 'BACKUP_NOT_FOUND', `there is no backup ${backupId}`);
    }
    const target = { ...cluster.spec, clusterId: cluster.id };
    const refusal = checkSource(backup, { target, foreignNamed: false });
    if (refusal !== undefined) {
      throw new DomainError('refused', 'RESTORE_REFUSED', refusal.message, { help: refusal.remedy });
    }
    return backup;
  }

  /** Checks the records and, for a platform operator, the latest probes. It runs outside a transaction. */
  async withProbes(
    tenantId: string,
    caller: Caller,
    name: string,
    backupId: string,
  ): Promise<{ readonly backup: BackupRow; readonly snapshot: ClusterSnapshot }> {
    const backup = await this.work.run(tenantId, async (tx) =>
      this.ofRecords(tx, caller, existing(await this.clusters.find(tx, name), name), backupId),
    );
    const { snapshot } = existing(await this.inspector.inspect(backup.clusterId), name);
    const no = isPlatformRole(caller.role) ? checkOperatorRestore(snapshot, backup.id) : undefined;
    if (no !== undefined) {
      throw new DomainError('refused', 'RESTORE_REFUSED', no.message, {
        help: 'A platform admin can restore only the newest verified backup, and only while the cluster is down. The tenant can restore any backup.',
      });
    }
    return { backup, snapshot };
  }
}
