import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import type { ClusterSpec } from '../../domain/clusters/cluster-spec';
import { DomainError } from '../../domain/shared/errors';
import { AuditLog } from '../../database/audit-log';
import { refuseOverwrite } from '../../platform/http/if-match';
import type { Invocation } from '../../platform/http/invocation';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { StandbyTemplates } from './standby-templates';
import { StandbyRepository, type PoolKey } from '../templates/standbys/standby.repository';

/** Sets how many standbys a pool keeps. A count of 0 removes the pool. */
export class SetStandbyPool extends Command<void> {
  constructor(
    readonly invocation: Invocation,
    readonly key: PoolKey,
    readonly count: number,
    readonly ifMatch?: string,
  ) {
    super();
  }
}

@CommandHandler(SetStandbyPool)
export class SetStandbyPoolHandler implements ICommandHandler<SetStandbyPool> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly repository: StandbyRepository,
    private readonly templates: StandbyTemplates,
    private readonly audit: AuditLog,
  ) {}

  async execute({ invocation, key, count, ifMatch }: SetStandbyPool): Promise<void> {
    const spec = count === 0 ? undefined : await this.specOf(key);
    await this.work.run(invocation.tenantId, async (tx) => {
      refuseOverwrite(
        ifMatch,
        await this.repository.hasPool(tx, key),
        'a standby pool with this size, provider and versions',
      );
      if (spec !== undefined) {
        await this.repository.putPool(tx, key, count, spec);
      } else if (!(await this.repository.removePool(tx, key))) {
        const message = 'no standby pool has this size, provider and versions';
        throw new DomainError('not-found', 'STANDBY_POOL_NOT_FOUND', message);
      }
      await this.audit.allowed(tx, invocation, 'standby-pool.set', `standby-pool/${key.size}`, {
        ...key,
        count,
      });
    });
  }

  private async specOf(key: PoolKey): Promise<ClusterSpec> {
    await this.repository.ensureTenant();
    const checked = await this.templates.check(key);
    if ('problem' in checked) {
      throw new DomainError('invalid', 'STANDBY_POOL_INVALID', checked.problem);
    }
    return checked.spec;
  }
}
