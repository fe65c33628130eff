import { Module } from '@nestjs/common';
import { BackupBucketRepository } from '../backups/backup-bucket.repository';
import { IdentityModule } from '../identity/identity.module';
import { QuotaModule } from '../quota/quota.module';
import { TenancyModule } from '../tenancy/tenancy.module';
import { CreateTenantHandler } from './create-tenant.command';
import { FirstMembers } from './first-members';
import { ChangeTenantHandler } from './tenant-lifecycle.command';
import { TenantsController } from './tenants.controller';
import { GetTenantHandler, ListTenantsHandler } from './tenants.query';

@Module({
  imports: [IdentityModule, QuotaModule, TenancyModule],
  controllers: [TenantsController],
  providers: [
    BackupBucketRepository,
    ChangeTenantHandler,
    CreateTenantHandler,
    FirstMembers,
    GetTenantHandler,
    ListTenantsHandler,
  ],
})
export class TenantsModule {}
