import { z } from 'zod';
import { LINK_STATES } from '../../domain/link/link-state';
import { GIB } from '../../domain/shared/units';
import { nameFilter } from '../../platform/http/filters';
import { Name, optionalTimeOf, PathName, TenantParams, Time, timeOf } from '../../platform/http/names';
import { pageOf, PageQuery } from '../../platform/http/paging';
import { declareRoute } from '../../platform/http/route';
import { labelsOf, LabelsView, LabelValue } from '../../platform/http/labels.schemas';
import { CONTACTS, type MachineClassRow, type MachineRow } from './machine.repository';

export const MachineView = z
  .strictObject({
    id: z.string().describe('UUID of the machine itself.'),
    provider: z.string().describe('Empty for a machine that joined with a token.'),
    cluster: z.string().nullable(),
    hostname: z.string().nullable(),
    contact: z.string().describe('configured, maintenance, unreachable, foreign or unknown.'),
    stage: z.string().nullable(),
    talosVersion: z.string().nullable(),
    firstSeenAt: Time,
    lastSeenAt: Time.nullable(),
    goneAt: Time.nullable(),
    labels: LabelsView,
    hardware: z
      .strictObject({
        cpus: z.int(),
        memoryBytes: z.int(),
        disks: z.array(z.strictObject({ path: z.string(), sizeBytes: z.int(), model: z.string() })),
      })
      .nullable()
      .describe('Known for machines that joined with a token.'),
    link: z
      .strictObject({ state: z.enum(LINK_STATES), transport: z.enum(['udp', 'grpc']) })
      .nullable()
      .describe('Its SideroLink tunnel.'),
    conflictAt: Time.nullable().describe(
      'When another machine last tried to join with the same UUID, if within an hour.',
    ),
  })
  .meta({ id: 'Machine' });

export function presentMachine(row: MachineRow): z.output<typeof MachineView> {
  const { id, hostname, contact, stage, talosVersion } = row;
  return {
    id,
    provider: row.providerName,
    cluster: row.clusterName,
    hostname,
    contact,
    stage,
    talosVersion,
    firstSeenAt: timeOf(row.firstSeenAt),
    lastSeenAt: optionalTimeOf(row.lastSeenAt),
    goneAt: optionalTimeOf(row.goneAt),
    labels: row.labels,
    hardware: row.hardware && { ...row.hardware, disks: [...row.hardware.disks] },
    link: row.link,
    conflictAt: optionalTimeOf(row.conflictAt),
  };
}

const DiskSize = z
  .int()
  .min(GIB)
  .max(65_536 * GIB);

export const DataDiskView = z.int().optional().describe('Absent if the machines have no data disk.');

export const ShapeFields = {
  cpus: z.int().min(1).max(1024),
  memoryBytes: z
    .int()
    .min(GIB)
    .max(4096 * GIB),
  diskBytes: DiskSize,
  dataDiskBytes: DiskSize.optional().describe(
    'The size of a second disk with the serial quorate-data. Talos is never installed on it.',
  ),
};

export const MachineClassView = z
  .strictObject({
    name: z.string(),
    provider: z.string(),
    cpus: z.int(),
    memoryBytes: z.int(),
    diskBytes: z.int(),
    dataDiskBytes: DataDiskView,
    selector: LabelsView.nullable().describe('If set, the provider is empty and the sizes are 0.'),
    quota: z
      .strictObject({ limit: z.int(), used: z.int() })
      .nullable()
      .describe('Set for a class that the platform offers for workers. Its provider is empty.'),
    inUse: z
      .boolean()
      .optional()
      .describe('Set when one class is read. A class that a template names cannot be deleted.'),
    createdAt: Time,
  })
  .meta({ id: 'MachineClass' });

export function presentMachineClass(row: MachineClassRow): z.output<typeof MachineClassView> {
  const { cpus, memoryBytes, diskBytes, dataDiskBytes } = row.shape;
  return {
    name: row.name,
    provider: row.providerName,
    cpus,
    memoryBytes,
    diskBytes,
    ...(dataDiskBytes !== undefined && { dataDiskBytes }),
    selector: row.selector,
    quota: row.quota ?? null,
    ...(row.inUse !== undefined && { inUse: row.inUse }),
    createdAt: timeOf(row.createdAt),
  };
}

