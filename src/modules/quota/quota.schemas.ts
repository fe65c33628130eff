import { z } from 'zod';
import { Count, Name, TenantParams } from '../../platform/http/names';
import { declareRoute } from '../../platform/http/route';

const Use = z.strictObject({ limit: Count, used: Count });
export const QuotaView = z
  .strictObject({
    clusters: Use,
    machines: Use.describe('Machines requested by templates, excluding managed control planes.'),
    tokens: Use.describe('Tokens that are neither revoked nor expired.'),
    classes: z
      .array(
        Use.extend({
          name: z.string(),
          isDefault: z.boolean().describe("The limit is the class's default quota."),
        }),
      )
      .describe('Machines of each class that the platform offers to the tenant.'),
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
  status: 200,
  response: QuotaView,
});

export const putQuota = declareRoute({
  id: 'putQuota',
  method: 'PUT',
  path: 'tenants/{tenant}/quota',
  tag: 'Tenancy',
  summary: "Sets the tenant's quota; omitted limits are reset to their defaults",
  access: { resource: 'quota', verb: 'write' },
  params: TenantParams,
  body: z.strictObject({
    clusters: Count.optional(),
    machines: Count.optional(),
    tokens: Count.optional(),
    classes: z
      .record(Name, Count)
      .optional()
      .describe(
        'Limits for offered classes; a class that it does not name gets its default. If omitted, they all stay.',
      ),
  }),
  status: 200,
  response: QuotaView,
});
