import { Command } from '@nestjs/cqrs';
import type { Principal } from '../../../domain/access/principal';

export class EndBrowserSession extends Command<void> {
  constructor(
    readonly sessionId: string,
    readonly principal: Principal,
    readonly requestId: string,
  ) {
    super();
  }
}
