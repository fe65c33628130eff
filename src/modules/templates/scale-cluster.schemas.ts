import { z } from 'zod';
import { MAX_SERVICE_ADDRESSES } from '../../domain/service-addresses/address-range';
import { declareRoute } from '../../platform/http/route';
import { ClusterParams } from '../clusters/clusters.schemas';
import { Accept } from './consent.schemas';
import { PreviewToken, PreviewView, SyncedView } from './templates.schemas';
import { Name } from '../../platform/http/names';

const PoolSize = z.int().min(0).max(1000);
const Range = z
  .strictObject({ min: PoolSize, max: PoolSize })
  .refine(({ min, max }) => min <= max, { error: 'must not be less than min', path: ['max'] });

const SizeBody = z
  .strictObject({
    size: z.string().min(1).max(40).optional().describe('Size tier of a managed control plane.'),
    machines: z
      .record(z.string().min(1).max(63), PoolSize)
      .optional()
      .describe('Machine count per set, for sets that use a machine class.'),
    autoscale: z
      .record(z.string().min(1).max(63), Range.nullable())
      .optional()
      .describe('Autoscaling range per pool. Null turns autoscaling off, and needs a count in machines.'),
    remove: z
      .array(z.string().min(1).max(63))
      .max(1000)
      .optional()
      .describe('Workers that the lower counts remove before any other, by name.'),
    serviceAddresses: z
      .int()
      .min(0)
      .max(MAX_SERVICE_ADDRESSES)
      .optional()
      .describe('The number of service addresses. A lower one releases the newest.'),
  })
  .refine(
    ({ size, machines, autoscale, serviceAddresses }) =>
      (size ?? serviceAddresses) !== undefined || Object.keys({ ...machines, ...autoscale }).length > 0,
    {
      error: 'must specify a size or a machine set, or serviceAddresses',
    },
  )
  .refine(
    ({ machines = {}, autoscale = {} }) =>
      Object.entries(autoscale).every(([pool, range]) => (range === null) === Object.hasOwn(machines, pool)),
    { error: 'must give a pool either a range, or null and a count in machines', path: ['autoscale'] },
  );

const change = {
  method: 'POST',
  tag: 'Clusters',
  access: { resource: 'cluster', verb: 'scale' },
  params: ClusterParams,
  query: z.strictObject({
    dryRun: z.enum(['true', 'false']).default('false'),
    accept: Accept,
    previewToken: PreviewToken,
  }),
  status: 202,
  response: SyncedView,
  alternatives: { 200: PreviewView },
} as const;

export const scaleCluster = declareRoute({
  ...change,
  id: 'scaleCluster',
  path: 'tenants/{tenant}/clusters/{cluster}:scale',
  summary: "Changes a cluster's size tier, machine counts or number of service addresses",
  description:
    "Equivalent to syncing the cluster's template with these sizes; update your copy too. Naming the current size applies the operator's latest definition of it. Removing workers without data needs no consent. Unchanged sizes start no operation. Use dryRun to preview.",
  body: SizeBody,
});

export const addWorkerPool = declareRoute({
  ...change,
  id: 'addWorkerPool',
  path: 'tenants/{tenant}/clusters/{cluster}:add-pool',
  summary: 'Adds a pool of workers from a machine class',
  description:
    "Equivalent to syncing the cluster's template with another Workers document; update your copy too.",
  body: z
    .strictObject({
      name: Name,
      machineClass: z.string().min(1).max(63),
      size: PoolSize.optional().describe('A fixed number of workers. Excludes autoscale.'),
      autoscale: Range.optional().describe('The range within which the pool scales with its pods.'),
    })
    .refine(({ size, autoscale }) => (size === undefined) !== (autoscale === undefined), {
      error: 'must specify either size or autoscale',
      path: ['size'],
    }),
});

export const removeWorkerPool = declareRoute({
  ...change,
  id: 'removeWorkerPool',
  path: 'tenants/{tenant}/clusters/{cluster}:remove-pool',
  summary: 'Removes a worker pool; its machines are drained and wiped',
  description:
    "Equivalent to syncing the cluster's template without that Workers document; update your copy too.",
  body: z.strictObject({ name: z.string().min(1).max(63) }),
});
