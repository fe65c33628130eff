import { z } from 'zod';
import { USE_DEFAULT } from '../../domain/quota/change-quota';
import { Count, Name, TenantParams } from '../../platform/http/names';
import { declareRoute } from '../../platform/http/route';

const Use = z.strictObject({ limit: Count, used: Count });
const SizeLimit = Count.nullable().describe('Null is no limit.');
const SizeName = z.string().min(1).max(63);
const SizeLimits = z.record(SizeName, SizeLimit);
const AMOUNTS = {
  clusters: Count.optional(),
  machines: Count.optional(),
  tokens: Count.optional(),
  serviceAddresses: Count.optional().describe('If omitted, it stays.'),
};

const ChangedCount = z.union([Count, z.literal(USE_DEFAULT)], 'must be a whole number from 0, or "default"');
const CHANGES = {
  clusters: ChangedCount.optional(),
  machines: ChangedCount.optional(),
  tokens: ChangedCount.optional(),
  serviceAddresses: ChangedCount.optional(),
  sizes: z
    .record(SizeName, ChangedCount.nullable())
    .optional()
    .describe(
      'Control planes by size. Null is no limit, and `*` stands for each size without a limit of its own.',
    ),
};

export const FirstQuota = z
  .strictObject({
    ...AMOUNTS,
    serviceAddresses: Count.optional(),
    classes: z.record(Name, Count).optional().describe('Machines of each offered class.'),
    sizes: SizeLimits.optional().describe(
      'Control planes by size. `*` stands for the sizes that it does not name.',
    ),
  })
  .describe('An omitted limit gets its default.')
  .meta({ id: 'FirstQuota' });

export const QuotaView = z
  .strictObject({
    clusters: Use,
    machines: Use.describe('Machines requested by templates, excluding managed control planes.'),
    tokens: Use.describe('Tokens that are neither revoked nor expired.'),
    serviceAddresses: Use,
    classes: z
      .array(
        Use.extend({
          name: z.string(),
          isDefault: z.boolean().describe("The limit is the class's default quota."),
        }),
      )
      .describe('Machines of each class that the platform offers to the tenant.'),
    sizes: z
      .array(
        z.strictObject({
          name: z.string(),
          limit: SizeLimit,
          used: Count,
          isDefault: z.boolean().describe("The limit is the size's default quota."),
        }),
      )
      .describe('Managed control planes of each size. One counts until its machines are gone.'),
    sizeLimits: SizeLimits.describe("The tenant's own limits, as they were written to `sizes`."),
  })
  .meta({ id: 'Quota' });

export const getQuota = declareRoute({
  id: 'getQuota',
  method: 'GET',
  path: 'tenants/{tenant}/quota',
  tag: 'Tenancy',
  summary: "Reads the tenant's quota and usage",
  access: { resource: 'quota', verb: 'get' },
  params: TenantParams,
  response: QuotaView,
});

export const putQuota = declareRoute({
  id: 'putQuota',
  method: 'PUT',
  path: 'tenants/{tenant}/quota',
  tag: 'Tenancy',
  summary: "Sets the tenant's quota; omitted limits are reset to their defaults",
  description:
    'That applies to clusters, machines and tokens. To change some limits and keep all others, use PATCH.',
  access: { resource: 'quota', verb: 'write' },
  params: TenantParams,
  body: z.strictObject({
    ...AMOUNTS,
    classes: z
      .record(Name, Count)
      .optional()
      .describe(
        'Limits for offered classes; a class that it does not name gets its default. If omitted, they all stay.',
      ),
    sizes: SizeLimits.optional().describe(
      'Control planes by size. `*` stands for the sizes that it does not name, which otherwise get their defaults. If omitted, they all stay.',
    ),
  }),
  response: QuotaView,
});

export const updateQuota = declareRoute({
  id: 'updateQuota',
  method: 'PATCH',
  path: 'tenants/{tenant}/quota',
  tag: 'Tenancy',
  summary: "Operators only: changes some limits of the tenant's quota",
  description:
    'Every limit that the request omits stays, also within `sizes` and `classes`. The value `default` resets a limit.',
  access: { resource: 'quota', verb: 'write' },
  params: TenantParams,
  body: z.strictObject({
    ...CHANGES,
    classes: z.record(Name, ChangedCount).optional().describe('Machines of each offered class.'),
  }),
  response: QuotaView,
});

const QuotaDefaultsView = z
  .strictObject({
    clusters: Count,
    machines: Count,
    tokens: Count,
    serviceAddresses: Count,
    classes: z
      .array(z.strictObject({ name: z.string(), limit: Count }))
      .describe("Each offered class's default quota, which is set on the class."),
    sizes: z.array(z.strictObject({ name: z.string(), limit: SizeLimit })),
    sizeLimits: SizeLimits.describe('The limits as they were written to `sizes`.'),
  })
  .meta({ id: 'QuotaDefaults' });

export const getQuotaDefaults = declareRoute({
  id: 'getQuotaDefaults',
  method: 'GET',
  path: 'fleet/quota-defaults',
  tag: 'Tenancy',
  summary: 'Operators only: reads the quota that a new tenant gets',
  access: { resource: 'quota-defaults', verb: 'get' },
  response: QuotaDefaultsView,
});

export const putQuotaDefaults = declareRoute({
  id: 'putQuotaDefaults',
  method: 'PUT',
  path: 'fleet/quota-defaults',
  tag: 'Tenancy',
  summary: 'Operators only: sets the default quota; omitted amounts are reset to the built-in ones',
  description:
    'Clusters, machines, tokens and service addresses are copied to each new tenant. The limit of a size applies to every tenant without one of its own.',
  access: { resource: 'quota-defaults', verb: 'write' },
  body: z.strictObject({
    ...AMOUNTS,
    sizes: SizeLimits.optional().describe(
      'Control planes by size. `*` stands for the sizes that it does not name, which otherwise have no limit. If omitted, they all stay.',
    ),
  }),
  response: QuotaDefaultsView,
});

export const updateQuotaDefaults = declareRoute({
  id: 'updateQuotaDefaults',
  method: 'PATCH',
  path: 'fleet/quota-defaults',
  tag: 'Tenancy',
  summary: 'Operators only: changes some limits of the default quota',
  description:
    'Every limit that the request omits stays, also within `sizes`. The value `default` resets a limit to the built-in one.',
  access: { resource: 'quota-defaults', verb: 'write' },
  body: z.strictObject(CHANGES),
  response: QuotaDefaultsView,
});
