import { Module } from '@nestjs/common';
import { CreateJoinTokenHandler } from './commands/create-join-token.handler';
import { CreateProviderHandler } from './commands/create-provider.handler';
import { ProviderCaController } from './provider-ca.controller';
import { ProvidersController } from './providers.controller';
import { RevokeAgentHandler } from './commands/revoke-agent.handler';
import { ListAgentsHandler } from './queries/list-agents.handler';
import { ListProvidersHandler } from './queries/list-providers.handler';
import { RevokeJoinTokenHandler } from './commands/revoke-join-token.handler';
import { ListJoinTokensHandler } from './queries/list-join-tokens.handler';

@Module({
  controllers: [ProviderCaController, ProvidersController],
  providers: [
    CreateProviderHandler,
    CreateJoinTokenHandler,
    RevokeJoinTokenHandler,
    ListJoinTokensHandler,
    RevokeAgentHandler,
    ListProvidersHandler,
    ListAgentsHandler,
  ],
})
export class ProvidersModule {}
