import { z } from 'zod';
import { byMetric, type Sample } from '../../domain/monitoring/samples';
import { RANGES } from '../../domain/monitoring/time-series';
import { Count, Time } from '../../platform/http/names';
import { declareRoute } from '../../platform/http/route';
import { ClusterParams } from '../clusters/clusters.schemas';
import { VerdictView } from '../clusters/verdict.schemas';

const Value = z.number().nullable();
const CurrentMetrics = z
  .strictObject({ available: z.boolean().nullable(), ...byMetric(() => Value) })
  .describe('The latest sample. A value is null if it was not collected recently.')
  .meta({ id: 'CurrentMetrics' });

export const presentValue = (value: number | undefined): number | null =>
  Number.isFinite(value) ? Number(value?.toPrecision(6)) : null;

export const presentCurrent = (sample: Sample | undefined): z.output<typeof CurrentMetrics> => ({
  available: sample === undefined ? null : sample.upSeconds > 0,
  ...byMetric((name) => presentValue(sample?.values[name])),
});

export const getClusterMetrics = declareRoute({
  id: 'getClusterMetrics',
  method: 'GET',
  path: 'tenants/{tenant}/clusters/{cluster}/metrics',
  tag: 'Monitoring',
  summary: "Shows a control plane's metrics, 30-day availability and sizing advice",
  access: { resource: 'metrics', verb: 'get' },
  params: ClusterParams,
  query: z.strictObject({ range: z.enum(RANGES).default('1h') }),
  response: z
    .strictObject({
      cluster: z.string(),
      verdict: VerdictView,
      current: CurrentMetrics,
      availability: z
        .strictObject({
          ratio: Value.describe('Up time as a share of up and down time.'),
          upSeconds: z.number(),
          downSeconds: z.number(),
          plannedDownSeconds: z.number().describe('The part of downSeconds that planned work explains.'),
          unknownSeconds: z.number().describe('Time in which Quorate did not probe the cluster.'),
        })
        .describe('Always covers the last 30 days.'),
      advice: z.array(
        z.strictObject({ resource: z.string(), message: z.string(), size: z.string().nullable() }),
      ),
      markers: z.array(
        z.strictObject({
          at: Time,
          kind: z.string().describe('upgrade, repair or maintenance.'),
          message: z.string(),
        }),
      ),
      stepSeconds: z.number(),
      times: z.array(Time).describe('The start of each step.'),
      series: z
        .strictObject({ availability: z.array(Value), ...byMetric(() => z.array(Value)) })
        .describe('One value for each entry of times. Null is a gap.'),
    })
    .meta({ id: 'ClusterMetrics' }),
});

export const listFleetMetrics = declareRoute({
  id: 'listFleetMetrics',
  method: 'GET',
  path: 'fleet/metrics',
  tag: 'Monitoring',
  summary: 'Operators only: lists managed control planes, worst first',
  access: { resource: 'fleet', verb: 'get' },
  query: z.strictObject({ limit: z.coerce.number().int().min(1).max(500).default(50) }),
  response: z.strictObject({
    total: Count,
    items: z.array(
      z
        .strictObject({
          tenant: z.string(),
          cluster: z.string(),
          size: z.string().nullable(),
          verdict: VerdictView,
          concern: z.string().nullable().describe('The worst signal that is past its limit.'),
          availability: Value.describe('Covers the last 24 hours.'),
          current: CurrentMetrics,
        })
        .meta({ id: 'FleetMetrics' }),
    ),
  }),
});
