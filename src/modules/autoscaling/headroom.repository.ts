import type { Headroom } from '../../domain/planner/autoscaling/node-groups';
import { isOfferSafe } from '../../domain/providers/check-offer';
import { DEFAULT_QUOTA } from '../../domain/quota/check-quota';
import { countMachines } from '../../domain/quota/offered-machines';
import type { Prisma } from '../../generated/prisma/client';
import { readOffers } from '../machines/offered-classes/offered-class.repository';

/** Counts as a sync does, but with the system login. */
export async function readHeadroom(tx: Prisma.TransactionClient, tenantId: string): Promise<Headroom> {
  const [tenant] = await tx.$queryRaw<Omit<Headroom, 'classes'>[]>`
    SELECT t.suspension IS NOT NULL AS "isSuspended",
           (coalesce(q.machines, ${DEFAULT_QUOTA.machines}) - (
             SELECT coalesce(sum(replicas), 0) FROM machine_sets WHERE tenant_id = t.id AND source_kind <> 'managed'
           ))::int AS machines
    FROM tenants t LEFT JOIN tenant_quotas q ON q.tenant_id = t.id WHERE t.id = ${tenantId}::uuid`;
  const { classes, holdings } = await readOffers(tx, tenantId);
  const rooms = classes.map((offer) => {
    const machines = offer.limit - countMachines(holdings, offer.name);
    return [offer.name, { machines, isAvailable: isOfferSafe(offer) }] as const;
  });
  return { isSuspended: false, machines: 0, ...tenant, classes: new Map(rooms) };
}
