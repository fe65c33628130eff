import { z } from 'zod';
import { roleOn } from '../../domain/access/principal';
import { isPlatformRole } from '../../domain/access/roles';
import { refuseWhileDeleting } from '../../domain/clusters/refuse-maintenance';
import { orderOf, UPGRADE_ORDERS } from '../../domain/clusters/upgrade-order';
import {
  describeChangeOf,
  describeOrderHold,
  ORDER_HOLD_CAUSES,
} from '../../domain/fleet-upgrades/order-wait';
import type { Refusal } from '../../domain/shared/refusal';
import { nextOpening, WEEKDAYS } from '../../domain/clusters/maintenance-window';
import { supportEndsOn } from '../../domain/maintenance/support-ends';
import { describeUpgrade } from '../../domain/maintenance/upgrade-start';
import type { VersionPart } from '../../domain/versions/resolve-versions';
import { Count, Time, timeOf } from '../../platform/http/names';
import { declareRoute } from '../../platform/http/route';
import { actionsOf, ClusterParams, followed } from '../clusters/clusters.schemas';
import { judged, refuseRole, type Viewer } from '../clusters/evaluate-cluster-actions';
import type { ClusterMaintenance } from './get-maintenance.query';
import { refusePostponement, refuseStart } from './maintenance-actions';
import { supportWarningsOf } from './support-warnings';
import { awaitingWindow } from '../clusters/upgrade-run';
import { visibleOverview } from '../clusters/visible-rows';
import { WithReason } from '../../platform/http/reason.schemas';
import { nextRenewalOf } from '../../domain/maintenance/planned-renewal';

const ACTIONS = ['start-upgrade', 'postpone-upgrade', 'release-upgrade'] as const;
const REFUSALS: Readonly<
  Record<(typeof ACTIONS)[number], (found: ClusterMaintenance) => Refusal | undefined>
> = {
  'start-upgrade': refuseStart,
  'postpone-upgrade': refusePostponement,
  'release-upgrade': ({ cluster }) => refuseWhileDeleting(cluster),
};

const VersionView = z
  .strictObject({
    version: z.string(),
    follows: z
      .string()
      .nullable()
      .describe('The minor version that the template names; null if it names this release.'),
    supportEndsOn: z
      .string()
      .nullable()
      .describe('The date on which support for the minor version ends, if it is known.'),
  })
  .meta({ id: 'MaintainedVersion' });

export const MaintenanceView = z
  .strictObject({
    cluster: z.string(),
    talos: VersionView,
    kubernetes: VersionView,
    window: z
      .strictObject({
        days: z.array(z.enum(WEEKDAYS)),
        start: z.string(),
        timeZone: z.string(),
        durationSeconds: Count,
        excludedDates: z.array(z.string()),
        isOpen: z.boolean(),
        opensAt: Time.describe('The start of the current period, or else of the next.'),
        closesAt: Time,
      })
      .nullable()
      .describe('Null if the platform may disrupt the cluster at any time.'),
    planned: z.array(
      z.strictObject({
        talosVersion: z.string().nullable(),
        kubernetesVersion: z.string().nullable(),
        automatic: z.boolean().describe('It is a patch release of a minor version that the cluster follows.'),
        notBefore: Time.describe('It starts later if other clusters must be upgraded first.'),
        onHold: z.boolean().describe('The platform has paused or halted this upgrade for all clusters.'),
        message: z.string(),
      }),
    ),
    upgradeOrder: z.enum(UPGRADE_ORDERS),
    holds: z
      .array(
        z.strictObject({
          cause: z.enum(ORDER_HOLD_CAUSES).describe('What the change has come to on the earlier cluster.'),
          cluster: z.string().nullable().describe('The earlier cluster. Null if the caller may not read it.'),
          until: Time.nullable().describe(
            'When the hold ends at the latest. Null after a failure, and while the rollout is on hold.',
          ),
          message: z.string(),
        }),
      )
      .describe("The platform's changes that wait for earlier clusters of the tenant."),
    waiting: z.array(z.string()).describe('Unfinished upgrades and config changes that wait for the window.'),
    renewal: z
      .strictObject({
        planned: z.boolean().describe('It has been announced, so starting the maintenance starts it.'),
        message: z.string(),
      })
      .nullable()
      .describe(
        "The next renewal of the control plane's certificates. Null until a machine has reported its uptime.",
      ),
    warnings: z.array(z.string()).describe('Minor versions whose support ends within 60 days, or has ended.'),
    postponedUntil: Time.nullable(),
    override: z
      .strictObject({ at: Time, reason: z.string() })
      .nullable()
      .describe('The latest time that an operator ignored the window.'),
    ...actionsOf(ACTIONS),
  })
  .meta({ id: 'Maintenance' });
export type MaintenanceView = z.output<typeof MaintenanceView>;

