/**
 * The planners that may disrupt a control plane, highest priority first. Machine requests, secrets, first configs and
 * status disrupt nothing and are not listed.
 */
import { planConfigReboots } from './config/plan-config-reboots';
import { planConfigRollout } from './config/plan-config-rollout';
import { planLeaseMoves } from './disruption/plan-lease-moves';
import { afterPatchBackup } from './disruption/await-backup';
import type { DisruptionRow } from './disruption/choose-disruption';
import {
  kubernetesHoldOf,
  rebootHoldOf,
  talosHoldOf,
  imageRollbackHoldOf,
} from './observe/changes/upgrade-hold';
import { afterMinorBackup } from './upgrades/await-minor-backup';
import { afterHealthChecks } from './upgrades/gate-on-health-checks';
import { unlessHeld } from './upgrades/hold-upgrades';
import { planKubernetesUpgrade } from './upgrades/plan-kubernetes-upgrade';
import { holdForReplacement } from './membership/await-replacement';
import { planJoins } from './membership/plan-joins';
import { planControlPlaneRemoval } from './membership/plan-control-plane-removal';
import { planMembershipRepair } from './membership/plan-membership-repair';
import { planUnwipedMachines } from './remediation/plan-unwiped-machines';
import { planRemediation } from './remediation/plan-remediation';
import { holdForRestore, planRestoreStart, planRestoreWipe } from './backups/plan-restore';
import { planTalosUpgrade } from './upgrades/plan-talos-upgrade';
import { holdForQuota } from './etcd/hold-for-quota';
import { planDefragmentation } from './etcd/plan-defragmentation';
import { planSpaceRecovery } from './etcd/plan-space-recovery';
import { planPairRecovery } from './remediation/plan-pair-recovery';
import { planReplacementEnd } from './upgrades/plan-upgrade-replacement';
import { planSuccessorFailure } from './disruption/plan-successor-failure';
import {
  planImageRollback,
  planRepairingRollback,
  planRollbackForRestore,
} from './upgrades/plan-talos-rollback';
import { withoutWaitingRestore } from './observe/etcd/waiting-restore';
import { planPredecessorReboot } from './remediation/plan-predecessor-reboot';
import { planReleaseReplacement } from './remediation/plan-release-replacement';
import { afterReplacementChecks } from './upgrades/recheck-replacement';
import { afterRenewal } from './upgrades/await-renewal';
import { holdForRenewal, planRenewal } from './upgrades/plan-renewal';

/** A repair goes on while a person's restore waits, by the same rules as without one. */
const asRepair =
  (decide: DisruptionRow['decide']): DisruptionRow['decide'] =>
  (snapshot) =>
    decide(withoutWaitingRestore(snapshot));

export const DISRUPTIONS: readonly DisruptionRow[] = [
  { name: 'RollbackForRestore', decide: planRollbackForRestore },
  { name: 'RestoreStart', decide: planRestoreStart },
  // Recovery from etcd's NOSPACE alarm has priority over membership changes, because the alarm blocks them.
  { name: 'EtcdSpaceRecovery', decide: asRepair(planSpaceRecovery) },
  { name: 'UpgradeReplacement', decide: planReplacementEnd },
  { name: 'PredecessorReboot', decide: asRepair(planPredecessorReboot) },
  { name: 'SuccessorFailure', decide: asRepair(planSuccessorFailure) },
  { name: 'PairRecovery', decide: asRepair(planPairRecovery) },
  { name: 'MembershipRepair', decide: asRepair(planMembershipRepair) },
  { name: 'MachineRemoval', decide: asRepair(planControlPlaneRemoval) },
  // No other repair helps against a release, and its reboot could start an image that is no longer wanted.
  { name: 'TalosRollback', decide: asRepair(planRepairingRollback) },
  { name: 'ReleaseReplacement', decide: planReleaseReplacement },
  { name: 'Remediation', decide: asRepair(planRemediation) },
  // A restore has lower priority than the planners that add and replace the machines it needs.
  { name: 'Restore', decide: planRestoreWipe },
  { name: 'EtcdQuota', decide: asRepair(holdForQuota) },
  { name: 'Join', decide: asRepair(afterReplacementChecks(planJoins)) },
  // A voter that waits for its replacement must not block the planners that supply one.
  { name: 'Replacement', decide: asRepair(holdForReplacement) },
  { name: 'UnwipedMachine', decide: asRepair(planUnwipedMachines) },
  { name: 'WaitingRestore', decide: holdForRestore },
  { name: 'LeaseMove', decide: planLeaseMoves },
  { name: 'ConfigRollout', decide: afterRenewal(planConfigRollout) },
  {
    name: 'ImageRollback',
    decide: afterHealthChecks('Talos', unlessHeld(planImageRollback, imageRollbackHoldOf)),
  },
  {
    name: 'TalosUpgrade',
    decide: afterMinorBackup(
      'Talos',
      afterHealthChecks('Talos', unlessHeld(afterPatchBackup(planTalosUpgrade), talosHoldOf)),
    ),
  },
  { name: 'RenewalReplacement', decide: holdForRenewal },
  { name: 'ConfigReboot', decide: afterHealthChecks('reboot', unlessHeld(planConfigReboots, rebootHoldOf)) },
  // It follows the other reboots, which renew a machine too.
  { name: 'Renewal', decide: afterHealthChecks('reboot', planRenewal) },
  {
    name: 'KubernetesUpgrade',
    decide: afterMinorBackup(
      'Kubernetes',
      afterHealthChecks(
        'Kubernetes',
        unlessHeld(afterPatchBackup(afterRenewal(planKubernetesUpgrade)), kubernetesHoldOf),
      ),
    ),
  },
  { name: 'EtcdDefragmentation', decide: planDefragmentation },
];
