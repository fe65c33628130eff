/**
 * The part of a managed cluster's timeline that a platform admin reads without a support session. It leaves out what
 * names the tenant's pods, volumes, manifests, health checks or users. A new kind of event stays out until it is listed.
 */
import { CLUSTER_STATES } from '../../domain/planner/model/cluster-plan';
import { HALTS } from '../../domain/planner/status/condition-queries';
import { VERDICT_EVENTS } from '../../domain/planner/status/verdict/record-verdict';
import type { OperationKind } from '../../domain/operations/step-table';
import { describeReason } from '../../domain/operator-view/conditions';

/** Their messages can quote a patch or the reason for a replacement, so operators get a text for the event's reason. */
const WITHOUT_MESSAGE: readonly string[] = [
  'ConfigRejected',
  'ConfigRolledBack',
  'RollingBackConfig',
  'RollbackFailed',
  'Remediating',
];

export function eventForOperators<E extends { readonly reason: string; readonly message: string }>(
  event: E,
): E {
  return WITHOUT_MESSAGE.includes(event.reason) ? { ...event, message: describeReason(event.reason) } : event;
}

export const OPERATOR_EVENTS: readonly string[] = [
  ...WITHOUT_MESSAGE,
  ...CLUSTER_STATES,
  ...Object.values(VERDICT_EVENTS),
  ...HALTS,
  'Withdrawn',
  'UpgradeTakenBack',
  'OperatorAction',
  'OperatorRestore',
  'UpgradeStarted',
  'UpgradingInPlace',
  'SuccessorFailed',
  'ResizeHalted',
  'MachineIsBack',
  'RollingBackTalos',
  'ReplacingMember',
  'TalosRolledBack',
  'TalosRollbackFailed',
  'ComponentUpgraded',
  'TalosUpToDate',
  'KubernetesUpToDate',
  'ImagesMissing',
  'ConfigApplied',
  'RetryingInstall',
  'Repairing',
  'LeavingEtcd',
  'RemovingMember',
  'Rebuilding',
  'Restoring',
  'RestorePostponed',
  'RestoreFailed',
  'RestoreCancelled',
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