function presentWindow({ cluster, context: { now } }: ClusterMaintenance): MaintenanceView['window'] {
  const window = cluster.spec.maintenanceWindow;
  if (window === undefined) {
    return null;
  }
  const { opensAt, closesAt } = nextOpening(window, now);
  return {
    ...window,
    days: [...window.days],
    excludedDates: [...window.excludedDates],
    isOpen: opensAt <= now,
    opensAt: timeOf(opensAt),
    closesAt: timeOf(closesAt),
  };
}

/** Platform operators see only managed clusters. Two rollouts of one change can have the same hold. */
function presentHolds({ holds }: ClusterMaintenance, { principal }: Viewer): MaintenanceView['holds'] {
  const views = holds.map(({ rollout, hold, earlier }) => {
    const name = earlier?.managed === true || !isPlatformRole(principal.role) ? earlier?.name : undefined;
    const message = `${describeChangeOf(rollout)} ${describeOrderHold(hold, name)}`;
    return { cause: hold.cause, cluster: name ?? null, until: hold.until ?? null, message };
  });
  return [...new Map(views.map((view) => [view.message, view])).values()];
}

export function presentMaintenance(maintenance: ClusterMaintenance, viewer: Viewer): MaintenanceView {
  const { cluster, context, planned } = maintenance;
  const { spec } = cluster;
  const versionOf = (part: VersionPart): z.output<typeof VersionView> => ({
    version: spec[part],
    follows: followed(spec, part),
    supportEndsOn: supportEndsOn(part, spec[part], context) ?? null,
  });
  return {
    cluster: cluster.name,
    talos: versionOf('talosVersion'),
    kubernetes: versionOf('kubernetesVersion'),
    window: presentWindow(maintenance),
    planned: planned.map((one) => ({
      talosVersion: one.rollout.versions.talosVersion ?? null,
      kubernetesVersion: one.rollout.versions.kubernetesVersion ?? null,
      automatic: one.rollout.kind === 'patch',
      notBefore: timeOf(one.notBefore),
      onHold: one.onHold,
      message:
        describeUpgrade(one.rollout.versions, one.notBefore, context.now) +
        (one.onHold ? '; it is on hold' : ''),
    })),
    upgradeOrder: orderOf(spec),
    holds: presentHolds(maintenance, viewer),
    waiting: awaitingWindow(visibleOverview(cluster, viewer.principal)),
    renewal: nextRenewalOf(cluster.conditions) ?? null,
    warnings: supportWarningsOf(cluster, context, planned).map(({ message }) => message),
    postponedUntil: cluster.maintenance.postponedUntil ?? null,
    override: cluster.maintenance.override ?? null,
    ...judged(
      ACTIONS,
      (verb) =>
        refuseRole(viewer, roleOn(viewer.principal, cluster), { resource: 'cluster', verb }) ??
        REFUSALS[verb](maintenance),
    ),
  };
}

const shared = { tag: 'Clusters', params: ClusterParams, status: 200, response: MaintenanceView } as const;

export const getMaintenance = declareRoute({
  ...shared,
  id: 'getMaintenance',
  method: 'GET',
  path: 'tenants/{tenant}/clusters/{cluster}/maintenance',
  summary: 'Shows the maintenance window, and what the platform plans to do in it',
  access: { resource: 'cluster', verb: 'get-upgrade' },
});

export const startMaintenance = declareRoute({
  ...shared,
  id: 'startMaintenance',
  method: 'POST',
  path: 'tenants/{tenant}/clusters/{cluster}/maintenance:start',
  summary: 'Starts the planned maintenance now',
  access: { resource: 'cluster', verb: 'start-upgrade' },
});

export const postponeMaintenance = declareRoute({
  ...shared,
  id: 'postponeMaintenance',
  method: 'POST',
  path: 'tenants/{tenant}/clusters/{cluster}/maintenance:postpone',
  summary: 'Postpones the planned automatic upgrade by a week, once',
  access: { resource: 'cluster', verb: 'postpone-upgrade' },
});

export const releaseMaintenance = declareRoute({
  ...shared,
  id: 'releaseMaintenance',
  method: 'POST',
  path: 'tenants/{tenant}/clusters/{cluster}/maintenance:release',
  summary: "Lets the platform's upgrades reach a cluster although they have failed on earlier ones",
  description:
    'The cluster still waits for its window, and for earlier clusters that have not failed. A later failure holds it again. The rollout notices the release within a minute.',
  access: { resource: 'cluster', verb: 'release-upgrade' },
});

export const overrideMaintenanceWindow = declareRoute({
  ...shared,
  id: 'overrideMaintenanceWindow',
  method: 'POST',
  path: 'tenants/{tenant}/clusters/{cluster}/maintenance:override',
  tag: 'Fleet',
  summary: "Operators only: starts a managed cluster's planned maintenance now, for a security fix",
  description:
    'It also overrides a PodDisruptionBudget that blocks the maintenance. The reason is audited and shown to the tenant.',
  access: { resource: 'control-plane', verb: 'override-window' },
  body: WithReason,
});
