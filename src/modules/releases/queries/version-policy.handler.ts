import { QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { TenantUnitOfWork } from '../../tenancy/tenant-unit-of-work';
import type { PolicySubject } from '../release-catalog.repository';
import { VersionPolicyRepository, type PolicyKey } from '../version-policy.repository';
import { VersionRules } from '../version-rules';
import { GetVersionPolicy, type PolicyFound } from './version-policy.query';

@QueryHandler(GetVersionPolicy)
export class GetVersionPolicyHandler implements IQueryHandler<GetVersionPolicy> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly policies: VersionPolicyRepository,
    private readonly rules: VersionRules,
  ) {}

  async execute({ platformTenantId, named }: GetVersionPolicy): Promise<PolicyFound> {
    const row = await this.work.run(platformTenantId, (tx) => this.policies.find(tx, named.key));
    return { ...named, row, effective: await this.rules.policyFor(subjectOf(named.key)) };
  }
}

function subjectOf({ scope, subject }: PolicyKey): PolicySubject {
  return { ...(scope === 'tenant' && { tenantId: subject }), ...(scope === 'tier' && { tier: subject }) };
}
