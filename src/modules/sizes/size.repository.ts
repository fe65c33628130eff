import { Injectable } from '@nestjs/common';
import { DomainError } from '../../domain/shared/errors';
import type { ChosenSize, StoredTier } from '../../domain/sizes/size-tiers';
import { json } from '../../database/statements/json-columns';
import { sizesOf } from '../../database/statements/size-rows';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { clientOf } from '../../database/prisma/prisma-tenant-unit-of-work';
import type { TenantTx } from '../../database/tenant-unit-of-work';

/** The number of clusters with one size and the same resources. */
export interface SizeUse {
  readonly chosen: ChosenSize;
  readonly clusters: number;
}

export function existingSize(size: StoredTier | undefined, name: string): StoredTier {
  if (size === undefined) {
    throw new DomainError('not-found', 'TIER_NOT_FOUND', `size ${name} not found`);
  }
  return size;
}

/** Sizes belong to the platform tenant, and every tenant's templates name them, so reads work across tenants. */
@Injectable()
export class SizeRepository {
  constructor(private readonly prisma: SystemPrisma) {}

  /** All sizes from small to large, including built-in and retired ones. */
  async list(): Promise<readonly StoredTier[]> {
    return sizesOf(await this.prisma.sizeTier.findMany());
  }

  countUses(): Promise<readonly SizeUse[]> {
    return this.prisma.$queryRaw<SizeUse[]>`
      SELECT source - 'provider' AS chosen, count(*)::int AS clusters
      FROM machine_sets WHERE source_kind = 'managed' AND tenant_id <> standby_tenant_id() GROUP BY 1`;
  }

  /** Locks this size name until the transaction ends, even if no such size exists. */
  async lock(tx: TenantTx, name: string): Promise<StoredTier | undefined> {
    const client = clientOf(tx);
    await client.$executeRaw`SELECT pg_advisory_xact_lock(hashtextextended(${`size:${name}`}, 0))`;
    return sizesOf(await client.sizeTier.findMany({ where: { name } })).find((one) => one.name === name);
  }

  async put(tx: TenantTx, { name, description, retired, version, ...resources }: StoredTier): Promise<void> {
    const key = { tenantId: tx.tenantId, name };
    const values = { description, retired, version, resources: json(resources) };
    await clientOf(tx).sizeTier.upsert({
      where: { tenantId_name: key },
      create: { ...key, ...values },
      update: values,
    });
  }
}
