import { z } from 'zod';
import { declareRoute } from '../../platform/http/route';
import { DryRun, DryRunView } from '../clusters/dry-run.schemas';
import type { FleetUpgradeRequest } from './fleet-upgrade.repository';
import { FleetUpgradeModel, ROLLOUT_TERMS, Tenants } from './fleet-upgrades.schemas';

const ConversionBody = z.strictObject({
  tenants: Tenants,
  ...ROLLOUT_TERMS,
  overridesWindow: z.boolean().default(false).describe('Ignores maintenance windows.'),
});

export const toConversionRequest = ({
  overridesWindow,
  ...terms
}: z.output<typeof ConversionBody>): FleetUpgradeRequest => ({
  ...terms,
  rollout: { kind: 'conversion', overridesWindow },
});

export const startConversion = declareRoute({
  id: 'startConversion',
  method: 'POST',
  path: 'fleet/conversions',
  tag: 'Platform',
  summary: 'Converts exposed control planes to hidden nodes with konnectivity, in stages',
  description:
    'Includes the managed clusters with registered control-plane nodes or without konnectivity. New machines replace theirs one at a time, in their maintenance windows. The conversion is listed, paused, resumed and aborted as a fleet upgrade. Use dryRun to preview it.',
  access: { resource: 'fleet-upgrade', verb: 'start' },
  query: DryRun,
  body: ConversionBody,
  status: 201,
  response: z.union([FleetUpgradeModel, DryRunView]),
});
