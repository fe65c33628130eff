import { Module } from '@nestjs/common';
import { ClusterBackupController } from './cluster-backup.controller';
import { ClusterControlController } from './cluster-control.controller';
import { ClusterOperations } from './cluster-operations';
import { ClustersController } from './clusters.controller';
import { BackUpClusterHandler } from './commands/back-up-cluster.handler';
import { DeleteClusterHandler } from './commands/delete-cluster.handler';
import { ForceEndHandler } from './commands/force-end.handler';
import { IssueKubeconfigHandler } from './commands/issue-kubeconfig.handler';
import { DefragmentEtcdHandler, RepairMachineHandler } from './commands/maintenance.handler';
import { MarkMachineHandler } from './commands/mark-machine.handler';
import { ReplaceMachineHandler } from './commands/replace-machine.handler';
import { RestoreClusterHandler } from './commands/restore-cluster.handler';
import { RotateCaHandler } from './commands/rotate-ca.handler';
import { SetClusterPauseHandler } from './commands/set-cluster-pause.handler';
import { SetDeletionProtectionHandler } from './commands/set-deletion-protection.handler';
import { TerminateClusterHandler } from './commands/terminate-cluster.handler';
import { ControlPlaneController } from './control-plane.controller';
import { MachineControlController } from './machine-control.controller';
import { OperatorNotices } from './operator-notices';
import {
  ExplainClusterHandler,
  GetClusterHandler,
  ListClusterMachinesHandler,
  CountClustersHandler,
  ListClustersHandler,
} from './queries/clusters.handler';
import { GetControlPlaneHandler } from './queries/control-plane.handler';
import {
  PreviewDefragmentationHandler,
  PreviewMachineActionHandler,
  PreviewResumeHandler,
} from './queries/preview-change.handler';
import { WindowOverrides } from './window-overrides';

@Module({
  controllers: [
    ClusterBackupController,
    ClustersController,
    ClusterControlController,
    ControlPlaneController,
    MachineControlController,
  ],
  providers: [
    ClusterOperations,
    DeleteClusterHandler,
    IssueKubeconfigHandler,
    RotateCaHandler,
    BackUpClusterHandler,
    RestoreClusterHandler,
    ForceEndHandler,
    MarkMachineHandler,
    ReplaceMachineHandler,
    SetClusterPauseHandler,
    SetDeletionProtectionHandler,
    TerminateClusterHandler,
    CountClustersHandler,
    ListClustersHandler,
    GetClusterHandler,
    ExplainClusterHandler,
    PreviewResumeHandler,
    PreviewMachineActionHandler,
    PreviewDefragmentationHandler,
    GetControlPlaneHandler,
    RepairMachineHandler,
    DefragmentEtcdHandler,
    OperatorNotices,
    WindowOverrides,
    ListClusterMachinesHandler,
  ],
  exports: [ClusterOperations, WindowOverrides],
})
export class ClustersModule {}
