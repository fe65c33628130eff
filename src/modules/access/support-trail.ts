import { Injectable } from '@nestjs/common';
import type { AccessKey } from '../../domain/access/access-matrix';
import type { Principal } from '../../domain/access/principal';
import { actorOf } from '../../platform/http/request-context';
import { AuditLog, type AuditEntry } from '../../database/audit-log';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';

export interface SupportAct {
  readonly access: AccessKey;
  /** The target object, such as `cluster/demo`. */
  readonly object: string;
  readonly outcome: AuditEntry['outcome'];
  readonly requestId: string;
}

/**
 * Audits every request of a support session, in the tenant's log and the platform's. The request runs only after both are
 * written.
 */
@Injectable()
export class SupportTrail {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly audit: AuditLog,
  ) {}

  async record(principal: Principal, { access, object, outcome, requestId }: SupportAct): Promise<void> {
    const { support, tenantId } = principal;
    if (support === undefined) {
      return;
    }
    const entry: AuditEntry = {
      actor: actorOf(principal),
      action: `support.${access.resource}.${access.verb}`,
      object,
      outcome,
      requestId,
      detail: { session: support.sessionId },
    };
    await this.work.run(tenantId, (tx) => this.audit.append(tx, entry));
  }
}
