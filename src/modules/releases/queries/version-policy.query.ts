import { Query } from '@nestjs/cqrs';
import type { VersionPolicy } from '../../../domain/version/version-policy';
import type { PolicyKey, PolicyRow } from '../version-policy.repository';

export interface NamedPolicy {
  readonly key: PolicyKey;
  readonly name: string;
}

export interface PolicyFound extends NamedPolicy {
  /** Undefined if no policy was ever set. */
  readonly row: PolicyRow | undefined;
  readonly effective: VersionPolicy;
}

export class GetVersionPolicy extends Query<PolicyFound> {
  constructor(
    readonly platformTenantId: string,
    readonly named: NamedPolicy,
  ) {
    super();
  }
}
