import { z } from 'zod';
import { Name, TenantParams } from '../../platform/http/names';
import { declareRoute } from '../../platform/http/route';
import { PreviewToken, PreviewView, SyncedView } from './templates.schemas';
import { TtlSeconds } from '../clusters/clusters.schemas';

const Version = z.string().min(1).max(40).optional();

export const createCluster = declareRoute({
  id: 'createCluster',
  method: 'POST',
  path: 'tenants/{tenant}/clusters',
  tag: 'Clusters',
  summary: 'Creates a cluster with a managed control plane, without a template',
  description: 'The server writes the template, which you can export. It never changes an existing cluster.',
  access: { resource: 'cluster', verb: 'create' },
  params: TenantParams,
  query: z.strictObject({ dryRun: z.enum(['true', 'false']).default('false'), previewToken: PreviewToken }),
  body: z.strictObject({
    name: Name,
    size: z.string().min(1).max(40).default('xs').describe('Size tier of the control plane.'),
    workers: z
      .int()
      .min(0)
      .max(1000)
      .optional()
      .describe('Machines of the pool named workers. Defaults to 0, unless `recommended` is set.'),
    machineClass: z
      .string()
      .min(1)
      .max(63)
      .optional()
      .describe(
        "The workers' class. Defaults to the smallest offered class, or else to the tenant's only class.",
      ),
    talosVersion: Version.describe(
      'Without it, the cluster follows the minor version of the starter templates, or the newest if the version policy excludes that.',
    ),
    kubernetesVersion: Version.describe(
      'Without it, the cluster follows the minor version in `defaultVersions` of the options, if the Talos version runs it.',
    ),
    labels: z
      .record(z.string().max(1000), z.string().max(16_384))
      .optional()
      .describe("The cluster's labels, by the rules of a template."),
    ttlSeconds: TtlSeconds.optional().describe('A lifetime, after which the cluster is deleted.'),
    recommended: z
      .boolean()
      .default(false)
      .describe(
        "Uses the console's defaults: it runs metrics-server, and has two workers of an offered class if the quota has room.",
      ),
  }),
  status: 202,
  response: SyncedView,
  alternatives: { 200: PreviewView },
});

export type ClusterOrder = z.output<typeof createCluster.body>;
