import { z } from 'zod';
import { FORESEEN_OUTCOMES } from '../../domain/moves/preview-provider-action';
import { VERDICT_STATUSES } from '../../domain/planner/model/verdict';
import { PROVIDER_HEALTH } from '../../domain/providers/evaluate-heartbeat';
import { Name, PathName, Time } from '../../platform/http/names';
import { declareRoute } from '../../platform/http/route';

const PreviewQuery = z
  .strictObject({
    action: z.enum(['drain', 'declare-lost', 'withdraw-loss', 'alias', 'delete']),
    to: Name.optional().describe('For drain and declare-lost: the provider that takes the control planes.'),
    alias: Name.optional().describe('For alias: the alias that is to name this provider.'),
    overridesWindow: z.enum(['true', 'false']).default('false').describe('For drain.'),
  })
  .refine(({ action, to }) => (action === 'drain' || action === 'declare-lost') === (to !== undefined), {
    path: ['to'],
    error: 'must be given for drain and declare-lost, and only for those',
  })
  .refine(({ action, alias }) => (action === 'alias') === (alias !== undefined), {
    path: ['alias'],
    error: 'must be given for the action alias, and only for that',
  });
export type ProviderAction = z.output<typeof PreviewQuery>;

const ProviderPreviewView = z
  .strictObject({
    refusal: z
      .strictObject({ code: z.string(), message: z.string(), help: z.string().nullable() })
      .nullable()
      .describe('Why the action would be refused now.'),
    summary: z.string().describe('A sentence on what the action does.'),
    warnings: z.array(z.string()).describe("Such as that a lost provider's agent still answers."),
    health: z.enum(PROVIDER_HEALTH).describe('Of the provider in the path.'),
    room: z
      .strictObject({
        fits: z.boolean().nullable().describe('Null if it is not known.'),
        message: z.string(),
      })
      .nullable()
      .describe('At the provider that gets control planes. A lack of room refuses nothing.'),
    clusters: z
      .array(
        z.strictObject({
          name: z.string().describe('TENANT/CLUSTER'),
          size: z.string(),
          verdict: z.enum(VERDICT_STATUSES),
          newestBackupAt: Time.nullable().describe('When its newest verified backup was taken.'),
          outcome: z.enum(FORESEEN_OUTCOMES),
          message: z.string(),
          details: z
            .string()
            .describe('The part of the message that its outcome does not imply. It can be empty.'),
        }),
      )
      .describe('Those that need attention come first.'),
  })
  .meta({ id: 'ProviderPreview' });
export type ProviderPreview = z.output<typeof ProviderPreviewView>;

export const previewProviderAction = declareRoute({
  id: 'previewProviderAction',
  method: 'GET',
  path: 'fleet/providers/{name}/preview',
  tag: 'Platform',
  summary: 'Operators only: shows what an action on a provider would do to each of its control planes',
  access: { resource: 'fleet', verb: 'get' },
  params: z.strictObject({ name: PathName }),
  query: PreviewQuery,
  response: ProviderPreviewView,
});
