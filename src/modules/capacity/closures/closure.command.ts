import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { AuditLog } from '../../../database/audit-log';
import { Outbox } from '../../../database/outbox';
import { TenantUnitOfWork } from '../../../database/tenant-unit-of-work';
import { admitClosing, findClosed, requireDomain } from '../../../domain/capacity/closed-domains';
import {
  findHostUsers,
  judgeReboot,
  summarizeReboot,
  warnOfClosing,
} from '../../../domain/capacity/preview-closing';
import { PlacementRepository } from '../../providers/placement.repository';
import type { Invocation } from '../../../platform/http/invocation';
import { CapacityRepository, type PlatformProvider } from '../capacity.repository';
import { ClosureRepository } from './closure.repository';
import type { ClosurePreview, ClosureTarget } from './closure.schemas';
import { existingProvider } from '../../providers/existing-provider';

function findNamed(all: readonly PlatformProvider[], names: readonly string[]): PlatformProvider[] {
  return [...new Set(names)].map((name) => {
    const provider = all.find((one) => one.name === name);
    return existingProvider(provider, name);
  });
}

/** Keeps new machines out of a failure domain. Closing it again changes nothing. */
export class CloseFailureDomain extends Command<ClosurePreview> {
  constructor(
    readonly invocation: Invocation,
    readonly request: ClosureTarget & { readonly reason: string; readonly isDryRun: boolean },
  ) {
    super();
  }
}

@CommandHandler(CloseFailureDomain)
export class CloseFailureDomainHandler implements ICommandHandler<CloseFailureDomain> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly placements: PlacementRepository,
    private readonly capacity: CapacityRepository,
    private readonly closures: ClosureRepository,
    private readonly outbox: Outbox,
    private readonly audit: AuditLog,
  ) {}

  async execute({ invocation, request }: CloseFailureDomain): Promise<ClosurePreview> {
    const { failureDomain: domain, reason, isDryRun } = request;
    const closing = await this.work.run(invocation.tenantId, async (tx) => {
      await this.placements.lock(tx);
      const all = await this.capacity.providers();
      const named = findNamed(all, request.providers);
      named.forEach((provider) => admitClosing(provider, domain));
      const now = new Date();
      const closure = { name: domain, by: invocation.actor, reason, at: now.toISOString() };
      const open = isDryRun ? [] : named.filter((provider) => findClosed(provider, domain) === undefined);
      for (const { id, name, closed } of open) {
        await this.closures.setClosed(tx, id, [...closed, closure]);
        await this.outbox.append(tx, { kind: 'Provider', objectId: id, change: 'updated' });
        await this.audit.allowed(tx, invocation, 'provider.close', `provider/${name}`, {
          failureDomain: domain,
          reason,
        });
      }
      return { domain, named, all, now };
    });
    const clusters = judgeReboot(await this.closures.hostedMachines(findHostUsers(closing)));
    return { summary: summarizeReboot(domain, clusters), warnings: warnOfClosing(closing), clusters };
  }
}

/** Reopening an open failure domain changes nothing. */
export class ReopenFailureDomain extends Command<void> {
  constructor(
    readonly invocation: Invocation,
    readonly target: ClosureTarget,
  ) {
    super();
  }
}

@CommandHandler(ReopenFailureDomain)
export class ReopenFailureDomainHandler implements ICommandHandler<ReopenFailureDomain> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly placements: PlacementRepository,
    private readonly capacity: CapacityRepository,
    private readonly closures: ClosureRepository,
    private readonly outbox: Outbox,
    private readonly audit: AuditLog,
  ) {}

  execute({ invocation, target: { failureDomain, providers } }: ReopenFailureDomain): Promise<void> {
    return this.work.run(invocation.tenantId, async (tx) => {
      await this.placements.lock(tx);
      const named = findNamed(await this.capacity.providers(), providers);
      named.forEach((provider) => requireDomain(provider, failureDomain));
      for (const { id, name, closed } of named.filter((one) => findClosed(one, failureDomain))) {
        const stillClosed = closed.filter((one) => one.name !== failureDomain);
        await this.closures.setClosed(tx, id, stillClosed);
        await this.outbox.append(tx, { kind: 'Provider', objectId: id, change: 'updated' });
        await this.audit.allowed(tx, invocation, 'provider.reopen', `provider/${name}`, { failureDomain });
      }
    });
  }
}
