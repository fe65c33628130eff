/**
 * The part of a managed cluster's timeline that a platform admin reads without a support session. It leaves out what
 * names the tenant's pods, volumes, manifests, health checks or users. A new kind of event stays out until it is listed.
 */
import { CLUSTER_STATES } from '../../domain/planner/model/cluster-plan';
import { HALTS } from '../../domain/planner/status/condition-queries';
import { VERDICT_EVENTS } from '../../domain/planner/status/verdict/record-verdict';
import type { OperationKind } from '../../domain/operations/step-table';

export const OPERATOR_EVENTS: readonly string[] = [
  ...CLUSTER_STATES,
  ...Object.values(VERDICT_EVENTS),
  ...HALTS,
  'OperatorAction',
  'OperatorRestore',
  'UpgradeStarted',
  'UpgradingInPlace',
  'SuccessorFailed',
  'ResizeHalted',
  'MachineIsBack',
  'ComponentUpgraded',
  'TalosUpToDate',
  'KubernetesUpToDate',
  'ImagesMissing',
  'ConfigApplied',
  'ConfigRejected',
  'ConfigRolledBack',
  'RollingBackConfig',
  'RollbackFailed',
  'RetryingInstall',
  'Repairing',
  'Remediating',
  'LeavingEtcd',
  'RemovingMember',
  'Rebuilding',
  'Restoring',
  'Restored',
  'EtcdFull',
  'EtcdDefragmented',
  'BackupFailed',
  'BackupMissed',
  'BackupRecovered',
  'BackupBroken',
  'BackupWhole',
  'RestoreDrillFailed',
];

export const OPERATOR_OPERATIONS: readonly OperationKind[] = [
  'upgrade',
  'upgrade-kubernetes',
  'remediate',
  'repair',
  'defragment',
  'restore',
];
