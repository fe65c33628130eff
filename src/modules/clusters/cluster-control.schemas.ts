import { z } from 'zod';
import { declareRoute } from '../../platform/http/route';
import type { ClusterRow } from './cluster.repository';
import {
  ClusterParams,
  ClusterView,
  ConditionView,
  HoldView,
  presentCondition,
  presentHold,
} from './clusters.schemas';
import { OperationView } from '../operations/operations.schemas';
import { DryRun, ForeseenView } from './foreseen.schemas';
import { RUN_STATES, runConditions, runStateOf, upgradeHoldOf } from './upgrade-run';

/** People read it in one line, and the audit trail keeps it. */
export const Reason = z
  .string()
  .trim()
  .min(1)
  .max(300)
  .regex(/^\P{Cc}*$/u, 'must be one line');
export const WithReason = z.strictObject({ reason: Reason });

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

export const pauseCluster = declareRoute({
  id: 'pauseCluster',
  method: 'POST',
  path: 'tenants/{tenant}/clusters/{cluster}:pause',
  tag: 'Clusters',
  summary: 'Holds everything that would be done to a cluster, its deletion included',
  description:
    'Its status is still written, and explain shows what waits. What a provider was asked for already goes on. ' +
    'Asked again with the same reason, nothing changes.',
  access: { resource: 'cluster', verb: 'pause' },
  params: ClusterParams,
  body: WithReason,
  status: 200,
  response: ClusterView,
});

const MOST_GRACE_SECONDS = 7 * 86_400;

export const rotateCa = declareRoute({
  id: 'rotateCa',
  method: 'POST',
  path: 'tenants/{tenant}/clusters/{cluster}:rotate-ca',
  tag: 'Clusters',
  summary: 'Gives a cluster new certificate authorities; what the old ones signed is refused afterwards',
  description:
    'Those of the Kubernetes and of the Talos API, machine by machine and without a reboot. Every kubeconfig has to be ' +
    'fetched again. Quorate restarts the kube-system workloads after the switch; then restart other pods that use the Kubernetes API.',
  access: { resource: 'cluster', verb: 'rotate-ca' },
  params: ClusterParams,
  body: WithReason.extend({
    graceSeconds: z
      .int()
      .min(0)
      .max(MOST_GRACE_SECONDS)
      .default(0)
      .describe('Delays the switch. Kubeconfigs fetched in this period trust both CAs; pods do not.'),
  }),
  status: 202,
  response: OperationView,
});

export const resumeCluster = declareRoute({
  id: 'resumeCluster',
  method: 'POST',
  path: 'tenants/{tenant}/clusters/{cluster}:resume',
  tag: 'Clusters',
  summary: 'Lets a paused cluster go on',
  description: 'With dryRun, only the steps that would begin.',
  access: { resource: 'cluster', verb: 'resume' },
  params: ClusterParams,
  query: DryRun,
  status: 200,
  response: z.union([ClusterView, ForeseenView]),
});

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
