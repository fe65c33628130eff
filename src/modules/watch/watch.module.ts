import { Module } from '@nestjs/common';
import { APP_INTERCEPTOR } from '@nestjs/core';
import { AccessModule } from '../access/access.module';
import { ClustersModule } from '../clusters/clusters.module';
import { EventsModule } from '../events/events.module';
import { MachinesModule } from '../machines/machines.module';
import { OperationsModule } from '../operations/operations.module';
import { ProvidersModule } from '../providers/providers.module';
import { SupportModule } from '../support/support.module';
import { TenancyModule } from '../tenancy/tenancy.module';
import { SettingsChangeInterceptor } from './settings-change.interceptor';
import { SettingsChangeRepository } from './settings-change.repository';
import { StaleVerdicts } from './stale-verdicts';
import { WatchHub } from './watch-hub';
import { WatchController } from './watch.controller';
import { WatchedObjects } from './watched-kinds';

@Module({
  imports: [
    AccessModule,
    ClustersModule,
    EventsModule,
    MachinesModule,
    OperationsModule,
    ProvidersModule,
    SupportModule,
    TenancyModule,
  ],
  controllers: [WatchController],
  providers: [
    SettingsChangeRepository,
    StaleVerdicts,
    WatchHub,
    WatchedObjects,
    { provide: APP_INTERCEPTOR, useClass: SettingsChangeInterceptor },
  ],
})
export class WatchModule {}
