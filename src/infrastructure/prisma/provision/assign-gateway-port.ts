import { firstFreePort } from '../../../domain/clusters/gateway-ports';
import type { Prisma } from '../../../generated/prisma/client';
import type { GatewayPortRequest } from '../../../reconcile/cluster/cluster-state.repository';
import type { Lease } from '../../../reconcile/runtime/lease';
import { recordEvent } from '../../../database/statements/write-cluster-state';

export async function assignGatewayPort(
  tx: Prisma.TransactionClient,
  lease: Lease,
  { range, issuer, at }: GatewayPortRequest,
): Promise<void> {
  const save = (gatewayPort: number | null, gatewayPortTriedAt: Date | null): Promise<unknown> =>
    tx.cluster.update({
      where: { id: lease.id },
      select: { id: true },
      data: { gatewayPort, gatewayPortTriedAt, issuer },
    });
  if (range === undefined) {
    await save(null, null);
    return;
  }
  await tx.$executeRaw`SELECT pg_advisory_xact_lock(hashtextextended('gateway ports', 0))`;
  const [taken] = await tx.$queryRaw<{ ports: number[] | null }[]>`
    SELECT json_agg(gateway_port) AS ports FROM clusters WHERE id <> ${lease.id}::uuid`;
  const gatewayPort = firstFreePort(range, new Set(taken?.ports)) ?? null;
  await save(gatewayPort, at);
  if (gatewayPort === null) {
    const message =
      'No gateway port is free, and machines that connect without SideroLink need one. Ask the operator to widen KUBE_GATEWAY_CLUSTER_PORTS.';
    await recordEvent(tx, lease, { type: 'Warning', reason: 'NoGatewayPort', message });
  }
}
