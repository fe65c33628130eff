/** Adds to a managed cluster's rows the platform config that its control plane is to have. */
import { usesKonnectivity } from '../../../domain/konnectivity/konnectivity';
import { STANDBY_TENANT_ID } from '../../../domain/standbys/standby';
import type { PlatformConfigs } from '../../ports/platform-configs';
import type { ClusterRow, ClusterRows } from '../cluster-rows';

/** A cluster that serves no tenant yet takes no place in a rollout. It follows the newest config that is proven. */
const takesNewest = ({ tenantId, hasSecrets, bootstrappedAt, restore }: ClusterRow): boolean =>
  tenantId === STANDBY_TENANT_ID || !hasSecrets || (bootstrappedAt === undefined && restore === undefined);

/**
 * Config rollouts pass over a cluster that their fixes are not for. It catches up before its conversion begins, or its
 * new machines would start with the konnectivity of an earlier release.
 */
const catchesUp = ({ move, conversion }: ClusterRow): boolean =>
  move?.converts === true && move.state === 'waiting' && conversion === undefined;

async function chooseConfig(
  configs: PlatformConfigs,
  cluster: ClusterRow,
  now: Date,
): Promise<string | undefined> {
  if (takesNewest(cluster)) {
    return configs.assignNewest(cluster, now);
  }
  if (!catchesUp(cluster)) {
    return cluster.platformConfigId;
  }
  // Its machines may still have the konnectivity that its template has just turned off.
  const konnectivity = usesKonnectivity(cluster) || cluster.goodFeatures?.konnectivity === true;
  return configs.assignAlike(cluster, { hiddenNodes: cluster.hiddenNodes, konnectivity }, now);
}

export async function withPlatformConfig(
  configs: PlatformConfigs,
  rows: ClusterRows,
  now: Date,
): Promise<ClusterRows> {
  const { cluster } = rows;
  if (!cluster.managed) {
    return rows;
  }
  await configs.declare();
  const platformConfigId = await chooseConfig(configs, cluster, now);
  return {
    ...rows,
    cluster: { ...cluster, platformConfigId, platformConfig: await configs.read(platformConfigId) },
  };
}
