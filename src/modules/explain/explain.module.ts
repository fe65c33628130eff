import { Module } from '@nestjs/common';
import { BackupRepository } from '../backups/backup.repository';
import { ClustersModule } from '../clusters/clusters.module';
import { OperationsModule } from '../operations/operations.module';
import { ControlPlaneController } from './control-plane.controller';
import { GetControlPlaneHandler } from './control-plane.query';
import { ExplainClusterHandler } from './explain.query';

@Module({
  imports: [ClustersModule, OperationsModule],
  controllers: [ControlPlaneController],
  providers: [BackupRepository, ExplainClusterHandler, GetControlPlaneHandler],
})
export class ExplainModule {}
