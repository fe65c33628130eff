import { Module } from '@nestjs/common';
import { JoinTokensController } from './join-tokens.controller';
import {
  CreateMachineJoinTokenHandler,
  ListMachineJoinTokensHandler,
  RevokeMachineJoinTokenHandler,
} from './join-tokens.handlers';

@Module({
  controllers: [JoinTokensController],
  providers: [CreateMachineJoinTokenHandler, ListMachineJoinTokensHandler, RevokeMachineJoinTokenHandler],
})
export class JoinTokensModule {}
