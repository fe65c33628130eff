import type { SystemPrisma } from '../../../database/prisma/prisma-clients';
import { readClusterRecords } from '../../../database/statements/read-cluster-records';
import { rowsOf } from '../../../database/statements/read-cluster-state';
import { nodeNameOf } from '../../../domain/machines/reported-names';
import { hasHadKubernetes, mayHoldVolumes, type MachineStorage } from '../../../domain/storage/local-volumes';
import { ClusterVolumes } from '../../../modules/clusters/ports/cluster-volumes';
import type { ClusterSecrets } from '../../../reconcile/ports/cluster-secrets';
import { ApiServerReader } from '../api-server-reader';
import { listLocalVolumes, VOLUMES_TIMEOUT_MS } from './list-local-volumes';
import { listOwnedClaims } from './list-owned-claims';
import type { OwnedClaim } from '../../../domain/storage/owned-claims';

export class RestClusterVolumes extends ClusterVolumes {
  private readonly servers: ApiServerReader;

  constructor(
    private readonly prisma: SystemPrisma,
    secrets: Pick<ClusterSecrets, 'load'>,
  ) {
    super();
    this.servers = new ApiServerReader(secrets);
  }

  async read(clusterId: string, hostnames: readonly string[]): Promise<readonly MachineStorage[]> {
    const records = hostnames.length === 0 ? undefined : await readClusterRecords(this.prisma, clusterId);
    if (records === undefined) {
      return [];
    }
    const rows = rowsOf(records);
    const roles = new Map(rows.sets.map(({ id, role }) => [id, role]));
    const machines = rows.machines.filter(
      (machine) =>
        hostnames.includes(machine.hostname) &&
        mayHoldVolumes(rows.cluster, { ...machine, role: roles.get(machine.setId) ?? '' }),
    );
    const deadline = Date.now() + VOLUMES_TIMEOUT_MS;
    const volumes =
      machines.length === 0
        ? []
        : await this.servers.read(rows, (target) => listLocalVolumes(target, deadline));
    return machines.map((machine) => ({
      hostname: machine.hostname,
      hasDataDisk: machine.hasDataDisk === true,
      ...(machine.requestId === undefined && { isJoined: true }),
      volumes: volumes?.filter(({ node }) => node === nodeNameOf(machine)),
    }));
  }

  async listOwnedClaims(clusterId: string): Promise<readonly OwnedClaim[] | undefined> {
    const records = await readClusterRecords(this.prisma, clusterId);
    const rows = records && rowsOf(records);
    if (rows === undefined || !hasHadKubernetes(rows.cluster)) {
      return [];
    }
    const deadline = Date.now() + VOLUMES_TIMEOUT_MS;
    return this.servers.read(rows, (target) => listOwnedClaims(target, deadline));
  }
}
