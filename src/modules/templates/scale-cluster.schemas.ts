import { z } from 'zod';
import { declareRoute } from '../../platform/http/route';
import { ClusterParams } from '../clusters/clusters.schemas';
import { PreviewToken, PreviewView, SyncedView } from './templates.schemas';

const SizeBody = z
  .strictObject({
    size: z.string().min(1).max(40).optional().describe('Size tier of a managed control plane.'),
    machines: z
      .record(z.string().min(1).max(63), z.int().min(0).max(1000))
      .optional()
      .describe('Machine count per set, for sets that use a machine class.'),
  })
  .refine(({ size, machines }) => size !== undefined || Object.keys(machines ?? {}).length > 0, {
    error: 'must specify a size or a machine set',
  });

export const scaleCluster = declareRoute({
  id: 'scaleCluster',
  method: 'POST',
  path: 'tenants/{tenant}/clusters/{cluster}:scale',
  tag: 'Clusters',
  summary: "Changes a cluster's size tier or machine counts",
  description:
    "Equivalent to syncing the cluster's template with these sizes; update your copy too. Unchanged sizes start no operation. Use dryRun to preview.",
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
