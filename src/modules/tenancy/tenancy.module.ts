import { Module } from '@nestjs/common';
import { ClusterRepository } from '../clusters/cluster.repository';
import { QuotaModule } from '../quota/quota.module';
import { AccessChanges } from './access-changes';
import { AccessEntryRepository } from './access-entry.repository';
import { BootstrapInstallationHandler } from './bootstrap-installation.command';
import { CreateTokenHandler } from './create-token.command';
import { GetTokenHandler } from './get-token.query';
import { InstallationRepository } from './installation.repository';
import { InviterRepository } from './inviter.repository';
import { ListTokensHandler } from './list-tokens.query';
import { RevokeTokenHandler } from './revoke-token.command';
import { ReissueTokenHandler } from './reissue-token.command';
import { RoleChanges } from './role-changes';
import { UpdateTokenHandler } from './update-token.command';
import { RotateTokenHandler } from './rotate-token.command';
import { TenantRepository } from '../access/tenant.repository';
import { TokenRepository } from './token.repository';
import { TokensController } from './tokens.controller';

@Module({
  imports: [QuotaModule],
  controllers: [TokensController],
  providers: [
    AccessChanges,
    AccessEntryRepository,
    InviterRepository,
    ClusterRepository,
    InstallationRepository,
    TenantRepository,
    TokenRepository,
    CreateTokenHandler,
    RevokeTokenHandler,
    ReissueTokenHandler,
    RotateTokenHandler,
    UpdateTokenHandler,
    RoleChanges,
    BootstrapInstallationHandler,
    ListTokensHandler,
    GetTokenHandler,
  ],
  exports: [
    AccessChanges,
    AccessEntryRepository,
    InviterRepository,
    RoleChanges,
    TenantRepository,
    TokenRepository,
  ],
})
export class TenancyModule {}
