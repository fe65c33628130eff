import { Injectable } from '@nestjs/common';
import type { RolloutKind } from '../../domain/fleet-upgrades/rollout';
import type { VersionContext } from '../../domain/versions/version-verdict';
import { ClusterRepository } from '../clusters/cluster.repository';
import { EventRepository } from '../events/event.repository';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import type { QueuedUpgrade } from './maintenance.repository';
import { supportWarningsOf } from './support-warnings';

export type RolloutEvent = 'UpgradePlanned' | 'UpgradeSkipped' | 'UpgradeHeld';

/** Tells tenants of the platform's work on their clusters, by events that their webhooks can receive. */
@Injectable()
export class MaintenanceNotices {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
    private readonly events: EventRepository,
  ) {}

  post(
    tenantId: string,
    clusterId: string,
    reason: RolloutEvent,
    topic: RolloutKind,
    message: string,
  ): Promise<void> {
    return this.work.run(tenantId, (tx) => this.events.record(tx, clusterId, { reason, topic, message }));
  }

  /** Gives each warning once. */
  warn(
    tenantId: string,
    name: string,
    context: VersionContext,
    queued: readonly QueuedUpgrade[],
  ): Promise<void> {
    return this.work.run(tenantId, async (tx) => {
      const cluster = await this.clusters.lock(tx, name);
      if (cluster === undefined) {
        return;
      }
      const { id, maintenance } = cluster;
      const warnings = supportWarningsOf(cluster, context, queued);
      for (const { message } of warnings.filter(
        ({ minor }) => maintenance.warnedOf?.includes(minor) !== true,
      )) {
        await this.events.record(tx, id, { reason: 'VersionSupportEnding', message });
      }
      await this.clusters.setMaintenance(tx, id, {
        ...maintenance,
        warnedOf: warnings.map(({ minor }) => minor),
      });
    });
  }
}
