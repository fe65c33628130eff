import { Injectable } from '@nestjs/common';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { isPrefix } from '../../domain/access/cluster-patterns';
import { isAddress } from '../../domain/access/person';
import { admitGrantee, granteeOf } from '../../domain/access/personal-role';
import { DomainError } from '../../domain/shared/errors';
import { newId } from '../../platform/ids';
import type { FirstBinding } from '../access/tenant.repository';
import { MemberIssuers } from '../identity/member-issuers';
import type { RoleBindingRequest } from '../identity/role-bindings.command';
import { RoleChanges } from '../tenancy/role-changes';

/** Checks the members of a tenant that does not exist yet, by the rules for any new member. */
@Injectable()
export class FirstMembers {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly issuers: MemberIssuers,
    private readonly roles: RoleChanges,
  ) {}

  async admit(
    tenantId: string,
    requests: readonly RoleBindingRequest[],
    createdBy: string,
  ): Promise<FirstBinding[]> {
    const bindings = new Map<string, FirstBinding>();
    for (const request of requests) {
      const { issuer, group } = request;
      refuseNamedClusters(request);
      const { issuer: rules, person } = this.issuers.admit('tenants', request);
      const grantee = granteeOf({ group, personal: person !== undefined }, rules);
      if (grantee !== undefined) {
        admitGrantee(issuer, grantee, []);
      }
      const key = JSON.stringify([issuer, grantee?.toLowerCase() ?? group]);
      if (bindings.has(key)) {
        throw new DomainError('already-exists', 'ROLE_BINDING_EXISTS', `${issuer}:${group} is named twice`, {
          help: 'A member has one role in a tenant.',
        });
      }
      bindings.set(key, {
        ...(await this.work.run(tenantId, (tx) => this.roles.grant(tx, 'tenant', 'member', request))),
        id: newId(),
        issuer,
        group,
        personal: person !== undefined,
        address: person !== undefined && isAddress(person) ? person : null,
        createdBy,
      });
    }
    return [...bindings.values()];
  }
}

function refuseNamedClusters({ issuer, group, clusters = [] }: RoleBindingRequest): void {
  const name = clusters.find((one) => !isPrefix(one));
  if (name !== undefined) {
    throw new DomainError('not-found', 'CLUSTER_NOT_FOUND', `a new tenant has no cluster ${name}`, {
      help: `Limit ${issuer}:${group} to a prefix such as ${name}*, or add the member once the cluster exists.`,
    });
  }
}
