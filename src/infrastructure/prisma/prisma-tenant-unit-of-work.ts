import type { Prisma } from '../../generated/prisma/client';
import { currentReach, type ClusterReach } from '../../modules/tenancy/cluster-reach';
import { TenantUnitOfWork, type TenantTx } from '../../modules/tenancy/tenant-unit-of-work';
import { AppPrisma } from './prisma-clients';
import { refusalOf } from './prisma-errors';

const clients = new WeakMap<TenantTx, Prisma.TransactionClient>();

/** Returns the Prisma client of a tenant transaction. Only the Prisma repositories may use it. */
export function clientOf(tx: TenantTx): Prisma.TransactionClient {
  const client = clients.get(tx);
  if (client === undefined) {
    throw new Error('this TenantTx was not created by the unit of work');
  }
  return client;
}

export class PrismaTenantUnitOfWork extends TenantUnitOfWork {
  constructor(private readonly prisma: AppPrisma) {
    super();
  }

  async run<T>(tenantId: string, work: (tx: TenantTx) => Promise<T>): Promise<T> {
    try {
      return await this.transaction(tenantId, work);
    } catch (error) {
      throw refusalOf(error);
    }
  }

  private transaction<T>(tenantId: string, work: (tx: TenantTx) => Promise<T>): Promise<T> {
    const reach = currentReach();
    return this.prisma.$transaction(async (client) => {
      // The `true` argument of set_config limits each setting to the current transaction.
      await (reach === undefined
        ? client.$executeRaw`SELECT set_config('app.tenant_id', ${tenantId}, true)`
        : confine(client, tenantId, reach));
      const tx = { tenantId } as TenantTx;
      clients.set(tx, client);
      return work(tx);
    });
  }
}

/** Restricted database roles, defined in the support_sessions and cluster_tokens migrations. */
const CONFINED = {
  support: { role: 'quorate_support', setting: 'app.support_clusters' },
  token: { role: 'quorate_cluster', setting: 'app.clusters' },
} as const;

async function confine(
  client: Prisma.TransactionClient,
  tenantId: string,
  { of, clusterIds, readOnly, tenantId: reached }: ClusterReach,
): Promise<void> {
  if (tenantId !== reached) {
    throw new Error('a cluster-scoped caller can access only one tenant');
  }
  const { role, setting } = CONFINED[of];
  await client.$executeRaw`
    SELECT set_config('app.tenant_id', ${tenantId}, true),
           set_config(${setting}, ${clusterIds.join(',')}, true),
           set_config('transaction_read_only', ${readOnly ? 'on' : 'off'}, true),
           set_config('role', ${role}, true)`;
}

/**
 * Runs `work` without a token's cluster scope: for tenant-wide totals such as quotas, and for rows that belong to the
 * caller instead of a cluster.
 */
export async function acrossTenant<T>(tx: TenantTx, work: () => Promise<T>): Promise<T> {
  const reach = currentReach();
  if (reach === undefined) {
    return work();
  }
  const client = clientOf(tx);
  await client.$executeRaw`SELECT set_config('role', 'none', true)`;
  const done = await work();
  await client.$executeRaw`SELECT set_config('role', ${CONFINED[reach.of].role}, true)`;
  return done;
}
