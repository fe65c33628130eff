import { z } from 'zod';
import { declareRoute } from '../../platform/http/route';
import { ClusterParams, ClusterView } from './clusters.schemas';
import { OperationView } from '../operations/operations.schemas';
import { DryRun, ForeseenView } from './foreseen.schemas';

/** People read it in one line, and the audit trail keeps it. */
export const Reason = z
  .string()
  .trim()
  .min(1)
  .max(300)
  .regex(/^\P{Cc}*$/u, 'must be one line');
export const WithReason = z.strictObject({ reason: Reason });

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
