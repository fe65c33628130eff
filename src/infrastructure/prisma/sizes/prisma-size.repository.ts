import { withBuiltIn } from '../../../domain/tiers/choose-size';
import type { TierResources } from '../../../domain/tiers/size-tiers';
import type { Prisma } from '../../../generated/prisma/client';
import { SizeRepository, type SizeRow, type SizeUse } from '../../../modules/sizes/size.repository';
import type { TenantTx } from '../../../modules/tenancy/tenant-unit-of-work';
import { json } from '../clusters/json-columns';
import type { SystemPrisma } from '../prisma-clients';
import { clientOf } from '../prisma-tenant-unit-of-work';

const sizesOf = (rows: readonly Prisma.SizeTierGetPayload<object>[]): SizeRow[] =>
  withBuiltIn<SizeRow>(
    rows.map(({ name, resources, description, retired, version }) => ({
      ...(resources as unknown as TierResources),
      ...{ name, description, retired, version },
    })),
    (tier) => ({ ...tier, retired: false, version: 1 }),
  );

export class PrismaSizeRepository extends SizeRepository {
  constructor(private readonly prisma: SystemPrisma) {
    super();
  }

  async list(): Promise<readonly SizeRow[]> {
    return sizesOf(await this.prisma.sizeTier.findMany());
  }

  countUses(): Promise<readonly SizeUse[]> {
    return this.prisma.$queryRaw<SizeUse[]>`
      SELECT source - 'provider' AS chosen, count(*)::int AS clusters
      FROM machine_sets WHERE source_kind = 'managed' AND tenant_id <> standby_tenant_id() GROUP BY 1`;
  }

  async lock(tx: TenantTx, name: string): Promise<SizeRow | undefined> {
    const client = clientOf(tx);
    await client.$executeRaw`SELECT pg_advisory_xact_lock(hashtextextended(${`size:${name}`}, 0))`;
    return sizesOf(await client.sizeTier.findMany({ where: { name } })).find((one) => one.name === name);
  }

  async put(tx: TenantTx, { name, description, retired, version, ...resources }: SizeRow): Promise<void> {
    const key = { tenantId: tx.tenantId, name };
    const values = { description, retired, version, resources: json(resources) };
    await clientOf(tx).sizeTier.upsert({
      where: { tenantId_name: key },
      create: { ...key, ...values },
      update: values,
    });
  }
}
