import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { AuditLog } from '../../database/audit-log';
import { Outbox } from '../../database/outbox';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { admitLoss } from '../../domain/fleet-upgrades/provider-drain';
import { DomainError } from '../../domain/shared/errors';
import { PlacementRepository } from '../providers/placement.repository';
import type { Invocation } from '../../platform/http/invocation';
import { FleetUpgradeRunRepository } from '../fleet-upgrades/fleet-upgrade-run.repository';
import { FleetUpgradeRepository, type FleetUpgradeRow } from '../fleet-upgrades/fleet-upgrade.repository';

/** The clusters are down, so none waits for another. */
const ALL_AT_ONCE = {
  tenants: [],
  stages: [],
  soakSeconds: 0,
  atOnce: 1000,
  stopAfter: 1000,
} as const;

/** Declares a provider lost, and starts a rollout that restores its clusters at another. It can be repeated. */
export class DeclareProviderLost extends Command<FleetUpgradeRow> {
  constructor(
    readonly invocation: Invocation,
    readonly name: string,
    readonly input: { readonly to: string; readonly reason: string; readonly confirm: string },
  ) {
    super();
  }
}

@CommandHandler(DeclareProviderLost)
export class DeclareProviderLostHandler implements ICommandHandler<DeclareProviderLost> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly placements: PlacementRepository,
    private readonly runs: FleetUpgradeRunRepository,
    private readonly upgrades: FleetUpgradeRepository,
    private readonly outbox: Outbox,
    private readonly audit: AuditLog,
  ) {}

  async execute({ invocation, name, input }: DeclareProviderLost): Promise<FleetUpgradeRow> {
    const { to, reason, confirm } = input;
    if (confirm !== name) {
      throw new DomainError('invalid', 'REQUEST_INVALID', `confirm must be the provider's name, ${name}`);
    }
    return this.work.run(invocation.tenantId, async (tx) => {
      const source = await this.placements.use(tx, name);
      const target = await this.placements.use(tx, to);
      admitLoss(source, target);
      const by = invocation.actor;
      const startedAt = new Date();
      const loss = { providerId: target.id, to, by, reason, at: startedAt.toISOString() };
      await this.placements.setLoss(tx, source.id, loss);
      await this.outbox.append(tx, { kind: 'Provider', objectId: source.id, change: 'updated' });
      await this.upgrades.endDrain(tx, name, startedAt);
      const members = await this.runs.placedAt(source.id);
      const rollout = { kind: 'lost-site', drain: { from: name, to } } as const;
      const id = await this.upgrades.create(tx, { ...ALL_AT_ONCE, rollout, reason, by, startedAt }, members);
      await this.audit.allowed(tx, invocation, 'provider.declare-lost', `provider/${name}`, {
        to,
        reason,
        machinesAreOff: true,
        clusters: members.length,
        rollout: id,
      });
      return this.upgrades.get(tx, id);
    });
  }
}

/** Lets a provider be used again. Machines that were abandoned there stay abandoned. */
export class WithdrawProviderLoss extends Command<void> {
  constructor(
    readonly invocation: Invocation,
    readonly name: string,
  ) {
    super();
  }
}

@CommandHandler(WithdrawProviderLoss)
export class WithdrawProviderLossHandler implements ICommandHandler<WithdrawProviderLoss> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly placements: PlacementRepository,
    private readonly upgrades: FleetUpgradeRepository,
    private readonly outbox: Outbox,
    private readonly audit: AuditLog,
  ) {}

  execute({ invocation, name }: WithdrawProviderLoss): Promise<void> {
    return this.work.run(invocation.tenantId, async (tx) => {
      const { id, isLost } = await this.placements.use(tx, name);
      if (isLost) {
        await this.placements.setLoss(tx, id, undefined);
        await this.upgrades.endDrain(tx, name, new Date());
        await this.outbox.append(tx, { kind: 'Provider', objectId: id, change: 'updated' });
        await this.audit.allowed(tx, invocation, 'provider.withdraw-loss', `provider/${name}`, {});
      }
    });
  }
}
