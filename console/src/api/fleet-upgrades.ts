import { infiniteQueryOptions, queryOptions } from '@tanstack/react-query';
import type { paths } from '../generated/api';
import { unwrap, api, type Schemas } from './client';
import { pages } from './fleet';
import { PLATFORM } from './platform';

const UPGRADES = '/api/v1/fleet/upgrades';
const UPGRADE = `${UPGRADES}/{upgrade}` as const;
const POLL_MS = 5_000;

export type FleetUpgrade = Schemas['FleetUpgrade'];
export type FleetUpgradeRequest =
  paths[typeof UPGRADES]['post']['requestBody']['content']['application/json'];
export type FleetUpgradeAction = 'pause' | 'resume' | 'abort';

export const fleetUpgradesQuery = infiniteQueryOptions({
  queryKey: [PLATFORM, 'FleetUpgrade'],
  queryFn: ({ pageParam: pageToken, signal }) =>
    unwrap(api.GET(UPGRADES, { params: { query: { pageSize: 20, pageToken } }, signal })),
  ...pages,
});

export const fleetUpgradeQuery = (upgrade: string) =>
  queryOptions({
    queryKey: [PLATFORM, 'FleetUpgrade', upgrade],
    queryFn: ({ signal }) => unwrap(api.GET(UPGRADE, { params: { path: { upgrade } }, signal })),
    refetchInterval: POLL_MS,
  });

export const fleetUpgradeClustersQuery = (
  upgrade: string,
  state: Schemas['FleetUpgradeCluster']['state'] | undefined,
) =>
  infiniteQueryOptions({
    queryKey: [PLATFORM, 'FleetUpgrade', upgrade, 'clusters', state],
    queryFn: ({ pageParam: pageToken, signal }) =>
      unwrap(
        api.GET(`${UPGRADE}/clusters`, {
          params: { path: { upgrade }, query: { ...(state && { state }), pageSize: 100, pageToken } },
          signal,
        }),
      ),
    ...pages,
  });

/** Previews the stages with a dry run. */
export const upgradePreviewQuery = (request: FleetUpgradeRequest) =>
  queryOptions({
    // Not under PLATFORM: starting the upgrade refetches those queries, and this one would then be refused.
    queryKey: ['DryRun', 'FleetUpgrade', request],
    gcTime: 0,
    queryFn: async ({ signal }) => {
      const preview = await unwrap(
        api.POST(UPGRADES, { params: { query: { dryRun: 'true' } }, body: request, signal }),
      );
      return 'consequences' in preview ? preview.consequences : [];
    },
    retry: false,
  });

export async function startFleetUpgrade(request: FleetUpgradeRequest): Promise<string> {
  const started = await unwrap(api.POST(UPGRADES, { body: request }));
  return 'id' in started ? started.id : '';
}

export function controlFleetUpgrade(upgrade: string, turn: FleetUpgradeAction): Promise<FleetUpgrade> {
  const init = { params: { path: { upgrade } } };
  switch (turn) {
    case 'pause':
      return unwrap(api.POST(`${UPGRADE}:pause`, init));
    case 'resume':
      return unwrap(api.POST(`${UPGRADE}:resume`, init));
    case 'abort':
      return unwrap(api.POST(`${UPGRADE}:abort`, init));
  }
}
