import { Module } from '@nestjs/common';
import { BootstrapInstallationHandler } from './commands/bootstrap-installation.handler';
import { CreateTenantHandler } from './commands/create-tenant.handler';
import { CreateTokenHandler } from './commands/create-token.handler';
import { RevokeTokenHandler } from './commands/revoke-token.handler';
import { RotateTokenHandler } from './commands/rotate-token.handler';
import { GetTokenHandler } from './queries/get-token.handler';
import { ListTokensHandler } from './queries/list-tokens.handler';
import { GetTenantHandler, ListTenantsHandler } from './queries/tenants.handler';
import { TenantsController } from './tenants.controller';
import { TokensController } from './tokens.controller';
import { ChangeTenantHandler } from './commands/tenant-lifecycle.handler';

@Module({
  controllers: [TenantsController, TokensController],
  providers: [
    ChangeTenantHandler,
    CreateTenantHandler,
    CreateTokenHandler,
    RevokeTokenHandler,
    RotateTokenHandler,
    BootstrapInstallationHandler,
    ListTenantsHandler,
    GetTenantHandler,
    ListTokensHandler,
    GetTokenHandler,
  ],
})
export class TenancyModule {}
