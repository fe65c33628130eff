import { personalGroup, type Identity } from '../../../domain/access/choose-binding';
import type { Realm } from '../../../modules/identity/identity-providers';
import { SignInRepository, type OfferedRole } from '../../../modules/identity/sign-in.repository';
import { SystemPrisma } from '../prisma-clients';
import { refusalOf } from '../prisma-errors';
import { BINDING_IN_FORCE } from './prisma-role-binding.repository';

export class PrismaSignInRepository extends SignInRepository {
  constructor(private readonly prisma: SystemPrisma) {
    super();
  }

  async offered({ issuer, groups, subject }: Identity, realm: Realm): Promise<readonly OfferedRole[]> {
    const own = subject === undefined ? [] : [personalGroup(subject)];
    const kind = realm === 'platform' ? 'platform' : 'tenant';
    try {
      return await this.prisma.$queryRaw<OfferedRole[]>`
        SELECT ${BINDING_IN_FORCE}, t.id AS "tenantId", t.name AS "tenantName"
        FROM role_bindings b JOIN tenants t ON t.id = b.tenant_id
        WHERE b.issuer = ${issuer} AND b."group" = ANY (${[...groups, ...own]}) AND t.kind = ${kind}
        ORDER BY t.name`;
    } catch (error) {
      throw refusalOf(error);
    }
  }
}
