import { z } from 'zod';
import { effectiveBackupSeconds, wantedBackupSeconds } from '../../domain/clusters/backup-interval';
import type { MachineSetSpec } from '../../domain/clusters/cluster-spec';
import { MARK_KINDS } from '../../domain/machines/machine-marks';
import type { Condition } from '../../domain/shared/condition';
import { namedVersion, type VersionPart, type Versions } from '../../domain/versions/resolve-versions';
import { Count, optionalTimeOf, PathName, TenantParams, Time, timeOf } from '../../platform/http/names';
import { pageOf, PageQuery } from '../../platform/http/paging';
import { declareRoute } from '../../platform/http/route';
import { OperationView } from '../operations/operations.schemas';
import { AttentionView, presentAttention } from './attention.schemas';
import {
  CLUSTER_ORDERS,
  type ClusterMachineRow,
  type ClusterOverview,
  type StoredHold,
} from './cluster-rows';
import {
  CLUSTER_ACTIONS,
  evaluateClusterActions,
  evaluateMachineActions,
  MACHINE_ACTIONS,
  seesSuspension,
  type Viewer,
} from './evaluate-cluster-actions';
import { presentTransfer, TransferView } from './transfer.schemas';
import { presentVerdict, StateFilter, VerdictFilter, VerdictView } from './verdict.schemas';
import { VersionFilters } from './version-filters.schemas';
import { withReadableSpec } from './with-readable-spec';
import type { RunningVersions } from '../../domain/versions/running-versions';
import { visibleMachine, visibleOverview } from './visible-rows';
import { EXPIRY_BLOCKERS, TTL_SECONDS } from '../../domain/shared/cluster-expiry';
import { LabelSelectorQuery } from '../../platform/http/labels.schemas';

export const ConditionView = z
  .strictObject({
    type: z.string(),
    status: z.enum(['True', 'False', 'Unknown']),
    reason: z.string(),
    message: z.string(),
    lastTransitionTime: z.string(),
  })
  .meta({ id: 'Condition' });

export const presentCondition = ({
  type,
  status,
  reason,
  message,
  lastTransitionTime,
}: Condition): z.output<typeof ConditionView> => ({ type, status, reason, message, lastTransitionTime });

export const HoldView = z.strictObject({ by: z.string(), at: Time, reason: z.string() }).meta({ id: 'Hold' });

export const presentHold = (hold: StoredHold | null): z.output<typeof HoldView> | null =>
  hold === null ? null : { by: hold.by, at: hold.at, reason: hold.reason };

interface ActionFields<A extends string> {
  allowedActions: z.ZodType<A[]>;
  refusedActions: z.ZodType<{ action: A; code: string; reason: string }[]>;
}

export const actionsOf = <A extends string>(actions: readonly A[]): ActionFields<A> => ({
  allowedActions: z.array(z.enum(actions)).describe('Actions currently available to the caller.'),
  refusedActions: z
    .array(z.strictObject({ action: z.enum(actions), code: z.string(), reason: z.string() }))
    .describe('Unavailable actions, with the error each would return.'),
});

const ClusterBackupView = z
  .strictObject({
    newestAt: Time.nullable().describe(
      'Time of the backup that a rebuild would use. Later writes exist only in etcd.',
    ),
    newestId: z.string().nullable().describe('The ID of that backup.'),
    intervalSeconds: Count.describe('The interval in effect; 0 if scheduled backups are off.'),
    wantedIntervalSeconds: Count.describe(
      "The template's interval or the default. It is shorter if etcd is too large for it.",
    ),
    lastFailure: z
      .strictObject({ at: Time, message: z.string() })
      .nullable()
      .describe('Why the latest attempt failed; null if it succeeded.'),
    transfer: TransferView,
  })
  .meta({ id: 'ClusterBackup' });

