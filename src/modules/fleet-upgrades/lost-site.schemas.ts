import { z } from 'zod';
import { Name, PathName } from '../../platform/http/names';
import { declareRoute } from '../../platform/http/route';
import { FleetUpgradeModel } from './fleet-upgrades.schemas';

const common = {
  method: 'POST',
  tag: 'Platform',
  access: { resource: 'placement', verb: 'update' },
  params: z.strictObject({ name: PathName }),
} as const;

export const declareProviderLost = declareRoute({
  ...common,
  id: 'declareProviderLost',
  path: 'fleet/providers/{name}:declare-lost',
  summary: 'Declares a provider lost, and restores its clusters at another',
  description:
    'Each cluster whose API is confirmed to be down within 15 minutes is restored from its newest backup, and loses its later changes. No alias may name the provider. The restores are listed as a fleet upgrade, which replaces an open drain of the provider.',
  body: z.strictObject({
    to: Name.describe('A provider of the platform without offered classes.'),
    reason: z.string().trim().min(1).max(300).describe('Recorded in the platform audit log.'),
    confirm: z.string().max(253).describe("The lost provider's name."),
    machinesAreOff: z
      .literal(
        true,
        'must be true: first make sure that the machines are off, or cut off from workers and clients',
      )
      .describe("Confirms that the provider's machines are off, or cut off from workers and clients."),
  }),
  status: 201,
  response: FleetUpgradeModel,
});

export const withdrawProviderLoss = declareRoute({
  ...common,
  id: 'withdrawProviderLoss',
  path: 'fleet/providers/{name}:withdraw-loss',
  summary: 'Withdraws the declaration that a provider is lost',
  description: 'No further cluster is restored. Those that were restored stay at their new provider.',
  status: 204,
});
