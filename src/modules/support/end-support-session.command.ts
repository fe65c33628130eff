import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import type { Invocation } from '../../platform/http/invocation';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { findSession } from './find-session';
import { SupportRecord } from './support-record';
import { SupportSessionRepository } from './support-session.repository';

/** Ends a support session, unless it has already ended or expired. */
export class EndSupportSession extends Command<void> {
  constructor(
    readonly invocation: Invocation,
    readonly session: string,
  ) {
    super();
  }
}

@CommandHandler(EndSupportSession)
export class EndSupportSessionHandler implements ICommandHandler<EndSupportSession> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly sessions: SupportSessionRepository,
    private readonly record: SupportRecord,
  ) {}

  async execute({ invocation, session }: EndSupportSession): Promise<void> {
    await this.work.run(invocation.tenantId, async (tx) => {
      const { id } = await findSession(this.sessions, tx, session);
      const rows = await this.sessions.end(tx, { by: invocation.actor, at: new Date() }, id);
      for (const row of rows) {
        await this.record.inTenant(tx, invocation, 'end', row);
      }
    });
  }
}
