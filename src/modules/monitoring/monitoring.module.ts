import { Module } from '@nestjs/common';
import { SizesModule } from '../sizes/sizes.module';
import { ControlPlaneAccess } from './control-plane-access';
import { ControlPlaneRepository } from './control-plane.repository';
import { GetClusterMetricsHandler, ListFleetMetricsHandler } from './metrics.query';
import { FleetMetricsRepository, MetricsRepository } from './metrics.repository';
import { MonitoringController } from './monitoring.controller';
import { ListPrometheusTargetsHandler, ScrapeClusterHandler } from './prometheus.query';
import { PrometheusController } from './prometheus/prometheus.controller';

@Module({
  imports: [SizesModule],
  controllers: [MonitoringController, PrometheusController],
  providers: [
    ControlPlaneRepository,
    FleetMetricsRepository,
    MetricsRepository,
    ControlPlaneAccess,
    GetClusterMetricsHandler,
    ListFleetMetricsHandler,
    ListPrometheusTargetsHandler,
    ScrapeClusterHandler,
  ],
  exports: [ControlPlaneAccess, ControlPlaneRepository],
})
export class MonitoringModule {}
