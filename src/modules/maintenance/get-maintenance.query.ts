import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { isReleased } from '../../domain/fleet-upgrades/order-wait';
import { isBehind } from '../../domain/fleet-upgrades/plan-fleet-upgrade';
import { rulesOf } from '../../domain/fleet-upgrades/rollout-rules';
import { duePatch, VERSION_PARTS } from '../../domain/versions/resolve-versions';
import type { VersionContext } from '../../domain/versions/version-verdict';
import type { ClusterOverview, ClusterRow } from '../clusters/cluster-rows';
import { ClusterRepository } from '../clusters/cluster.repository';
import { existing } from '../clusters/existing-cluster';
import { awaitingWindow } from '../clusters/upgrade-run';
import { VersionRules } from '../releases/version-rules';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { MaintenanceRepository, type HeldChange, type QueuedUpgrade } from './maintenance.repository';

export interface ClusterMaintenance {
  readonly cluster: ClusterRow;
  readonly context: VersionContext;
  readonly planned: readonly (QueuedUpgrade & { readonly notBefore: Date })[];
  /** `earlier` is undefined if the caller's role does not cover that cluster. */
  readonly holds: readonly (HeldChange & { readonly earlier: ClusterOverview | undefined })[];
  /** The work that has begun, or needs no plan, and waits for the window. */
  readonly waiting: readonly string[];
}

export class GetMaintenance extends Query<ClusterMaintenance> {
  constructor(
    readonly tenantId: string,
    readonly cluster: string,
  ) {
    super();
  }
}

@QueryHandler(GetMaintenance)
export class GetMaintenanceHandler implements IQueryHandler<GetMaintenance> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
    private readonly repository: MaintenanceRepository,
    private readonly rules: VersionRules,
  ) {}

  async execute({ tenantId, cluster: name }: GetMaintenance): Promise<ClusterMaintenance> {
    const cluster = existing(await this.work.run(tenantId, (tx) => this.clusters.find(tx, name)), name);
    const { id, spec, maintenance } = cluster;
    const [queued, holds, context] = await Promise.all([
      this.repository.queued(id),
      this.findHolds(tenantId, id),
      this.rules.contextForSpec(tenantId, spec),
    ]);
    const follower = { ...spec, talosReturns: maintenance.talosReturns };
    // A fleet upgrade notices only a little later that a cluster no longer needs it.
    const isDue = ({ rollout: { kind, versions } }: QueuedUpgrade): boolean =>
      kind === 'patch'
        ? VERSION_PARTS.some(
            (part) => versions[part] !== undefined && versions[part] === duePatch(follower, part, context),
          )
        : isBehind(versions, spec);
    const timing = { window: spec.maintenanceWindow, postponedUntil: maintenance.postponedUntil };
    return {
      cluster,
      context,
      planned: queued.filter(isDue).map((one) => ({
        ...one,
        notBefore: rulesOf(one.rollout).earliestStart(
          { ...timing, noticeUntil: one.noticeUntil },
          context.now,
        ),
      })),
      holds: holds.filter(({ hold }) => !isReleased(hold, maintenance.releasedAt)),
      waiting: awaitingWindow(cluster),
    };
  }

  private async findHolds(tenantId: string, clusterId: string): Promise<ClusterMaintenance['holds']> {
    const holds = await this.repository.holds(clusterId);
    return Promise.all(
      holds.map(async (one) => ({
        ...one,
        earlier: await this.work.run(tenantId, (tx) =>
          this.clusters.findOverview(tx, { id: one.hold.earlierId }),
        ),
      })),
    );
  }
}
