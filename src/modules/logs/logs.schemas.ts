import { z } from 'zod';
import { LOG_COMPONENTS, MAX_LOG_LINES } from '../../domain/logs/merge-logs';
import { PathName } from '../../platform/http/names';
import { declareRoute } from '../../platform/http/route';
import { ClusterParams } from '../clusters/clusters.schemas';

export const readClusterLogs = declareRoute({
  id: 'readClusterLogs',
  method: 'GET',
  path: 'tenants/{tenant}/clusters/{cluster}/logs',
  tag: 'Monitoring',
  summary: 'Reads the latest log lines of a control-plane component',
  description:
    'To follow the log, repeat the request with the returned cursor. IP addresses are hidden for managed control planes.',
  access: { resource: 'logs', verb: 'get' },
  params: ClusterParams,
  query: z.strictObject({
    component: z.enum(LOG_COMPONENTS).default('kube-apiserver'),
    machine: PathName.optional().describe('Defaults to all control-plane machines.'),
    tail: z.coerce
      .number()
      .int()
      .min(1)
      .max(MAX_LOG_LINES)
      .default(200)
      .describe('The number of lines. Ignored with a cursor.'),
    cursor: z
      .string()
      .max(4096)
      .regex(/^(?:[\w.-]+=[\w.%-]*(?:&|$))*$/, 'must be the cursor of an earlier response')
      .default(''),
    before: z
      .string()
      .regex(/^\d{1,18}$/, 'must be `earlier` of another response')
      .optional()
      .describe('For the audit log: reads the events before those of the response whose `earlier` this is.'),
  }),
  relays: true,
  response: z
    .strictObject({
      lines: z
        .array(z.strictObject({ at: z.string(), machine: z.string(), text: z.string() }))
        .describe('Oldest first.'),
      machines: z.array(z.string()).describe('The machines that were asked.'),
      cursor: z.string(),
      earlier: z
        .string()
        .optional()
        .describe('Set if requested audit events did not fit. Pass it as `before` to get them.'),
      warnings: z
        .array(z.string())
        .describe('Machines that could not be read, and lines that may be missing.'),
    })
    .meta({ id: 'ClusterLogs' }),
});

export const receiveKubernetesAudit = declareRoute({
  id: 'receiveKubernetesAudit',
  method: 'POST',
  path: 'kubernetes-audit/{clusterId}',
  tag: 'Monitoring',
  summary: "Receives audit events from a managed cluster's API servers",
  description: "It takes the token in the control plane's config, and no API token.",
  access: 'public',
  ownCredential: true,
  params: z.strictObject({ clusterId: z.guid() }),
  body: z.object({ items: z.array(z.record(z.string(), z.unknown())) }),
  response: z.strictObject({}),
});
