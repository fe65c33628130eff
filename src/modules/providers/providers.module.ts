import { Module } from '@nestjs/common';
import { CreateJoinTokenHandler } from './agents/create-join-token.command';
import { CreateProviderHandler } from './create-provider.command';
import { DeleteTenantProviderHandler } from './delete-tenant-provider.command';
import { GetProviderHandler } from './get-provider.query';
import { ListAgentsHandler } from './agents/list-agents.query';
import { ListJoinTokensHandler } from './agents/list-join-tokens.query';
import { ListProvidersHandler } from './list-providers.query';
import { DeleteProviderHandler, PointAliasHandler } from './placement.command';
import { PlacementRepository } from './placement.repository';
import { ProviderCaController } from './agents/provider-ca.controller';
import { ProvidersController } from './providers.controller';
import { SetProviderIsolationHandler } from './set-isolation.command';
import { RevokeAgentHandler } from './agents/revoke-agent.command';
import { RevokeJoinTokenHandler } from './agents/revoke-join-token.command';
import { ServiceAddressRepository } from '../service-addresses/service-address.repository';
import { TenantProviderRepository } from './tenant-provider.repository';

@Module({
  controllers: [ProviderCaController, ProvidersController],
  providers: [
    TenantProviderRepository,
    PlacementRepository,
    ServiceAddressRepository,
    PointAliasHandler,
    DeleteProviderHandler,
    DeleteTenantProviderHandler,
    CreateProviderHandler,
    GetProviderHandler,
    CreateJoinTokenHandler,
    RevokeJoinTokenHandler,
    ListJoinTokensHandler,
    RevokeAgentHandler,
    SetProviderIsolationHandler,
    ListProvidersHandler,
    ListAgentsHandler,
  ],
  exports: [TenantProviderRepository],
})
export class ProvidersModule {}
