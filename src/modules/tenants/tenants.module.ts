import { Module } from '@nestjs/common';
import { BackupBucketRepository } from '../backups/backup-bucket.repository';
import { QuotaModule } from '../quota/quota.module';
import { TenancyModule } from '../tenancy/tenancy.module';
import { CreateTenantHandler } from './create-tenant.command';
import { ChangeTenantHandler } from './tenant-lifecycle.command';
import { TenantsController } from './tenants.controller';
import { GetTenantHandler, ListTenantsHandler } from './tenants.query';

@Module({
  imports: [QuotaModule, TenancyModule],
  controllers: [TenantsController],
  providers: [
    BackupBucketRepository,
    ChangeTenantHandler,
    CreateTenantHandler,
    GetTenantHandler,
    ListTenantsHandler,
  ],
})
export class TenantsModule {}
