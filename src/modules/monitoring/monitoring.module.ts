import { Module } from '@nestjs/common';
import { ControlPlaneAccess } from './control-plane-access';
import { MonitoringController } from './monitoring.controller';
import { PrometheusController } from './prometheus/prometheus.controller';
import { ListPrometheusTargetsHandler, ScrapeClusterHandler } from './queries/prometheus.handler';
import { GetClusterMetricsHandler, ListFleetMetricsHandler } from './queries/metrics.handler';

@Module({
  controllers: [MonitoringController, PrometheusController],
  providers: [
    ControlPlaneAccess,
    GetClusterMetricsHandler,
    ListFleetMetricsHandler,
    ListPrometheusTargetsHandler,
    ScrapeClusterHandler,
  ],
  exports: [ControlPlaneAccess],
})
export class MonitoringModule {}
