/**
 * Who may disrupt a control plane, highest rank first (behavior table 2). A cluster that is paused or being deleted never
 * comes here. What is not a row disrupts nothing: requests, secrets, first configs, status.
 */
import { planConfigReboots } from './plan-config-reboots';
import { planConfigRollout } from './plan-config-rollout';
import type { DisruptionRow } from './choose-disruption';
import { unlessHeld } from './hold-upgrades';
import { planKubernetesUpgrade } from './plan-kubernetes-upgrade';
import { planJoins } from './plan-joins';
import { planMachineRemoval } from './plan-machine-removal';
import { planMembershipRepair } from './plan-membership-repair';
import { planRemediation } from './plan-remediation';
import { planRestoreStart, planRestoreWipe } from './plan-restore';
import { planTalosUpgrade } from './plan-talos-upgrade';

export const DISRUPTIONS: readonly DisruptionRow[] = [
  { name: 'RestoreStart', decide: planRestoreStart },
  { name: 'MembershipRepair', decide: planMembershipRepair },
  { name: 'MachineRemoval', decide: planMachineRemoval },
  { name: 'Remediation', decide: planRemediation },
  // Below those that give it the machines it needs.
  { name: 'Restore', decide: planRestoreWipe },
  { name: 'Join', decide: planJoins },
  { name: 'ConfigRollout', decide: planConfigRollout },
  { name: 'TalosUpgrade', decide: unlessHeld(planTalosUpgrade) },
  { name: 'ConfigReboot', decide: unlessHeld(planConfigReboots) },
  { name: 'KubernetesUpgrade', decide: unlessHeld(planKubernetesUpgrade) },
];
