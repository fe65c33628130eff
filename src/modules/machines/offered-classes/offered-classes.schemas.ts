import { z } from 'zod';
import { ISOLATIONS } from '../../../domain/providers/check-offer';
import { Count, Name, PathName, Time, timeOf } from '../../../platform/http/names';
import { declareRoute } from '../../../platform/http/route';
import { DataDiskView, ShapeFields } from '../machines.schemas';
import type { OfferedClassRow } from './offered-class.repository';

const DefaultQuota = Count.describe(
  'The machines that each tenant may have, unless its own quota names the class. With 0, only those tenants see it.',
);

const OfferedClassView = z
  .strictObject({
    name: z.string(),
    provider: z.string().describe('Tenants never see it.'),
    cpus: z.int(),
    memoryBytes: z.int(),
    diskBytes: z.int(),
    dataDiskBytes: DataDiskView,
    defaultQuota: DefaultQuota,
    isolation: z
      .enum(ISOLATIONS)
      .describe(
        "What the provider's agents report about isolating clusters. It is unknown until one connects, and while one cannot prove it.",
      ),
    acceptSharedNetwork: z.boolean(),
    machines: Count.describe('The machines of all tenants.'),
    createdAt: Time,
  })
  .meta({ id: 'OfferedClass' });

export function presentOfferedClass(row: OfferedClassRow): z.output<typeof OfferedClassView> {
  const {
    name,
    provider,
    shape: { cpus, memoryBytes, diskBytes, dataDiskBytes },
    defaultQuota,
    isolation,
    machines,
  } = row;
  return {
    name,
    provider,
    cpus,
    memoryBytes,
    diskBytes,
    ...(dataDiskBytes !== undefined && { dataDiskBytes }),
    defaultQuota,
    isolation: isolation === 'partial' ? 'unknown' : isolation,
    acceptSharedNetwork: row.sharedNetwork,
    machines,
    createdAt: timeOf(row.createdAt),
  };
}

const write = { tag: 'Platform', access: { resource: 'offered-class', verb: 'write' } } as const;
const params = z.strictObject({ name: PathName });

export const listOfferedClasses = declareRoute({
  id: 'listOfferedClasses',
  method: 'GET',
  path: 'offered-classes',
  tag: 'Platform',
  summary: 'Operators only: lists the machine classes that tenants can use for workers',
  access: { resource: 'offered-class', verb: 'list' },
  response: z.strictObject({ items: z.array(OfferedClassView) }).meta({ id: 'OfferedClasses' }),
});

export const createOfferedClass = declareRoute({
  ...write,
  id: 'createOfferedClass',
  method: 'POST',
  path: 'offered-classes',
  summary: 'Operators only: offers a machine class to tenants',
  body: z.strictObject({
    name: Name,
    provider: Name.describe('A provider of the platform without an alias, so not one for control planes.'),
    ...ShapeFields,
    defaultQuota: DefaultQuota.default(10),
    acceptSharedNetwork: z
      .boolean()
      .default(false)
      .describe(
        "Allows a provider that does not isolate clusters. One tenant can then take over another's new machine.",
      ),
  }),
  status: 201,
  response: OfferedClassView,
});

export const setOfferedClassQuota = declareRoute({
  ...write,
  id: 'setOfferedClassQuota',
  method: 'PUT',
  path: 'offered-classes/{name}/default-quota',
  summary: 'Operators only: sets the default quota of an offered class; existing machines stay',
  params,
  body: z.strictObject({ defaultQuota: DefaultQuota }),
  status: 204,
});

export const deleteOfferedClass = declareRoute({
  ...write,
  id: 'deleteOfferedClass',
  method: 'DELETE',
  path: 'offered-classes/{name}',
  summary: 'Operators only: deletes an offered class that no cluster uses',
  params,
  status: 204,
});
