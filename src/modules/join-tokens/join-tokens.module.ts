import { Module } from '@nestjs/common';
import { JoinTokensController } from './join-tokens.controller';
import { CreateMachineJoinTokenHandler, RevokeMachineJoinTokenHandler } from './commands/join-tokens.handler';
import { GetMachineJoinTokenHandler, ListMachineJoinTokensHandler } from './queries/join-tokens.handler';

@Module({
  controllers: [JoinTokensController],
  providers: [
    CreateMachineJoinTokenHandler,
    GetMachineJoinTokenHandler,
    ListMachineJoinTokensHandler,
    RevokeMachineJoinTokenHandler,
  ],
})
export class JoinTokensModule {}