function presentBackupState({
  spec,
  backup,
  conditions,
}: ClusterOverview): z.output<typeof ClusterBackupView> {
  const hasStore = !conditions.some(({ reason }) => reason === 'NoBackupStore');
  const wanted = hasStore ? wantedBackupSeconds(spec, backup) : 0;
  return {
    newestAt: backup?.newest === undefined ? null : timeOf(new Date(backup.newest.takenAt)),
    newestId: backup?.newest?.id ?? null,
    intervalSeconds: effectiveBackupSeconds(wanted, backup?.minIntervalSeconds),
    wantedIntervalSeconds: wanted,
    lastFailure: backup?.lastFailure ?? null,
    transfer: presentTransfer(backup),
  };
}

export const RunningVersionsView = z
  .strictObject({ talos: z.array(z.string()), kubernetes: z.array(z.string()) })
  .describe('The versions that the machines report, oldest first. Empty until one does.')
  .meta({ id: 'RunningVersions' });

export const presentRunning = (running: RunningVersions | null): z.output<typeof RunningVersionsView> => ({
  talos: [...(running?.talos ?? [])],
  kubernetes: [...(running?.kubernetes ?? [])],
});

export const ClusterView = z
  .strictObject({
    id: z.string(),
    name: z.string(),
    managed: z.boolean(),
    pools: z
      .array(
        z.strictObject({
          name: z.string(),
          machineClass: z.string().nullable().describe('Null if the pool lists its machines.'),
          size: z.int().nullable().describe('Null if it is unlimited. The minimum if it is autoscaled.'),
          autoscale: z
            .strictObject({ min: Count, max: Count })
            .optional()
            .describe('Set if the pool is autoscaled.'),
        }),
      )
      .describe("The worker pools in the cluster's template."),
    size: z.string().nullable().describe('Size tier of a managed control plane.'),
    provider: z.string().nullable().describe('Provider alias of a managed control plane.'),
    hiddenNodes: z
      .boolean()
      .describe('Control plane machines are not Kubernetes nodes, so kubectl does not list them.'),
    talosVersion: z.string(),
    kubernetesVersion: z.string(),
    runningVersions: RunningVersionsView,
    follows: z
      .strictObject({ talos: z.string().nullable(), kubernetes: z.string().nullable() })
      .describe(
        'The minor versions that the template follows, such as 1.34. Null if it names an exact version.',
      ),
    labels: z.record(z.string(), z.string()),
    state: z
      .string()
      .describe('One-word summary; more values may be added. The conditions are authoritative.'),
    verdict: VerdictView,
    attention: AttentionView.nullable().describe(
      'The most urgent halt or overdue wait. The explanation has all of them, with their remedies.',
    ),
    conditions: z.array(ConditionView),
    generation: Count,
    observedGeneration: Count,
    endpoint: z.string().describe('Name in the Kubernetes API certificates. Use the kubeconfig to connect.'),
    createdAt: Time,
    updatedAt: Time,
    deleteRequestedAt: Time.nullable(),
    deletionProtection: z.boolean().describe('Requests to delete the cluster are refused.'),
    expiresAt: Time.nullable().describe(
      'The end of its lifetime, after which it is deleted. Null if it has none.',
    ),
    expiryBlocker: z
      .enum(EXPIRY_BLOCKERS)
      .nullable()
      .describe(
        'Why it is not deleted although its lifetime has ended. A new notice begins when that changes.',
      ),
    pause: HoldView.nullable().describe('No actions are taken until the cluster is resumed.'),
    backup: ClusterBackupView,
    ...actionsOf(CLUSTER_ACTIONS),
  })
  .meta({ id: 'Cluster' });
export type ClusterView = z.output<typeof ClusterView>;

export const stateOf = ({ state, deleteRequestedAt }: ClusterOverview): string =>
  deleteRequestedAt === null ? state : 'Deleting';

