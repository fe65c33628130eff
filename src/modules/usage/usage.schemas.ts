import { z } from 'zod';
import { TenantParams, Time } from '../../platform/http/names';
import { declareRoute } from '../../platform/http/route';
import { LabelKey, LabelsView, MAX_LABELS } from '../../platform/http/labels.schemas';
import type { UsageRequest } from './usage.repository';

const Instant = z
  .union(
    [z.iso.date(), z.iso.datetime({ offset: true })],
    'must be a date such as 2026-03-01, or an ISO 8601 time',
  )
  .refine((text) => text >= '1970' && text < '9999', 'must be between 1970 and 9998');

/** A template allows more keys than Kubernetes does. */
const ClusterLabelKeys = z
  .string()
  .max(1000)
  .transform((text) => text.split(',').map((key) => key.trim()))
  .refine(
    (keys) => keys.length <= MAX_LABELS && keys.every((key) => /^[^=\p{Cc}\p{Cs}]+$/u.test(key)),
    `must be up to ${MAX_LABELS} label keys, separated by commas`,
  );

const UsageQuery = z
  .strictObject({
    from: Instant.optional().describe('Defaults to the start of the UTC month in which the period ends.'),
    to: Instant.optional().describe('Exclusive. Defaults to now.'),
    clusterLabels: ClusterLabelKeys.optional().describe(
      'Keys of cluster labels, separated by commas. Each row gets these labels, and the totals are split by them. In CSV, each adds a column `cluster_label:KEY` at the end.',
    ),
  })
  .refine(({ from, to }) => !(Date.parse(from ?? '') >= (to === undefined ? Date.now() : Date.parse(to))), {
    path: ['from'],
    error: 'must be before the end of the period',
  });

export function requestOf(query: z.output<typeof UsageQuery>): UsageRequest {
  const to = new Date(query.to ?? Date.now());
  const month = new Date(to.getTime() - 1).toISOString().slice(0, 7);
  return { from: new Date(query.from ?? month), to, clusterLabels: query.clusterLabels };
}

const ClusterLabels = LabelsView.optional().describe(
  'Only with clusterLabels: those of them that the cluster has now, or had when it was deleted.',
);

const UsageView = z
  .strictObject({
    from: Time,
    to: Time,
    tenants: z
      .array(z.strictObject({ name: z.string(), displayName: z.string(), labels: LabelsView }))
      .describe('The tenants in this report, with the display names and labels that they have now.'),
    items: z.array(
      z.strictObject({
        tenant: z.string(),
        cluster: z.string(),
        clusterId: z.string().describe('Distinguishes clusters with the same name.'),
        tier: z.string().describe('A size tier, or self-hosted.'),
        hours: z.number(),
        deleted: z.boolean(),
        clusterLabels: ClusterLabels,
      }),
    ),
    totals: z.array(
      z.strictObject({
        tenant: z.string(),
        tier: z.string(),
        hours: z.number(),
        clusterLabels: ClusterLabels,
      }),
    ),
    workers: z
      .array(
        z.strictObject({
          tenant: z.string(),
          cluster: z.string(),
          clusterId: z.string(),
          machineClass: z.string(),
          hours: z.number(),
          deleted: z.boolean(),
          clusterLabels: ClusterLabels,
        }),
      )
      .describe('Machine hours of the classes that the platform offers.'),
    workerTotals: z.array(
      z.strictObject({
        tenant: z.string(),
        machineClass: z.string(),
        hours: z.number(),
        clusterLabels: ClusterLabels,
      }),
    ),
    serviceAddresses: z
      .array(
        z.strictObject({
          tenant: z.string(),
          cluster: z.string(),
          clusterId: z.string(),
          address: z.string(),
          hours: z.number(),
          deleted: z.boolean(),
          clusterLabels: ClusterLabels,
        }),
      )
      .describe('The hours of each service address, from its assignment to its release.'),
    serviceAddressTotals: z.array(
      z.strictObject({ tenant: z.string(), hours: z.number(), clusterLabels: ClusterLabels }),
    ),
  })
  .meta({ id: 'Usage' });
export type UsageReport = z.output<typeof UsageView>;

const LabelKeys = z.array(LabelKey).max(MAX_LABELS);

const common = { method: 'GET', tag: 'Usage', query: UsageQuery, status: 200 } as const;
const ofTenant = { ...common, access: { resource: 'usage', verb: 'get' }, params: TenantParams } as const;
const ofFleet = { ...common, access: { resource: 'fleet', verb: 'get' } } as const;
const csv = {
  contentType: 'text/csv',
  response: z.string(),
  query: UsageQuery.safeExtend({
    of: z
      .enum(['control-planes', 'workers', 'service-addresses', 'totals'])
      .default('control-planes')
      .describe(
        "totals: each tenant's hours of each size and offered class, and of service addresses. The others list clusters.",
      ),
    labels: z
      .string()
      .refine(
        (text) => LabelKeys.safeParse(text.split(',')).success,
        `must be up to ${MAX_LABELS} label keys, separated by commas`,
      )
      .optional()
      .describe('Keys of tenant labels, separated by commas. Each adds a column `label:KEY` at the end.'),
  }),
} as const;

export const getUsage = declareRoute({
  ...ofTenant,
  id: 'getUsage',
  path: 'tenants/{tenant}/usage',
  summary: 'Reports control-plane, worker and service-address hours by cluster, including deleted clusters',
  response: UsageView,
});

export const exportUsage = declareRoute({
  ...ofTenant,
  ...csv,
  id: 'exportUsage',
  path: 'tenants/{tenant}/usage:export',
  summary: 'Exports control-plane, worker or service-address hours, or their totals, as CSV',
});

export const getFleetUsage = declareRoute({
  ...ofFleet,
  id: 'getFleetUsage',
  path: 'fleet/usage',
  summary: 'Operators only: reports the control-plane, worker and service-address hours of all tenants',
  response: UsageView,
});

export const exportFleetUsage = declareRoute({
  ...ofFleet,
  ...csv,
  id: 'exportFleetUsage',
  path: 'fleet/usage:export',
  summary: 'Operators only: exports the hours of all tenants as CSV',
});
