import { z } from 'zod';
import { PathName, TenantParams } from '../../../platform/http/names';
import { declareRoute } from '../../../platform/http/route';
import { ClusterParams } from '../../clusters/clusters.schemas';
import { SCRAPED_COMPONENTS } from '../control-planes';

const TargetGroup = z
  .strictObject({ targets: z.array(z.string()), labels: z.record(z.string(), z.string()) })
  .meta({ id: 'PrometheusTargetGroup' });
export type PrometheusTarget = z.output<typeof TargetGroup>;

const discovery = {
  method: 'GET',
  tag: 'Monitoring',
  query: z.strictObject({
    detail: z
      .enum(['summary', 'full', 'all'])
      .default('full')
      .describe(
        'summary lists one target per cluster; full adds each API server and etcd member; all also adds the schedulers and controller managers of managed control planes.',
      ),
  }),
  status: 200,
  response: z.array(TargetGroup),
} as const;

export const listPrometheusTargets = declareRoute({
  ...discovery,
  id: 'listPrometheusTargets',
  path: 'tenants/{tenant}/prometheus-targets',
  summary: "Lists the tenant's scrape targets for Prometheus HTTP service discovery",
  access: { resource: 'metrics', verb: 'discover' },
  params: TenantParams,
});

export const listFleetPrometheusTargets = declareRoute({
  ...discovery,
  id: 'listFleetPrometheusTargets',
  path: 'fleet/prometheus-targets',
  summary: 'Operators only: lists the scrape targets of all managed control planes',
  access: { resource: 'fleet', verb: 'get' },
});

export const scrapeCluster = declareRoute({
  id: 'scrapeCluster',
  method: 'GET',
  path: 'tenants/{tenant}/clusters/{cluster}/prometheus',
  tag: 'Monitoring',
  summary: "Serves a control plane's metrics in the Prometheus text format",
  description:
    "Without parameters, returns Quorate's latest sample. With component and machine, returns that component's own metrics.",
  access: { resource: 'metrics', verb: 'get' },
  params: ClusterParams,
  query: z
    .strictObject({ component: z.enum(SCRAPED_COMPONENTS).optional(), machine: PathName.optional() })
    .refine(
      ({ component, machine }) => (component === undefined) === (machine === undefined),
      'set both component and machine, or neither',
    ),
  relays: true,
  contentType: 'text/plain; version=0.0.4',
  response: z.string(),
});
