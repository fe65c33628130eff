import { Injectable } from '@nestjs/common';
import { personIn, type IssuerRules } from '../../domain/access/personal-role';
import { admitSubject } from '../../domain/access/workload';
import { DomainError } from '../../domain/shared/errors';
import { IdentityProviders, type Realm } from '../access/identity-providers';
import { WorkloadIssuers } from '../access/workload-issuers';

export interface AdmittedMember {
  readonly issuer: IssuerRules & { readonly name: string };
  /** The name or address in `user:NAME`. A job's subject never names a person. */
  readonly person: string | undefined;
}

/** The issuers whose people, groups and jobs can be members. */
@Injectable()
export class MemberIssuers {
  constructor(
    private readonly people: IdentityProviders,
    private readonly workloads: WorkloadIssuers,
  ) {}

  /** Throws ISSUER_NOT_FOUND or SUBJECT_NOT_EXACT. */
  admit(
    realm: Realm,
    { issuer, group }: { readonly issuer: string; readonly group: string },
  ): AdmittedMember {
    const offered = [...this.people.issuers, ...this.workloads.issuers].filter((one) => one.realm === realm);
    const found = offered.find(({ name }) => name === issuer);
    if (found === undefined) {
      const known = offered.map(({ name }) => name).join(', ') || 'none';
      throw new DomainError(
        'not-found',
        'ISSUER_NOT_FOUND',
        `there is no issuer ${issuer}; available: ${known}`,
      );
    }
    if (this.workloads.issuers.includes(found)) {
      admitSubject(issuer, group);
      return { issuer: found, person: undefined };
    }
    return { issuer: found, person: personIn(group) };
  }
}