export const listMachines = declareRoute({
  id: 'listMachines',
  method: 'GET',
  path: 'tenants/{tenant}/machines',
  tag: 'Machines',
  summary: "Lists the tenant's own machines",
  access: { resource: 'machine', verb: 'list' },
  params: TenantParams,
  query: z.strictObject({
    ...PageQuery,
    search: z.string().max(253).optional().describe('Hostname substring or machine ID.'),
    provider: nameFilter('provider'),
    contact: z.enum(CONTACTS).optional(),
    free: z
      .enum(['true', 'false'])
      .optional()
      .describe('Filters by whether the machine belongs to a cluster.'),
  }),
  response: pageOf(MachineView),
});

export const listMachineClasses = declareRoute({
  id: 'listMachineClasses',
  method: 'GET',
  path: 'tenants/{tenant}/machine-classes',
  tag: 'Machines',
  summary: "Lists the tenant's machine classes by name",
  description:
    'The first page starts with the classes that the platform offers, in addition to pageSize. An operator for a prefix gets only those.',
  access: { resource: 'machine-class', verb: 'list' },
  params: TenantParams,
  query: z.strictObject(PageQuery),
  response: pageOf(MachineClassView),
});

export const createMachineClass = declareRoute({
  id: 'createMachineClass',
  method: 'POST',
  path: 'tenants/{tenant}/machine-classes',
  tag: 'Machines',
  summary: 'Creates a machine class that requests machines from a provider, or selects them by label',
  access: { resource: 'machine-class', verb: 'create' },
  params: TenantParams,
  body: z
    .strictObject({
      provider: Name.describe("One of the tenant's providers."),
      ...ShapeFields,
      selector: labelsOf(LabelValue).describe(
        'Labels that a machine must have. Excludes the provider and sizes.',
      ),
    })
    .partial()
    .extend({ name: Name })
    .superRefine((body, context) => {
      const selects = body.selector !== undefined;
      for (const field of ['provider', 'cpus', 'memoryBytes', 'diskBytes', 'dataDiskBytes'] as const) {
        const isOptional = field === 'dataDiskBytes' && !selects;
        if (!isOptional && selects === (body[field] !== undefined)) {
          context.addIssue({
            code: 'custom',
            path: [field],
            message: selects ? 'cannot be combined with selector' : 'is required without a selector',
          });
        }
      }
    }),
  status: 201,
  response: MachineClassView,
});

const ClassParams = z.strictObject({ tenant: PathName, name: PathName });

export const getMachineClass = declareRoute({
  id: 'getMachineClass',
  method: 'GET',
  path: 'tenants/{tenant}/machine-classes/{name}',
  tag: 'Machines',
  summary: "Reads one of the tenant's own machine classes",
  access: { resource: 'machine-class', verb: 'get' },
  params: ClassParams,
  response: MachineClassView,
});

export const deleteMachineClass = declareRoute({
  id: 'deleteMachineClass',
  method: 'DELETE',
  path: 'tenants/{tenant}/machine-classes/{name}',
  tag: 'Machines',
  summary: 'Deletes a machine class that no cluster uses',
  access: { resource: 'machine-class', verb: 'delete' },
  params: ClassParams,
});

const MachineParams = z.strictObject({ tenant: PathName, machine: PathName });

export const labelMachine = declareRoute({
  id: 'labelMachine',
  method: 'POST',
  path: 'tenants/{tenant}/machines/{machine}:label',
  tag: 'Machines',
  summary: 'Sets or removes labels of a machine',
  access: { resource: 'machine', verb: 'label' },
  params: MachineParams,
  body: z.strictObject({
    labels: labelsOf(LabelValue.nullable()).describe('Null removes a label. Other labels stay.'),
  }),
  response: MachineView,
});

export const removeMachine = declareRoute({
  id: 'removeMachine',
  method: 'DELETE',
  path: 'tenants/{tenant}/machines/{machine}',
  tag: 'Machines',
  summary: 'Removes a machine that joined with a token and belongs to no cluster',
  description:
    'Closes its tunnel and makes its encrypted disks unreadable. It joins again if its join token is still valid.',
  access: { resource: 'machine', verb: 'delete' },
  params: MachineParams,
});

export const readKernelLog = declareRoute({
  id: 'readKernelLog',
  method: 'GET',
  path: 'tenants/{tenant}/machines/{machine}/kernel-log',
  tag: 'Machines',
  summary: 'Returns the last 32 KiB of the kernel log of a linked machine',
  access: { resource: 'machine', verb: 'read-log' },
  params: MachineParams,
  response: z.strictObject({ text: z.string() }).meta({ id: 'KernelLog' }),
});
