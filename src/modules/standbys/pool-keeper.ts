import { randomBytes } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { Injectable } from '@nestjs/common';
import { CommandBus } from '@nestjs/cqrs';
import { DomainError } from '../../domain/shared/errors';
import { planPools } from '../../domain/standbys/plan-pools';
import { STANDBY_TENANT_ID } from '../../domain/standbys/standby';
import { newId } from '../../platform/ids';
import { DeleteCluster } from '../clusters/commands/delete-cluster.command';
import { FreezeRepository } from '../freeze/freeze.repository';
import { SyncTemplate } from '../templates/commands/sync-template.command';
import type { Invocation } from '../../platform/http/invocation';
import { StandbyInventory } from '../templates/standbys/standby-inventory';
import { standbyTemplate, StandbyTemplates } from './standby-templates';
import { StandbyRepository, type PoolRow } from '../templates/standbys/standby.repository';

const invocation = (): Invocation => ({ tenantId: STANDBY_TENANT_ID, actor: 'platform', requestId: newId() });

/** Creates and deletes standbys with the same commands as a tenant. Only one worker may run it at a time. */
@Injectable()
export class PoolKeeper {
  constructor(
    private readonly commands: CommandBus,
    private readonly repository: StandbyRepository,
    private readonly inventory: StandbyInventory,
    private readonly templates: StandbyTemplates,
    private readonly freezes: FreezeRepository,
  ) {}

  async hasWork(): Promise<boolean> {
    return (
      (await this.repository.listPools()).length > 0 || (await this.repository.listStandbys()).length > 0
    );
  }

  async poll(): Promise<void> {
    if ((await this.freezes.current()) !== undefined) {
      return;
    }
    const pools: PoolRow[] = [];
    for (const pool of await this.repository.listPools()) {
      pools.push(await this.retarget(pool));
    }
    const plan = planPools(await this.inventory.take(pools), await this.repository.listLoads());
    for (const { id } of plan.hold) {
      await this.repository.hold(id);
    }
    for (const { name } of plan.remove) {
      await this.remove(name);
    }
    for (const pool of plan.create) {
      await this.create(pool);
    }
  }

  /** Follows changes of the default versions, the version policy and the size. */
  private async retarget(pool: PoolRow): Promise<PoolRow> {
    const current = { ...pool, problem: null, ...(await this.templates.check(pool)) };
    if (!isDeepStrictEqual(current, pool)) {
      await this.repository.updateTarget(pool.id, current);
    }
    return current;
  }

  /** After a crash between the two writes, the standby belongs to no pool, and the next run deletes it. */
  private async create({
    size,
    provider,
    spec: { talosVersion, kubernetesVersion },
  }: PoolRow): Promise<void> {
    const name = `c-${randomBytes(5).toString('hex')}`;
    const source = standbyTemplate(name, { size, provider, talosVersion, kubernetesVersion });
    const terms = { allowUnprotected: false };
    await this.commands.execute(new SyncTemplate(invocation(), source, terms));
    await this.repository.admit(name);
  }

  /** Row-level security hides a standby that was claimed meanwhile, so this never deletes a tenant's cluster. */
  private async remove(name: string): Promise<void> {
    await this.commands
      .execute(new DeleteCluster(invocation(), name, { allowUnprotected: false }))
      .catch((error: unknown) => {
        if (!(error instanceof DomainError && error.kind === 'not-found')) {
          throw error;
        }
      });
  }
}
