/** Routes that show, pause, resume, abort and retry a cluster's upgrade. */
import { z } from 'zod';
import { declareRoute } from '../../platform/http/route';
import type { ClusterRow } from '../clusters/cluster.repository';
import {
  ClusterParams,
  ConditionView,
  HoldView,
  presentCondition,
  presentHold,
} from '../clusters/clusters.schemas';
import { RUN_STATES, runConditions, runStateOf, upgradeHoldOf } from '../clusters/upgrade-run';
import { WithReason } from '../clusters/cluster-control.schemas';
import { OperationView } from '../operations/operations.schemas';

export const UpgradeRunView = z
  .strictObject({
    cluster: z.string(),
    state: z
      .enum(RUN_STATES)
      .describe('Halted: at a machine that rolled back or did not come back; upgrade:retry tries it again.'),
    talosVersion: z.string(),
    kubernetesVersion: z.string(),
    hold: HoldView.nullable().describe('Who paused or aborted it, when and why.'),
    conditions: z.array(ConditionView),
  })
  .meta({ id: 'UpgradeRun' });

export function presentUpgradeRun(row: ClusterRow): z.output<typeof UpgradeRunView> {
  const { talosVersion, kubernetesVersion } = row.spec;
  return {
    cluster: row.name,
    state: runStateOf(row),
    talosVersion,
    kubernetesVersion,
    hold: upgradeHoldOf(row) === undefined ? null : presentHold(row.upgradeHold),
    conditions: runConditions(row).map(presentCondition),
  };
}

export const getUpgradeRun = declareRoute({
  id: 'getUpgradeRun',
  method: 'GET',
  path: 'tenants/{tenant}/clusters/{cluster}/upgrade',
  tag: 'Clusters',
  summary: 'Says where the upgrades and reboots of a cluster stand, and who holds them',
  access: { resource: 'cluster', verb: 'get-upgrade' },
  params: ClusterParams,
  status: 200,
  response: UpgradeRunView,
});

export const pauseUpgrade = declareRoute({
  id: 'pauseUpgrade',
  method: 'POST',
  path: 'tenants/{tenant}/clusters/{cluster}/upgrade:pause',
  tag: 'Clusters',
  summary: 'Lets the machine in flight finish, and begins with no other until it is resumed',
  description: 'Holds upgrades and reboots into configs, also such as are asked for later.',
  access: { resource: 'cluster', verb: 'pause-upgrade' },
  params: ClusterParams,
  body: WithReason,
  status: 200,
  response: UpgradeRunView,
});

export const resumeUpgrade = declareRoute({
  id: 'resumeUpgrade',
  method: 'POST',
  path: 'tenants/{tenant}/clusters/{cluster}/upgrade:resume',
  tag: 'Clusters',
  summary: 'Lets paused upgrades and reboots go on',
  access: { resource: 'cluster', verb: 'resume-upgrade' },
  params: ClusterParams,
  status: 200,
  response: UpgradeRunView,
});

export const abortUpgrade = declareRoute({
  id: 'abortUpgrade',
  method: 'POST',
  path: 'tenants/{tenant}/clusters/{cluster}/upgrade:abort',
  tag: 'Clusters',
  summary: 'Lets the machine in flight finish, and ends the run: the other machines stay as they are',
  description:
    'Its operation fails with UPGRADE_ABORTED. No machine goes back. The run begins again by upgrade:retry, or by a ' +
    'sync to other versions.',
  access: { resource: 'cluster', verb: 'abort-upgrade' },
  params: ClusterParams,
  body: WithReason,
  status: 200,
  response: UpgradeRunView,
});

export const retryUpgrade = declareRoute({
  id: 'retryUpgrade',
  method: 'POST',
  path: 'tenants/{tenant}/clusters/{cluster}/upgrade:retry',
  tag: 'Clusters',
  summary:
    'Tries an upgrade again that halted at a machine which rolled back or did not come back, or that was aborted',
  access: { resource: 'cluster', verb: 'retry-upgrade' },
  params: ClusterParams,
  status: 202,
  response: OperationView,
});
