/** With Redis, the API replicas share their rate limits. Without it, each counts alone. */
import { Logger } from '@nestjs/common';
import { redisOptions } from '../infrastructure/bullmq/redis-url';
import { RedisSharedRates } from '../infrastructure/redis/redis-shared-rates';
import type { SharedRates } from '../modules/access/shared-rates';
import type { Config } from '../platform/config/config';
import { drillMode } from '../platform/drill-mode';
import type { Lifecycle } from '../platform/lifecycle/lifecycle';
import { reasonOf } from '../reconcile/runtime/reason-of';

export function connectSharedRates(config: Config, lifecycle: Lifecycle): SharedRates | undefined {
  const { values } = config;
  if (!config.has('api') || values.QUEUE_URL === undefined || values.REQUESTS_PER_SECOND === 0) {
    return undefined;
  }
  // A recovery drill may share Redis with the original, and would use up its tenants' limits.
  if (drillMode.isOn) {
    return undefined;
  }
  const rates = new RedisSharedRates(redisOptions(values.QUEUE_URL), (error) =>
    new Logger('rates').warn(
      `Redis is unavailable, so this replica counts requests alone: ${reasonOf(error)}`,
    ),
  );
  lifecycle.register({ name: 'shared rates', stage: 'database', stop: () => rates.close() });
  return rates;
}
