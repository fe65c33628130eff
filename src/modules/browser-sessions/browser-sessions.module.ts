import { Module } from '@nestjs/common';
import { AccessModule } from '../access/access.module';
import { IdentityModule } from '../identity/identity.module';
import { BrowserSessionsController } from './browser-sessions.controller';
import { CreateSignInLinkHandler } from './commands/create-sign-in-link.handler';
import { EndBrowserSessionHandler } from './commands/end-browser-session.handler';
import { OpenBrowserSessionHandler } from './commands/open-browser-session.handler';

@Module({
  imports: [AccessModule, IdentityModule],
  controllers: [BrowserSessionsController],
  providers: [OpenBrowserSessionHandler, EndBrowserSessionHandler, CreateSignInLinkHandler],
})
export class BrowserSessionsModule {}
