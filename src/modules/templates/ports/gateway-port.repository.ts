import type { MachineSource } from '../../../domain/cluster/cluster-spec';
import type { PortRange } from '../../../domain/cluster/gateway-ports';

/** Gateway ports are shared by all tenants, so they are counted outside any tenant's transaction. */
export abstract class GatewayPortRepository {
  abstract countAssigned(range: PortRange): Promise<number>;
  /** Whether the cluster is served without another port: it has one, or an earlier release created it. */
  abstract isServed(clusterId: string): Promise<boolean>;
  /** Whether the source is known to give machines that connect without SideroLink. */
  abstract givesDirectMachines(tenantId: string, source: MachineSource): Promise<boolean>;
}
