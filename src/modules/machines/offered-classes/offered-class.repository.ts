import { Injectable } from '@nestjs/common';
import type { Isolation, OfferedProvider } from '../../../domain/providers/check-offer';
import type { ClassHolding } from '../../../domain/quota/offered-machines';
import { DomainError } from '../../../domain/shared/errors';
import type { MachineShape } from '../../../domain/sizes/size-tiers';
import { Prisma } from '../../../generated/prisma/client';
import { SystemPrisma } from '../../../database/prisma/prisma-clients';
import { clientOf } from '../../../database/prisma/prisma-tenant-unit-of-work';
import { MachineClassRepository } from '../machine-class.repository';
import type { TenantTx } from '../../../database/tenant-unit-of-work';
import { lockQuota } from '../../../database/quota-lock';
import { existingProvider } from '../../providers/existing-provider';

export interface NewOfferedClass {
  readonly name: string;
  readonly provider: string;
  readonly shape: MachineShape;
  readonly defaultQuota: number;
  /** The operator accepts that the provider does not isolate clusters from each other. */
  readonly sharedNetwork: boolean;
}

export interface OfferedClassRow extends NewOfferedClass {
  readonly id: string;
  readonly isolation: Isolation;
  /** The machines of all tenants. */
  readonly machines: number;
  readonly createdAt: Date;
}

/** The offered classes as they apply to one tenant. */
export interface TenantOffers {
  /** By name, with the tenant's quota. Classes that the tenant's own hide are left out. */
  readonly classes: readonly (OfferedClassRow & { readonly limit: number; readonly isDefault: boolean })[];
  readonly holdings: readonly ClassHolding[];
}

/** The isolation of the row of `providers p`. */
const ISOLATION = Prisma.sql`(
  SELECT CASE WHEN count(*) = 0 THEN 'unknown' WHEN bool_and(isolates_clusters) THEN 'isolated'
              WHEN bool_and(isolates_clusters OR partly_isolates_clusters) THEN 'partial' ELSE 'shared' END
  FROM provider_agents WHERE tenant_id = p.tenant_id AND provider_id = p.id AND revoked_at IS NULL AND last_heartbeat_at IS NOT NULL)`;

const COLUMNS = Prisma.sql`k.id, k.name, p.name AS provider, k.shape, k.default_quota AS "defaultQuota",
  k.shared_network AS "sharedNetwork", k.created_at AS "createdAt", ${ISOLATION} AS isolation,
  (SELECT count(*)::int FROM machine_requests WHERE offered_class = k.name AND phase <> 'Deprovisioned') AS machines`;

/** Holds for a row of `machine_sets s` whose class is not one of its tenant's own. */
const NAMES_OFFERED_CLASS = Prisma.sql`s.source ->> 'className' IS NOT NULL AND NOT EXISTS (
  SELECT FROM machine_classes own WHERE own.tenant_id = s.tenant_id AND own.name = s.source ->> 'className')`;

const LOCK_KEY = Prisma.sql`hashtextextended('offered-classes', 0)`;

/** The platform's machine classes. Reads cross tenants, because the classes and their machines belong to the platform. */
@Injectable()
export class OfferedClassRepository {
  constructor(private readonly prisma: SystemPrisma) {}

  /** Sorted by name and not paginated: an installation has few. */
  list(): Promise<readonly OfferedClassRow[]> {
    return this.prisma.$queryRaw`
      SELECT ${COLUMNS} FROM machine_classes k JOIN providers p ON p.id = k.provider_id
      WHERE k.default_quota IS NOT NULL ORDER BY k.name`;
  }

  offeredTo(tenantId: string): Promise<TenantOffers> {
    return readOffers(this.prisma, tenantId);
  }

  /** Until the transaction ends, no offered class is deleted and the tenant's other quota checks wait. */
  async hold(tx: TenantTx): Promise<void> {
    await lockQuota(tx);
    await clientOf(tx).$executeRaw`SELECT pg_advisory_xact_lock_shared(${LOCK_KEY})`;
  }

  /** The methods below take a transaction of the platform tenant. This one throws PROVIDER_NOT_FOUND. */
  async provider(tx: TenantTx, name: string): Promise<OfferedProvider> {
    const [found] = await clientOf(tx).$queryRaw<OfferedProvider[]>`
      SELECT p.name, ${ISOLATION} AS isolation FROM providers p WHERE p.name = ${name}`;
    return existingProvider(found, name);
  }

