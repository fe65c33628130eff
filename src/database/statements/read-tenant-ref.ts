import type { TenantRef } from '../../domain/access/principal';
import type { SystemPrisma } from '../prisma/prisma-clients';

/** Reads the state of the tenant that owns a join token. */
export async function readTenantRef(prisma: SystemPrisma, id: string): Promise<TenantRef> {
  const select = { id: true, name: true, suspension: true };
  return (await prisma.tenant.findUniqueOrThrow({ where: { id }, select })) as TenantRef;
}