function presentPool({
  name,
  source,
}: Pick<MachineSetSpec, 'name' | 'source'>): z.output<typeof ClusterView>['pools'][number] {
  if (source.kind === 'class') {
    const { className, size, autoscale } = source;
    return {
      name,
      machineClass: className,
      size: size === 'unlimited' ? null : size,
      ...(autoscale && { autoscale }),
    };
  }
  return { name, machineClass: null, size: source.kind === 'machines' ? source.machineIds.length : null };
}

export const followed = (spec: Versions, part: VersionPart): string | null =>
  spec.follows?.includes(part) === true ? namedVersion(spec, part) : null;

export function presentCluster(stored: ClusterOverview, viewer: Viewer): ClusterView {
  const row = withReadableSpec(visibleOverview(stored, viewer.principal));
  const { spec, conditions } = row;
  const source = spec.controlPlane.source.kind === 'managed' ? spec.controlPlane.source : undefined;
  return {
    id: row.id,
    name: row.name,
    managed: row.managed,
    pools: spec.workers.map(presentPool),
    size: source?.size ?? null,
    provider: source?.provider ?? null,
    hiddenNodes: row.hiddenNodes,
    talosVersion: spec.talosVersion,
    kubernetesVersion: spec.kubernetesVersion,
    runningVersions: presentRunning(row.runningVersions),
    follows: { talos: followed(spec, 'talosVersion'), kubernetes: followed(spec, 'kubernetesVersion') },
    labels: { ...spec.labels },
    state: stateOf(row),
    verdict: presentVerdict(row.verdict, seesSuspension(viewer)),
    attention: presentAttention(row),
    conditions: conditions.map(presentCondition),
    generation: row.generation,
    observedGeneration: row.observedGeneration,
    endpoint: row.endpointHost,
    createdAt: timeOf(row.createdAt),
    updatedAt: timeOf(row.updatedAt),
    deleteRequestedAt: optionalTimeOf(row.deleteRequestedAt),
    deletionProtection: row.deletionProtection,
    expiresAt: optionalTimeOf(row.expiresAt),
    expiryBlocker: row.expiry?.blocker ?? null,
    pause: presentHold(row.pause),
    backup: presentBackupState(row),
    ...evaluateClusterActions(row, viewer),
  };
}

export const ClusterMachineView = z
  .strictObject({
    id: z.string(),
    name: z.string(),
    set: z.string(),
    role: z.string(),
    managed: z.boolean(),
    state: z.string(),
    ready: z.boolean(),
    talosVersion: z.string().nullable(),
    kubernetesVersion: z.string().nullable().describe('The oldest version that any component runs.'),
    message: z.string().describe('Current problems; empty if there are none.'),
    conditions: z
      .array(ConditionView)
      .describe(
        'Health conditions, plus EtcdLeader on one control plane machine, and Departure on a leaving worker.',
      ),
    marks: z
      .array(z.strictObject({ kind: z.enum(MARK_KINDS), by: z.string(), at: Time, reason: z.string() }))
      .describe(
        'lock: no changes. keep: no automatic replacement. replace: replacement requested. end: removal forced. skip-drain: removal without a drain forced. restart-kubelet, reboot, power-cycle: repair requested.',
      ),
    createdAt: Time,
    updatedAt: Time,
    ...actionsOf(MACHINE_ACTIONS),
  })
  .meta({ id: 'ClusterMachine' });

/** Converts a cluster's machine to its API form, which does not reveal where a managed machine runs. */
export function presentClusterMachine(
  stored: ClusterMachineRow,
  viewer: Viewer,
): z.output<typeof ClusterMachineView> {
  const row = visibleMachine(stored, viewer.principal);
  const { id, name, role, managed, state, ready, talosVersion, kubernetesVersion, message } = row;
  return {
    id,
    name,
    set: row.setName,
    role,
    managed,
    state,
    ready,
    talosVersion,
    kubernetesVersion,
    message,
    conditions: row.conditions.map(presentCondition),
    marks: row.marks.map(({ kind, by, at, reason }) => ({
      kind,
      by: managed ? 'the platform' : by,
      at: timeOf(at),
      reason,
    })),
    createdAt: timeOf(row.createdAt),
    updatedAt: timeOf(row.updatedAt),
    ...evaluateMachineActions(row, viewer),
  };
}

