/** After a platform restore, recreates the request and rows of a machine that was verified to belong to a cluster. */
import { Prisma } from '../../../generated/prisma/client';
import type { MachineFacts } from '../../../domain/machines/machine-facts';
import { machineHostname } from '../../../domain/clusters/machine-hostname';
import { newId } from '../../../platform/ids';
import type { SystemPrisma } from '../../../database/prisma/prisma-clients';
import { json } from '../../../database/statements/json-columns';

export interface UnknownMachine {
  readonly id: string;
  readonly tenantId: string;
  readonly providerId: string;
  readonly reference: string;
  readonly talosEndpoint: string;
  readonly kubernetesEndpoint: string;
}

/** Adds an unowned machine to a cluster. False if it has an owner by now, or no machine set of its role and name uses its provider. */
export function adoptMachine(
  system: SystemPrisma,
  clusterId: string,
  machine: UnknownMachine & { readonly role: 'control-plane' | 'worker' },
  { hostname = machine.reference, kubernetesVersions }: MachineFacts,
): Promise<boolean> {
  const { id: machineId, tenantId, providerId, reference, role } = machine;
  return system.$transaction(async (tx) => {
    const { name: cluster } = await tx.cluster.findUniqueOrThrow({
      where: { id: clusterId },
      select: { name: true },
    });
    const ofRole = await tx.machineSet.findMany({ where: { clusterId, role } });
    // A worker's name starts with that of its set, and ends like the ID of its request.
    const sets = ofRole.filter(
      ({ name }) =>
        role === 'control-plane' ||
        [hostname, reference].some((one) => machineHostname([cluster, name], one) === one),
    );
    const set = await tx.machineRequestSet.findFirst({
      where: { clusterId, providerId, machineSetId: { in: sets.map(({ id }) => id) } },
    });
    const sibling = set && (await tx.machineRequest.findFirst({ where: { requestSetId: set.id } }));
    if (!set || !sibling) {
      return false;
    }
    const requestId = await chooseRequestId(tx, machine, set.id);
    const { count } = await tx.machine.updateMany({
      where: { id: machineId, tenantId, clusterId: null, requestId: null },
      data: {
        requestId,
        clusterId,
        hostname,
        machineSetId: set.machineSetId,
        configHash: 'unknown',
        configAppliedAt: new Date(),
        factsAt: null,
        kubernetes: kubernetesVersions ? json({ versions: kubernetesVersions }) : Prisma.DbNull,
      },
    });
    if (count === 0) {
      return false;
    }
    const { spec, orderedBy, leaseExpiresAt, fencingToken } = sibling;
    const provisioned = { name: hostname, machineId, phase: 'Provisioned', providerMachineRef: reference };
    await tx.machineRequest.upsert({
      where: { id: requestId },
      update: provisioned,
      create: {
        id: requestId,
        tenantId,
        orderedBy,
        clusterId,
        providerId,
        requestSetId: set.id,
        ...provisioned,
        leaseExpiresAt,
        fencingToken,
        spec: spec as Prisma.InputJsonValue,
      },
    });
    return true;
  });
}

/**
 * Providers find a machine by its request ID, so it keeps the one that its provider reported. The backup may have that
 * request as still unfulfilled. Any other request with that ID belongs to another machine.
 */
async function chooseRequestId(
  tx: Prisma.TransactionClient,
  { id, tenantId }: UnknownMachine,
  requestSetId: string,
): Promise<string> {
  const [reported] = await tx.$queryRaw<{ id: string }[]>`
    SELECT m.reported_request_id::text AS id
    FROM machines m LEFT JOIN machine_requests r ON r.id = m.reported_request_id
    WHERE m.tenant_id = ${tenantId}::uuid AND m.id = ${id}::uuid AND m.reported_request_id IS NOT NULL
      AND (r.id IS NULL OR
           (r.request_set_id = ${requestSetId}::uuid AND r.machine_id IS NULL AND r.deprovision_requested_at IS NULL))`;
  return reported?.id ?? newId();
}
