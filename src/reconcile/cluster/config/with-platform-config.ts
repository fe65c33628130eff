/** Adds to a managed cluster's rows the platform config that its control plane is to have. */
import { STANDBY_TENANT_ID } from '../../../domain/standbys/standby';
import type { PlatformConfigs } from '../../ports/platform-configs';
import type { ClusterRow, ClusterRows } from '../cluster-rows';

/** A cluster that serves no tenant yet takes no place in a rollout. It follows the newest config that is proven. */
const takesNewest = ({ tenantId, hasSecrets, bootstrappedAt, restore }: ClusterRow): boolean =>
  tenantId === STANDBY_TENANT_ID || !hasSecrets || (bootstrappedAt === undefined && restore === undefined);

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
  const platformConfigId = takesNewest(cluster)
    ? await configs.assignNewest(cluster, now)
    : cluster.platformConfigId;
  return {
    ...rows,
    cluster: { ...cluster, platformConfigId, platformConfig: await configs.read(platformConfigId) },
  };
}
