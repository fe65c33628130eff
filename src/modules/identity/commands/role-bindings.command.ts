import { Command } from '@nestjs/cqrs';
import type { TokenRole } from '../../../domain/access/roles';
import type { Invocation } from '../../tenancy/invocation';
import type { RoleBindingRow } from '../role-binding.repository';

export interface RoleBindingRequest {
  readonly issuer: string;
  readonly group: string;
  readonly role: TokenRole;
  /** Cluster names; absent means all of the tenant's clusters. */
  readonly clusters?: readonly string[] | undefined;
}

export class CreateRoleBinding extends Command<RoleBindingRow> {
  constructor(
    readonly invocation: Invocation,
    readonly inPlatform: boolean,
    readonly request: RoleBindingRequest,
  ) {
    super();
  }
}

export class DeleteRoleBinding extends Command<void> {
  constructor(
    readonly invocation: Invocation,
    readonly id: string,
  ) {
    super();
  }
}
