import { queryOptions } from '@tanstack/react-query';
import { unwrap, api, type Schemas } from './client';
import type { ClusterRef } from './cluster';
import { PLATFORM } from './platform';

export type ControlPlane = Schemas['ControlPlane'];
export type PlaneMachine = Schemas['ControlPlaneMachine'];

/** Operators have no watch on a tenant, and use this page while things change. */
const POLL_MS = 3_000;

export const controlPlaneQuery = ({ tenant, cluster }: ClusterRef) =>
  queryOptions({
    queryKey: [PLATFORM, 'ControlPlane', tenant, cluster],
    queryFn: ({ signal }) =>
      unwrap(
        api.GET('/api/v1/tenants/{tenant}/clusters/{cluster}/control-plane', {
          params: { path: { tenant, cluster } },
          signal,
        }),
      ),
    // A refusal is final, and each one is audited.
    refetchInterval: ({ state }) => (state.data === undefined ? false : POLL_MS),
  });

export const readOnlyPatchesQuery = ({ tenant, cluster }: ClusterRef) =>
  queryOptions({
    queryKey: [PLATFORM, 'ReadOnlyPatch', tenant, cluster],
    queryFn: ({ signal }) =>
      unwrap(
        api.GET('/api/v1/tenants/{tenant}/clusters/{cluster}/read-only-patches', {
          params: { path: { tenant, cluster } },
          signal,
        }),
      ),
  });
