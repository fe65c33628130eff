import { z } from 'zod';
import { ACCESS_MATRIX, type AccessKey } from '../../domain/access/access-matrix';
import { decideAccess } from '../../domain/access/decide-access';
import { explainRefusal } from '../../domain/access/explain-refusal';
import type { Principal, TenantRef } from '../../domain/access/principal';
import { TenantParams } from '../../platform/http/names';
import { declareRoute, type ResponseOf } from '../../platform/http/route';
import { refuseInTenantState } from '../../domain/access/check-tenant-state';

export const listPermissions = declareRoute({
  id: 'listPermissions',
  method: 'GET',
  path: 'tenants/{tenant}/permissions',
  tag: 'Tenancy',
  summary: "Lists the caller's permissions in a tenant, with reasons for denials",
  description:
    "Based only on the role and the tenant's state. See an object's allowedActions for what its state allows.",
  access: { resource: 'tenant', verb: 'get' },
  params: TenantParams,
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
  principal: Principal,
  tenant: TenantRef,
): ResponseOf<typeof listPermissions> {
  const { role, tenantId, mayPreview } = principal;
  const ownTenant = tenantId === tenant.id;
  const items = ACCESS_MATRIX.map(({ resource, verb }) => {
    const access = { resource, verb } as AccessKey;
    if (decideAccess({ role, ownTenant, access, mayPreview }) === 'allowed') {
      const refusal = refuseInTenantState({ principal, tenant }, role, access);
      return {
        resource,
        verb,
        refused: refusal === undefined ? null : { reason: refusal.message, help: '' },
      };
    }
    const { message: reason, help } = explainRefusal({ role, access, ownTenant, tenantName: tenant.name });
    return { resource, verb, refused: { reason, help } };
  });
  return { items };
}
