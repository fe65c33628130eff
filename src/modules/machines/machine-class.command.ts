import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { DomainError } from '../../domain/shared/errors';
import { OfferedClassRepository } from './offered-classes/offered-class.repository';
import { AuditLog } from '../../database/audit-log';
import type { Invocation } from '../../platform/http/invocation';
import { Outbox } from '../../database/outbox';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { MachineClassRepository } from './machine-class.repository';
import type { ClassSource, MachineClassRow } from './machine.repository';

export class CreateMachineClass extends Command<MachineClassRow> {
  constructor(
    readonly invocation: Invocation,
    readonly name: string,
    readonly source: ClassSource,
  ) {
    super();
  }
}

@CommandHandler(CreateMachineClass)
export class CreateMachineClassHandler implements ICommandHandler<CreateMachineClass> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly classes: MachineClassRepository,
    private readonly offered: OfferedClassRepository,
    private readonly outbox: Outbox,
    private readonly audit: AuditLog,
  ) {}

  execute({ invocation, name, source }: CreateMachineClass): Promise<MachineClassRow> {
    return this.work.run(invocation.tenantId, async (tx) => {
      await this.offered.hold(tx);
      // The tenant's class would hide an offered one of that name, and take over the sets that use it.
      const { holdings } = await this.offered.offeredTo(tx.tenantId);
      const user = holdings.find(({ className }) => className === name);
      if (user !== undefined) {
        const message = `cluster ${user.cluster} uses the platform's machine class ${name}`;
        throw new DomainError('already-exists', 'MACHINE_CLASS_NAME_TAKEN', message);
      }
      const created = await this.classes.create(tx, name, source);
      await this.outbox.append(tx, { kind: 'MachineClass', objectId: created.id, change: 'created' });
      const detail = 'selector' in source ? source : { provider: source.provider, ...source.shape };
      await this.audit.allowed(tx, invocation, 'machine-class.create', `machine-class/${name}`, detail);
      return created;
    });
  }
}

export class DeleteMachineClass extends Command<void> {
  constructor(
    readonly invocation: Invocation,
    readonly name: string,
  ) {
    super();
  }
}

@CommandHandler(DeleteMachineClass)
export class DeleteMachineClassHandler implements ICommandHandler<DeleteMachineClass> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly classes: MachineClassRepository,
    private readonly offered: OfferedClassRepository,
    private readonly outbox: Outbox,
    private readonly audit: AuditLog,
  ) {}

  async execute({ invocation, name }: DeleteMachineClass): Promise<void> {
    await this.work.run(invocation.tenantId, async (tx) => {
      // Otherwise a concurrent sync's sets would fall to an offered class of this name, without its quota check.
      await this.offered.hold(tx);
      const id = await this.classes.remove(tx, name);
      await this.outbox.append(tx, { kind: 'MachineClass', objectId: id, change: 'deleted' });
      await this.audit.allowed(tx, invocation, 'machine-class.delete', `machine-class/${name}`);
    });
  }
}
