import { Command } from '@nestjs/cqrs';
import type { TokenRow } from '../../tenancy/token.repository';
import type { Granted } from '../sign-in';

/** Exchanges a login code for a user token. */
export class CreateLogin extends Command<{ readonly row: TokenRow; readonly token: string }> {
  constructor(
    readonly granted: Granted,
    readonly requestId: string,
  ) {
    super();
  }
}
