import { Module } from '@nestjs/common';
import { FleetController } from './fleet.controller';
import {
  CountFleetHandler,
  ListFleetAgentsHandler,
  ListFleetClustersHandler,
  ListFleetOperationsHandler,
} from './fleet.query';
import { FleetRepository } from './fleet.repository';
import { KernelLogRepository } from './kernel-log.repository';
import { ListKernelLogsHandler, ReadFleetKernelLogHandler } from './kernel-logs.query';
import { RequestSetRepository } from './request-set.repository';
import { ListRequestSetsHandler } from './request-sets.query';

@Module({
  controllers: [FleetController],
  providers: [
    FleetRepository,
    CountFleetHandler,
    ListFleetClustersHandler,
    ListFleetOperationsHandler,
    ListFleetAgentsHandler,
    KernelLogRepository,
    ListKernelLogsHandler,
    ReadFleetKernelLogHandler,
    RequestSetRepository,
    ListRequestSetsHandler,
  ],
})
export class FleetModule {}
