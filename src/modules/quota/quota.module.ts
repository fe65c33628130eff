import { Module } from '@nestjs/common';
import { OfferedClassesModule } from '../machines/offered-classes/offered-classes.module';
import { SizeRepository } from '../sizes/size.repository';
import { QuotaController } from './quota.controller';
import { QuotaNames } from './quota-names';
import { QuotaRepository } from './quota.repository';
import { ReadQuotaDefaultsHandler, ReadQuotaHandler } from './read-quota.query';
import { WriteQuotaDefaultsHandler, WriteQuotaHandler } from './write-quota.command';
import { QuotaDefaultsRepository } from './quota-defaults.repository';
import { SizeQuotaRepository } from './size-quota.repository';
import { SizeAdmission } from './size-admission';

@Module({
  imports: [OfferedClassesModule],
  controllers: [QuotaController],
  providers: [
    SizeRepository,
    QuotaRepository,
    QuotaDefaultsRepository,
    SizeQuotaRepository,
    SizeAdmission,
    QuotaNames,
    ReadQuotaHandler,
    ReadQuotaDefaultsHandler,
    WriteQuotaHandler,
    WriteQuotaDefaultsHandler,
  ],
  exports: [QuotaNames, QuotaRepository, SizeAdmission, SizeQuotaRepository],
})
export class QuotaModule {}
