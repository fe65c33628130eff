import { z } from 'zod';
import { FLEET_UPGRADE_STATES, MEMBER_STATES } from '../../domain/fleet/plan-fleet-upgrade';
import { Count, Name, PathName, Time, optionalTimeOf, timeOf } from '../../platform/http/names';
import { PageQuery, pageOf } from '../../platform/http/paging';
import { declareRoute } from '../../platform/http/route';
import { DryRun, ForeseenView } from '../clusters/foreseen.schemas';
import type { FleetUpgradeClusterRow, FleetUpgradeRow, FleetUpgradeWish } from './fleet-upgrade.repository';
import { VersionText } from '../releases/version-text';

const tag = 'Platform';
const Version = z
  .string()
  .regex(/^v?\d+\.\d+\.\d+$/, 'must be a version such as 1.13.6')
  .pipe(VersionText);
const MOST_SOAK_SECONDS = 30 * 86_400;

const StartBody = z
  .strictObject({
    talosVersion: Version.optional().describe('Left out: as it is.'),
    kubernetesVersion: Version.optional().describe('Left out: as it is.'),
    tenants: z.array(Name).max(1000).default([]).describe('Only clusters of these tenants; none: of all.'),
    stages: z
      .array(
        z
          .string()
          .regex(/^([1-9]\d{0,5}|[1-9]\d?%)$/, 'must be a number of clusters, or a share such as 10%'),
      )
      .max(10)
      .default(['1', '10%'])
      .describe('So many clusters may have begun in each stage; after the last one all may.'),
    soakSeconds: z
      .int()
      .min(0)
      .max(MOST_SOAK_SECONDS)
      .default(3600)
      .describe('Between two stages, for what shows late.'),
    atOnce: z.int().min(1).max(1000).default(5).describe('Clusters that are upgraded at a time.'),
    stopAfter: z.int().min(1).max(1000).default(1).describe('So many failures halt it.'),
    reason: z.string().trim().min(1).max(300).describe('The audit trail of the platform keeps it.'),
  })
  .refine((body) => body.talosVersion !== undefined || body.kubernetesVersion !== undefined, {
    path: ['talosVersion'],
    error: 'or kubernetesVersion must be given',
  });

export const wishOf = (body: z.output<typeof StartBody>): FleetUpgradeWish => ({
  ...body,
  talosVersion: body.talosVersion ?? null,
  kubernetesVersion: body.kubernetesVersion ?? null,
});

export const FleetUpgradeModel = z
  .strictObject({
    id: z.string(),
    talosVersion: z.string().nullable(),
    kubernetesVersion: z.string().nullable(),
    tenants: z.array(z.string()),
    stages: z.array(z.string()),
    soakSeconds: Count,
    atOnce: Count,
    stopAfter: Count,
    reason: z.string(),
    by: z.string(),
    state: z
      .enum(FLEET_UPGRADE_STATES)
      .describe('Halted: too many clusters have failed, and no other begins until it is resumed.'),
    message: z.string(),
    startedAt: Time,
    endedAt: Time.nullable(),
    clusters: z.array(z.strictObject({ state: z.enum(MEMBER_STATES), count: Count })),
  })
  .meta({ id: 'FleetUpgrade' });

export const presentFleetUpgrade = ({
  startedAt,
  endedAt,
  clusters,
  tenants,
  stages,
  ...row
}: FleetUpgradeRow): z.output<typeof FleetUpgradeModel> => ({
  ...row,
  tenants: [...tenants],
  stages: [...stages],
  startedAt: timeOf(startedAt),
  endedAt: optionalTimeOf(endedAt),
  clusters: MEMBER_STATES.flatMap((state) => {
    const count = clusters[state] ?? 0;
    return count === 0 ? [] : [{ state, count }];
  }),
});

export const FleetUpgradeClusterModel = z
  .strictObject({
    name: z.string().describe('TENANT/CLUSTER'),
    state: z
      .enum(MEMBER_STATES)
      .describe('Skipped: it was refused, is deleted, or its tenant has asked for other versions.'),
    message: z.string(),
    endedAt: Time.nullable(),
  })
  .meta({ id: 'FleetUpgradeCluster' });

export const presentFleetUpgradeCluster = ({
  endedAt,
  ...row
}: FleetUpgradeClusterRow): z.output<typeof FleetUpgradeClusterModel> => ({
  ...row,
  endedAt: optionalTimeOf(endedAt),
});

const read = { resource: 'fleet', verb: 'get' } as const;
const params = z.strictObject({ upgrade: PathName });

export const listFleetUpgrades = declareRoute({
  ...{ id: 'listFleetUpgrades', method: 'GET', path: 'fleet/upgrades', tag },
  summary: 'Lists the upgrades of many clusters, newest first',
  access: read,
  query: z.strictObject(PageQuery),
  status: 200,
  response: pageOf(FleetUpgradeModel),
});

export const startFleetUpgrade = declareRoute({
  ...{ id: 'startFleetUpgrade', method: 'POST', path: 'fleet/upgrades', tag },
  summary: 'Puts the managed clusters of all tenants on other versions, in stages',
  description:
    'Those that are below by one minor at most. Each is upgraded by the rules of its own tenant, while it is Ready and ' +
    'nobody holds it. With dryRun, only which clusters would be upgraded when.',
  access: { resource: 'fleet-upgrade', verb: 'start' },
  query: DryRun,
  body: StartBody,
  status: 201,
  response: z.union([FleetUpgradeModel, ForeseenView]),
});

export const getFleetUpgrade = declareRoute({
  ...{ id: 'getFleetUpgrade', method: 'GET', path: 'fleet/upgrades/{upgrade}', tag },
  summary: 'Says where an upgrade of many clusters stands',
  access: read,
  params,
  status: 200,
  response: FleetUpgradeModel,
});

export const listFleetUpgradeClusters = declareRoute({
  ...{ id: 'listFleetUpgradeClusters', method: 'GET', path: 'fleet/upgrades/{upgrade}/clusters', tag },
  summary: 'Lists the clusters of such an upgrade in the order of their turns',
  access: read,
  params,
  query: z.strictObject({ ...PageQuery, state: z.enum(MEMBER_STATES).optional() }),
  status: 200,
  response: pageOf(FleetUpgradeClusterModel),
});

export const pauseFleetUpgrade = declareRoute({
  ...{ id: 'pauseFleetUpgrade', method: 'POST', path: 'fleet/upgrades/{upgrade}:pause', tag },
  summary: 'Lets the clusters in flight finish, and begins with no other until it is resumed',
  access: { resource: 'fleet-upgrade', verb: 'pause' },
  params,
  status: 200,
  response: FleetUpgradeModel,
});

export const resumeFleetUpgrade = declareRoute({
  ...{ id: 'resumeFleetUpgrade', method: 'POST', path: 'fleet/upgrades/{upgrade}:resume', tag },
  summary: 'Lets it go on; failures until now do not count any more',
  access: { resource: 'fleet-upgrade', verb: 'resume' },
  params,
  status: 200,
  response: FleetUpgradeModel,
});

export const abortFleetUpgrade = declareRoute({
  ...{ id: 'abortFleetUpgrade', method: 'POST', path: 'fleet/upgrades/{upgrade}:abort', tag },
  summary: 'Lets the clusters in flight finish; all others stay as they are',
  access: { resource: 'fleet-upgrade', verb: 'abort' },
  params,
  status: 200,
  response: FleetUpgradeModel,
});
