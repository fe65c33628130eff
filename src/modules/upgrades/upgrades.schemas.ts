import { z } from 'zod';
import { declareRoute } from '../../platform/http/route';
import type { ClusterOverview } from '../clusters/cluster-rows';
import {
  ClusterParams,
  ConditionView,
  HoldView,
  presentCondition,
  presentHold,
} from '../clusters/clusters.schemas';
import {
  currentRunConditions,
  openChanges,
  RUN_CHANGES,
  RUN_STATES,
  runStateOf,
  upgradeHoldOf,
} from '../clusters/upgrade-run';
import { OperationView } from '../operations/operations.schemas';
import { WithReason } from '../../platform/http/reason.schemas';

export const UpgradeRunView = z
  .strictObject({
    cluster: z.string(),
    state: z
      .enum(RUN_STATES)
      .describe(
        'Halted: a machine rolled back or did not come back, or the Talos release was withdrawn. Other changes go on meanwhile.',
      ),
    changes: z
      .array(z.enum(RUN_CHANGES))
      .describe('What machines are known to lack. `size` is a resize that has halted.'),
    talosVersion: z.string(),
    kubernetesVersion: z.string(),
    hold: HoldView.nullable().describe('Who paused or aborted it, when and why.'),
    clusterPause: HoldView.nullable().describe(
      'A pause of the whole cluster, which also holds a Running upgrade.',
    ),
    conditions: z.array(ConditionView),
  })
  .meta({ id: 'UpgradeRun' });

export function presentUpgradeRun(row: ClusterOverview): z.output<typeof UpgradeRunView> {
  const { talosVersion, kubernetesVersion } = row.spec;
  return {
    cluster: row.name,
    state: runStateOf(row),
    changes: openChanges(row),
    talosVersion,
    kubernetesVersion,
    hold: upgradeHoldOf(row) === undefined ? null : presentHold(row.upgradeHold),
    clusterPause: presentHold(row.pause),
    conditions: currentRunConditions(row).map(presentCondition),
  };
}

export const getUpgradeRun = declareRoute({
  id: 'getUpgradeRun',
  method: 'GET',
  path: 'tenants/{tenant}/clusters/{cluster}/upgrade',
  tag: 'Clusters',
  summary: 'Shows upgrade and reboot progress, and who paused it',
  access: { resource: 'cluster', verb: 'get-upgrade' },
  params: ClusterParams,
  response: UpgradeRunView,
});

export const pauseUpgrade = declareRoute({
  id: 'pauseUpgrade',
  method: 'POST',
  path: 'tenants/{tenant}/clusters/{cluster}/upgrade:pause',
  tag: 'Clusters',
  summary: 'Pauses the rollout after the current machine finishes',
  description: 'Pauses upgrades and reboots for config changes, including those requested later.',
  access: { resource: 'cluster', verb: 'pause-upgrade' },
  params: ClusterParams,
  body: WithReason,
  response: UpgradeRunView,
});

export const resumeUpgrade = declareRoute({
  id: 'resumeUpgrade',
  method: 'POST',
  path: 'tenants/{tenant}/clusters/{cluster}/upgrade:resume',
  tag: 'Clusters',
  summary: 'Resumes paused upgrades and reboots',
  access: { resource: 'cluster', verb: 'resume-upgrade' },
  params: ClusterParams,
  response: UpgradeRunView,
});

export const abortUpgrade = declareRoute({
  id: 'abortUpgrade',
  method: 'POST',
  path: 'tenants/{tenant}/clusters/{cluster}/upgrade:abort',
  tag: 'Clusters',
  summary: 'Aborts the rollout after the current machine finishes; the rest stay unchanged',
  description:
    'The operation fails with UPGRADE_ABORTED, and later changes go on without the upgrade. Machines that run the new version keep it; a Talos image that awaits its reboot is undone with a reboot. Start again with upgrade:retry or by syncing another version.',
  access: { resource: 'cluster', verb: 'abort-upgrade' },
  params: ClusterParams,
  body: WithReason,
  response: UpgradeRunView,
});

export const retryUpgrade = declareRoute({
  id: 'retryUpgrade',
  method: 'POST',
  path: 'tenants/{tenant}/clusters/{cluster}/upgrade:retry',
  tag: 'Clusters',
  summary:
    'Retries an upgrade that was aborted, or halted because a machine rolled back or did not come back',
  description:
    'A withdrawn Talos release is not installed; the request fails with TALOS_WITHDRAWN if nothing else has halted. A platform admin can retry a halt of a managed control plane, unless the tenant has paused the cluster or its rollout, or has a halt of its own to resolve.',
  access: { resource: 'cluster', verb: 'retry-upgrade' },
  params: ClusterParams,
  status: 202,
  response: OperationView,
});
