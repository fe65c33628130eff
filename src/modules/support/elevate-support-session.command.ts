import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { admitElevation } from '../../domain/access/check-support';
import type { Invocation } from '../../platform/http/invocation';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { findSession } from './find-session';
import { SupportRecord } from './support-record';
import { SupportSessionRepository, type SupportSessionRow } from './support-session.repository';

export class ElevateSupportSession extends Command<SupportSessionRow> {
  constructor(
    readonly invocation: Invocation,
    readonly session: string,
    /** Cluster names; an empty list revokes the elevation. */
    readonly clusters: readonly string[],
    readonly reason: string,
  ) {
    super();
  }
}

@CommandHandler(ElevateSupportSession)
export class ElevateSupportSessionHandler implements ICommandHandler<ElevateSupportSession> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly sessions: SupportSessionRepository,
    private readonly record: SupportRecord,
  ) {}

  execute({ invocation, session, clusters, reason }: ElevateSupportSession): Promise<SupportSessionRow> {
    const now = new Date();
    return this.work.run(invocation.tenantId, async (tx) => {
      const found = await findSession(this.sessions, tx, session);
      const ids = admitElevation(found, [...new Set(clusters)], now);
      const elevation = { clusters: ids, by: invocation.actor, at: now.toISOString(), reason };
      const elevated = await this.sessions.elevate(tx, found.id, elevation);
      await this.record.inTenant(tx, invocation, 'elevate', elevated);
      return elevated;
    });
  }
}
