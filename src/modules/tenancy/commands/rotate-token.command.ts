import { Command } from '@nestjs/cqrs';
import type { Invocation } from '../invocation';
import type { TokenRow } from '../token.repository';

/** Replaces a token's secret. Its name, role and expiry stay. */
export class RotateToken extends Command<{ readonly row: TokenRow; readonly token: string }> {
  constructor(
    readonly invocation: Invocation,
    readonly name: string,
    /** How long the previous secret stays valid. */
    readonly keepFormerSeconds: number,
  ) {
    super();
  }
}
