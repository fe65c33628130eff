/** Writes a machine's Kubernetes versions together with the range of versions that its cluster runs. */
import { isDeepStrictEqual } from 'node:util';
import { Prisma } from '../../../generated/prisma/client';
import { spanOf } from '../../../domain/kubernetes/components';
import { DomainError } from '../../../domain/shared/errors';
import type { KubernetesChange } from '../../../reconcile/cluster/cluster-state.repository';
import { MachineKubernetes } from '../../../domain/planner/model/stored/machine-upgrade';
import { readColumn } from '../../../database/statements/json-columns';

type Tx = Prisma.TransactionClient;

export async function writeKubernetes(
  tx: Tx,
  clusterId: string,
  machineId: string,
  change: KubernetesChange,
  asked: string | undefined,
): Promise<void> {
  const before = await lockVersionRange(tx, clusterId, asked);
  const machines = await tx.machine.findMany({
    where: { clusterId },
    select: { id: true, hostname: true, kubernetes: true },
  });
  const own = machines.find(({ id }) => id === machineId);
  if (own === undefined) {
    return;
  }
  const { sent, ...rest } = { ...(own.kubernetes as Prisma.JsonObject | null), ...change };
  const kubernetes = JSON.parse(JSON.stringify({ ...rest, ...(sent && { sent }) })) as Prisma.InputJsonObject;
  await tx.machine.updateMany({ where: { id: machineId, clusterId }, data: { kubernetes } });
  const span = spanOf(
    [{ ...own, kubernetes }, ...machines.filter((m) => m !== own)].flatMap((m) =>
      m.kubernetes === null
        ? []
        : [
            {
              hostname: m.hostname ?? m.id,
              versions: readColumn(m, 'kubernetes', MachineKubernetes).versions,
            },
          ],
    ),
  );
  if (!isDeepStrictEqual(span ?? null, before)) {
    const kubernetesSpan = span === undefined ? Prisma.DbNull : { ...span };
    await tx.cluster.update({ where: { id: clusterId }, select: { id: true }, data: { kubernetesSpan } });
  }
}

/** Locks the cluster's row, so that a concurrent template change is either seen here or sees the new version range. */
async function lockVersionRange(tx: Tx, clusterId: string, asked: string | undefined): Promise<unknown> {
  const [cluster] = await tx.$queryRaw<{ version: string; span: unknown }[]>`
    SELECT spec ->> 'kubernetesVersion' AS version, kubernetes_span AS span
    FROM clusters WHERE id = ${clusterId}::uuid FOR NO KEY UPDATE`;
  if (asked !== undefined && cluster?.version !== asked) {
    const message = `the desired Kubernetes version is now ${cluster?.version ?? ''}, not ${asked}`;
    throw new DomainError('stale', 'SPEC_CHANGED', message);
  }
  return cluster?.span ?? null;
}
