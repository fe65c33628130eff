import { z } from 'zod';
import { Name, PathName } from '../../platform/http/names';
import { declareRoute } from '../../platform/http/route';
import { DryRun, DryRunView } from '../clusters/dry-run.schemas';
import type { FleetUpgradeRequest } from '../fleet-upgrades/fleet-upgrade.repository';
import { FleetUpgradeModel, ROLLOUT_TERMS } from '../fleet-upgrades/fleet-upgrades.schemas';
import { Reason } from '../../platform/http/reason.schemas';

const ON_PROVIDER = {
  method: 'POST',
  tag: 'Platform',
  access: { resource: 'placement', verb: 'update' },
  params: z.strictObject({ name: PathName }),
} as const;

const DrainBody = z.strictObject({
  to: Name.describe('A provider of the platform without offered classes.'),
  ...ROLLOUT_TERMS,
  overridesWindow: z.boolean().default(false).describe('Ignores maintenance windows.'),
});

export const toDrainRequest = (
  from: string,
  { to, overridesWindow, ...terms }: z.output<typeof DrainBody>,
): FleetUpgradeRequest => ({
  ...terms,
  tenants: [],
  rollout: { kind: 'drain', drain: { from, to }, overridesWindow },
});

export const drainProvider = declareRoute({
  ...ON_PROVIDER,
  id: 'drainProvider',
  path: 'fleet/providers/{name}:drain',
  summary: 'Moves all control planes of a provider to another, in stages',
  description:
    'No alias may name the provider. The drain is listed, paused, resumed and aborted as a fleet upgrade. Use dryRun to preview the clusters and their order.',
  query: DryRun,
  body: DrainBody,
  status: 201,
  response: z.union([FleetUpgradeModel, DryRunView]),
});

export const declareProviderLost = declareRoute({
  ...ON_PROVIDER,
  id: 'declareProviderLost',
  path: 'fleet/providers/{name}:declare-lost',
  summary: 'Declares a provider lost, and restores its clusters at another',
  description:
    'Each cluster whose API is confirmed to be down within 15 minutes is restored from its newest backup, and loses its later changes. No alias may name the provider. The restores are listed as a fleet upgrade, which replaces an open drain of the provider.',
  body: z.strictObject({
    to: Name.describe('A provider of the platform without offered classes.'),
    reason: Reason.describe('Recorded in the platform audit log.'),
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
  ...ON_PROVIDER,
  id: 'withdrawProviderLoss',
  path: 'fleet/providers/{name}:withdraw-loss',
  summary: 'Withdraws the declaration that a provider is lost',
  description: 'No further cluster is restored. Those that were restored stay at their new provider.',
  status: 204,
});
