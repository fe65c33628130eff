import { Module } from '@nestjs/common';
import { ReleasesModule } from '../releases/releases.module';
import { JoinTokenRepository } from './join-token.repository';
import { CreateMachineJoinTokenHandler, RevokeMachineJoinTokenHandler } from './join-tokens.command';
import { JoinTokensController } from './join-tokens.controller';
import { GetMachineJoinTokenHandler, ListMachineJoinTokensHandler } from './join-tokens.query';

@Module({
  imports: [ReleasesModule],
  controllers: [JoinTokensController],
  providers: [
    JoinTokenRepository,
    CreateMachineJoinTokenHandler,
    GetMachineJoinTokenHandler,
    ListMachineJoinTokensHandler,
    RevokeMachineJoinTokenHandler,
  ],
})
export class JoinTokensModule {}
