/** Settings for what tenants add to a cluster: autoscaling, metrics-server and load balancers. */
import { z } from 'zod';
import { text } from './setting-types';

export const ADD_ON_SETTINGS = {
  AUTOSCALING_NOTICE: text.describe(
    'A sentence that the console shows wherever a user can turn on autoscaling, such as a limit of this installation.',
  ),
  METRICS_SERVER_NOTICE: text.describe('Says why metrics-server cannot run here. No default then uses it.'),
  SERVICE_ADDRESSES_NOTICE: text.describe(
    "A sentence that the console and the CLI show with a cluster's service addresses, such as who can reach them.",
  ),
  SERVICE_ADDRESS_REST_HOURS: z.coerce
    .number()
    .int()
    .min(0)
    .max(8760)
    .default(72)
    .describe(
      'How long a released [service address](../how-to/service-addresses.md) is quarantined before another tenant can get it.',
    ),
};
