import { Module } from '@nestjs/common';
import { SupportModule } from '../support/support.module';
import { TenancyModule } from '../tenancy/tenancy.module';
import { AccessReviewController } from './access-review.controller';
import { ListAccessHandler } from './list-access.query';
import { MentionRepository } from './mention.repository';
import { RevocationRepository } from './revocation.repository';
import { RevokeAccessHandler } from './revoke-access.command';
import { TenantRevocations } from './tenant-revocations';

@Module({
  imports: [SupportModule, TenancyModule],
  controllers: [AccessReviewController],
  providers: [
    MentionRepository,
    RevocationRepository,
    TenantRevocations,
    ListAccessHandler,
    RevokeAccessHandler,
  ],
})
export class AccessReviewModule {}
