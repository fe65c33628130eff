/** The caller's permissions in the tenant, with a reason for each denial. */
import { queryOptions, useQuery, useSuspenseQuery } from '@tanstack/react-query';
import { rowsSoFar } from './paging';
import { unwrap, api, type Schemas } from './client';
import { plainRefusal } from './console-help';

export const permissionsQuery = (tenant: string) =>
  queryOptions({
    queryKey: [tenant, 'Permissions'],
    // No abort signal: the next page needs the result too.
    queryFn: () => unwrap(api.GET('/api/v1/tenants/{tenant}/permissions', { params: { path: { tenant } } })),
    staleTime: Infinity,
  });

type Refusals = (resource: string, verb: string) => string | undefined;

const refusalsIn =
  (items: Readonly<Schemas['Permissions']['items']>): Refusals =>
  (resource, verb) => {
    const refused = items.find((item) => item.resource === resource && item.verb === verb)?.refused;
    return refused ? `${plainRefusal(refused.reason)}. ${refused.help}`.trimEnd() : undefined;
  };

/** Returns a lookup of denial reasons (undefined if allowed). Suspends until permissions load. */
export const useRefusals = (tenant: string): Refusals =>
  refusalsIn(useSuspenseQuery(permissionsQuery(tenant)).data.items);

/** Whether the action is allowed. False until permissions load. */
export function useMay(tenant: string, resource: string, verb: string): boolean {
  const { data } = useQuery(permissionsQuery(tenant));
  return data !== undefined && refusalsIn(data.items)(resource, verb) === undefined;
}

/** Like `useRefusals`, but does not suspend: everything is allowed until permissions load. */
export const useOptimisticRefusals = (tenant: string): Refusals =>
  refusalsIn(rowsSoFar(useQuery(permissionsQuery(tenant)).data));

/** A permission that a page needs. */
export type Needs = readonly [resource: string, verb: string];

/** Decides which links to offer. One that needs a permission appears once that is known, or if loading it failed. */
export function useOffered(tenant: string): {
  isKnown: boolean;
  isOffered: (needs: Needs | undefined) => boolean;
} {
  const { data, isPending } = useQuery(permissionsQuery(tenant));
  const refused = refusalsIn(rowsSoFar(data));
  return {
    isKnown: !isPending,
    isOffered: (needs) => needs === undefined || (!isPending && refused(...needs) === undefined),
  };
}