  /** The class inherits no tenant's limit from a deleted class of its name. Throws MACHINE_CLASS_NAME_TAKEN. */
  async create(tx: TenantTx, { name, provider, shape, ...terms }: NewOfferedClass): Promise<void> {
    const { id } = await new MachineClassRepository().create(tx, name, { provider, shape });
    await clientOf(tx).machineClass.update({ where: { id }, data: terms });
    // This is outside the transaction, which is safe: until that commits, every limit of this name is a leftover.
    await this.prisma.$executeRaw`
      UPDATE tenant_quotas SET classes = classes - ${name}::text WHERE classes ->> ${name}::text IS NOT NULL`;
  }

  /** Throws MACHINE_CLASS_NOT_FOUND. */
  async setDefaultQuota(tx: TenantTx, name: string, defaultQuota: number): Promise<void> {
    const { count } = await clientOf(tx).machineClass.updateMany({ where: { name }, data: { defaultQuota } });
    if (count === 0) {
      throw new DomainError('not-found', 'MACHINE_CLASS_NOT_FOUND', `there is no machine class ${name}`);
    }
  }

  /** Throws MACHINE_CLASS_NOT_FOUND or MACHINE_CLASS_IN_USE. */
  async remove(tx: TenantTx, name: string): Promise<void> {
    await clientOf(tx).$executeRaw`SELECT pg_advisory_xact_lock(${LOCK_KEY})`;
    await new MachineClassRepository().remove(tx, name);
    const users = await this.prisma.$queryRaw<{ name: string }[]>`
      SELECT t.name || '/' || c.name AS name FROM clusters c JOIN tenants t ON t.id = c.tenant_id
      WHERE c.id IN (
        SELECT cluster_id FROM machine_sets s WHERE s.source ->> 'className' = ${name} AND ${NAMES_OFFERED_CLASS}
        UNION SELECT cluster_id FROM machine_requests WHERE offered_class = ${name} AND phase <> 'Deprovisioned')
      ORDER BY 1`;
    if (users[0] !== undefined) {
      const others = users.length > 1 ? ` and ${users.length - 1} more` : '';
      const message = `machine class ${name} is used by cluster ${users[0].name}${others}`;
      throw new DomainError('refused', 'MACHINE_CLASS_IN_USE', message, {
        help: `To stop new use, set its quota to 0: quorate offered-class set-quota ${name} 0.`,
      });
    }
  }
}

type Reader = Pick<SystemPrisma, '$queryRaw'>;

export async function readOffers(prisma: Reader, tenantId: string): Promise<TenantOffers> {
  const classes = await prisma.$queryRaw<TenantOffers['classes']>`
    SELECT ${COLUMNS}, coalesce((q.classes ->> k.name)::int, k.default_quota) AS "limit", q.classes ->> k.name IS NULL AS "isDefault"
    FROM machine_classes k JOIN providers p ON p.id = k.provider_id LEFT JOIN tenant_quotas q ON q.tenant_id = ${tenantId}::uuid
    WHERE k.default_quota IS NOT NULL
      AND NOT EXISTS (SELECT FROM machine_classes own WHERE own.tenant_id = ${tenantId}::uuid AND own.name = k.name)
    ORDER BY k.name`;
  return { classes, holdings: classes.length === 0 ? [] : await holdingsOf(prisma, tenantId) };
}

function holdingsOf(prisma: Reader, tenantId: string): Promise<ClassHolding[]> {
  return prisma.$queryRaw`
    SELECT class_name AS "className", c.name AS cluster, set_name AS set, sum(wanted)::int AS wanted, sum(held)::int AS held
    FROM (
      SELECT s.source ->> 'className', s.cluster_id, s.name, s.replicas, 0
      FROM machine_sets s WHERE s.tenant_id = ${tenantId}::uuid AND ${NAMES_OFFERED_CLASS}
      UNION ALL
      SELECT r.offered_class, r.cluster_id, rs.name, 0, 1
      FROM machine_requests r JOIN machine_request_sets rs ON rs.id = r.request_set_id
      WHERE r.ordered_by = ${tenantId}::uuid AND r.offered_class IS NOT NULL AND r.phase <> 'Deprovisioned'
    ) shares (class_name, cluster_id, set_name, wanted, held) JOIN clusters c ON c.id = cluster_id
    GROUP BY 1, 2, 3`;
}
