import { z } from 'zod';
import { declareRoute } from '../../platform/http/route';
import { ClusterParams } from '../clusters/clusters.schemas';
import { PreviewToken, PreviewView, SyncedView } from './templates.schemas';

const SizeBody = z
  .strictObject({
    size: z.string().min(1).max(40).optional().describe('Of a managed control plane: a size tier.'),
    machines: z
      .record(z.string().min(1).max(63), z.int().min(0).max(1000))
      .optional()
      .describe('How many, by machine set; of sets whose machines come from a class.'),
  })
  .refine(({ size, machines }) => size !== undefined || Object.keys(machines ?? {}).length > 0, {
    error: 'must name a size or a machine set',
  });

export const scaleCluster = declareRoute({
  id: 'scaleCluster',
  method: 'POST',
  path: 'tenants/{tenant}/clusters/{cluster}:scale',
  tag: 'Clusters',
  summary: 'Gives a living cluster another size, or other numbers of machines',
  description:
    'As a sync of its own template with these sizes: write them into yours, too. What it has already begins nothing. With dryRun, only what would change.',
  access: { resource: 'cluster', verb: 'scale' },
  params: ClusterParams,
  query: z.strictObject({
    dryRun: z.enum(['true', 'false']).default('false'),
    previewToken: PreviewToken,
  }),
  body: SizeBody,
  status: 202,
  response: SyncedView,
  alternatives: { 200: PreviewView },
});
