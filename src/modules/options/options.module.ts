import { Module } from '@nestjs/common';
import { ReleasesModule } from '../releases/releases.module';
import { SizesModule } from '../sizes/sizes.module';
import { TemplatesModule } from '../templates/templates.module';
import { QuotaModule } from '../quota/quota.module';
import { GetOptionsHandler } from './get-options.query';
import { OptionsController } from './options.controller';

@Module({
  imports: [QuotaModule, ReleasesModule, SizesModule, TemplatesModule],
  controllers: [OptionsController],
  providers: [GetOptionsHandler],
})
export class OptionsModule {}
