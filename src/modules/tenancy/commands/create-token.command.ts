import { Command } from '@nestjs/cqrs';
import type { TokenMaker } from '../../../domain/access/admit-token';
import type { TokenRole } from '../../../domain/access/roles';
import type { Invocation } from '../invocation';
import type { TokenRow } from '../token.repository';

export interface TokenRequest {
  readonly name: string;
  readonly role: TokenRole;
  readonly ttlSeconds?: number | undefined;
  /** Cluster names; absent means all of the tenant's clusters. */
  readonly clusters?: readonly string[] | undefined;
  /** The reason for creating an admin token although the tenant has one. */
  readonly recovery?: string | undefined;
}

/** The plaintext token is returned once and never stored. */
export class CreateToken extends Command<{ readonly row: TokenRow; readonly token: string }> {
  constructor(
    readonly invocation: Invocation,
    readonly maker: TokenMaker,
    /** The caller's own tenant, whose audit log also records the action. */
    readonly home: string,
    readonly request: TokenRequest,
  ) {
    super();
  }
}
