import { Injectable } from '@nestjs/common';
import { isOverLimit, SIZE_ADVISED, sizeNotices } from '../../domain/monitoring/advise-size';
import { DAY_MS, HOUR_MS } from '../../domain/shared/units';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { EventRepository } from '../events/event.repository';
import { SizeRepository } from '../sizes/size.repository';
import { chosenSizeOf, FleetMetricsRepository, MetricsRepository } from './metrics.repository';

const REPEAT_MS = 7 * DAY_MS;

/** Announces sizing advice by an event, which the tenant's webhooks can receive. */
@Injectable()
export class SizeNotices {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly fleet: FleetMetricsRepository,
    private readonly metrics: MetricsRepository,
    private readonly sizes: SizeRepository,
    private readonly events: EventRepository,
  ) {}

  async announce(now: number, signal?: AbortSignal): Promise<void> {
    const [clusters, tiers] = await Promise.all([this.fleet.listLoads(), this.sizes.list()]);
    const loaded = clusters.filter(
      (one) => one.latest !== null && isOverLimit(one.latest, chosenSizeOf(one)),
    );
    for (const cluster of loaded) {
      signal?.throwIfAborted();
      await this.work.run(cluster.tenantId, async (tx) => {
        const lastHour = await this.metrics.samples(tx, cluster.id, { hourly: false, from: now - HOUR_MS });
        for (const notice of sizeNotices(lastHour, chosenSizeOf(cluster), tiers)) {
          const event = { reason: SIZE_ADVISED, ...notice };
          if (!(await this.events.hasOccurred(tx, cluster.id, event, new Date(now - REPEAT_MS)))) {
            await this.events.record(tx, cluster.id, event);
          }
        }
      });
    }
  }
}
