import { Injectable } from '@nestjs/common';
import type { MachineSource } from '../../domain/clusters/cluster-spec';
import type { PortRange } from '../../domain/clusters/gateway-ports';
import { SystemPrisma } from '../../database/prisma/prisma-clients';

/** Gateway ports are shared by all tenants, so they are counted outside any tenant's transaction. */
@Injectable()
export class GatewayPortRepository {
  constructor(private readonly prisma: SystemPrisma) {}

  countAssigned({ first, last }: PortRange): Promise<number> {
    return this.prisma.cluster.count({ where: { gatewayPort: { gte: first, lte: last } } });
  }

  /** Whether the cluster is served without another port: it has one, or an earlier release created it. */
  async isServed(id: string): Promise<boolean> {
    const where = { id, gatewayPortOnDemand: true, gatewayPort: null };
    return (await this.prisma.cluster.count({ where })) === 0;
  }

  /** The gateway admits the addresses of a cluster's direct machines, whatever its authorized networks are. */
  async directAddresses(clusterId: string): Promise<string[]> {
    const where = { clusterId, linkAddress: null };
    const machines = await this.prisma.machine.findMany({ where, select: { addresses: true } });
    return machines.flatMap(({ addresses }) => addresses as string[]);
  }

  /** Whether the source is known to give machines that connect without SideroLink. */
  async givesDirectMachines(tenantId: string, source: MachineSource): Promise<boolean> {
    if (source.kind === 'machines') {
      const where = { tenantId, id: { in: [...source.machineIds] }, linkAddress: null, goneAt: null };
      return (await this.prisma.machine.count({ where })) > 0;
    }
    return source.kind === 'class' && this.hasOnlyDirectMachines(tenantId, source.className);
  }

  /** A provider does not say in advance how its machines connect, so a class is judged by those that exist. */
  private async hasOnlyDirectMachines(tenantId: string, className: string): Promise<boolean> {
    const [found] = await this.prisma.$queryRaw<{ direct: boolean | null }[]>`
      SELECT bool_and(m.link_address IS NULL) AS direct
      FROM (
        SELECT * FROM machine_classes WHERE (tenant_id = ${tenantId}::uuid OR default_quota IS NOT NULL) AND name = ${className}
        ORDER BY default_quota NULLS FIRST LIMIT 1
      ) k
      JOIN machines m ON m.provider_id = k.provider_id
        OR (m.tenant_id = k.tenant_id AND m.cluster_id IS NULL AND m.labels @> k.selector)
      WHERE m.gone_at IS NULL`;
    return found?.direct === true;
  }
}
