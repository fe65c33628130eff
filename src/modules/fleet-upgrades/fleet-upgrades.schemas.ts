import { z } from 'zod';
import { MEMBER_CAUSES, MEMBER_STATES } from '../../domain/fleet-upgrades/fleet-member';
import { FLEET_UPGRADE_STATES } from '../../domain/fleet-upgrades/plan-fleet-upgrade';
import { ROLLOUT_KINDS, storedRollout } from '../../domain/fleet-upgrades/rollout';
import { Count, Name, PathName, Time, optionalTimeOf, timeOf } from '../../platform/http/names';
import { PageQuery, pageOf } from '../../platform/http/paging';
import { declareRoute } from '../../platform/http/route';
import { rulesOf } from '../../domain/fleet-upgrades/rollout-rules';
import { DryRun, DryRunView } from '../clusters/dry-run.schemas';
import type { FleetUpgradeRequest, FleetUpgradeRow } from './fleet-upgrade.repository';
import { VersionText } from '../releases/version-text';
import type { LabelledCluster } from './fleet-upgrade.query';
import { Reason } from '../../platform/http/reason.schemas';

const tag = 'Platform';
const Version = z
  .string()
  .regex(/^v?\d+\.\d+\.\d+$/, 'must be a version such as 1.13.6')
  .pipe(VersionText);
const MOST_SOAK_SECONDS = 30 * 86_400;

export const ROLLOUT_TERMS = {
  stages: z
    .array(
      z
        .string()
        .regex(/^([1-9]\d{0,5}|[1-9]\d?%)$/, 'must be a number of clusters, or a share from 1% to 99%'),
    )
    .max(10)
    .default(['1', '10%'])
    .describe('Cumulative cluster limit for each stage; the rest follow the last stage.'),
  soakSeconds: z
    .int()
    .min(0)
    .max(MOST_SOAK_SECONDS)
    .default(3600)
    .describe('Wait between stages, to catch delayed failures.'),
  atOnce: z.int().min(1).max(1000).default(5).describe('Number of clusters to upgrade concurrently.'),
  stopAfter: z.int().min(1).max(1000).default(1).describe('Number of failures that halts the upgrade.'),
  reason: Reason.describe('Recorded in the platform audit log.'),
};

export const Tenants = z
  .array(Name)
  .max(1000)
  .default([])
  .describe('Only clusters of these tenants. Empty means all tenants.');

const StartBody = z
  .strictObject({
    talosVersion: Version.optional().describe('Omit to keep the current version.'),
    kubernetesVersion: Version.optional().describe('Omit to keep the current version.'),
    tenants: Tenants,
    patchOnly: z
      .boolean()
      .default(true)
      .describe(
        'Skips every cluster for which one of the versions would be a minor upgrade. With false, those are upgraded too, which cannot be undone.',
      ),
    ...ROLLOUT_TERMS,
    overridesWindow: z
      .boolean()
      .default(false)
      .describe(
        'For a security fix: ignores maintenance windows and upgrade orders, and shows the reason to the tenants who have one.',
      ),
  })
  .refine((body) => body.talosVersion !== undefined || body.kubernetesVersion !== undefined, {
    path: ['talosVersion'],
    error: 'or kubernetesVersion must be given',
  });

export function toRequest(body: z.output<typeof StartBody>): FleetUpgradeRequest {
  const { talosVersion, kubernetesVersion, overridesWindow, patchOnly, ...terms } = body;
  const versions = {
    ...(talosVersion !== undefined && { talosVersion }),
    ...(kubernetesVersion !== undefined && { kubernetesVersion }),
  };
  return { ...terms, rollout: { kind: 'versions', versions, overridesWindow, patchOnly } };
}

export const FleetUpgradeModel = z
  .strictObject({
    id: z.string(),
    kind: z
      .enum(ROLLOUT_KINDS)
      .describe(
        "What it rolls out: an operator's versions, a patch release, a platform config, the drain of a provider, the restores of a lost site, or the conversion of exposed control planes.",
      ),
    talosVersion: z.string().nullable(),
    kubernetesVersion: z.string().nullable(),
    tenants: z.array(z.string()),
    stages: z.array(z.string()),
    soakSeconds: Count,
    atOnce: Count,
    stopAfter: Count,
    reason: z.string(),
    by: z.string(),
    automatic: z
      .boolean()
      .describe(
        'The platform started it, for a patch release or a platform config. Several can be open at once.',
      ),
    platformConfig: z
      .boolean()
      .describe(
        "It rolls out a change of the platform's machine config, such as MANAGED_CONFIG_PATCH, and no versions.",
      ),
    drain: z
      .strictObject({
        from: z.string(),
        to: z.string(),
        isLost: z
          .boolean()
          .optional()
          .describe('The source was declared lost, so its clusters are restored.'),
      })
      .nullable()
      .describe('It moves the control planes of one provider to another, and rolls out no versions.'),
    overridesWindow: z.boolean(),
    patchOnly: z.boolean().describe('An operator started it without minor upgrades.'),
    state: z
      .enum(FLEET_UPGRADE_STATES)
      .describe('Halted: too many clusters failed; no more start until the upgrade is resumed.'),
    message: z.string(),
    startedAt: Time,
    endedAt: Time.nullable(),
    clusters: z.array(z.strictObject({ state: z.enum(MEMBER_STATES), label: z.string(), count: Count })),
  })
  .meta({ id: 'FleetUpgrade' });

