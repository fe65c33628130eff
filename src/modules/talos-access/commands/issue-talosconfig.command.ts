import { Command } from '@nestjs/cqrs';
import type { Invocation } from '../../tenancy/invocation';

export interface IssuedTalosconfig {
  readonly talosconfig: string;
  readonly expiresAt: Date;
}

export class IssueTalosconfig extends Command<IssuedTalosconfig> {
  constructor(
    readonly invocation: Invocation,
    /** The certificate is bound to this token, and ends with it. */
    readonly tokenId: string,
    readonly cluster: string,
    readonly ttlSeconds: number,
  ) {
    super();
  }
}
