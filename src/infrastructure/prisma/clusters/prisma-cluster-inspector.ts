import { ClusterInspector, type InspectedCluster } from '../../../modules/clusters/ports/cluster-inspector';
import type { ConfigSettings } from '../../../reconcile/cluster/config/machine-config-inputs';
import { buildSnapshot } from '../../../reconcile/cluster/observe/build-snapshot';
import type { PlatformConfigs } from '../../../reconcile/ports/platform-configs';
import type { SystemPrisma } from '../../../database/prisma/prisma-clients';
import { readClusterRecords } from '../../../database/statements/read-cluster-records';
import { rowsOf } from '../../../database/statements/read-cluster-state';

export class PrismaClusterInspector extends ClusterInspector {
  constructor(
    private readonly prisma: SystemPrisma,
    private readonly settings: ConfigSettings,
    private readonly configs: Pick<PlatformConfigs, 'read'>,
  ) {
    super();
  }

  async inspect(clusterId: string): Promise<InspectedCluster | undefined> {
    const records = await readClusterRecords(this.prisma, clusterId);
    if (records === undefined) {
      return undefined;
    }
    const providers = await this.prisma.provider.findMany({
      where: { id: { in: records.providers.map(({ id }) => id) } },
      select: { id: true, name: true },
    });
    const names = new Map(providers.map(({ id, name }) => [id, name]));
    const rows = rowsOf(records);
    const cluster = {
      ...rows.cluster,
      platformConfig: await this.configs.read(rows.cluster.platformConfigId),
    };
    return {
      snapshot: buildSnapshot({ ...rows, cluster }, this.settings, new Date()),
      providers: new Map(records.requests.map(({ id, providerId }) => [id, names.get(providerId) ?? ''])),
    };
  }
}
