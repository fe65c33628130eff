import { isDeepStrictEqual } from 'node:util';
import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { lockAccess } from '../../database/access-lock';
import type { ExportPolicy } from '../../domain/exports/export-policy';
import { DomainError } from '../../domain/shared/errors';
import { BackupBucketRepository } from '../backups/backup-bucket.repository';
import { changeLabels } from '../../platform/http/change-labels';
import { QuotaRepository } from '../quota/quota.repository';
import { AuditLog } from '../../database/audit-log';
import type { Invocation } from '../../platform/http/invocation';
import { TenantUnitOfWork, type TenantTx } from '../../database/tenant-unit-of-work';
import { TenantRepository, type TenantRow } from '../access/tenant.repository';

interface TenantUpdate {
  readonly verb: 'update';
  readonly displayName?: string | undefined;
  /** Null removes a label. */
  readonly labels?: Readonly<Record<string, string | null>> | undefined;
}

export type TenantChange =
  | TenantUpdate
  | { readonly verb: 'suspend'; readonly reason: string }
  | { readonly verb: 'configure'; readonly exportPolicy: ExportPolicy }
  | { readonly verb: 'resume' | 'delete' };

/** Updates, suspends, resumes, configures or deletes the invocation's tenant. */
export class ChangeTenant extends Command<void> {
  constructor(
    readonly invocation: Invocation,
    /** The platform tenant, whose audit log also records the change. */
    readonly home: string,
    readonly change: TenantChange,
  ) {
    super();
  }
}

@CommandHandler(ChangeTenant)
export class ChangeTenantHandler implements ICommandHandler<ChangeTenant> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly tenants: TenantRepository,
    private readonly quotas: QuotaRepository,
    private readonly buckets: BackupBucketRepository,
    private readonly audit: AuditLog,
  ) {}

  async execute({ invocation, home, change }: ChangeTenant): Promise<void> {
    if (invocation.tenantId === home) {
      throw new DomainError(
        'refused',
        'TENANT_IS_PLATFORM',
        `you cannot ${change.verb} the platform's own tenant`,
      );
    }
    const { verb, ...detail } = change;
    await this.work.run(invocation.tenantId, async (tx) => {
      await lockAccess(tx);
      const tenant = await this.tenants.lock(tx);
      if (await this.apply(tx, tenant, change, invocation.actor)) {
        await this.audit.allowed(tx, invocation, `tenant.${verb}`, `tenant/${tenant.name}`, detail);
      }
    });
  }

  /** Returns false if the tenant is already in that state. */
  private async apply(tx: TenantTx, tenant: TenantRow, change: TenantChange, by: string): Promise<boolean> {
    const at = new Date();
    if (tenant.deletedAt !== null) {
      return false;
    }
    if (change.verb === 'update') {
      return this.update(tx, tenant, change);
    }
    if (change.verb === 'suspend') {
      await this.tenants.suspend(tx, {
        by,
        at: tenant.suspension?.at ?? at.toISOString(),
        reason: change.reason,
      });
      return tenant.suspension?.reason !== change.reason;
    }
    if (change.verb === 'resume') {
      if (tenant.suspension !== null) {
        await this.tenants.endSuspension(tx);
      }
      return tenant.suspension !== null;
    }
    if (change.verb === 'configure') {
      await this.tenants.setExportPolicy(tx, change.exportPolicy);
      return (tenant.exportPolicy ?? 'default') !== change.exportPolicy;
    }
    const { clusters } = await this.quotas.used(tx);
    if (clusters > 0) {
      const count = clusters === 1 ? 'a cluster' : `${clusters} clusters`;
      throw new DomainError('refused', 'TENANT_HAS_CLUSTERS', `tenant ${tenant.name} still has ${count}`);
    }
    await this.buckets.leave(tx, at);
    await this.tenants.remove(tx, by, at);
    return true;
  }

  private async update(tx: TenantTx, tenant: TenantRow, change: TenantUpdate): Promise<boolean> {
    const { displayName = tenant.displayName } = change;
    const labels = changeLabels('tenant', tenant.labels ?? {}, change.labels ?? {});
    await this.tenants.setDetails(tx, displayName, labels);
    return displayName !== tenant.displayName || !isDeepStrictEqual(labels, tenant.labels ?? {});
  }
}