export function presentFleetUpgrade(upgrade: FleetUpgradeRow): z.output<typeof FleetUpgradeModel> {
  const { rollout, startedAt, endedAt, clusters, tenants, stages, ...row } = upgrade;
  const { platformConfigId: _, converts: _inKind, ...target } = storedRollout(rollout);
  return {
    ...row,
    ...target,
    kind: rollout.kind,
    platformConfig: rollout.kind === 'config',
    tenants: [...tenants],
    stages: [...stages],
    startedAt: timeOf(startedAt),
    endedAt: optionalTimeOf(endedAt),
    clusters: MEMBER_STATES.flatMap((state) => {
      const count = clusters[state] ?? 0;
      return count === 0 ? [] : [{ state, label: rulesOf(rollout).labelOf({ state, isGroup: true }), count }];
    }),
  };
}

export const FleetUpgradeClusterModel = z
  .strictObject({
    name: z.string().describe('TENANT/CLUSTER'),
    state: z
      .enum(MEMBER_STATES)
      .describe(
        'Skipped: the rollout does not change the cluster, or no longer follows it. The cause says why.',
      ),
    label: z.string().describe("Its state in the words of the rollout's kind, such as Moving or Restored."),
    cause: z
      .enum(MEMBER_CAUSES)
      .nullable()
      .describe('Why it has that state. Null for any other cause, which only the message gives.'),
    message: z.string(),
    earlierVersions: z
      .strictObject({ talosVersion: z.string(), kubernetesVersion: z.string() })
      .nullable()
      .describe('Its versions before the upgrade. Null in other rollouts, and in those from before 0.8.0.'),
    lostWrites: z
      .strictObject({ from: Time, until: Time })
      .nullable()
      .describe("Set if a lost site's cluster was restored: the period from its backup until the restore."),
    endedAt: Time.nullable(),
  })
  .meta({ id: 'FleetUpgradeCluster' });

export const presentFleetUpgradeCluster = ({
  endedAt,
  cause,
  ...row
}: LabelledCluster): z.output<typeof FleetUpgradeClusterModel> => ({
  ...row,
  cause: cause ?? null,
  endedAt: optionalTimeOf(endedAt),
});

const read = { resource: 'fleet', verb: 'get' } as const;
const params = z.strictObject({ upgrade: PathName });

export const listFleetUpgrades = declareRoute({
  id: 'listFleetUpgrades',
  method: 'GET',
  path: 'fleet/upgrades',
  tag,
  summary: 'Lists fleet upgrades, newest first',
  access: read,
  query: z.strictObject({
    ...PageQuery,
    of: z
      .enum(['upgrades', 'providers'])
      .optional()
      .describe('providers: only drains and lost sites. upgrades: only the other kinds.'),
  }),
  response: pageOf(FleetUpgradeModel),
});

export const startFleetUpgrade = declareRoute({
  id: 'startFleetUpgrade',
  method: 'POST',
  path: 'fleet/upgrades',
  tag,
  summary: 'Upgrades the managed clusters of all tenants in stages',
  description:
    "Upgrades the clusters of the same minor version, and with patchOnly set to false also those of the previous one. Other clusters that are behind are counted as skipped. Each is upgraded under its tenant's rules, when it is Ready, not paused and in its maintenance window. Use dryRun to preview the clusters and their order.",
  access: { resource: 'fleet-upgrade', verb: 'start' },
  query: DryRun,
  body: StartBody,
  status: 201,
  response: z.union([FleetUpgradeModel, DryRunView]),
});

export const getFleetUpgrade = declareRoute({
  id: 'getFleetUpgrade',
  method: 'GET',
  path: 'fleet/upgrades/{upgrade}',
  tag,
  summary: 'Shows the status of a fleet upgrade',
  access: read,
  params,
  response: FleetUpgradeModel,
});

export const listFleetUpgradeClusters = declareRoute({
  id: 'listFleetUpgradeClusters',
  method: 'GET',
  path: 'fleet/upgrades/{upgrade}/clusters',
  tag,
  summary: 'Lists the clusters of a fleet upgrade in rollout order',
  access: read,
  params,
  query: z.strictObject({ ...PageQuery, state: z.enum(MEMBER_STATES).optional() }),
  response: pageOf(FleetUpgradeClusterModel),
});

export const pauseFleetUpgrade = declareRoute({
  id: 'pauseFleetUpgrade',
  method: 'POST',
  path: 'fleet/upgrades/{upgrade}:pause',
  tag,
  summary: 'Pauses a fleet upgrade after the clusters in progress finish',
  access: { resource: 'fleet-upgrade', verb: 'pause' },
  params,
  response: FleetUpgradeModel,
});

export const resumeFleetUpgrade = declareRoute({
  id: 'resumeFleetUpgrade',
  method: 'POST',
  path: 'fleet/upgrades/{upgrade}:resume',
  tag,
  summary: 'Resumes a fleet upgrade; earlier failures no longer count',
  access: { resource: 'fleet-upgrade', verb: 'resume' },
  params,
  response: FleetUpgradeModel,
});

export const abortFleetUpgrade = declareRoute({
  id: 'abortFleetUpgrade',
  method: 'POST',
  path: 'fleet/upgrades/{upgrade}:abort',
  tag,
  summary: 'Aborts a fleet upgrade after the clusters in progress finish; the rest stay unchanged',
  access: { resource: 'fleet-upgrade', verb: 'abort' },
  params,
  response: FleetUpgradeModel,
});
