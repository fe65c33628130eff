import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { TRANSITIONS, type FleetUpgradeAction } from '../../domain/fleet-upgrades/plan-fleet-upgrade';
import { storedRollout } from '../../domain/fleet-upgrades/rollout';
import { AuditLog } from '../../database/audit-log';
import type { Invocation } from '../../platform/http/invocation';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { ClusterChoice } from './choose-clusters';
import {
  FleetUpgradeRepository,
  type FleetUpgradeRequest,
  type FleetUpgradeRow,
} from './fleet-upgrade.repository';

/** Fleet upgrade commands run in the platform tenant. */
export class StartFleetUpgrade extends Command<FleetUpgradeRow> {
  constructor(
    readonly invocation: Invocation,
    readonly input: FleetUpgradeRequest,
  ) {
    super();
  }
}

@CommandHandler(StartFleetUpgrade)
export class StartFleetUpgradeHandler implements ICommandHandler<StartFleetUpgrade> {
  constructor(
    private readonly choice: ClusterChoice,
    private readonly work: TenantUnitOfWork,
    private readonly upgrades: FleetUpgradeRepository,
    private readonly audit: AuditLog,
  ) {}

  async execute({ invocation, input }: StartFleetUpgrade): Promise<FleetUpgradeRow> {
    const { members } = await this.choice.choose(invocation.tenantId, input);
    return this.work.run(invocation.tenantId, async (tx) => {
      const run = { ...input, by: invocation.actor, startedAt: new Date() };
      const id = await this.upgrades.create(tx, run, members);
      const { talosVersion, kubernetesVersion, overridesWindow, patchOnly, drain, converts } = storedRollout(
        input.rollout,
      );
      await this.audit.allowed(tx, invocation, 'fleet-upgrade.start', `fleet-upgrade/${id}`, {
        reason: input.reason,
        talosVersion,
        kubernetesVersion,
        clusters: members.length,
        ...drain,
        ...(converts && { converts }),
        ...(overridesWindow && { overridesWindow }),
        ...(patchOnly && { patchOnly }),
      });
      return this.upgrades.get(tx, id);
    });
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

@CommandHandler(ControlFleetUpgrade)
export class ControlFleetUpgradeHandler implements ICommandHandler<ControlFleetUpgrade> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly upgrades: FleetUpgradeRepository,
    private readonly audit: AuditLog,
  ) {}

  execute({ invocation, id, turn }: ControlFleetUpgrade): Promise<FleetUpgradeRow> {
    const { from, to } = TRANSITIONS[turn];
    return this.work.run(invocation.tenantId, async (tx) => {
      const before = await this.upgrades.get(tx, id);
      if (before.state !== to) {
        await this.upgrades.turn(tx, id, from, to);
        await this.audit.allowed(tx, invocation, `fleet-upgrade.${turn}`, `fleet-upgrade/${id}`);
      }
      return this.upgrades.get(tx, id);
    });
  }
}
