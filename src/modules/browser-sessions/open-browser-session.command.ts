import { Command } from '@nestjs/cqrs';
import type { Principal } from '../../domain/access/principal';

export interface OpenedBrowserSession {
  /** What the cookie holds; only its hash is kept. */
  readonly secret: string;
}

export class OpenBrowserSession extends Command<OpenedBrowserSession> {
  constructor(
    readonly principal: Principal,
    readonly requestId: string,
    readonly by: {
      /** The sign-in link to consume. */
      readonly link?: Uint8Array<ArrayBuffer>;
      /** The login's token, which ends with the session. */
      readonly id?: string;
    },
  ) {
    super();
  }
}
