import { z } from 'zod';
import { ACCESS_MATRIX, type AccessKey } from '../../domain/access/access-matrix';
import { decideAccess } from '../../domain/access/decide-access';
import { explainRefusal } from '../../domain/access/explain-refusal';
import type { Principal, TenantRef } from '../../domain/access/principal';
import { TenantParams } from '../../platform/http/names';
import { declareRoute, type ResponseOf } from '../../platform/http/route';

export const listPermissions = declareRoute({
  id: 'listPermissions',
  method: 'GET',
  path: 'tenants/{tenant}/permissions',
  tag: 'Tenancy',
  summary: "Lists the caller's permissions in a tenant, with reasons for denials",
  description: "Based only on the role. See an object's allowedActions for what its state allows.",
  access: { resource: 'tenant', verb: 'get' },
  params: TenantParams,
  status: 200,
  response: z
    .strictObject({
      items: z.array(
        z.strictObject({
          resource: z.string(),
          verb: z.string(),
          refused: z
            .strictObject({ reason: z.string(), help: z.string() })
            .nullable()
            .describe('null = allowed.'),
        }),
      ),
    })
    .meta({ id: 'Permissions' }),
});

export function presentPermissions(
  { role, tenantId }: Principal,
  { id, name }: TenantRef,
): ResponseOf<typeof listPermissions> {
  const ownTenant = tenantId === id;
  const items = ACCESS_MATRIX.map(({ resource, verb }) => {
    const access = { resource, verb } as AccessKey;
    if (decideAccess({ role, ownTenant, access }) === 'allowed') {
      return { resource, verb, refused: null };
    }
    const { message: reason, help } = explainRefusal({ role, access, ownTenant, tenantName: name });
    return { resource, verb, refused: { reason, help } };
  });
  return { items };
}
