import { Module } from '@nestjs/common';
import { APP_INTERCEPTOR } from '@nestjs/core';
import { FilterTargetRepository } from './filter-target.repository';
import { FilterTargets } from './filter-targets';
import { FilterInterceptor } from './filter.interceptor';

/** Import it after `AccessModule`, whose interceptor limits its reads to the caller's clusters. */
@Module({
  providers: [
    FilterTargetRepository,
    FilterTargets,
    { provide: APP_INTERCEPTOR, useClass: FilterInterceptor },
  ],
})
export class FiltersModule {}
