import type { Prisma } from '../../../generated/prisma/client';
import type { TenantTx } from '../../../modules/tenancy/tenant-unit-of-work';
import {
  VersionPolicyRepository,
  type PolicyKey,
  type PolicyRow,
  type PolicyWrite,
} from '../../../modules/releases/version-policy.repository';
import { newId } from '../../../platform/ids';
import { clientOf } from '../prisma-tenant-unit-of-work';

export class PrismaVersionPolicyRepository extends VersionPolicyRepository {
  async find(tx: TenantTx, { scope, subject }: PolicyKey): Promise<PolicyRow | undefined> {
    return rowOf(await clientOf(tx).versionPolicy.findFirst({ where: { scope, subject } }));
  }

  async lock(tx: TenantTx, key: PolicyKey): Promise<PolicyRow | undefined> {
    // Use an advisory lock, because the version policy may have no row to lock yet.
    await clientOf(tx)
      .$executeRaw`SELECT pg_advisory_xact_lock(hashtextextended('version-policy:' || ${key.scope} || ':' || ${key.subject}, 0))`;
    return this.find(tx, key);
  }

  async write(tx: TenantTx, { scope, subject }: PolicyKey, write: PolicyWrite): Promise<PolicyRow> {
    const { tenantId } = tx;
    const data = { ...write, policy: { ...write.policy } as Prisma.InputJsonObject };
    const row = await clientOf(tx).versionPolicy.upsert({
      where: { tenantId_scope_subject: { tenantId, scope, subject } },
      create: { id: newId(), tenantId, scope, subject, ...data },
      update: { ...data, version: { increment: 1 } },
    });
    return row as unknown as PolicyRow;
  }
}

const rowOf = (row: unknown): PolicyRow | undefined => (row as PolicyRow | null) ?? undefined;
