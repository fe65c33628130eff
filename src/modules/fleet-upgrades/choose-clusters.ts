import { Injectable } from '@nestjs/common';
import { QueryBus } from '@nestjs/cqrs';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { hasVersions } from '../../domain/fleet-upgrades/evaluate-version-member';
import { isBehind } from '../../domain/fleet-upgrades/plan-fleet-upgrade';
import type { VersionsRollout } from '../../domain/fleet-upgrades/rollout';
import { admitDrain, nothingToMove, type ProviderDrain } from '../../domain/moves/provider-drain';
import { DomainError } from '../../domain/shared/errors';
import { PlacementRepository } from '../providers/placement.repository';
import { PlanUpgrade } from '../upgrades/plan-upgrade.query';
import { FleetUpgradeRunRepository } from './fleet-upgrade-run.repository';
import type { FleetUpgradeRequest, NewMember } from './fleet-upgrade.repository';

/** The platform never accepts risks on a tenant's behalf. */
export const NO_TERMS = { allowDowngrade: false, allowUnprotected: false } as const;

/** Policies differ by tenant, so a version is rejected only after this many clusters refuse it. */
const TRIED = 3;
/** This refusal concerns one cluster, not the target version. */
const OF_CLUSTER = 'BACKUP_REQUIRED';
const MOST_TRIED = 50;

@Injectable()
export class ClusterChoice {
  constructor(
    private readonly repository: FleetUpgradeRunRepository,
    private readonly queries: QueryBus,
    private readonly work: TenantUnitOfWork,
    private readonly placements: PlacementRepository,
  ) {}

  /** Selects the clusters in rollout order. Throws FLEET_UPGRADE_EMPTY if there are none. */
  choose(platformId: string, { rollout, tenants }: FleetUpgradeRequest): Promise<NewMember[]> {
    switch (rollout.kind) {
      case 'versions':
        return this.toUpgrade(rollout, tenants);
      case 'drain':
        return this.toMove(platformId, rollout.drain);
    }
  }

  private async toMove(platformId: string, { from, to }: ProviderDrain): Promise<NewMember[]> {
    const [source, target] = await this.work.run(
      platformId,
      async (tx) => [await this.placements.use(tx, from), await this.placements.use(tx, to)] as const,
    );
    admitDrain(source, target);
    const chosen = await this.repository.placedAt(source.id);
    if (chosen.length === 0) {
      throw nothingToMove(from);
    }
    return chosen;
  }

  /** Throws the refusal of the first clusters tried, if all of them refuse the versions. */
  private async toUpgrade(
    { versions, overridesWindow }: VersionsRollout,
    tenants: readonly string[],
  ): Promise<NewMember[]> {
    const chosen = (await this.repository.candidates(tenants)).filter(
      (one) => isBehind(versions, one) || (overridesWindow && one.awaitsWindow && hasVersions(versions, one)),
    );
    if (chosen.length === 0) {
      throw new DomainError('refused', 'FLEET_UPGRADE_EMPTY', 'no cluster is eligible for these versions');
    }
    const refusals: string[] = [];
    let tried = 0;
    for (const { tenantId, cluster, name } of chosen.slice(0, MOST_TRIED)) {
      const { preview } = await this.queries.execute(new PlanUpgrade(tenantId, cluster, versions, NO_TERMS));
      if (preview.refusal === undefined) {
        return chosen;
      }
      refusals.push(`cannot upgrade ${name}: ${whyRefused(preview.refusal)}`);
      tried += preview.refusal.violations[0]?.code === OF_CLUSTER ? 0 : 1;
      if (tried === TRIED) {
        break;
      }
    }
    throw new DomainError('refused', 'FLEET_UPGRADE_REFUSED', refusals[0] ?? '');
  }
}

export const whyRefused = ({ violations, message }: DomainError): string => violations[0]?.reason ?? message;
