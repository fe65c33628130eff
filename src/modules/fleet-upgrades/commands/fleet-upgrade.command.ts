import { Command } from '@nestjs/cqrs';
import type { FleetUpgradeAction } from '../../../domain/fleet/plan-fleet-upgrade';
import type { Invocation } from '../../tenancy/invocation';
import type { FleetUpgradeRow, FleetUpgradeRequest } from '../fleet-upgrade.repository';

/** Fleet upgrade commands run in the platform tenant. */
export class StartFleetUpgrade extends Command<FleetUpgradeRow> {
  constructor(
    readonly invocation: Invocation,
    readonly input: FleetUpgradeRequest,
  ) {
    super();
  }
}

export class ControlFleetUpgrade extends Command<FleetUpgradeRow> {
  constructor(
    readonly invocation: Invocation,
    readonly id: string,
    readonly turn: FleetUpgradeAction,
  ) {
    super();
  }
}
