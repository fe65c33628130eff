import { Injectable } from '@nestjs/common';
import type { SupportWarning } from '../../domain/maintenance/support-ends';
import { ClusterRepository } from '../clusters/cluster.repository';
import { EventRepository } from '../events/event.repository';
import { AuditLog } from '../tenancy/audit-log';
import type { Invocation } from '../tenancy/invocation';
import { TenantUnitOfWork } from '../tenancy/tenant-unit-of-work';

/** Tells tenants of the platform's work on their clusters, by events that their webhooks can receive. */
@Injectable()
export class MaintenanceNotices {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
    private readonly events: EventRepository,
    private readonly audit: AuditLog,
  ) {}

  post(
    tenantId: string,
    clusterId: string,
    reason: 'UpgradePlanned' | 'UpgradeSkipped',
    message: string,
  ): Promise<void> {
    return this.work.run(tenantId, (tx) => this.events.record(tx, clusterId, { reason, message }));
  }

  /** Records that an operator ignores the cluster's window. Does nothing if it has none. */
  override(invocation: Invocation, name: string, reason: string): Promise<void> {
    return this.work.run(invocation.tenantId, async (tx) => {
      const cluster = await this.clusters.lock(tx, name);
      if (cluster?.spec.maintenanceWindow === undefined) {
        return;
      }
      const override = { at: new Date().toISOString(), reason };
      await this.clusters.setMaintenance(tx, cluster.id, { ...cluster.maintenance, override });
      const message = `a platform operator overrode the maintenance window: ${reason}`;
      await this.events.record(tx, cluster.id, { reason: 'MaintenanceWindowOverridden', message });
      await this.audit.append(tx, {
        ...invocation,
        action: 'cluster.override-window',
        object: `cluster/${name}`,
        outcome: 'allowed',
        detail: { reason },
      });
    });
  }

  /** Gives each warning once. */
  warn(tenantId: string, name: string, warnings: readonly SupportWarning[]): Promise<void> {
    return this.work.run(tenantId, async (tx) => {
      const cluster = await this.clusters.lock(tx, name);
      if (cluster === undefined) {
        return;
      }
      const { id, maintenance } = cluster;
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
