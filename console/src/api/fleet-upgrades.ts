import { queryOptions } from '@tanstack/react-query';
import type { paths } from '../generated/api';
import { unwrap, api, type Schemas } from './client';
import { POLLED } from './fleet';
import { pagedQuery } from './paging';
import { PLATFORM } from './platform';

const UPGRADES = '/api/v1/fleet/upgrades';
const UPGRADE = `${UPGRADES}/{upgrade}` as const;
const POLL_MS = 5_000;

export type FleetUpgrade = Schemas['FleetUpgrade'];
export type FleetUpgradeRequest =
  paths[typeof UPGRADES]['post']['requestBody']['content']['application/json'];
export type FleetUpgradeAction = 'pause' | 'resume' | 'abort';

export const fleetUpgradesQuery = (of: 'upgrades' | 'providers') =>
  pagedQuery(
    [PLATFORM, 'FleetUpgrade', { of }],
    (page, signal) => api.GET(UPGRADES, { params: { query: { ...page, pageSize: 20, of } }, signal }),
    POLLED,
  );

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
  pagedQuery(
    [PLATFORM, 'FleetUpgrade', upgrade, 'clusters', state],
    (page, signal) =>
      api.GET(`${UPGRADE}/clusters`, { params: { path: { upgrade }, query: { ...page, state } }, signal }),
    POLLED,
  );

export const upgradePreviewQuery = (request: FleetUpgradeRequest) =>
  queryOptions({
    // Not under PLATFORM: starting the upgrade refetches those queries, and this one would then be refused.
    queryKey: ['DryRun', 'FleetUpgrade', request],
    gcTime: 0,
    queryFn: async ({ signal }): Promise<Schemas['Foreseen']> => {
      const preview = await unwrap(
        api.POST(UPGRADES, { params: { query: { dryRun: 'true' } }, body: request, signal }),
      );
      return 'consequences' in preview ? preview : { consequences: [] };
    },
    retry: false,
  });

export async function startFleetUpgrade(request: FleetUpgradeRequest): Promise<string> {
  const started = await unwrap(api.POST(UPGRADES, { body: request }));
  return 'id' in started ? started.id : '';
}

const CONVERSIONS = '/api/v1/fleet/conversions';

export type StageTerms = Pick<FleetUpgradeRequest, 'stages' | 'soakSeconds'>;

export const conversionPreviewQuery = (terms: StageTerms) =>
  queryOptions({
    queryKey: ['DryRun', 'Conversion', terms],
    gcTime: 0,
    queryFn: async ({ signal }): Promise<Schemas['Foreseen']> => {
      const preview = await unwrap(
        api.POST(CONVERSIONS, {
          params: { query: { dryRun: 'true' } },
          body: { ...terms, reason: '-' },
          signal,
        }),
      );
      return 'consequences' in preview ? preview : { consequences: [] };
    },
    retry: false,
  });

export async function startConversion(body: StageTerms & { reason: string }): Promise<string> {
  const started = await unwrap(api.POST(CONVERSIONS, { body }));
  return 'id' in started ? started.id : '';
}
