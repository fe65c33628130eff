import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { openerOf, type Principal } from '../../domain/access/principal';
import { DomainError } from '../../domain/shared/errors';
import { admitSupport, endOfSupport } from '../../domain/access/check-support';
import { hashToken, newApiToken } from '../../platform/api-token';
import { ClusterRepository } from '../clusters/cluster.repository';
import type { Invocation } from '../../platform/http/invocation';
import { TenantUnitOfWork, type TenantTx } from '../../database/tenant-unit-of-work';
import { SupportRecord } from './support-record';
import { SupportSessionRepository, type SupportSessionRow } from './support-session.repository';

export interface SupportRequest {
  readonly reason: string;
  readonly clusters: readonly string[];
  readonly ttlSeconds: number;
}

/** The plaintext token is returned once and never stored. */
export class OpenSupportSession extends Command<{ readonly row: SupportSessionRow; readonly token: string }> {
  constructor(
    /** The command runs in the tenant that the support session accesses. */
    readonly invocation: Invocation,
    readonly staff: Principal,
    readonly request: SupportRequest,
  ) {
    super();
  }
}

@CommandHandler(OpenSupportSession)
export class OpenSupportSessionHandler implements ICommandHandler<OpenSupportSession> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly sessions: SupportSessionRepository,
    private readonly clusters: ClusterRepository,
    private readonly record: SupportRecord,
  ) {}

  async execute({
    invocation,
    staff,
    request,
  }: OpenSupportSession): Promise<{ row: SupportSessionRow; token: string }> {
    if (invocation.tenantId === staff.tenantId) {
      throw new DomainError(
        'refused',
        'SUPPORT_NOT_ALLOWED',
        'a support session cannot target the platform tenant',
      );
    }
    const token = newApiToken('support');
    const openedAt = new Date();
    const wanted = new Date(openedAt.getTime() + request.ttlSeconds * 1000);
    const row = await this.work.run(invocation.tenantId, async (tx) => {
      const named = await this.find(tx, [...new Set(request.clusters)]);
      const consent = await this.sessions.holdConsent(tx);
      const clusters = admitSupport(named, consent, openedAt);
      const opened = await this.sessions.open(tx, {
        staff: staff.name,
        staffTokenId: staff.tokenId,
        staffSecretId: openerOf(staff).secretId,
        staffTenantId: staff.tenantId,
        reason: request.reason,
        clusters,
        hash: hashToken(token),
        openedAt,
        expiresAt: endOfSupport(named, consent, wanted),
      });
      await this.record.inTenant(tx, invocation, 'open', opened);
      return opened;
    });
    return { row, token };
  }

  private async find(tx: TenantTx, names: readonly string[]): Promise<Parameters<typeof admitSupport>[0]> {
    const named = [];
    for (const name of names) {
      named.push({ name, found: await this.clusters.find(tx, name) });
    }
    return named;
  }
}
