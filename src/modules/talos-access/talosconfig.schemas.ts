import { z } from 'zod';
import { Time } from '../../platform/http/names';
import { declareRoute } from '../../platform/http/route';
import { ClusterParams } from '../clusters/clusters.schemas';

export const createTalosconfig = declareRoute({
  id: 'createTalosconfig',
  method: 'POST',
  path: 'tenants/{tenant}/clusters/{cluster}/talosconfig',
  tag: 'Clusters',
  summary: "Issues a talosconfig for the tenant's own machines in a cluster",
  description:
    'Valid for the Talos API proxy, not for direct machine access. The certificate ends with the secret that requested it, so expiresAt may be earlier than ttlSeconds asks.',
  access: { resource: 'talosconfig', verb: 'create' },
  params: ClusterParams,
  body: z.strictObject({ ttlSeconds: z.int().min(60).max(86_400).default(28_800) }),
  status: 201,
  secret: true,
  response: z
    .strictObject({
      talosconfig: z.string(),
      expiresAt: Time,
      warning: z.string().optional().describe('Says why it ends earlier than ttlSeconds asks, if it does.'),
    })
    .meta({ id: 'Talosconfig' }),
});
