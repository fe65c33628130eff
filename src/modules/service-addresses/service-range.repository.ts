import { Injectable } from '@nestjs/common';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { clientOf, inTenant } from '../../database/prisma/prisma-tenant-unit-of-work';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import type { AddressRange, AddressUsers } from '../../domain/service-addresses/address-range';
import type { Assignment, Holding } from '../../domain/service-addresses/assignment';
import type { Corrections, RangeState } from '../../domain/service-addresses/evaluate-firewalls';
import { newId } from '../../platform/ids';
import { readMachineAddresses } from './service-address.repository';

export interface LockedRange extends Pick<AddressUsers, 'ranges' | 'machines'> {
  readonly state: RangeState;
  readonly stored: { readonly first: string | null; readonly last: string | null };
  /** The assignments of all providers that have not left the firewalls. */
  readonly open: readonly Assignment[];
}

/** A provider's range, as its agent's reports change it. The transaction reaches all tenants, whose addresses those are. */
@Injectable()
export class ServiceRangeRepository {
  constructor(private readonly prisma: SystemPrisma) {}

  /** While `work` runs, no range and none of the provider's addresses can change. A new range starts unverified. */
  lock<T>(
    { providerId, tenantId }: { readonly providerId: string; readonly tenantId: string },
    work: (tx: TenantTx, locked: LockedRange) => Promise<T>,
  ): Promise<T> {
    return inTenant(this.prisma, tenantId, async (tx) => {
      const client = clientOf(tx);
      await client.$executeRaw`SELECT pg_advisory_xact_lock(hashtextextended('service-ranges', 0))`;
      await client.serviceRange.createMany({ data: { providerId, tenantId }, skipDuplicates: true });
      await client.$executeRaw`SELECT FROM service_ranges WHERE provider_id = ${providerId}::uuid FOR NO KEY UPDATE`;
      const { revision, appliedRevision, unverifiedSince, firstAddress, lastAddress } =
        await client.serviceRange.findUniqueOrThrow({ where: { providerId } });
      return work(tx, {
        state: { revision, appliedRevision, unverifiedSince },
        stored: { first: firstAddress, last: lastAddress },
        open: await client.serviceAddress.findMany({ where: { leftAt: null } }),
        ranges: await client.$queryRaw`
          SELECT p.name AS provider, first_address AS first, last_address AS last
          FROM service_ranges r JOIN providers p ON p.id = r.provider_id
          WHERE p.id <> ${providerId}::uuid AND first_address IS NOT NULL`,
        machines: await readMachineAddresses(client),
      });
    });
  }

  /** The addresses of all providers that have not left the firewalls. */
  async listOpenAddresses(): Promise<string[]> {
    const open = await this.prisma.serviceAddress.findMany({
      where: { leftAt: null },
      select: { address: true },
    });
    return open.map(({ address }) => address);
  }

  async write(
    tx: TenantTx,
    providerId: string,
    range: AddressRange | undefined,
    { state, left, released, found, strays }: Corrections,
  ): Promise<void> {
    const { serviceRange, serviceAddress, cluster: clusters } = clientOf(tx);
    const { revision } = state;
    const now = new Date();
    const among = (rows: readonly Assignment[]): { id: { in: string[] } } => ({
      id: { in: rows.map(({ id }) => id) },
    });
    await serviceRange.update({
      where: { providerId },
      data: { ...state, firstAddress: range?.first ?? null, lastAddress: range?.last ?? null },
    });
    await serviceAddress.updateMany({ where: among(left), data: { leftAt: now } });
    await serviceAddress.updateMany({ where: among(released), data: { releasedAt: now, revision } });
    const known = await clusters.findMany({
      where: { id: { in: found.map(({ clusterId }) => clusterId) }, managed: true },
      select: { id: true, name: true, tenantId: true },
    });
    const rowOf = (
      { address, clusterId }: Holding,
      owner?: (typeof known)[number],
    ): Omit<Assignment, 'releasedAt' | 'leftAt'> => ({
      id: newId(),
      tenantId: owner?.tenantId ?? tx.tenantId,
      clusterName: owner?.name ?? null,
      providerId,
      address,
      clusterId,
      revision,
      assignedAt: now,
    });
    await serviceAddress.createMany({
      data: [
        ...found.map((one) =>
          rowOf(
            one,
            known.find(({ id }) => id === one.clusterId),
          ),
        ),
        ...strays.map((one) => ({ ...rowOf(one), releasedAt: now })),
      ],
    });
    await this.recount(tx, [...found, ...released]);
  }

  /** Gives the clusters' specs the number of addresses that they have. Their next sync would otherwise undo the correction. */
  private async recount(tx: TenantTx, changed: readonly Holding[]): Promise<void> {
    for (const clusterId of new Set(changed.map((one) => one.clusterId))) {
      await clientOf(tx).$executeRaw`
        UPDATE clusters SET version = version + 1, spec = CASE WHEN held = 0 THEN spec #- '{features,serviceAddresses}'
          ELSE jsonb_set(spec, '{features,serviceAddresses}', to_jsonb(held)) END
        FROM (SELECT count(cluster_name) AS held FROM service_addresses WHERE cluster_id = ${clusterId}::uuid AND released_at IS NULL) counted
        WHERE id = ${clusterId}::uuid`;
    }
  }
}
