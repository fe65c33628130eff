import { Injectable } from '@nestjs/common';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { acrossTenant, clientOf } from '../../database/prisma/prisma-tenant-unit-of-work';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import type { Assignment } from '../../domain/service-addresses/assignment';
import type { AddressFacts, AddressProvider } from '../../domain/service-addresses/plan-addresses';
import { HOUR_MS } from '../../domain/shared/units';
import type { Prisma } from '../../generated/prisma/client';
import { Config } from '../../platform/config/config';
import { newId } from '../../platform/ids';

/** The clusters' service addresses. Reads cross tenants, because all of them share a range. */
@Injectable()
export class ServiceAddressRepository {
  constructor(
    private readonly prisma: SystemPrisma,
    private readonly config: Config,
  ) {}

  /** Everything that decides which addresses a tenant can get, as it was last committed. */
  async facts(tenantId: string): Promise<AddressFacts> {
    return {
      providers: await this.providers(tenantId),
      // The agent of a deleted provider can confirm nothing, so its addresses' quarantine begins at their release.
      assignments: await this.prisma.$queryRaw<Assignment[]>`
        SELECT a.id, a.provider_id AS "providerId", a.tenant_id AS "tenantId", address, cluster_id AS "clusterId",
               cluster_name AS "clusterName", a.revision, assigned_at AS "assignedAt", released_at AS "releasedAt", left_at AS "leftAt"
        FROM service_addresses a LEFT JOIN service_ranges r ON r.provider_id = a.provider_id
        WHERE left_at > ${this.restedBefore()}
           OR left_at IS NULL AND (r.provider_id IS NOT NULL OR released_at IS NULL OR released_at > ${this.restedBefore()})`,
      machines: await readMachineAddresses(this.prisma),
    };
  }

  providers(tenantId: string): Promise<AddressProvider[]> {
    return this.prisma.$queryRaw`
      SELECT provider_id AS id, unverified_since IS NULL AS "isVerified", applied_revision AS "appliedRevision",
        CASE WHEN rests_from > ${this.restedBefore()} THEN rests_from END AS "restsFrom",
        CASE WHEN first_address IS NOT NULL AND EXISTS (
          SELECT FROM provider_agents a WHERE a.provider_id = r.provider_id AND revoked_at IS NULL AND supports_service_addresses)
        THEN jsonb_build_object('first', first_address, 'last', last_address) END AS range,
        ARRAY(SELECT name FROM machine_classes k WHERE k.provider_id = r.provider_id AND default_quota IS NOT NULL AND NOT EXISTS (
          SELECT FROM machine_classes own WHERE own.tenant_id = ${tenantId}::uuid AND own.name = k.name) ORDER BY name) AS "classNames"
      FROM service_ranges r`;
  }

  ofCluster(tx: TenantTx, clusterId: string): Promise<Assignment[]> {
    return acrossTenant(tx, () =>
      clientOf(tx).serviceAddress.findMany({ where: { clusterId, releasedAt: null } }),
    );
  }

  /** Until the transaction ends, no other one changes the provider's addresses. Returns the revision of this change. */
  async lock(tx: TenantTx, providerId: string): Promise<bigint> {
    const [row] = await acrossTenant(
      tx,
      () =>
        clientOf(tx).$queryRaw<
          { revision: bigint }[]
        >`SELECT next_service_revision(${providerId}::uuid) AS revision`,
    );
    return row?.revision ?? 0n;
  }

  async assign(
    tx: TenantTx,
    addresses: readonly string[],
    terms: Pick<Assignment, 'providerId' | 'clusterId' | 'clusterName' | 'revision'>,
  ): Promise<void> {
    const data = addresses.map((address) => ({ ...terms, id: newId(), tenantId: tx.tenantId, address }));
    await acrossTenant(tx, () => clientOf(tx).serviceAddress.createMany({ data }));
  }

  async release(tx: TenantTx, assignments: readonly Assignment[]): Promise<void> {
    await acrossTenant(
      tx,
      () => clientOf(tx).$executeRaw`
        UPDATE service_addresses SET released_at = clock_timestamp(), revision = next_service_revision(provider_id)
        WHERE id = ANY (${assignments.map(({ id }) => id)}::uuid[]) AND released_at IS NULL`,
    );
  }

  private restedBefore(): Date {
    return new Date(Date.now() - this.config.values.SERVICE_ADDRESS_REST_HOURS * HOUR_MS);
  }
}

/** The addresses that the platform's providers have given to their machines. */
export async function readMachineAddresses(
  client: Pick<Prisma.TransactionClient, '$queryRaw'>,
): Promise<string[]> {
  const rows = await client.$queryRaw<{ address: string }[]>`
    SELECT jsonb_array_elements_text(m.addresses) AS address FROM machines m JOIN tenants t ON t.id = m.tenant_id
    WHERE t.kind = 'platform' AND m.provider_id IS NOT NULL AND m.gone_at IS NULL`;
  return rows.map(({ address }) => address);
}
