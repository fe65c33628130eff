import { Module } from '@nestjs/common';
import { BackupBucketRepository } from '../backups/backup-bucket.repository';
import { ClusterRepository } from '../clusters/cluster.repository';
import { QuotaModule } from '../quota/quota.module';
import { AccessChanges } from './access-changes';
import { AccessEntryRepository } from './access-entry.repository';
import { BootstrapInstallationHandler } from './bootstrap-installation.command';
import { CreateTenantHandler } from './create-tenant.command';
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
import { ChangeTenantHandler } from './tenant-lifecycle.command';
import { TenantRepository } from './tenant.repository';
import { TenantsController } from './tenants.controller';
import { GetTenantHandler, ListTenantsHandler } from './tenants.query';
import { TokenRepository } from './token.repository';
import { TokensController } from './tokens.controller';

@Module({
  imports: [QuotaModule],
  controllers: [TenantsController, TokensController],
  providers: [
    AccessChanges,
    AccessEntryRepository,
    InviterRepository,
    BackupBucketRepository,
    ClusterRepository,
    InstallationRepository,
    TenantRepository,
    TokenRepository,
    ChangeTenantHandler,
    CreateTenantHandler,
    CreateTokenHandler,
    RevokeTokenHandler,
    ReissueTokenHandler,
    RotateTokenHandler,
    UpdateTokenHandler,
    RoleChanges,
    BootstrapInstallationHandler,
    ListTenantsHandler,
    GetTenantHandler,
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
