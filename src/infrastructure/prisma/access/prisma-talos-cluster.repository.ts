import {
  ManagedMachineNames,
  TalosClusterRepository,
  type TalosCluster,
  type TalosMachine,
} from '../../../modules/talos-access/talos-cluster.repository';
import type { TenantTx } from '../../../modules/tenancy/tenant-unit-of-work';
import { CONFIG_MARKS, mayExist, rowHasConfig } from '../machines/has-config';
import type { SystemPrisma } from '../prisma-clients';
import { clientOf } from '../prisma-tenant-unit-of-work';
import { historyFrom } from '../clusters/json-columns';
import type { Prisma } from '../../../generated/prisma/client';

interface Named {
  readonly id: string;
  readonly requestId: string | null;
  readonly hostname: string | null;
  readonly addresses: unknown;
  readonly history: unknown;
}

const NAMES = { id: true, requestId: true, hostname: true, addresses: true, history: true } as const;

/** Lists the names by which a user may address a machine. Its ID is that of its request, if it has one. */
function namesOf({ id, requestId, hostname, addresses, history }: Named): readonly string[] {
  const reported = historyFrom(history);
  const names = [id, requestId, hostname, reported.hostname, reported.nodeName, ...(addresses as string[])];
  return names.flatMap((name) => name?.toLowerCase() ?? []);
}

const REACHABLE = {
  ...NAMES,
  ...CONFIG_MARKS,
  machineSetId: true,
  talosEndpoint: true,
  linkAddress: true,
  goneAt: true,
} as const;

const nodeOf = (
  clusterId: string,
  machine: Prisma.MachineGetPayload<{ select: typeof REACHABLE }>,
  role: TalosMachine['role'],
): TalosMachine => ({
  clusterId,
  names: namesOf(machine),
  hostname: machine.hostname ?? machine.id,
  role,
  managed: false,
  configured: rowHasConfig(machine),
  endpoint: machine.talosEndpoint,
  mayBeLinked: machine.linkAddress !== null,
});

export class PrismaTalosClusterRepository extends TalosClusterRepository {
  async find(
    tx: TenantTx,
    wanted: { readonly id: string } | { readonly name: string },
  ): Promise<TalosCluster | undefined> {
    const client = clientOf(tx);
    const cluster = await client.cluster.findFirst({ where: wanted, select: { id: true, name: true } });
    if (cluster === null) {
      return undefined;
    }
    const where = { clusterId: cluster.id };
    const sets = await client.machineSet.findMany({ where, select: { id: true, role: true } });
    const machines = await client.machine.findMany({
      where,
      select: REACHABLE,
      orderBy: { hostname: 'asc' },
    });
    const controlPlanes = new Set(sets.filter((set) => set.role === 'control-plane').map((set) => set.id));
    const nodes = machines
      .filter(mayExist)
      .map((machine) =>
        nodeOf(
          cluster.id,
          machine,
          controlPlanes.has(machine.machineSetId ?? '') ? 'control-plane' : 'worker',
        ),
      );
    return { ...cluster, nodes };
  }
}

export class PrismaManagedMachineNames extends ManagedMachineNames {
  constructor(private readonly prisma: SystemPrisma) {
    super();
  }

  async of(clusterId: string, tenantId: string): Promise<readonly TalosMachine[]> {
    const machines = await this.prisma.machine.findMany({
      where: { clusterId, tenantId: { not: tenantId } },
      select: REACHABLE,
      orderBy: { hostname: 'asc' },
    });
    const offered = await this.prisma.machineRequest.findMany({
      where: { clusterId, offeredClass: { not: null } },
      select: { id: true },
    });
    const workers = new Set<string | null>(offered.map(({ id }) => id));
    return machines.flatMap((machine): TalosMachine[] => {
      if (workers.has(machine.requestId)) {
        return mayExist(machine) ? [nodeOf(clusterId, machine, 'worker')] : [];
      }
      const node = nodeOf(clusterId, machine, 'control-plane');
      return [{ ...node, managed: true, configured: true, endpoint: undefined, mayBeLinked: true }];
    });
  }
}
