import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { admitOffer } from '../../../domain/providers/check-offer';
import { AuditLog } from '../../../database/audit-log';
import { PlacementRepository } from '../../providers/placement.repository';
import type { Invocation } from '../../../platform/http/invocation';
import { TenantUnitOfWork } from '../../../database/tenant-unit-of-work';
import { OfferedClassRepository, type NewOfferedClass } from './offered-class.repository';

export class CreateOfferedClass extends Command<void> {
  constructor(
    readonly invocation: Invocation,
    readonly offered: NewOfferedClass,
  ) {
    super();
  }
}

@CommandHandler(CreateOfferedClass)
export class CreateOfferedClassHandler implements ICommandHandler<CreateOfferedClass> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly classes: OfferedClassRepository,
    private readonly placements: PlacementRepository,
    private readonly audit: AuditLog,
  ) {}

  execute({ invocation, offered }: CreateOfferedClass): Promise<void> {
    return this.work.run(invocation.tenantId, async (tx) => {
      const { name, shape, ...terms } = offered;
      const use = await this.placements.use(tx, offered.provider);
      admitOffer(await this.classes.provider(tx, offered.provider), use, offered.sharedNetwork);
      await this.classes.create(tx, offered);
      await this.audit.allowed(tx, invocation, 'offered-class.create', `offered-class/${name}`, {
        ...terms,
        ...shape,
      });
    });
  }
}

export class SetOfferedClassQuota extends Command<void> {
  constructor(
    readonly invocation: Invocation,
    readonly name: string,
    readonly defaultQuota: number,
  ) {
    super();
  }
}

@CommandHandler(SetOfferedClassQuota)
export class SetOfferedClassQuotaHandler implements ICommandHandler<SetOfferedClassQuota> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly classes: OfferedClassRepository,
    private readonly audit: AuditLog,
  ) {}

  execute({ invocation, name, defaultQuota }: SetOfferedClassQuota): Promise<void> {
    return this.work.run(invocation.tenantId, async (tx) => {
      await this.classes.setDefaultQuota(tx, name, defaultQuota);
      await this.audit.allowed(tx, invocation, 'offered-class.set-quota', `offered-class/${name}`, {
        defaultQuota,
      });
    });
  }
}

export class DeleteOfferedClass extends Command<void> {
  constructor(
    readonly invocation: Invocation,
    readonly name: string,
  ) {
    super();
  }
}

@CommandHandler(DeleteOfferedClass)
export class DeleteOfferedClassHandler implements ICommandHandler<DeleteOfferedClass> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly classes: OfferedClassRepository,
    private readonly audit: AuditLog,
  ) {}

  execute({ invocation, name }: DeleteOfferedClass): Promise<void> {
    return this.work.run(invocation.tenantId, async (tx) => {
      await this.classes.remove(tx, name);
      await this.audit.allowed(tx, invocation, 'offered-class.delete', `offered-class/${name}`);
    });
  }
}
