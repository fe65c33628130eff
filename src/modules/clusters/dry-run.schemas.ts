import { z } from 'zod';
import type { Consequence } from '../../domain/preview/list-consequences';

export const DryRun = z.strictObject({
  dryRun: z
    .enum(['true', 'false'])
    .default('false')
    .describe('Shows what would happen without changing anything.'),
});

export const Consequences = z.array(z.strictObject({ what: z.string(), destructive: z.boolean() }));

export const DryRunView = z
  .strictObject({ consequences: Consequences.describe('What would happen, in this order.') })
  .meta({ id: 'Foreseen' });

export const presentDryRun = (consequences: readonly Consequence[]): z.output<typeof DryRunView> => ({
  consequences: consequences.map((consequence) => ({ ...consequence })),
});
