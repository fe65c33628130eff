import { createHash } from 'node:crypto';
import { Injectable } from '@nestjs/common';
import {
  chooseName,
  nameIn,
  subjectOf,
  type NamedPerson,
  type PersonClaims,
} from '../../domain/access/person';
import { personalGroup, type SignedInPerson } from '../../domain/access/personal-role';
import type { NamedCluster } from '../../domain/access/principal';
import { Prisma } from '../../generated/prisma/client';
import { newId } from '../../platform/ids';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { refusalOf } from '../../database/prisma/prisma-errors';
import type { Person, Realm } from '../access/identity-providers';
import type { Job } from '../access/workload-issuers';
import { BINDING_IN_FORCE, type BindingInForce } from './role-binding.repository';

export interface OfferedRole extends BindingInForce {
  readonly tenantId: string;
  readonly tenantName: string;
  /** The clusters that it was granted on, including deleted ones. */
  readonly granted: readonly NamedCluster[] | null;
}

const SELECT_OFFERED = Prisma.sql`
  SELECT ${BINDING_IN_FORCE}, b.clusters AS granted, t.id AS "tenantId", t.name AS "tenantName"
  FROM role_bindings b JOIN tenants t ON t.id = b.tenant_id`;

/** What a login needs before a tenant is chosen. */
@Injectable()
export class SignInRepository {
  constructor(private readonly prisma: SystemPrisma) {}

  /** Finds the role bindings that may be a user's, in all tenants of a realm. `bindingsOf` and `bindsTo` decide. */
  async offered(person: Person, realm: Realm): Promise<readonly OfferedRole[]> {
    const { issuer, sub, groups } = person;
    const names = namesOf(person);
    const kind = realm === 'platform' ? 'platform' : 'tenant';
    try {
      return await this.prisma.$queryRaw<OfferedRole[]>`
        ${SELECT_OFFERED}
        LEFT JOIN people p ON p.issuer = ${issuer} AND p.sub = ${sub}
        WHERE b.issuer = ${issuer} AND t.kind = ${kind} AND (
          b.subject = p.issuer || ':' || p.name OR b.subject IS NULL AND (
            b."group" = ANY (${[...groups]})
            OR lower(b."group" COLLATE "C") = ANY (${[...names, ...names.map(personalGroup)]})
            OR lower(b."group" COLLATE "C") = 'user:' || lower(p.name COLLATE "C")))
        ORDER BY t.name, b."group"`;
    } catch (error) {
      throw refusalOf(error);
    }
  }

  /** Finds the role binding of a job's exact subject in one tenant. */
  async offeredToJob({ issuer, subject }: Job, tenant: string): Promise<readonly OfferedRole[]> {
    try {
      return await this.prisma.$queryRaw<OfferedRole[]>`
        ${SELECT_OFFERED}
        WHERE b.issuer = ${issuer} AND b."group" = ${subject} AND t.name = ${tenant} AND t.deleted_at IS NULL`;
    } catch (error) {
      throw refusalOf(error);
    }
  }

  /** Stores a person's current address, and gives a new person their name. */
  async record(claims: PersonClaims): Promise<SignedInPerson> {
    const { issuer, sub, address } = claims;
    try {
      return await this.prisma.$transaction(async (tx) => {
        await tx.$executeRaw`SELECT pg_advisory_xact_lock(hashtextextended('people:' || ${issuer}, 0))`;
        const others = await tx.$queryRaw<NamedPerson[]>`
          SELECT name, address FROM people WHERE issuer = ${issuer} AND sub <> ${sub}
            AND ARRAY[lower(name COLLATE "C"), lower(address COLLATE "C")] && ${namesOf(claims)}::text[]`;
        const [known] = await tx.person.updateManyAndReturn({ where: { issuer, sub }, data: { address } });
        if (known !== undefined) {
          return { ...claims, name: known.name, others };
        }
        const digest = createHash('sha256').update(sub).digest('hex');
        const name = chooseName(claims, { stored: await storedNames(tx, claims), others }, digest);
        await tx.person.create({ data: { id: newId(), issuer, sub, name, address } });
        return { ...claims, name, others };
      });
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

/** The names that may have stood for a person, in lower case. */
const namesOf = ({ sub, address }: PersonClaims): string[] =>
  (address === null ? [sub] : [sub, address]).map((name) => name.toLowerCase());

/** The spellings of those names in logins and in roles that were granted to a name, newest first. */
async function storedNames(tx: Prisma.TransactionClient, claims: PersonClaims): Promise<string[]> {
  const subjects = namesOf(claims).map((name) => subjectOf(claims.issuer, name));
  const rows = await tx.$queryRaw<{ subject: string }[]>`
    SELECT subject FROM (
      SELECT subject, created_at FROM api_tokens
      UNION ALL
      SELECT issuer || ':' || substr("group", length('user:') + 1), created_at FROM role_bindings
      WHERE personal AND subject IS NULL AND address IS NULL
    ) used WHERE lower(subject COLLATE "C") = ANY (${subjects}) GROUP BY subject ORDER BY max(created_at) DESC`;
  return rows.map(({ subject }) => nameIn(subject));
}
