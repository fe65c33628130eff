import { z } from 'zod';
import { GIB } from '../../domain/shared/units';
import { BUILT_IN_TIERS, hasResources, type StoredTier } from '../../domain/sizes/size-tiers';
import { Count, Name, PathName } from '../../platform/http/names';
import { declareRoute } from '../../platform/http/route';
import type { SizeUse } from './size.repository';
import { lineOf } from '../../platform/http/line.schemas';

const gibibytes = (min: number, max: number) => {
  const range = `must be between ${min} and ${max} GiB`;
  return z
    .int()
    .min(min * GIB, range)
    .max(max * GIB, range)
    .multipleOf(2 ** 20, 'must be a whole number of MiB');
};

/** The minimums are those of Talos for a control-plane machine. etcd suggests a quota of at most 8 GiB. */
const fields = {
  machines: z.literal([1, 3, 5], 'must be 1, 3 or 5'),
  cpus: z.int().min(1).max(256).describe('Per machine, like the memory and the disk.'),
  memoryBytes: gibibytes(2, 1024),
  diskBytes: gibibytes(10, 4096),
  etcdQuotaBytes: gibibytes(2, 8),
  description: lineOf('must be one line', z.string().trim()).max(200).describe('Shown to tenants.'),
};

const SizeBody = z
  .strictObject(fields)
  .refine((size) => size.etcdQuotaBytes <= size.memoryBytes, {
    path: ['etcdQuotaBytes'],
    error: 'must not exceed the memory',
  })
  .refine((size) => size.diskBytes >= 4 * size.etcdQuotaBytes, {
    path: ['diskBytes'],
    error:
      'must be at least four times the etcd quota, because defragmentation and snapshots copy the database',
  });

export const SizeView = z
  .strictObject({
    name: z.string(),
    ...fields,
    builtIn: z.boolean(),
    retired: z.boolean().describe('Clusters keep a retired size, but none can choose it.'),
    clusters: Count.describe('How many clusters have this size.'),
    outdatedClusters: Count.describe('How many of those have the resources from before an edit.'),
    version: Count,
  })
  .meta({ id: 'Size' });

export function presentSize(size: StoredTier, uses: readonly SizeUse[]): z.output<typeof SizeView> {
  const { name, machines, shape, etcdQuotaBytes, description, retired, version } = size;
  const own = uses.filter(({ chosen }) => chosen.size === name);
  const count = (some: readonly SizeUse[]): number => some.reduce((sum, { clusters }) => sum + clusters, 0);
  return {
    name,
    machines,
    ...shape,
    etcdQuotaBytes,
    description,
    retired,
    version,
    builtIn: BUILT_IN_TIERS.some((tier) => tier.name === name),
    clusters: count(own),
    outdatedClusters: count(own.filter(({ chosen }) => !hasResources(chosen, size))),
  };
}

export const listSizes = declareRoute({
  id: 'listSizes',
  method: 'GET',
  path: 'sizes',
  tag: 'Options',
  summary: 'Operators only: lists the control-plane sizes, including retired ones',
  description: 'Tenants find the available sizes in /options.',
  access: { resource: 'size', verb: 'list' },
  response: z.strictObject({ items: z.array(SizeView) }),
});

export const getSize = declareRoute({
  id: 'getSize',
  method: 'GET',
  path: 'sizes/{tier}',
  tag: 'Options',
  summary: 'Operators only: reads one control-plane size, even if it is retired',
  access: { resource: 'size', verb: 'list' },
  params: z.strictObject({ tier: PathName }),
  response: SizeView,
});

const write = {
  tag: 'Options',
  access: { resource: 'size', verb: 'write' },
  status: 200,
  response: SizeView,
} as const;

export const putSize = declareRoute({
  ...write,
  id: 'putSize',
  method: 'PUT',
  path: 'sizes/{tier}',
  summary: 'Adds or edits a control-plane size',
  description:
    'Existing clusters keep their resources until they are resized. Send If-Match: "0" to add a size only if its name is free.',
  params: z.strictObject({ tier: Name.max(20) }),
  body: SizeBody,
  etag: true,
});

export const retireSize = declareRoute({
  ...write,
  id: 'retireSize',
  method: 'POST',
  path: 'sizes/{tier}:retire',
  summary: 'Stops offering a size; clusters that have it are unaffected',
  params: z.strictObject({ tier: PathName }),
});

export const restoreSize = declareRoute({
  ...write,
  id: 'restoreSize',
  method: 'POST',
  path: 'sizes/{tier}:restore',
  summary: 'Offers a retired size again',
  params: z.strictObject({ tier: PathName }),
});
