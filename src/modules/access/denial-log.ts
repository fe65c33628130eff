import { Injectable } from '@nestjs/common';
import { AuditLog } from '../../database/audit-log';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import type { TenantRef } from '../../domain/access/principal';
import { CountedAudit } from '../audit/counted-audit';
import { TenantRepository } from './tenant.repository';

export interface Denial {
  /** Only the caller's own tenant gets the audit entry. */
  readonly tenantId: string;
  readonly actor: string;
  /** The denied action, such as `cluster.delete`. */
  readonly action: string;
  readonly code: string;
  readonly requestId: string;
  /** The cluster in the request's path, and its tenant if the caller can reach that. */
  readonly target?: { readonly tenant: TenantRef | undefined; readonly cluster: string | undefined };
}

/** Records denied requests. A caller cannot write its own text into the log, so only a cluster that exists is named. */
@Injectable()
export class DenialLog extends CountedAudit {
  private readonly lookups = new Set<Promise<void>>();

  constructor(
    work: TenantUnitOfWork,
    audit: AuditLog,
    private readonly tenants: TenantRepository,
  ) {
    super(work, audit);
  }

  /** The response does not wait for the lookup, whose duration could reveal a cluster that is hidden from the caller. */
  note({ code, target, ...denial }: Denial): void {
    const count = (object: string): void =>
      this.count({ ...denial, object, outcome: 'denied', detail: { code } });
    const kind = denial.action.split('.')[0] ?? '';
    const { tenant, cluster } = target ?? {};
    if (tenant === undefined || cluster === undefined) {
      count(kind);
      return;
    }
    const named = `${tenant.id === denial.tenantId ? '' : `tenant/${tenant.name}/`}cluster/${cluster}`;
    const lookup: Promise<void> = this.tenants
      .hasCluster(tenant.id, cluster)
      .then(
        (exists) => count(exists ? named : kind),
        () => count(kind),
      )
      .finally(() => this.lookups.delete(lookup));
    this.lookups.add(lookup);
  }

  override async write(): Promise<void> {
    await Promise.all(this.lookups);
    await super.write();
  }
}
