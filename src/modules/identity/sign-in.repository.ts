import { Injectable } from '@nestjs/common';
import { personalGroup, type Identity } from '../../domain/access/choose-binding';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { refusalOf } from '../../database/prisma/prisma-errors';
import type { Realm } from './identity-providers';
import { BINDING_IN_FORCE, type BindingInForce } from './role-binding.repository';

export interface OfferedRole extends BindingInForce {
  readonly tenantId: string;
  readonly tenantName: string;
}

/** What a login needs before a tenant is chosen. */
@Injectable()
export class SignInRepository {
  constructor(private readonly prisma: SystemPrisma) {}

  /** Finds a user's role bindings in all tenants of a realm. */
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

  /** Stores a sealed login code, and deletes the expired ones. */
  async storeCode(id: string, sealed: string, expiresAt: Date): Promise<void> {
    try {
      await this.prisma.loginCode.deleteMany({ where: { expiresAt: { lt: new Date() } } });
      await this.prisma.loginCode.createMany({ data: { id, sealed, expiresAt } });
    } catch (error) {
      throw refusalOf(error);
    }
  }

  async findCode(id: string): Promise<string | undefined> {
    try {
      return (await this.prisma.loginCode.findUnique({ where: { id } }))?.sealed;
    } catch (error) {
      throw refusalOf(error);
    }
  }
}
