import { Command } from '@nestjs/cqrs';
import type { Invocation } from '../../tenancy/invocation';
import type { SupportSessionRow } from '../support-session.repository';

export class ElevateSupportSession extends Command<SupportSessionRow> {
  constructor(
    readonly invocation: Invocation,
    readonly session: string,
    /** Cluster names; an empty list revokes the elevation. */
    readonly clusters: readonly string[],
    readonly reason: string,
  ) {
    super();
  }
}
