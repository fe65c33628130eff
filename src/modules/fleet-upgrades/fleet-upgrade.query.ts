import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { MemberState } from '../../domain/fleet-upgrades/fleet-member';
import type { Page, PageRequest } from '../../platform/http/paging';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { rulesOf } from '../../domain/fleet-upgrades/rollout-rules';
import { warnOfOpenUpgrade } from '../../domain/fleet-upgrades/version-changes';
import { ClusterChoice, type RolloutPreview } from './choose-clusters';
import {
  FleetUpgradeRepository,
  type FleetUpgradeClusterRow,
  type FleetUpgradeRequest,
  type FleetUpgradeRow,
  type RolloutGroup,
} from './fleet-upgrade.repository';

export class PreviewFleetUpgrade extends Query<RolloutPreview> {
  constructor(
    readonly tenantId: string,
    readonly input: FleetUpgradeRequest,
  ) {
    super();
  }
}

@QueryHandler(PreviewFleetUpgrade)
export class PreviewFleetUpgradeHandler implements IQueryHandler<PreviewFleetUpgrade> {
  constructor(
    private readonly choice: ClusterChoice,
    private readonly work: TenantUnitOfWork,
    private readonly upgrades: FleetUpgradeRepository,
  ) {}

  async execute({ tenantId, input }: PreviewFleetUpgrade): Promise<RolloutPreview> {
    const { preview } = await this.choice.choose(tenantId, input);
    const { kind } = input.rollout;
    if (kind === 'drain') {
      return preview;
    }
    const open = await this.work.run(tenantId, (tx) => this.upgrades.findOpen(tx, kind));
    return { ...preview, warnings: open === undefined ? [] : [warnOfOpenUpgrade(open)] };
  }
}

export class GetFleetUpgrade extends Query<FleetUpgradeRow> {
  constructor(
    readonly tenantId: string,
    readonly id: string,
  ) {
    super();
  }
}

@QueryHandler(GetFleetUpgrade)
export class GetFleetUpgradeHandler implements IQueryHandler<GetFleetUpgrade> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly upgrades: FleetUpgradeRepository,
  ) {}

  execute({ tenantId, id }: GetFleetUpgrade): Promise<FleetUpgradeRow> {
    return this.work.run(tenantId, (tx) => this.upgrades.get(tx, id));
  }
}

export class ListFleetUpgrades extends Query<Page<FleetUpgradeRow>> {
  constructor(
    readonly tenantId: string,
    readonly page: PageRequest,
    readonly of: RolloutGroup | undefined,
  ) {
    super();
  }
}

@QueryHandler(ListFleetUpgrades)
export class ListFleetUpgradesHandler implements IQueryHandler<ListFleetUpgrades> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly upgrades: FleetUpgradeRepository,
  ) {}

  execute({ tenantId, page, of }: ListFleetUpgrades): Promise<Page<FleetUpgradeRow>> {
    return this.work.run(tenantId, (tx) => this.upgrades.list(tx, page, of));
  }
}

export interface LabelledCluster extends FleetUpgradeClusterRow {
  readonly label: string;
}

export class ListFleetUpgradeClusters extends Query<Page<LabelledCluster>> {
  constructor(
    readonly tenantId: string,
    readonly id: string,
    readonly page: PageRequest,
    readonly state: MemberState | undefined,
  ) {
    super();
  }
}

@QueryHandler(ListFleetUpgradeClusters)
export class ListFleetUpgradeClustersHandler implements IQueryHandler<ListFleetUpgradeClusters> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly upgrades: FleetUpgradeRepository,
  ) {}

  execute({ tenantId, id, page, state }: ListFleetUpgradeClusters): Promise<Page<LabelledCluster>> {
    return this.work.run(tenantId, async (tx) => {
      const { labelOf } = rulesOf((await this.upgrades.get(tx, id)).rollout);
      const found = await this.upgrades.clusters(tx, id, page, state);
      return { ...found, items: found.items.map((row) => ({ ...row, label: labelOf(row) })) };
    });
  }
}
