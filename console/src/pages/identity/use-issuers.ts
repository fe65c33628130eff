import { useQuery } from '@tanstack/react-query';
import { PLATFORM } from '../../api/platform';
import { issuersQuery } from '../../api/tenant';

/**
 * The names of the identity providers that this tenant's users can sign in with, or with `workloads`, of the issuers of
 * its CI jobs. Undefined until they are loaded.
 */
export const useIssuers = (tenant: string, list: 'items' | 'workloads' = 'items'): string[] | undefined =>
  useQuery(issuersQuery)
    .data?.[list].filter(({ realm }) => realm === (tenant === PLATFORM ? 'platform' : 'tenants'))
    .map(({ name }) => name);
