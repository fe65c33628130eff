import { z } from 'zod';
import { Count, TenantParams } from '../../platform/http/names';
import { declareRoute } from '../../platform/http/route';

const Use = z.strictObject({ limit: Count, used: Count });
export const QuotaView = z
  .strictObject({
    clusters: Use,
    machines: Use.describe('Machines requested by templates, excluding managed control planes.'),
    tokens: Use.describe('Tokens that are neither revoked nor expired.'),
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
  }),
  status: 200,
  response: QuotaView,
});
