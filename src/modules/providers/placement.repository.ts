import { Injectable } from '@nestjs/common';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { clientOf } from '../../database/prisma/prisma-tenant-unit-of-work';
import { json } from '../../database/statements/json-columns';
import { clustersPlacedAt } from '../../database/statements/placed-clusters';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import type { SiteLoss } from '../../domain/moves/lost-site';
import { aliasesOf, type ProviderUse } from '../../domain/providers/placement';
import type { StoredMove } from '../../domain/planner/model/move-view';
import { Prisma } from '../../generated/prisma/client';
import { existingProvider } from './existing-provider';

/** Matches the provider `p`, and the lost providers whose control planes it takes over. */
const ITSELF_OR_SUCCEEDED = Prisma.sql`ANY (SELECT id FROM providers WHERE id = p.id OR loss ->> 'providerId' = p.id::text)`;

interface ClusterPlacement {
  readonly providerId: string;
  readonly provider: string;
  readonly move: StoredMove | null;
}

/** What the platform's providers are used for. Reads cross tenants, because control planes belong to all of them. */
@Injectable()
export class PlacementRepository {
  constructor(private readonly prisma: SystemPrisma) {}

  /** Until the transaction ends, no other one changes an alias, starts a move, offers a class or deletes a provider. */
  async lock(tx: TenantTx): Promise<void> {
    await clientOf(tx).$executeRaw`SELECT pg_advisory_xact_lock(hashtextextended('placements', 0))`;
  }

  /** Takes the lock first, so that the answer holds for the transaction. Throws PROVIDER_NOT_FOUND. */
  async use(tx: TenantTx, name: string): Promise<ProviderUse> {
    await this.lock(tx);
    const [found] = await this.prisma.$queryRaw<ProviderUse[]>`
      SELECT p.id::text, p.name, array_remove(p.alias || p.more_aliases, NULL) AS aliases, p.loss IS NOT NULL AS "isLost",
        ARRAY(SELECT name FROM machine_classes WHERE provider_id = p.id ORDER BY name) AS "offeredClasses",
        (SELECT count(*)::int FROM (
          ${clustersPlacedAt(ITSELF_OR_SUCCEEDED)}
          UNION SELECT id FROM clusters WHERE move ->> 'providerId' = p.id::text AND move ->> 'state' IN ('waiting', 'running')
        ) placed) AS "controlPlanes",
        (SELECT count(*)::int FROM (
          SELECT coalesce(request_id, id) FROM machines WHERE provider_id = p.id AND gone_at IS NULL
          UNION SELECT id FROM machine_requests WHERE provider_id = p.id AND phase <> 'Deprovisioned'
        ) own) AS machines,
        (SELECT count(cluster_name)::int FROM service_addresses WHERE provider_id = p.id AND released_at IS NULL) AS "serviceAddresses"
      FROM providers p JOIN tenants t ON t.id = p.tenant_id AND t.kind = 'platform' WHERE p.name = ${name}`;
    return existingProvider(found, name);
  }

  /** The provider from which a managed control plane gets its machines, and its latest move. Undefined if it has none yet. */
  async of(clusterId: string): Promise<ClusterPlacement | undefined> {
    const [found] = await this.prisma.$queryRaw<ClusterPlacement[]>`
      SELECT p.id::text AS "providerId", p.name AS provider, c.move
      FROM clusters c JOIN machine_sets s ON s.tenant_id = c.tenant_id AND s.cluster_id = c.id AND s.source_kind = 'managed'
      JOIN machine_request_sets rs ON rs.machine_set_id = s.id JOIN providers p ON p.id = rs.provider_id
      WHERE c.id = ${clusterId}::uuid`;
    return found;
  }

  /** The methods below take a transaction of the platform tenant, which must hold the lock. */
  async holderOf(
    tx: TenantTx,
    alias: string,
  ): Promise<{ id: string; name: string; aliases: string[] } | undefined> {
    const found = await clientOf(tx).provider.findFirst({
      where: { OR: [{ alias }, { moreAliases: { has: alias } }] },
    });
    return found === null ? undefined : { id: found.id, name: found.name, aliases: aliasesOf(found) };
  }

  async setAliases(tx: TenantTx, id: string, [alias, ...moreAliases]: readonly string[]): Promise<void> {
    const data = { alias: alias ?? null, moreAliases, version: { increment: 1 } };
    await clientOf(tx).provider.update({ where: { id }, data });
  }

  async setLoss(tx: TenantTx, id: string, loss: SiteLoss | undefined): Promise<void> {
    const data = { loss: loss === undefined ? Prisma.DbNull : json(loss), version: { increment: 1 } };
    await clientOf(tx).provider.update({ where: { id }, data });
  }

  /** Its agents and join tokens stay as revoked records, which keeps the seed from creating it again. */
  async remove(tx: TenantTx, providerId: string): Promise<void> {
    const { provider, providerAgent, providerJoinToken, providerStateEntry, machine, machineRequest } =
      clientOf(tx);
    const revocation = { where: { providerId, revokedAt: null }, data: { revokedAt: new Date() } };
    await providerAgent.updateMany(revocation);
    await providerJoinToken.updateMany(revocation);
    await providerStateEntry.deleteMany({ where: { providerId } });
    await machineRequest.deleteMany({ where: { providerId } });
    await machine.deleteMany({ where: { providerId } });
    const { serviceAddress, serviceRange } = clientOf(tx);
    await serviceAddress.updateMany({
      where: { providerId, releasedAt: null },
      data: { releasedAt: new Date() },
    });
    await serviceRange.deleteMany({ where: { providerId } });
    await provider.delete({ where: { id: providerId } });
  }
}
