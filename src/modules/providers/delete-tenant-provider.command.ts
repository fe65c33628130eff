import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { lockAccess } from '../../database/access-lock';
import { AuditLog } from '../../database/audit-log';
import { Outbox } from '../../database/outbox';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { admitTenantDeletion } from '../../domain/providers/placement';
import type { Invocation } from '../../platform/http/invocation';
import { existingProvider } from './existing-provider';
import { PlacementRepository } from './placement.repository';
import { TenantProviderRepository } from './tenant-provider.repository';
import { lockQuota } from '../../database/quota-lock';

/** Deletes a tenant's provider that no class or cluster uses. */
export class DeleteTenantProvider extends Command<void> {
  constructor(
    readonly invocation: Invocation,
    readonly name: string,
  ) {
    super();
  }
}

@CommandHandler(DeleteTenantProvider)
export class DeleteTenantProviderHandler implements ICommandHandler<DeleteTenantProvider> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly providers: TenantProviderRepository,
    private readonly placements: PlacementRepository,
    private readonly outbox: Outbox,
    private readonly audit: AuditLog,
  ) {}

  execute({ invocation, name }: DeleteTenantProvider): Promise<void> {
    return this.work.run(invocation.tenantId, async (tx) => {
      await lockAccess(tx);
      // The creation of a machine class takes this lock too.
      await lockQuota(tx);
      const { id } = existingProvider(await this.providers.find(tx, name), name);
      const forgotten = await this.providers.forgetFreeMachines(tx, id);
      admitTenantDeletion(name, await this.providers.useOf(tx, id));
      await this.placements.remove(tx, id);
      for (const objectId of forgotten) {
        await this.outbox.append(tx, { kind: 'Machine', objectId, change: 'deleted' });
      }
      await this.outbox.append(tx, { kind: 'Provider', objectId: id, change: 'deleted' });
      await this.audit.allowed(tx, invocation, 'provider.delete', `provider/${name}`, {});
    });
  }
}