export const TtlSeconds = z.int().min(TTL_SECONDS.min).max(TTL_SECONDS.max);

export const ClusterParams = z.strictObject({ tenant: PathName, cluster: PathName });

export const listClusters = declareRoute({
  id: 'listClusters',
  method: 'GET',
  path: 'tenants/{tenant}/clusters',
  tag: 'Clusters',
  summary: 'Lists clusters, with optional filters',
  access: { resource: 'cluster', verb: 'list' },
  params: TenantParams,
  query: z.strictObject({
    ...PageQuery,
    order: z.enum(CLUSTER_ORDERS).default('name').describe('Prefix with - to reverse the order.'),
    search: z.string().max(253).optional().describe('Case-insensitive substring of the name.'),
    labelSelector: LabelSelectorQuery,
    state: StateFilter,
    verdict: VerdictFilter,
    ...VersionFilters,
  }),
  response: pageOf(ClusterView),
});

export const getCluster = declareRoute({
  id: 'getCluster',
  method: 'GET',
  path: 'tenants/{tenant}/clusters/{cluster}',
  tag: 'Clusters',
  summary: 'Reads one cluster',
  access: { resource: 'cluster', verb: 'get' },
  params: ClusterParams,
  etag: true,
  response: ClusterView,
});

export const DELETION_WAIVER = 'Also deletes a cluster that has no backup and can get none.';

export const DeletionQuery = z.strictObject({
  allowUnprotected: z.enum(['true', 'false']).default('false').describe(DELETION_WAIVER),
});

export const deleteCluster = declareRoute({
  id: 'deleteCluster',
  method: 'DELETE',
  path: 'tenants/{tenant}/clusters/{cluster}',
  tag: 'Clusters',
  summary: 'Deletes a cluster with all its machines',
  description: 'Repeating the request returns the running operation.',
  access: { resource: 'cluster', verb: 'delete' },
  params: ClusterParams,
  query: DeletionQuery,
  status: 202,
  etag: true,
  response: OperationView,
});

export const listClusterMachines = declareRoute({
  id: 'listClusterMachines',
  method: 'GET',
  path: 'tenants/{tenant}/clusters/{cluster}/machines',
  tag: 'Clusters',
  summary: 'Lists the machines of a cluster',
  access: { resource: 'cluster-machine', verb: 'list' },
  params: ClusterParams,
  query: z.strictObject(PageQuery),
  response: pageOf(ClusterMachineView),
});

export const createKubeconfig = declareRoute({
  id: 'createKubeconfig',
  method: 'POST',
  path: 'tenants/{tenant}/clusters/{cluster}/kubeconfig',
  tag: 'Clusters',
  summary: 'Issues a short-lived kubeconfig; the request is audited',
  access: { resource: 'kubeconfig', verb: 'create' },
  params: ClusterParams,
  body: z.strictObject({
    ttlSeconds: z
      .int()
      .min(60)
      .max(86_400)
      .default(3600)
      .describe(
        'Shortened if the token or the browser session expires sooner, or the installation allows less.',
      ),
    breakGlass: z
      .boolean()
      .default(false)
      .describe(
        'For admins: a certificate in system:masters, which bypasses RBAC. The cluster itself trusts it, so it cannot be revoked.',
      ),
  }),
  status: 201,
  secret: true,
  response: z
    .strictObject({
      kubeconfig: z.string(),
      expiresAt: Time,
      warning: z.string().optional().describe('Says why it ends earlier than ttlSeconds asks, if it does.'),
      guest: z.boolean().describe("It has only the rights that the cluster's own RBAC gives its user."),
    })
    .meta({ id: 'Kubeconfig' }),
});
