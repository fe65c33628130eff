import { aliasesOf } from '../../domain/providers/placement';
import { Injectable } from '@nestjs/common';
import type { AccessRole } from '../../domain/access/roles';
import type { InstallationProfile } from '../../domain/clusters/installation-profile';
import type { PolicyPart } from '../../domain/versions/version-policy';
import { PrismaAuditLog } from '../../database/prisma/prisma-audit-log';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { clientOf, inTenant } from '../../database/prisma/prisma-tenant-unit-of-work';
import { NEW_PROVIDER_ISOLATION } from '../../domain/shared/isolation-choice';
import { newId } from '../../platform/ids';
import type { QuotaDefaults } from '../../domain/quota/check-quota';
import { createFirstQuota } from '../../database/statements/first-quota';
import type { NewOfferedClass } from '../machines/offered-classes/offered-class.repository';
import type { NewProvider } from '../providers/tenant-provider.repository';

export interface TenantSeed {
  readonly name: string;
  readonly displayName: string;
  readonly kind: 'tenant' | 'platform';
  readonly profile?: InstallationProfile;
}

/** The version policy and the default quota that a new installation starts with. */
export interface FirstSettings {
  readonly policy: PolicyPart;
  readonly quota: QuotaDefaults;
}

export interface TokenSeed {
  readonly name: string;
  readonly role: AccessRole;
  readonly hash: Uint8Array<ArrayBuffer>;
}

type ClassSeed = Omit<NewOfferedClass, 'provider'>;

/** Seeds the first rows of an installation, across tenants. */
@Injectable()
export class InstallationRepository {
  constructor(private readonly prisma: SystemPrisma) {}

  /** `first` is stored only if the tenant is new. */
  ensureTenant(tenant: TenantSeed, first?: FirstSettings): Promise<string> {
    const { name } = tenant;
    const id = newId();
    return this.prisma.$transaction(async (tx) => {
      const row = await tx.tenant.upsert({
        where: { name },
        create: { id, ...tenant },
        update: {},
        select: { id: true },
      });
      if (row.id === id && tenant.kind === 'tenant') {
        await createFirstQuota(tx, id);
      }
      if (row.id === id && first !== undefined) {
        const { policy, quota } = first;
        await tx.quotaDefaults.create({ data: { tenantId: id, ...quota } });
        const key = { id: newId(), tenantId: id, scope: 'installation', subject: '' };
        await tx.versionPolicy.create({ data: { ...key, policy, updatedBy: 'seed', updatedAt: new Date() } });
      }
      return row.id;
    });
  }

  /** Creates a token unless it exists. Returns whether the stored token is active and has this secret. */
  async ensureToken(tenantId: string, { name, role, hash }: TokenSeed): Promise<boolean> {
    const stored = await this.prisma.apiToken.upsert({
      where: { tenantId_name: { tenantId, name } },
      create: { id: newId(), tenantId, name, role, hash },
      update: {},
    });
    return stored.revokedAt === null && Buffer.from(hash).equals(stored.hash);
  }

  async ensureProvider(tenantId: string, { name, alias, hidden }: NewProvider): Promise<string> {
    const row = await this.prisma.provider.upsert({
      where: { tenantId_name: { tenantId, name } },
      create: { id: newId(), tenantId, name, alias, hidden, isolation: NEW_PROVIDER_ISOLATION },
      update: {},
      select: { id: true },
    });
    return row.id;
  }

  /** Whether an operator has deleted this seeded provider: another one has its alias, or its join token has no provider. */
  async wasDeleted(
    tenantId: string,
    { name, alias }: NewProvider,
    hash: Uint8Array<ArrayBuffer>,
  ): Promise<boolean> {
    const providers = await this.prisma.provider.findMany({ where: { tenantId } });
    const token = await this.prisma.providerJoinToken.findUnique({ where: { hash } });
    const isOrphan = token?.tenantId === tenantId && !providers.some(({ id }) => id === token.providerId);
    const isReplaced = alias !== null && providers.flatMap(aliasesOf).includes(alias);
    return !providers.some((one) => one.name === name) && (isOrphan || isReplaced);
  }

  /** Creates the class only before the provider has a join token, so that a class that the operator deleted stays deleted. */
  async ensureOfferedClass(tenantId: string, providerId: string, offered: ClassSeed): Promise<void> {
    if ((await this.prisma.providerJoinToken.count({ where: { providerId } })) === 0) {
      const data = { ...offered, id: newId(), tenantId, providerId, shape: { ...offered.shape } };
      await this.prisma.machineClass.createMany({ data, skipDuplicates: true });
    }
  }

  /** Revokes the provider's other seeded join tokens. Returns whether this one is active: a revoked one stays revoked. */
  ensureJoinToken(tenantId: string, providerId: string, hash: Uint8Array<ArrayBuffer>): Promise<boolean> {
    return inTenant(this.prisma, tenantId, async (tx) => {
      const { provider, providerJoinToken: tokens } = clientOf(tx);
      const { name } = await provider.findUniqueOrThrow({ where: { id: providerId } });
      const audit = (action: `join-token.${'create' | 'revoke'}`, id: string): Promise<void> =>
        new PrismaAuditLog(this.prisma).allowed(
          tx,
          { actor: 'seed', requestId: newId() },
          action,
          `provider/${name}`,
          {
            id,
          },
        );
      // Join tokens created through the API always expire, so one without an expiry came from the server's settings.
      const earlier = { providerId, expiresAt: null, hash: { not: hash } };
      const id = newId();
      const stored = await tokens.upsert({
        where: { hash },
        create: { id, tenantId, providerId, hash },
        update: {},
      });
      const isReplacement = stored.id === id && (await tokens.count({ where: earlier })) > 0;
      const replaced = await tokens.updateManyAndReturn({
        where: { ...earlier, revokedAt: null },
        data: { revokedAt: new Date() },
      });
      if (isReplacement) {
        await audit('join-token.create', id);
      }
      for (const token of replaced) {
        await audit('join-token.revoke', token.id);
      }
      return stored.revokedAt === null && stored.providerId === providerId;
    });
  }

  async isSeeded(): Promise<boolean> {
    return (await this.prisma.tenant.count({ where: { kind: 'platform' } })) > 0;
  }

  /** Whether a secret is accepted as an API token, including during a rotation's grace period, or as a join token. */
  async acceptsToken(hash: Uint8Array<ArrayBuffer>): Promise<boolean> {
    const OR = [{ hash }, { formerHash: hash, formerUntil: { gt: new Date() } }];
    return (
      (await this.prisma.apiToken.count({ where: { revokedAt: null, OR } })) > 0 ||
      (await this.prisma.providerJoinToken.count({ where: { revokedAt: null, hash } })) > 0
    );
  }
}
