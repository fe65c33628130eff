import { Command } from '@nestjs/cqrs';
import type { Principal } from '../../../domain/access/principal';

export interface OpenedBrowserSession {
  /** The cookie value. Only its hash is stored. */
  readonly secret: string;
}

export class OpenBrowserSession extends Command<OpenedBrowserSession> {
  constructor(
    readonly principal: Principal,
    readonly requestId: string,
    readonly by: {
      readonly link?: Uint8Array<ArrayBuffer>;
      /** The ID of the login's token, which ends with the session. */
      readonly id?: string;
    },
  ) {
    super();
  }
}
