import { setTimeout as sleep } from 'node:timers/promises';
import type { PatchedMachine } from '../../../domain/platform-config/read-only-patches';
import { ClusterInspector, type InspectedCluster } from '../../../modules/clusters/ports/cluster-inspector';
import type { ClusterRows } from '../../../reconcile/cluster/cluster-rows';
import {
  machineConfigInput,
  type ConfigSettings,
} from '../../../reconcile/cluster/config/machine-config-inputs';
import { buildSnapshot } from '../../../reconcile/cluster/observe/build-snapshot';
import { withImages } from '../../../reconcile/cluster/provision/wanted-image';
import type { PlatformConfigs } from '../../../reconcile/ports/platform-configs';
import type { SystemPrisma } from '../../../database/prisma/prisma-clients';
import { readClusterRecords, type ClusterRecords } from '../../../database/statements/read-cluster-records';
import { rowsOf } from '../../../database/statements/read-cluster-state';
import { withWorkingRelease } from '../upgrades/read-working-release';

const MACHINES_PER_PAUSED_MS = 25;

/**
 * Each pass over hundreds of machines keeps the event loop busy. Other tenants' requests need several of its turns, so
 * they get a pause between two passes.
 */
async function letOthersRun({ length }: readonly unknown[]): Promise<void> {
  if (length >= MACHINES_PER_PAUSED_MS) {
    await sleep(length / MACHINES_PER_PAUSED_MS);
  }
}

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
    return {
      snapshot: buildSnapshot(await this.complete(records), this.settings, new Date()),
      providers: new Map(records.requests.map(({ id, providerId }) => [id, names.get(providerId) ?? ''])),
    };
  }

  async lastIdleProbe(clusterId: string): Promise<Date | undefined> {
    const key = await this.prisma.reconcileKey.findUnique({
      where: { key: `cluster:${clusterId}` },
      select: { probedAt: true },
    });
    return key?.probedAt ?? undefined;
  }

  async listPatches(clusterId: string): Promise<readonly PatchedMachine[] | undefined> {
    const records = await readClusterRecords(this.prisma, clusterId);
    if (records === undefined) {
      return undefined;
    }
    const rows = await this.complete(records);
    return rows.sets.flatMap((set) =>
      rows.machines
        .filter(({ setId, gone }) => setId === set.id && !gone)
        .map((machine) => ({
          name: machine.hostname,
          role: set.role,
          isOfPlatform:
            set.role === 'control-plane'
              ? rows.cluster.managed
              : rows.requests.some(
                  ({ id, offeredClass }) => id === machine.requestId && offeredClass !== undefined,
                ),
          patches: machineConfigInput(rows, set, machine, this.settings).patches,
        })),
    );
  }

  /** Adds what the reconciler adds before it plans. Without it, the wanted configs would differ from the reconciler's. */
  private async complete(records: ClusterRecords): Promise<ClusterRows> {
    await letOthersRun(records.machines);
    const rows = rowsOf(records);
    await letOthersRun(records.machines);
    const { managed, platformConfigId } = rows.cluster;
    const cluster = managed
      ? { ...rows.cluster, platformConfig: await this.configs.read(platformConfigId) }
      : rows.cluster;
    return withImages(
      await withWorkingRelease(this.prisma, { ...rows, cluster }),
      this.settings.imageFactory,
      this.settings.linkArgs,
    );
  }
}
