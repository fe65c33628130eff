import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { lockAccess } from '../../database/access-lock';
import { AuditLog } from '../../database/audit-log';
import type { Invocation } from '../../platform/http/invocation';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { SupportRecord } from './support-record';
import { SupportSessionRepository } from './support-session.repository';

export class SetSupportConsent extends Command<void> {
  constructor(
    readonly invocation: Invocation,
    /** The tenant's consent to support access; undefined withdraws it. */
    readonly consent: { readonly until: Date | null } | undefined,
  ) {
    super();
  }
}

/** Revoking consent ends all open sessions, including those on managed clusters. */
@CommandHandler(SetSupportConsent)
export class SetSupportConsentHandler implements ICommandHandler<SetSupportConsent> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly sessions: SupportSessionRepository,
    private readonly record: SupportRecord,
    private readonly audit: AuditLog,
  ) {}

  async execute({ invocation, consent }: SetSupportConsent): Promise<void> {
    const by = invocation.actor;
    const at = new Date();
    await this.work.run(invocation.tenantId, async (tx) => {
      await lockAccess(tx);
      await this.sessions.writeConsent(tx, consent === undefined ? undefined : { ...consent, by, at });
      const rows = consent === undefined ? await this.sessions.end(tx, { by, at }) : [];
      for (const row of rows) {
        await this.record.inTenant(tx, invocation, 'end', row);
      }
      await this.audit.allowed(
        tx,
        invocation,
        `support-consent.${consent === undefined ? 'withdraw' : 'give'}`,
        'support-consent',
        consent === undefined ? {} : { until: consent.until?.toISOString() ?? null },
      );
    });
  }
}
