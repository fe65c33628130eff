import { Module } from '@nestjs/common';
import { BackupRepository } from '../backups/backup.repository';
import { EventsModule } from '../events/events.module';
import { OperationsModule } from '../operations/operations.module';
import { TenantRepository } from '../access/tenant.repository';
import { ClusterBackupController } from './cluster-backup.controller';
import { ClusterControlController } from './cluster-control.controller';
import { ClusterOperations } from './cluster-operations';
import { ClusterRepository } from './cluster.repository';
import { ClustersController } from './clusters.controller';
import { BackUpClusterHandler } from './commands/back-up-cluster.command';
import { DeleteClusterHandler } from './commands/delete-cluster.command';
import { ForceEndHandler } from './commands/force-end.command';
import { IssueKubeconfigHandler } from './commands/issue-kubeconfig.command';
import { DefragmentEtcdHandler, RepairMachineHandler } from './commands/maintenance.command';
import { MarkMachineHandler } from './commands/mark-machine.command';
import { ReplaceMachineHandler } from './commands/replace-machine.command';
import { RestoreClusterHandler } from './commands/restore-cluster.command';
import { RotateCaHandler } from './commands/rotate-ca.command';
import { PreviewRotationHandler } from './queries/preview-rotation.query';
import { SetClusterPauseHandler } from './commands/set-cluster-pause.command';
import { SetDeletionProtectionHandler } from './commands/set-deletion-protection.command';
import { TerminateClusterHandler } from './commands/terminate-cluster.command';
import { ConfigsController } from './configs/configs.controller';
import { GetMachineConfigsHandler, ListReadOnlyPatchesHandler } from './configs/configs.query';
import { MachineControlController } from './machines/machine-control.controller';
import { OperatorNotices } from './operator-notices';
import {
  CountClustersHandler,
  GetClusterHandler,
  GetStoredClusterHandler,
  ListClusterMachinesHandler,
  ListClustersHandler,
} from './queries/clusters.query';
import {
  PreviewDefragmentationHandler,
  PreviewMachineActionHandler,
  PreviewResumeHandler,
} from './queries/preview-change.query';
import { PreviewProtectionHandler } from './queries/preview-protection.query';
import { PreviewRestoreHandler } from './queries/preview-restore.query';
import { ClusterMachineRepository } from './machines/cluster-machine.repository';
import { BackupAvailability } from './backup-availability';
import { BackupStoreRepository } from './backup-store.repository';
import { RestoreChecks } from './restore-checks';
import { WindowOverrides } from './window-overrides';
import { CancelRestoreHandler } from './commands/cancel-restore.command';
import { ClusterDeletions } from './cluster-deletions';
import { ExtendClusterHandler } from './commands/extend-cluster.command';
import { ClusterExpiries } from './expiry/cluster-expiries';
import { ExpiryRepository } from './expiry/expiry.repository';

@Module({
  imports: [EventsModule, OperationsModule],
  controllers: [
    ClusterBackupController,
    ClustersController,
    ClusterControlController,
    ConfigsController,
    MachineControlController,
  ],
  providers: [
    BackupAvailability,
    BackupRepository,
    TenantRepository,
    BackupStoreRepository,
    ClusterRepository,
    ClusterMachineRepository,
    ClusterOperations,
    ClusterDeletions,
    ClusterExpiries,
    ExpiryRepository,
    DeleteClusterHandler,
    ExtendClusterHandler,
    IssueKubeconfigHandler,
    RotateCaHandler,
    PreviewRotationHandler,
    BackUpClusterHandler,
    RestoreChecks,
    RestoreClusterHandler,
    CancelRestoreHandler,
    PreviewRestoreHandler,
    ForceEndHandler,
    MarkMachineHandler,
    ReplaceMachineHandler,
    SetClusterPauseHandler,
    SetDeletionProtectionHandler,
    TerminateClusterHandler,
    CountClustersHandler,
    ListClustersHandler,
    GetClusterHandler,
    GetStoredClusterHandler,
    PreviewResumeHandler,
    PreviewMachineActionHandler,
    PreviewProtectionHandler,
    PreviewDefragmentationHandler,
    GetMachineConfigsHandler,
    ListReadOnlyPatchesHandler,
    RepairMachineHandler,
    DefragmentEtcdHandler,
    OperatorNotices,
    WindowOverrides,
    ListClusterMachinesHandler,
  ],
  exports: [
    BackupAvailability,
    ClusterExpiries,
    ClusterOperations,
    ClusterRepository,
    ClusterMachineRepository,
    OperatorNotices,
    WindowOverrides,
  ],
})
export class ClustersModule {}
