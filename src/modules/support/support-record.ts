import { Injectable } from '@nestjs/common';
import { AuditLog, type AuditEntry } from '../../database/audit-log';
import type { Invocation } from '../../platform/http/invocation';
import { Outbox } from '../../database/outbox';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import type { SupportSessionRow } from './support-session.repository';

type Change = 'open' | 'elevate' | 'end';

/** Audits session changes in the same transaction. */
@Injectable()
export class SupportRecord {
  constructor(
    private readonly outbox: Outbox,
    private readonly audit: AuditLog,
  ) {}

  /** Also wakes watches, so that those of an ended support session close. */
  async inTenant(
    tx: TenantTx,
    invocation: Invocation,
    change: Change,
    row: SupportSessionRow,
  ): Promise<void> {
    const isNew = change === 'open';
    await this.outbox.append(tx, {
      kind: 'SupportSession',
      objectId: row.id,
      change: isNew ? 'created' : 'updated',
    });
    const object = `support-session/${row.id}`;
    await this.audit.allowed(tx, invocation, `support-session.${change}`, object, detailOf(change, row));
  }
}

function detailOf(change: Change, row: SupportSessionRow): AuditEntry['detail'] {
  const { staff, reason, clusters, elevation, expiresAt } = row;
  const names = clusters.map(({ name }) => name);
  return {
    open: { staff, reason, clusters: names, expiresAt: expiresAt.toISOString() },
    elevate: {
      staff,
      reason: elevation?.reason,
      clusters: clusters.filter((one) => elevation?.clusters.includes(one.id)).map(({ name }) => name),
    },
    end: { staff },
  }[change];
}
