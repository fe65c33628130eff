import { z } from 'zod';
import { Time, timeOf } from '../../platform/http/names';
import { declareRoute } from '../../platform/http/route';
import type { ChangeHolds } from './freeze.query';
import { Reason } from '../../platform/http/reason.schemas';

export const FreezeView = z
  .strictObject({
    frozen: z.boolean(),
    since: Time.nullable(),
    reason: z.string().nullable(),
    by: z.string().nullable().describe('Visible only to platform operators.'),
    databaseLoss: z
      .strictObject({ since: Time, until: Time })
      .optional()
      .describe(
        'The database has lost changes that were made in this period. Until an operator recovers it, all changes but revocations are refused.',
      ),
    recoveryDrill: z
      .literal(true)
      .optional()
      .describe('The installation is a restored copy that cannot affect clusters, backups or webhooks.'),
    revisions: z
      .strictObject({
        settings: z.string().describe('Differs after a setting has changed in any tenant.'),
        clusters: z
          .string()
          .optional()
          .describe(
            'Differs after a cluster has come or gone, or its verdict has changed. Not for auditors.',
          ),
      })
      .optional()
      .describe('Only for platform operators, who have no watch.'),
  })
  .meta({ id: 'Freeze' });

export const presentFreeze = (
  { freeze, loss, isDrill, revisions }: ChangeHolds,
  viewer: { readonly isPlatform: boolean },
): z.output<typeof FreezeView> => ({
  frozen: freeze !== undefined,
  since: freeze === undefined ? null : timeOf(freeze.at),
  reason: freeze?.reason ?? null,
  by: viewer.isPlatform ? (freeze?.by ?? null) : null,
  ...(loss && { databaseLoss: { since: timeOf(loss.since), until: timeOf(loss.until) } }),
  ...(isDrill === true && { recoveryDrill: true }),
  ...(revisions && { revisions }),
});

export const getFreeze = declareRoute({
  id: 'getFreeze',
  method: 'GET',
  path: 'freeze',
  tag: 'Platform',
  summary: 'Shows whether changes are frozen, since when, and why',
  access: { resource: 'freeze', verb: 'get' },
  response: FreezeView,
});

export const freezePlatform = declareRoute({
  id: 'freezePlatform',
  method: 'PUT',
  path: 'freeze',
  tag: 'Platform',
  summary: 'Blocks all tenant changes and starts no new steps on any cluster',
  description: 'Running steps finish. Clusters keep serving, and monitoring and backups continue.',
  access: { resource: 'freeze', verb: 'set' },
  body: z.strictObject({ reason: Reason.describe('Visible to all tenants.') }),
  response: FreezeView,
});

export const unfreezePlatform = declareRoute({
  id: 'unfreezePlatform',
  method: 'DELETE',
  path: 'freeze',
  tag: 'Platform',
  summary: 'Lifts the change freeze',
  access: { resource: 'freeze', verb: 'end' },
});
