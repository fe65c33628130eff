import { z } from 'zod';
import { PROVIDER_HEALTH, judgeHeartbeat } from '../../domain/provider/judge-heartbeat';
import { Count, Time, optionalTimeOf, timeOf } from '../../platform/http/names';
import { PageQuery, pageOf } from '../../platform/http/paging';
import { declareRoute } from '../../platform/http/route';
import { ClusterSummaryView, presentClusterSummary } from '../clusters/clusters.schemas';
import {
  FLEET_ORDERS,
  FLEET_SIGNALS,
  type FleetAgent,
  type FleetCluster,
  type FleetFigures,
  type FleetOperation,
} from './fleet.repository';

const access = { resource: 'fleet', verb: 'get' } as const;
const Seconds = z.number().min(0);
const Signal = z
  .enum(FLEET_SIGNALS)
  .describe(
    'inquorate: etcd has no quorum that is known. not-backed-up: its backups are overdue. stuck: something waits for longer than it should. failing: the last passes of the reconciler failed. unpublished: a change of it has not been passed on yet. due: it waits for a worker. in-pass: a worker is at it.',
  );
const counted = <T extends z.ZodType>(value: T) =>
  z.array(
    z.strictObject({ value, count: Count, since: Time.describe('Of the one that is so for longest.') }),
  );

export const FleetView = z
  .strictObject({
    at: Time.describe('When all this was counted.'),
    clusters: ClusterSummaryView,
    waits: counted(z.string()).describe('What clusters wait for, most first.'),
    signals: counted(Signal),
    syncs: z
      .array(
        z.strictObject({
          kind: z.string(),
          succeeded: Count,
          failed: Count,
          p50Seconds: Seconds.nullable(),
          p95Seconds: Seconds.nullable(),
        }),
      )
      .describe('How long operations that ended within the last day took, from the request to Ready.'),
  })
  .meta({ id: 'Fleet' });

export function presentFleet({
  at,
  groups,
  waits,
  signals,
  syncs,
}: FleetFigures): z.output<typeof FleetView> {
  const dated = <T extends { readonly since: string }>(rows: readonly T[]): T[] =>
    rows.map((row) => ({ ...row, since: timeOf(new Date(row.since)) }));
  return {
    at: timeOf(at),
    clusters: presentClusterSummary(groups),
    waits: dated(waits),
    signals: dated(signals),
    syncs: [...syncs],
  };
}

export const FleetClusterView = z
  .strictObject({
    id: z.string(),
    tenant: z.string(),
    name: z.string(),
    managed: z.boolean(),
    state: z.string(),
    talosVersion: z.string(),
    kubernetesVersion: z.string(),
    waitsFor: z.string().nullable(),
    waitsSince: Time.nullable(),
    message: z.string(),
    passedAt: Time.nullable().describe('When the reconciler looked at it last.'),
    signals: z.array(Signal),
    createdAt: Time,
  })
  .meta({ id: 'FleetCluster' });

export const presentFleetCluster = (row: FleetCluster): z.output<typeof FleetClusterView> => ({
  id: row.id,
  tenant: row.tenant,
  name: row.name,
  managed: row.managed,
  state: row.state,
  talosVersion: row.talosVersion,
  kubernetesVersion: row.kubernetesVersion,
  waitsFor: row.waitsFor,
  waitsSince: optionalTimeOf(row.waitsSince),
  message: row.message,
  passedAt: optionalTimeOf(row.passedAt),
  signals: FLEET_SIGNALS.filter((signal) => row.signals[signal] !== undefined),
  createdAt: timeOf(row.createdAt),
});

export const FleetOperationView = z
  .strictObject({
    id: z.string(),
    tenant: z.string(),
    cluster: z.string().nullable(),
    kind: z.string(),
    state: z.string(),
    seconds: Seconds,
    message: z.string(),
    finishedAt: Time,
  })
  .meta({ id: 'FleetOperation' });

export const presentFleetOperation = (row: FleetOperation): z.output<typeof FleetOperationView> => {
  const { id, tenant, cluster, kind, state, seconds, message, finishedAt } = row;
  return { id, tenant, cluster, kind, state, seconds, message, finishedAt: timeOf(finishedAt) };
};

export const FleetAgentView = z
  .strictObject({
    provider: z.string(),
    name: z.string(),
    softwareVersion: z.string(),
    health: z.enum(PROVIDER_HEALTH),
    lastHeartbeatAt: Time.nullable(),
    leases: Count.describe('Machine requests that it works on.'),
  })
  .meta({ id: 'FleetAgent' });

export const presentFleetAgent = (row: FleetAgent): z.output<typeof FleetAgentView> => ({
  provider: row.provider,
  name: row.name,
  softwareVersion: row.softwareVersion,
  health: judgeHeartbeat(row.lastHeartbeatAt, new Date()),
  lastHeartbeatAt: optionalTimeOf(row.lastHeartbeatAt),
  leases: row.leases,
});

export const getFleet = declareRoute({
  id: 'getFleet',
  method: 'GET',
  path: 'fleet',
  tag: 'Fleet',
  summary: 'For staff of the platform: whether the installation is well, in figures over all tenants',
  access,
  status: 200,
  response: FleetView,
});

export const listFleetClusters = declareRoute({
  id: 'listFleetClusters',
  method: 'GET',
  path: 'fleet/clusters',
  tag: 'Fleet',
  summary: 'For staff of the platform: the clusters behind the figures',
  access,
  query: z.strictObject({
    ...PageQuery,
    order: z
      .enum(FLEET_ORDERS)
      .default('waitsSince')
      .describe('waitsSince: whoever waits for longest first. With a minus before it: the other way round.'),
    search: z.string().max(253).optional().describe('A part of TENANT/CLUSTER.'),
    state: z
      .string()
      .max(200)
      .transform((text) => text.split(','))
      .optional()
      .describe('Comma-separated: clusters in any of these states.'),
    waitsFor: z.string().max(100).optional(),
    signal: Signal.optional(),
    talosVersion: z.string().max(128).optional(),
    kubernetesVersion: z.string().max(128).optional(),
  }),
  status: 200,
  response: pageOf(FleetClusterView),
});

export const listFleetOperations = declareRoute({
  id: 'listFleetOperations',
  method: 'GET',
  path: 'fleet/operations',
  tag: 'Fleet',
  summary: 'For staff of the platform: operations that ended within the last day, slowest first',
  access,
  query: z.strictObject({ ...PageQuery, kind: z.string().max(100).optional() }),
  status: 200,
  response: pageOf(FleetOperationView),
});

export const listFleetAgents = declareRoute({
  id: 'listFleetAgents',
  method: 'GET',
  path: 'fleet/agents',
  tag: 'Fleet',
  summary: 'For staff of the platform: the agents of its own providers, whoever is silent for longest first',
  access,
  query: z.strictObject(PageQuery),
  status: 200,
  response: pageOf(FleetAgentView),
});
