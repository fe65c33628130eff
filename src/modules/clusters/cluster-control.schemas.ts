import { z } from 'zod';
import { declareRoute } from '../../platform/http/route';
import { ClusterParams, ClusterView, DELETION_WAIVER, TtlSeconds } from './clusters.schemas';
import { OperationView } from '../operations/operations.schemas';
import { DryRun, DryRunView } from './dry-run.schemas';
import { WithReason, Reason } from '../../platform/http/reason.schemas';

export const pauseCluster = declareRoute({
  id: 'pauseCluster',
  method: 'POST',
  path: 'tenants/{tenant}/clusters/{cluster}:pause',
  tag: 'Clusters',
  summary: 'Pauses all actions on a cluster, including deletion',
  description:
    'Status is still updated, and explain shows pending steps. Existing provider requests continue. Repeating the request with the same reason has no effect.',
  access: { resource: 'cluster', verb: 'pause' },
  params: ClusterParams,
  body: WithReason,
  response: ClusterView,
});

const MOST_GRACE_SECONDS = 7 * 86_400;

export const rotateCa = declareRoute({
  id: 'rotateCa',
  method: 'POST',
  path: 'tenants/{tenant}/clusters/{cluster}:rotate-ca',
  tag: 'Clusters',
  summary: 'Rotates the cluster CAs and tokens, ending the credentials of kubeconfigs and removed workers',
  description:
    'Replaces the Kubernetes and Talos API CAs, the bootstrap token and, from Talos 1.14 on, the trustd token and the aggregator CA, one machine at a time. It waits for no upgrade, whether that runs, has halted or was aborted. Only a leaving worker that has missed a config change may reboot, or a control-plane machine whose pod statuses are stale. Every kubeconfig with an embedded certificate has to be fetched again. Use dryRun to see what the rotation ends and keeps, and what pods notice. The message of the finished operation says what it ended.',
  access: { resource: 'cluster', verb: 'rotate-ca' },
  params: ClusterParams,
  query: DryRun,
  body: WithReason.extend({
    graceSeconds: z
      .int()
      .min(0)
      .max(MOST_GRACE_SECONDS)
      .default(0)
      .describe('Delays the switch. Break-glass kubeconfigs fetched in this period trust both CAs.'),
    replaceDiscoveryIdentity: z
      .boolean()
      .default(false)
      .describe(
        "Also replaces the secret that admits a machine to KubeSpan. This interrupts pods' traffic between machines.",
      ),
    replaceSigningKey: z
      .boolean()
      .default(false)
      .describe(
        "Also replaces the key that signs service-account tokens, which ends all earlier ones an hour after the switch. Kubelets renew pods' tokens, but token Secrets must be created again; dryRun lists them. It needs Talos 1.14.",
      ),
  }),
  status: 202,
  response: OperationView,
  alternatives: { 200: DryRunView },
});

export const resumeCluster = declareRoute({
  id: 'resumeCluster',
  method: 'POST',
  path: 'tenants/{tenant}/clusters/{cluster}:resume',
  tag: 'Clusters',
  summary: 'Resumes a paused cluster',
  description: 'With dryRun, only returns the steps that would start.',
  access: { resource: 'cluster', verb: 'resume' },
  params: ClusterParams,
  query: DryRun,
  response: z.union([ClusterView, DryRunView]),
});

export const extendCluster = declareRoute({
  id: 'extendCluster',
  method: 'POST',
  path: 'tenants/{tenant}/clusters/{cluster}:extend',
  tag: 'Clusters',
  summary: "Extends a cluster's lifetime",
  description: 'It never shortens the lifetime, and leaves the template as it is.',
  access: { resource: 'cluster', verb: 'extend' },
  params: ClusterParams,
  body: z.strictObject({
    ttlSeconds: TtlSeconds.describe('The cluster is kept at least this long from now.'),
  }),
  response: ClusterView,
});

export const protectCluster = declareRoute({
  id: 'protectCluster',
  method: 'POST',
  path: 'tenants/{tenant}/clusters/{cluster}:protect',
  tag: 'Clusters',
  summary: 'Protects a cluster from deletion',
  description: 'Every other change is still accepted.',
  access: { resource: 'cluster', verb: 'protect' },
  params: ClusterParams,
  response: ClusterView,
});

export const unprotectCluster = declareRoute({
  id: 'unprotectCluster',
  method: 'POST',
  path: 'tenants/{tenant}/clusters/{cluster}:unprotect',
  tag: 'Clusters',
  summary: 'Allows a cluster to be deleted again',
  description: 'If its template sets features.deletionProtection, the next sync protects it again.',
  access: { resource: 'cluster', verb: 'unprotect' },
  params: ClusterParams,
  response: ClusterView,
});

export const terminateCluster = declareRoute({
  id: 'terminateCluster',
  method: 'POST',
  path: 'tenants/{tenant}/clusters/{cluster}:terminate',
  tag: 'Clusters',
  summary: "Operators only: deletes a suspended tenant's cluster with all its machines",
  description: 'Repeating the request returns the running operation.',
  access: { resource: 'cluster', verb: 'terminate' },
  params: ClusterParams,
  body: z.strictObject({
    reason: Reason.describe('Visible to the tenant.'),
    force: z.boolean().default(false).describe('Also deletes a cluster that is protected or paused.'),
    allowUnprotected: z.boolean().default(false).describe(DELETION_WAIVER),
  }),
  status: 202,
  response: OperationView,
});
