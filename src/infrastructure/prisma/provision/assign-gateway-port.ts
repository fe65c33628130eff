/** Takes the lowest free gateway port for a cluster. */
import { firstFreePort } from '../../../domain/cluster/gateway-ports';
import type { Prisma } from '../../../generated/prisma/client';
import type { GatewayPortRequest } from '../../../reconcile/cluster/cluster-state.repository';
import type { Lease } from '../../../reconcile/runtime/lease';
import { recordEvent } from '../clusters/write-cluster-state';

export async function assignGatewayPort(
  tx: Prisma.TransactionClient,
  lease: Lease,
  { range, issuer, at }: GatewayPortRequest,
): Promise<void> {
  await tx.$executeRaw`SELECT pg_advisory_xact_lock(hashtextextended('gateway ports', 0))`;
  const others = await tx.cluster.findMany({
    where: { id: { not: lease.id } },
    select: { gatewayPort: true },
  });
  const gatewayPort = firstFreePort(range, new Set(others.map((other) => other.gatewayPort))) ?? null;
  await tx.cluster.update({
    where: { id: lease.id },
    select: { id: true },
    data: { gatewayPort, gatewayPortTriedAt: at, issuer },
  });
  if (gatewayPort === null) {
    const message =
      'No gateway port is free, so some connections through KubePrism will fail. Ask the operator to widen KUBE_GATEWAY_CLUSTER_PORTS.';
    await recordEvent(tx, lease, { type: 'Warning', reason: 'NoGatewayPort', message });
  }
}
