import { isDeepStrictEqual } from 'node:util';
import { Injectable } from '@nestjs/common';
import { evaluateCapacity, usableDomains } from '../../domain/capacity/evaluate-capacity';
import { planProviderAlerts } from '../../domain/providers/provider-alerts';
import { offeredTiers } from '../../domain/sizes/size-tiers';
import { SizeRepository } from '../sizes/size.repository';
import { CapacityRepository } from './capacity.repository';
import { ProviderAlertRepository } from './provider-alert.repository';

/** Records an event when a platform provider goes offline, lacks capacity or recovers. Several workers record each once. */
@Injectable()
export class ProviderMonitor {
  constructor(
    private readonly capacity: CapacityRepository,
    private readonly sizes: SizeRepository,
    private readonly alerts: ProviderAlertRepository,
  ) {}

  async poll(now: Date): Promise<void> {
    const providers = await this.capacity.providers();
    const sizes = offeredTiers(await this.sizes.list());
    for (const provider of providers) {
      const { warnings } = evaluateCapacity(provider, providers, sizes, now);
      const isOutdated = provider.report !== null && usableDomains(provider, now) === undefined;
      const capacityWarnings = isOutdated && warnings.length === 0 ? undefined : warnings;
      const { alerts, events } = planProviderAlerts({ ...provider, capacityWarnings }, now);
      if (!isDeepStrictEqual(alerts, provider.alerts)) {
        await this.alerts.record(provider, alerts, events);
      }
    }
  }
}
