import { api, unwrap, type Schemas } from './client';
import { pagedQuery } from './paging';
import { PLATFORM } from './platform';

/** Undefined means all tenants. */
export type AccessScope = string | undefined;

/** Polled, because the watch omits expiries and uses. An operator's is not, because each read is audited. */
export const accessQuery = (tenant: AccessScope, isVisitor: boolean) =>
  pagedQuery(
    isVisitor ? [tenant ?? PLATFORM, 'Access'] : [tenant, 'Token', 'some'],
    (query, signal) =>
      tenant === undefined
        ? api.GET('/api/v1/access', { params: { query }, signal })
        : api.GET('/api/v1/tenants/{tenant}/access', { params: { path: { tenant }, query }, signal }),
    isVisitor ? {} : { refetchInterval: 30_000 },
  );

export function revokeAccess(
  tenant: AccessScope,
  body: { person: string; keep: string[]; previewed?: string[] },
  dryRun: 'true' | 'false',
): Promise<Schemas['Revocation']> {
  const query = { dryRun };
  return unwrap(
    tenant === undefined
      ? api.POST('/api/v1/access:revoke', { params: { query }, body })
      : api.POST('/api/v1/tenants/{tenant}/access:revoke', { params: { path: { tenant }, query }, body }),
  );
}
