import { z } from 'zod';
import { OPERATION_KINDS } from '../../domain/operations/step-table';
import { PROVIDER_HEALTH, evaluateHeartbeat } from '../../domain/providers/evaluate-heartbeat';
import { VersionFilters } from '../clusters/version-filters.schemas';
import { nameFilter } from '../../platform/http/filters';
import { Count, Time, optionalTimeOf, timeOf } from '../../platform/http/names';
import { PageQuery, pageOf } from '../../platform/http/paging';
import { declareRoute } from '../../platform/http/route';
import { ClusterSummaryView, presentClusterSummary } from '../clusters/cluster-summary.schemas';
import { presentRunning, RunningVersionsView } from '../clusters/clusters.schemas';
import {
  FLEET_ORDERS,
  FLEET_SIGNALS,
  type FleetAgent,
  type FleetCluster,
  type FleetFigures,
  type FleetOperation,
} from './fleet.repository';
import { presentVerdict, StateFilter, VerdictFilter, VerdictView } from '../clusters/verdict.schemas';
import { conditionForOperators } from '../../domain/operator-view/conditions';
import { stuckForOperators } from '../../domain/operator-view/explanation';
import { outcomeForOperators } from '../../domain/operator-view/operations';
import { isRetryable } from '../../domain/planner/status/operator-retry';
import { LabelSelectorQuery } from '../../platform/http/labels.schemas';

const access = { resource: 'fleet', verb: 'get' } as const;
const Seconds = z.number().min(0);
const Signal = z
  .enum(FLEET_SIGNALS)
  .describe(
    'inquorate: no confirmed etcd quorum. no-discovery: a control-plane machine cannot reach discovery. not-backed-up: backups are overdue. stuck: waiting longer than expected. failing: recent reconciles failed. lagging: the workers are too slow to probe it. unpublished: a change is still in the outbox. due: a check or a repair waits for a worker. queued: its creation, upgrade or deletion waits for a worker. in-pass: being reconciled.',
  );
const counted = <T extends z.ZodType>(value: T) =>
  z.array(
    z.strictObject({ value, count: Count, since: Time.describe('Refers to the longest-affected cluster.') }),
  );

export const FleetView = z
  .strictObject({
    at: Time.describe('When these counts were computed.'),
    clusters: ClusterSummaryView,
    waits: counted(z.string()).describe('Wait reasons, most common first.'),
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
      .describe('Time from request to Ready for operations that ended in the last 24 hours.'),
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
    size: z.string().nullable().describe('Size tier of a managed control plane.'),
    state: z.string(),
    halted: z
      .boolean()
      .describe('An upgrade, a config rollout or a resize has halted, and waits for a retry.'),
    verdict: VerdictView,
    runningVersions: RunningVersionsView,
    talosVersion: z.string(),
    kubernetesVersion: z.string(),
    waitsFor: z.string().nullable(),
    waitsSince: Time.nullable(),
    message: z.string(),
    passedAt: Time.nullable().describe('Time of the last reconcile.'),
    signals: z.array(Signal),
    placements: z
      .array(
        z.strictObject({
          provider: z.string(),
          failureDomain: z.string().nullable(),
          role: z.enum(['control-plane', 'worker']),
          machines: Count,
        }),
      )
      .describe("Its machines on the platform's providers."),
    createdAt: Time,
  })
  .meta({ id: 'FleetCluster' });

function describeWait({ firstStuck, unready }: FleetCluster): string {
  if (firstStuck !== null) {
    return stuckForOperators(firstStuck).message;
  }
  return unready === null ? '' : conditionForOperators(unready).message;
}

export const presentFleetCluster = (row: FleetCluster): z.output<typeof FleetClusterView> => ({
  id: row.id,
  tenant: row.tenant,
  name: row.name,
  managed: row.managed,
  size: row.size,
  state: row.state,
  halted: row.stuckWaits.some(isRetryable),
  verdict: presentVerdict(row.verdict, row.isSuspended),
  runningVersions: presentRunning(row.runningVersions),
  talosVersion: row.talosVersion,
  kubernetesVersion: row.kubernetesVersion,
  waitsFor: row.waitsFor,
  waitsSince: optionalTimeOf(row.waitsSince),
  message: describeWait(row),
  passedAt: optionalTimeOf(row.passedAt),
  signals: FLEET_SIGNALS.filter((signal) => row.signals[signal] !== undefined),
  placements: [...row.placements],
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
  const { id, tenant, cluster, kind, state, seconds, finishedAt } = row;
  const message = outcomeForOperators(row);
  return { id, tenant, cluster, kind, state, seconds, message, finishedAt: timeOf(finishedAt) };
};

export const FleetAgentView = z
  .strictObject({
    provider: z.string(),
    name: z.string(),
    softwareVersion: z.string(),
    health: z.enum(PROVIDER_HEALTH),
    lastHeartbeatAt: Time.nullable(),
    leases: Count.describe('Machine requests in progress.'),
  })
  .meta({ id: 'FleetAgent' });

export const presentFleetAgent = (row: FleetAgent): z.output<typeof FleetAgentView> => ({
  provider: row.provider,
  name: row.name,
  softwareVersion: row.softwareVersion,
  health: evaluateHeartbeat(row.lastHeartbeatAt, new Date()),
  lastHeartbeatAt: optionalTimeOf(row.lastHeartbeatAt),
  leases: row.leases,
});

export const getFleet = declareRoute({
  id: 'getFleet',
  method: 'GET',
  path: 'fleet',
  tag: 'Fleet',
  summary: 'Operators only: shows fleet health across all tenants',
  access,
  response: FleetView,
});

export const listFleetClusters = declareRoute({
  id: 'listFleetClusters',
  method: 'GET',
  path: 'fleet/clusters',
  tag: 'Fleet',
  summary: 'Operators only: lists the clusters of all tenants',
  access,
  query: z.strictObject({
    ...PageQuery,
    order: z
      .enum(FLEET_ORDERS)
      .default('waitsSince')
      .describe('waitsSince: longest waiting first. Prefix with - to reverse the order.'),
    search: z.string().max(253).optional().describe('Substring of TENANT/CLUSTER.'),
    labelSelector: LabelSelectorQuery,
    state: StateFilter,
    verdict: VerdictFilter,
    waitsFor: nameFilter('wait-reason'),
    signal: Signal.optional(),
    needsAttention: z
      .literal('true')
      .optional()
      .describe(
        'Only clusters that are at risk, unavailable or Degraded without planned work, or have the signal inquorate, not-backed-up, stuck or failing.',
      ),
    ...VersionFilters,
    provider: nameFilter('platform-provider', 'Only clusters with a machine on this platform provider.'),
    failureDomain: nameFilter('failure-domain', 'Only clusters with such a machine in this failure domain.'),
  }),
  response: pageOf(FleetClusterView),
});

export const listFleetOperations = declareRoute({
  id: 'listFleetOperations',
  method: 'GET',
  path: 'fleet/operations',
  tag: 'Fleet',
  summary: 'Operators only: lists operations that ended in the last 24 hours, slowest first',
  access,
  query: z.strictObject({ ...PageQuery, kind: z.enum(OPERATION_KINDS).optional() }),
  response: pageOf(FleetOperationView),
});

export const listFleetAgents = declareRoute({
  id: 'listFleetAgents',
  method: 'GET',
  path: 'fleet/agents',
  tag: 'Fleet',
  summary: 'Operators only: lists platform provider agents, oldest heartbeat first',
  access,
  query: z.strictObject(PageQuery),
  response: pageOf(FleetAgentView),
});
