import { Command, CommandBus, CommandHandler, QueryBus, type ICommandHandler } from '@nestjs/cqrs';
import { nextOpening, weekLater } from '../../domain/clusters/maintenance-window';
import { DISRUPTION_BUDGET } from '../../domain/planner/observe/changes/platform-work';
import { compareVersions } from '../../domain/versions/parse-version';
import type { VersionPart } from '../../domain/versions/resolve-versions';
import { admitToCluster, type Caller } from '../clusters/machines/admit-to-machine';
import { ClusterOperations } from '../clusters/cluster-operations';
import { ClusterRepository } from '../clusters/cluster.repository';
import { refuse } from '../clusters/evaluate-cluster-actions';
import { existing } from '../clusters/existing-cluster';
import { WindowOverrides } from '../clusters/window-overrides';
import { EventRepository } from '../events/event.repository';
import { AuditLog } from '../../database/audit-log';
import type { Invocation } from '../../platform/http/invocation';
import { TenantUnitOfWork, type TenantTx } from '../../database/tenant-unit-of-work';
import { StartUpgrade } from '../upgrades/start-upgrade.command';
import { GetMaintenance } from './get-maintenance.query';
import { refusePostponement, refuseStart } from './maintenance-actions';
import { NO_TERMS } from '../../domain/fleet-upgrades/version-changes';

/** Starts a cluster's planned upgrades, and the work that waits for its window. An operator must give a reason. */
export class StartMaintenance extends Command<void> {
  constructor(
    readonly invocation: Invocation,
    readonly cluster: string,
    readonly override?: { readonly caller: Caller; readonly reason: string },
  ) {
    super();
  }
}

@CommandHandler(StartMaintenance)
export class StartMaintenanceHandler implements ICommandHandler<StartMaintenance> {
  constructor(
    private readonly commands: CommandBus,
    private readonly queries: QueryBus,
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
    private readonly operations: ClusterOperations,
    private readonly overrides: WindowOverrides,
    private readonly events: EventRepository,
    private readonly audit: AuditLog,
  ) {}

  async execute({ invocation, cluster: name, override }: StartMaintenance): Promise<void> {
    const maintenance = await this.queries.execute(new GetMaintenance(invocation.tenantId, name));
    const { cluster } = maintenance;
    if (override !== undefined) {
      admitToCluster(override.caller, { resource: 'control-plane', verb: 'override-window' }, cluster);
    }
    refuse(refuseStart(maintenance));
    const planned = maintenance.planned.filter(({ onHold }) => !onHold);
    if (planned.length > 0) {
      const newest = (part: VersionPart): string | undefined =>
        planned
          .flatMap(({ rollout }) => rollout.versions[part] ?? [])
          .sort(compareVersions)
          .at(-1);
      const versions = {
        talosVersion: newest('talosVersion'),
        kubernetesVersion: newest('kubernetesVersion'),
      };
      const platform = {
        isPatch: planned.every(({ rollout }) => rollout.kind === 'patch'),
        isImmediate: true,
        overrideReason: override?.reason,
      };
      await this.commands.execute(new StartUpgrade(invocation, name, versions, { ...NO_TERMS, platform }));
    }
    const isBlocked = cluster.conditions.some(
      ({ reason }) => reason === DISRUPTION_BUDGET || reason === 'RenewalBlocked',
    );
    const budgetReason = isBlocked ? override?.reason : undefined;
    await this.work.run(invocation.tenantId, async (tx) => {
      if (override !== undefined && planned.length === 0) {
        await this.overrides.record(tx, invocation, name, override.reason);
      }
      await this.clusters.requestChanges(tx, cluster.id);
      await this.recordStart(tx, name, budgetReason);
      await this.operations.announce(tx, cluster.id);
      await this.audit.allowed(tx, invocation, 'cluster.start-maintenance', `cluster/${name}`, {
        ...(override && { reason: override.reason }),
        ...(budgetReason !== undefined && { overridesBudgets: true }),
      });
    });
  }

  /** A blocked drain is then tried again. With `budgetReason`, it proceeds at its time limit despite the budgets. */
  private async recordStart(tx: TenantTx, name: string, budgetReason: string | undefined): Promise<void> {
    const { id, maintenance } = existing(await this.clusters.lock(tx, name), name);
    const startedAt = new Date().toISOString();
    await this.clusters.setMaintenance(tx, id, {
      ...maintenance,
      startedAt,
      ...(budgetReason !== undefined && { budgetsOverriddenAt: startedAt }),
    });
    if (budgetReason !== undefined) {
      const message = `a platform operator overrode the disruption budgets that block its maintenance: ${budgetReason}`;
      await this.events.record(tx, id, { reason: 'DisruptionBudgetOverridden', message });
    }
  }
}

/** Moves a cluster's automatic upgrades back by a week. */
export class PostponeMaintenance extends Command<void> {
  constructor(
    readonly invocation: Invocation,
    readonly cluster: string,
  ) {
    super();
  }
}

@CommandHandler(PostponeMaintenance)
export class PostponeMaintenanceHandler implements ICommandHandler<PostponeMaintenance> {
  constructor(
    private readonly queries: QueryBus,
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
    private readonly operations: ClusterOperations,
    private readonly audit: AuditLog,
  ) {}

  async execute({ invocation, cluster: name }: PostponeMaintenance): Promise<void> {
    const maintenance = await this.queries.execute(new GetMaintenance(invocation.tenantId, name));
    await this.work.run(invocation.tenantId, async (tx) => {
      const cluster = existing(await this.clusters.lock(tx, name), name);
      // An upgrade that began meanwhile is no longer planned.
      const isSame = cluster.maintenance.patchedAt === maintenance.cluster.maintenance.patchedAt;
      const planned = maintenance.planned.filter(({ rollout }) => isSame && rollout.kind === 'patch');
      refuse(refusePostponement({ ...maintenance, cluster, planned }));
      const window = cluster.spec.maintenanceWindow;
      const start = new Date(Math.min(...planned.map(({ notBefore }) => notBefore.getTime())));
      const postponedUntil = weekLater(
        window ? nextOpening(window, start).opensAt : start,
        window,
      ).toISOString();
      await this.clusters.setMaintenance(tx, cluster.id, { ...cluster.maintenance, postponedUntil });
      await this.operations.announce(tx, cluster.id);
      await this.audit.allowed(tx, invocation, 'cluster.postpone-maintenance', `cluster/${name}`, {
        postponedUntil,
      });
    });
  }
}
