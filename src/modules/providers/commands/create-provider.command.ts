import { Command } from '@nestjs/cqrs';
import type { Invocation } from '../../tenancy/invocation';
import type { ProviderRow } from '../tenant-provider.repository';

export class CreateProvider extends Command<ProviderRow> {
  constructor(
    readonly invocation: Invocation,
    /** Creates the provider in the platform tenant, hidden from other tenants. */
    readonly inPlatform: boolean,
    readonly name: string,
    readonly alias: string | undefined,
  ) {
    super();
  }
}

/** The plaintext token is returned once and never stored. */
export class CreateJoinToken extends Command<{
  readonly id: string;
  readonly token: string;
  readonly expiresAt: Date;
}> {
  constructor(
    readonly invocation: Invocation,
    readonly provider: string,
    readonly ttlSeconds: number,
  ) {
    super();
  }
}
