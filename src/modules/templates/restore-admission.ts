import { Injectable } from '@nestjs/common';
import { decideAccess } from '../../domain/access/decide-access';
import type { AccessRole } from '../../domain/access/roles';
import { isExport } from '../../domain/exports/restore-as-export';
import { DomainError } from '../../domain/shared/errors';
import type { BackupRow } from '../backups/backup.repository';
import { ExportGate } from '../backups/export-gate';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import type { SyncPlan } from './sync-plan';

const EXPORT = { resource: 'cluster', verb: 'export' } as const;

/** Admits a sync that creates a cluster from a backup. Onto the tenant's own machines, that can be an export. */
@Injectable()
export class RestoreAdmission {
  constructor(private readonly gate: ExportGate) {}

  async admit(tx: TenantTx, { source, spec }: SyncPlan, role: AccessRole | undefined): Promise<void> {
    if (source !== undefined && isExport(source, spec)) {
      await this.admitExport(tx, source, role);
    }
  }

  private async admitExport(tx: TenantTx, source: BackupRow, role: AccessRole | undefined): Promise<void> {
    if (role === undefined || decideAccess({ role, ownTenant: true, access: EXPORT }) !== 'allowed') {
      const message = `restoring a backup of the managed cluster ${source.clusterName} onto your own machines is an export, which needs the role admin`;
      throw new DomainError('forbidden', 'FORBIDDEN', message, {
        help: 'Ask a tenant admin to sync the template, or restore into a managed control plane.',
      });
    }
    await this.gate.admit(tx);
  }
}
