import { Module } from '@nestjs/common';
import { IssueTalosconfigHandler } from './commands/issue-talosconfig.handler';
import { TalosconfigController } from './talosconfig.controller';
import { IssueSupportAccessHandler } from './commands/issue-support-access.handler';
import { SupportAccessController } from './support-access.controller';

@Module({
  controllers: [TalosconfigController, SupportAccessController],
  providers: [IssueTalosconfigHandler, IssueSupportAccessHandler],
})
export class TalosAccessModule {}
