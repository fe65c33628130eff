import { Command } from '@nestjs/cqrs';
import type { Principal } from '../../../domain/access/principal';
import type { Invocation } from '../../tenancy/invocation';
import type { SupportSessionRow } from '../support-session.repository';

export interface SupportRequest {
  readonly reason: string;
  readonly clusters: readonly string[];
  readonly ttlSeconds: number;
}

/** The plaintext token is returned once and never stored. */
export class OpenSupportSession extends Command<{ readonly row: SupportSessionRow; readonly token: string }> {
  constructor(
    /** The command runs in the tenant that the support session accesses. */
    readonly invocation: Invocation,
    readonly staff: Principal,
    readonly request: SupportRequest,
  ) {
    super();
  }
}
