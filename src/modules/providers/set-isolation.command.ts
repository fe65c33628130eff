import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { AuditLog } from '../../database/audit-log';
import { Outbox } from '../../database/outbox';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import type { IsolationChoice } from '../../domain/shared/isolation-choice';
import type { Invocation } from '../../platform/http/invocation';
import { existingProvider } from './existing-provider';
import { TenantProviderRepository, type ProviderRow } from './tenant-provider.repository';

/** The provider's agents learn of the choice with their next heartbeat. */
export class SetProviderIsolation extends Command<ProviderRow> {
  constructor(
    readonly invocation: Invocation,
    readonly name: string,
    readonly isolation: IsolationChoice,
  ) {
    super();
  }
}

@CommandHandler(SetProviderIsolation)
export class SetProviderIsolationHandler implements ICommandHandler<SetProviderIsolation> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly providers: TenantProviderRepository,
    private readonly outbox: Outbox,
    private readonly audit: AuditLog,
  ) {}

  execute({ invocation, name, isolation }: SetProviderIsolation): Promise<ProviderRow> {
    return this.work.run(invocation.tenantId, async (tx) => {
      const provider = existingProvider(await this.providers.find(tx, name), name);
      await this.providers.setIsolation(tx, provider.id, isolation);
      await this.outbox.append(tx, { kind: 'Provider', objectId: provider.id, change: 'updated' });
      await this.audit.allowed(tx, invocation, 'provider.set-isolation', `provider/${name}`, { isolation });
      return { ...provider, isolation };
    });
  }
}
