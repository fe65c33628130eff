import { useQuery } from '@tanstack/react-query';
import { PLATFORM } from '../../api/platform';
import { derived, type Read } from '../../ui/known';
import { issuersQuery } from '../../api/tenant';

/**
 * The names of the identity providers that this tenant's users can sign in with, or with `workloads`, of the issuers of
 * its CI jobs.
 */
export const useIssuers = (tenant: string, list: 'items' | 'workloads' = 'items'): Read<string[]> =>
  derived(useQuery(issuersQuery), (data) =>
    data[list]
      .filter(({ realm }) => realm === (tenant === PLATFORM ? 'platform' : 'tenants'))
      .map(({ name }) => name),
  );
