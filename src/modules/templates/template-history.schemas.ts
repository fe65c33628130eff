/** The routes that read a cluster's stored template and its earlier revisions. */
import { z } from 'zod';
import { PathName, Time, timeOf } from '../../platform/http/names';
import { declareRoute } from '../../platform/http/route';
import type { ClusterRevision } from './cluster-revision.repository';

const ExportedTemplate = z
  .strictObject({
    template: z.string(),
    files: z
      .record(z.string(), z.string())
      .describe('Contents of the files referenced with file, by path relative to the template.'),
  })
  .meta({ id: 'ExportedTemplate' });

export const exportTemplate = declareRoute({
  id: 'exportTemplate',
  method: 'GET',
  path: 'tenants/{tenant}/clusters/{cluster}/template',
  tag: 'Templates',
  summary: "Exports a cluster's template; the request is audited",
  description: 'Syncing the export changes nothing. Patches are returned as written, including any secrets.',
  access: { resource: 'template', verb: 'export' },
  params: z.strictObject({ tenant: PathName, cluster: PathName }),
  query: z.strictObject({
    generation: z.coerce
      .number()
      .int()
      .min(1)
      .max(2_147_483_647)
      .optional()
      .describe('Generation of an earlier revision; omit for the current one.'),
  }),
  secret: true,
  response: ExportedTemplate,
});

const RevisionView = z
  .strictObject({
    generation: z.int(),
    until: Time,
    changedBy: z.string().describe('Who replaced this revision, and so wrote the next one.'),
  })
  .meta({ id: 'ClusterRevision' });

export const presentRevision = ({ until, ...rest }: ClusterRevision): z.output<typeof RevisionView> => ({
  ...rest,
  until: timeOf(until),
});

export const listRevisions = declareRoute({
  id: 'listRevisions',
  method: 'GET',
  path: 'tenants/{tenant}/clusters/{cluster}/revisions',
  tag: 'Templates',
  summary: 'Lists earlier template revisions, newest first',
  description: 'Returns the last 20. Export a revision by its generation.',
  access: { resource: 'template', verb: 'export' },
  params: z.strictObject({ tenant: PathName, cluster: PathName }),
  response: z.strictObject({ items: z.array(RevisionView) }),
});
