import { z } from 'zod';
import { Time } from '../../platform/http/names';
import { declareRoute } from '../../platform/http/route';
import { ClusterParams } from '../clusters/clusters.schemas';

const common = {
  method: 'POST',
  tag: 'Support',
  description:
    "Requires a support session's token, and stops working when the session ends. Its use appears in the tenant's audit log.",
  params: ClusterParams,
  status: 201,
  secret: true,
} as const;

export const createSupportTalosconfig = declareRoute({
  ...common,
  id: 'createSupportTalosconfig',
  path: 'tenants/{tenant}/clusters/{cluster}/support/talosconfig',
  summary: "Issues a read-only talosconfig for a cluster's managed machines",
  access: { resource: 'support-talosconfig', verb: 'create' },
  response: z.strictObject({ talosconfig: z.string(), expiresAt: Time }),
});

export const createSupportKubeconfig = declareRoute({
  ...common,
  id: 'createSupportKubeconfig',
  path: 'tenants/{tenant}/clusters/{cluster}/support/kubeconfig',
  summary: 'Issues a read-only kubeconfig without Secrets to an elevated support session',
  access: { resource: 'support-kubeconfig', verb: 'create' },
  response: z.strictObject({ kubeconfig: z.string(), expiresAt: Time }),
});
