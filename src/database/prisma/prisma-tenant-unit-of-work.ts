import { Prisma, type PrismaClient } from '../../generated/prisma/client';
import { currentBeforeCommit, type BeforeCommit } from '../before-commit';
import { currentReach, type ClusterReach } from '../cluster-reach';
import { TenantUnitOfWork, type TenantReader, type TenantTx } from '../tenant-unit-of-work';
import { AppPrisma } from './prisma-clients';
import { refusalOf } from './prisma-errors';
import { withReserve } from './reserve-pool';

const clients = new WeakMap<TenantReader, Prisma.TransactionClient>();
const committed = new WeakMap<TenantTx, (() => void)[]>();
const readers = new WeakMap<TenantReader, AppPrisma>();

/** Returns the Prisma client of a tenant transaction. Only the Prisma repositories may use it. */
export function clientOf(tx: TenantTx): Prisma.TransactionClient {
  const client = clients.get(tx);
  if (client === undefined) {
    throw new Error('this TenantTx was not created by the unit of work');
  }
  return client;
}

/** Calls `then` once the transaction has committed, and not if it rolls back. Only the Prisma repositories may use it. */
export function afterCommit(tx: TenantTx, then: () => void): void {
  committed.get(tx)?.push(then);
}

/** Runs one query, in the reader's transaction if it has one. Only the Prisma repositories may use it. */
export async function readRows<Row>(reader: TenantReader, query: Prisma.Sql): Promise<Row[]> {
  const prisma = readers.get(reader);
  if (prisma === undefined) {
    return clientOf(reader as TenantTx).$queryRaw<Row[]>(query);
  }
  try {
    return await prisma.readAfter<Row>(readOnlyScopeOf(reader.tenantId), query);
  } catch (error) {
    throw refusalOf(error);
  }
}

export class PrismaTenantUnitOfWork extends TenantUnitOfWork {
  constructor(private readonly prisma: AppPrisma) {
    super();
  }

  run<T>(tenantId: string, work: (tx: TenantTx) => Promise<T>): Promise<T> {
    return inTenant(this.prisma, tenantId, (tx) => withReserve(() => work(tx)));
  }

  reader(tenantId: string): TenantReader {
    const reader = { tenantId } as TenantReader;
    readers.set(reader, this.prisma);
    return reader;
  }
}

/** Runs a tenant's transaction on any client. With the system role's, no policy limits it. */
export async function inTenant<T>(
  prisma: PrismaClient,
  tenantId: string,
  work: (tx: TenantTx) => Promise<T>,
): Promise<T> {
  const scope = scopeOf(tenantId);
  const hook = currentBeforeCommit();
  const callbacks: (() => void)[] = [];
  try {
    const outcome = await prisma.$transaction(async (client) => {
      await client.$executeRaw(scope);
      const tx = txOf(client, tenantId);
      committed.set(tx, callbacks);
      const result = await work(tx);
      if (hook !== undefined) {
        await runBeforeCommit(client, hook);
      }
      return result;
    });
    callbacks.forEach((then) => then());
    return outcome;
  } catch (error) {
    throw refusalOf(error);
  }
}

function txOf(client: Prisma.TransactionClient, tenantId: string): TenantTx {
  const tx = { tenantId } as TenantTx;
  clients.set(tx, client);
  return tx;
}

/** PostgreSQL gives a transaction its ID at the first write or row lock. */
async function runBeforeCommit(
  client: Prisma.TransactionClient,
  { tenantId, run }: BeforeCommit,
): Promise<void> {
  const [row] = await client.$queryRaw<{ wrote: boolean }[]>`
    SELECT pg_current_xact_id_if_assigned() IS NOT NULL AS wrote,
           set_config('app.tenant_id', ${tenantId}, true) AS tenant, set_config('role', 'none', true) AS role`;
  if (row?.wrote === true) {
    await run(txOf(client, tenantId));
  }
}

/** Restricted database roles, defined in the support_sessions and cluster_tokens migrations. */
const CONFINED = {
  support: { role: 'quorate_support', setting: 'app.support_clusters' },
  token: { role: 'quorate_cluster', setting: 'app.clusters' },
} as const;

/** The statement that limits a transaction to the caller's rows. The `true` of set_config ends each setting with it. */
function scopeOf(tenantId: string): Prisma.Sql {
  const reach = currentReach();
  return reach === undefined
    ? Prisma.sql`SELECT set_config('app.tenant_id', ${tenantId}, true)`
    : confine(tenantId, reach);
}

function readOnlyScopeOf(tenantId: string): Prisma.Sql {
  const reach = currentReach();
  return reach === undefined
    ? Prisma.sql`SELECT set_config('app.tenant_id', ${tenantId}, true), set_config('transaction_read_only', 'on', true)`
    : confine(tenantId, { ...reach, readOnly: true });
}

function confine(
  tenantId: string,
  { of, clusterIds, patterns, readOnly, tenantId: reached }: ClusterReach,
): Prisma.Sql {
  if (tenantId !== reached) {
    throw new Error('a cluster-scoped caller can access only one tenant');
  }
  const { role, setting } = CONFINED[of];
  return Prisma.sql`
    SELECT set_config('app.tenant_id', ${tenantId}, true),
           set_config(${setting}, ${clusterIds.join(',')}, true),
           set_config('app.cluster_patterns', ${patterns.join(',').replaceAll('*', '%')}, true),
           set_config('transaction_read_only', CASE WHEN ${readOnly} THEN 'on' ELSE current_setting('transaction_read_only') END, true),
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

/** Runs `work` as another tenant, within the same transaction. Only the audit log may use it. */
export async function asTenant(
  tx: TenantTx,
  tenantId: string,
  work: (other: TenantTx) => Promise<void>,
): Promise<void> {
  const client = clientOf(tx);
  await acrossTenant(tx, async () => {
    await client.$executeRaw`SELECT set_config('app.tenant_id', ${tenantId}, true)`;
    await work(txOf(client, tenantId));
    await client.$executeRaw`SELECT set_config('app.tenant_id', ${tx.tenantId}, true)`;
  });
}
