import { Query } from '@nestjs/cqrs';
import type { MemberState } from '../../../domain/fleet/fleet-member';
import type { Consequence } from '../../../domain/preview/list-consequences';
import type { Page, PageRequest } from '../../../platform/http/paging';
import type {
  FleetUpgradeClusterRow,
  FleetUpgradeRow,
  FleetUpgradeRequest,
} from '../fleet-upgrade.repository';

export class PreviewFleetUpgrade extends Query<Consequence[]> {
  constructor(readonly input: FleetUpgradeRequest) {
    super();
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

export class ListFleetUpgrades extends Query<Page<FleetUpgradeRow>> {
  constructor(
    readonly tenantId: string,
    readonly page: PageRequest,
  ) {
    super();
  }
}

export class ListFleetUpgradeClusters extends Query<Page<FleetUpgradeClusterRow>> {
  constructor(
    readonly tenantId: string,
    readonly id: string,
    readonly page: PageRequest,
    readonly state: MemberState | undefined,
  ) {
    super();
  }
}
