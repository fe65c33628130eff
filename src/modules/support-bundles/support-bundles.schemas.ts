import { z } from 'zod';
import { Time } from '../../platform/http/names';
import { declareRoute } from '../../platform/http/route';
import { ClusterParams } from '../clusters/clusters.schemas';

const SupportBundleView = z
  .strictObject({
    kind: z.enum(['cluster', 'installation']),
    requester: z.enum(['tenant', 'operator', 'support-session']),
    quorateVersion: z.string(),
    createdAt: Time,
    sections: z
      .record(z.string(), z.unknown())
      .describe('For people to read. The sections and their fields may change in any release.'),
    truncated: z.array(z.string()).describe('The sections that have only the first items of a longer list.'),
    failed: z.array(z.string()).describe("The sections that could not be read. The server's log says why."),
  })
  .meta({ id: 'SupportBundle' });

export type SupportBundle = z.output<typeof SupportBundleView>;

const PLACEHOLDERS =
  'It has only listed fields of what the caller may read. Names, addresses and messages are replaced by placeholders.';

export const getClusterSupportBundle = declareRoute({
  id: 'getClusterSupportBundle',
  method: 'GET',
  path: 'tenants/{tenant}/clusters/{cluster}/support-bundle',
  tag: 'Support',
  summary: "Returns a cluster's support bundle, to attach to a bug report",
  description: `${PLACEHOLDERS} In a support session it also has the planner's snapshot and the step log.`,
  access: { resource: 'support-bundle', verb: 'get' },
  params: ClusterParams,
  response: SupportBundleView,
});

export const getInstallationSupportBundle = declareRoute({
  id: 'getInstallationSupportBundle',
  method: 'GET',
  path: 'installation/support-bundle',
  tag: 'Support',
  summary: "Operators only: returns the installation's support bundle, to attach to a bug report",
  description: PLACEHOLDERS,
  access: { resource: 'installation', verb: 'get' },
  response: SupportBundleView,
});
