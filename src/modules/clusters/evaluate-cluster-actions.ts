/** Lists the cluster actions available to a caller, and why others are not, by the same rules that reject requests. */
import type { AccessKey } from '../../domain/access/access-matrix';
import { refuseInTenantState } from '../../domain/access/check-tenant-state';
import { decideAccess } from '../../domain/access/decide-access';
import { explainRefusal } from '../../domain/access/explain-refusal';
import { isOperatorPause, mayChangePause, PLATFORM_OPERATOR } from '../../domain/access/pause-owner';
import { roleOn, type Principal, type TenantRef } from '../../domain/access/principal';
import { isPlatformRole } from '../../domain/access/roles';
import { refuseOperatorRetry } from '../../domain/planner/status/operator-retry';
import type { ClusterSnapshot } from '../../domain/planner/model/cluster-snapshot';
import type { RotationOptions } from '../../domain/planner/model/stored/secrets';
import {
  releaseWithOneKey,
  whyKeepDiscoveryIdentity,
} from '../../domain/planner/observe/changes/rotation-scope';
import { DomainError } from '../../domain/shared/errors';
import type { ClusterMachineRow, ClusterOverview } from './cluster-rows';
import { isHalted, isUpgradeOpen, upgradeHoldOf, isRetryable, isTalosWithdrawn } from './upgrade-run';
import type { Refusal } from '../../domain/shared/refusal';
import { refuseWhileDeleting } from '../../domain/clusters/refuse-maintenance';
import { refuseMarked, refuseReplacement } from '../../domain/planner/status/refuse-replacement';
import { refuseRestoreCancel } from './refuse-restore-cancel';
import { CONFIG_HALTS } from '../../domain/planner/config/config-conditions';
import type { ConditionReason, ConditionType } from '../../domain/shared/condition-names';

export interface Viewer {
  readonly principal: Principal;
  readonly tenant: TenantRef;
}

export interface EvaluatedActions<A extends string> {
  readonly allowedActions: A[];
  readonly refusedActions: { action: A; code: string; reason: string }[];
}

export function refuse(refusal: Refusal | undefined): void {
  if (refusal !== undefined) {
    const { code, reason, retryAfterMs } = refusal;
    throw new DomainError('refused', code, reason, { ...(retryAfterMs !== undefined && { retryAfterMs }) });
  }
}

export function refuseUpgradeHold(
  cluster: ClusterOverview,
  input: 'paused' | 'aborted' | 'resumed',
): Refusal | undefined {
  const { name, deleteRequestedAt } = cluster;
  if (deleteRequestedAt !== null) {
    return { code: 'CLUSTER_DELETING', reason: `cluster ${name} is being deleted` };
  }
  if (input !== 'aborted' && upgradeHoldOf(cluster)?.kind === 'aborted') {
    return { code: 'UPGRADE_ABORTED', reason: `the upgrade of cluster ${name} was aborted` };
  }
  return input === 'aborted' && !isUpgradeOpen(cluster)
    ? { code: 'NOTHING_TO_ABORT', reason: `no upgrade of cluster ${name} is in progress` }
    : undefined;
}

export function refuseOthersPause(
  { name, pause }: ClusterOverview,
  role: Principal['role'],
): Refusal | undefined {
  const owner = isOperatorPause(pause) ? PLATFORM_OPERATOR : 'its tenant';
  return mayChangePause(role, pause)
    ? undefined
    : { code: 'FORBIDDEN', reason: `cluster ${name} was paused by ${owner}` };
}

export function refuseUpgradeRetry(cluster: ClusterOverview, role: Principal['role']): Refusal | undefined {
  // A machine that rejected its first config halts no rollout, so only this condition shows it.
  const isRejected = cluster.conditions.some(
    ({ type, status }) => type === 'ConfigAccepted' && status === 'False',
  );
  if (isTalosWithdrawn(cluster) && !isRetryable(cluster) && !isRejected) {
    const reason = `Talos ${cluster.spec.talosVersion} has been withdrawn, so cluster ${cluster.name} cannot be upgraded to it`;
    return { code: 'TALOS_WITHDRAWN', reason };
  }
  if (isPlatformRole(role) && cluster.deleteRequestedAt === null) {
    return refuseOperatorRetry({ ...cluster, hold: upgradeHoldOf(cluster), halts: cluster.stuck });
  }
  const isOver = isHalted(cluster) || isRejected || upgradeHoldOf(cluster)?.kind === 'aborted';
  return cluster.deleteRequestedAt !== null || !isOver
    ? { code: 'NOTHING_TO_RETRY', reason: `no upgrade of cluster ${cluster.name} has halted or was aborted` }
    : undefined;
}

export function refuseKubeconfig({
  name,
  deleteRequestedAt,
  bootstrappedAt,
}: ClusterOverview): Refusal | undefined {
  if (deleteRequestedAt !== null) {
    return { code: 'CLUSTER_DELETING', reason: `cluster ${name} is being deleted` };
  }
  return bootstrappedAt === null
    ? { code: 'CLUSTER_NOT_READY', reason: `cluster ${name} has no Kubernetes API yet`, retryAfterMs: 5000 }
    : undefined;
}

export const refuseBackup = ({ name, bootstrappedAt }: ClusterOverview): Refusal | undefined =>
  bootstrappedAt === null
    ? { code: 'CLUSTER_NOT_READY', reason: `cluster ${name} has no etcd yet` }
    : undefined;

export function refuseLock({ name, role }: ClusterMachineRow): Refusal | undefined {
  return role === 'control-plane'
    ? {
        code: 'CONTROL_PLANE_NOT_LOCKED',
        reason: `machine ${name} is in the control plane and cannot be locked`,
      }
    : undefined;
}

/** The planner never sees a request on a machine that does not exist. */
export function refuseRepair(machine: ClusterMachineRow): Refusal | undefined {
  const isMissing = machine.conditions.some(({ type, status }) => type === 'Exists' && status === 'False');
  return isMissing
    ? { code: 'CLUSTER_NOT_READY', reason: `machine ${machine.name} does not exist at its provider` }
    : refuseReplacement(machine);
}

export function refuseDeletion({ name, deletionProtection }: ClusterOverview): Refusal | undefined {
  return deletionProtection
    ? { code: 'CLUSTER_PROTECTED', reason: `cluster ${name} is protected from deletion` }
    : undefined;
}

export function refuseProtection(cluster: ClusterOverview): Refusal | undefined {
  const reason = `cluster ${cluster.name} has a lifetime, so it cannot be protected from deletion`;
  return (
    refuseWhileDeleting(cluster) ??
    (cluster.expiresAt === null ? undefined : { code: 'CLUSTER_EXPIRES', reason })
  );
}

export function refuseExtension(cluster: ClusterOverview): Refusal | undefined {
  const reason = `cluster ${cluster.name} has no lifetime`;
  return (
    refuseWhileDeleting(cluster) ?? (cluster.expiresAt === null ? { code: 'NO_LIFETIME', reason } : undefined)
  );
}

/** The reasons, by condition, for which some machine would not take a rotation's configs until a person acts. */
const KEEP_FROM_ROTATING: Readonly<Partial<Record<ConditionType, readonly ConditionReason[]>>> = {
  ConfigUpToDate: [...CONFIG_HALTS, 'Locked', 'Paused'],
  KubernetesUpToDate: ['ComponentTimedOut'],
};

/** Each phase of a CA rotation waits for all machines. It waits for no upgrade, because a leaked CA cannot. */
export function refuseCaRotation(cluster: ClusterOverview): Refusal | undefined {
  const { name, restore, caRotation } = cluster;
  if (restore !== null) {
    return { code: 'RESTORE_RUNNING', reason: `cluster ${name} is being restored` };
  }
  const unready = refuseKubeconfig(cluster);
  if (unready !== undefined) {
    return unready;
  }
  if (caRotation !== null) {
    return {
      code: 'CA_ROTATION_RUNNING',
      reason: `cluster ${name} is already rotating its CAs`,
    };
  }
  const obstacle = cluster.conditions.find(({ type, reason }) => KEEP_FROM_ROTATING[type]?.includes(reason));
  return (
    obstacle && {
      code: 'UPGRADE_RUNNING',
      reason: `a rollout of cluster ${name} has not finished: ${obstacle.message}`,
    }
  );
}

export const refuseRotationOptions = (
  snapshot: ClusterSnapshot,
  asked: RotationOptions,
): Refusal | undefined =>
  (asked.replaceSigningKey === true ? refuseNewSigningKey(snapshot) : undefined) ??
  (asked.replaceDiscoveryIdentity === true ? refuseNewDiscoveryIdentity(snapshot) : undefined);

function refuseNewSigningKey(snapshot: ClusterSnapshot): Refusal | undefined {
  const release = releaseWithOneKey(snapshot);
  const reason = `the signing key of cluster ${snapshot.cluster.name} cannot be replaced: its control plane has Talos ${release ?? ''}, which cannot accept an old and a new key together, so every pod would lose its access`;
  return release === undefined ? undefined : { code: 'SIGNING_KEY_NEEDS_TALOS', reason };
}

function refuseNewDiscoveryIdentity(snapshot: ClusterSnapshot): Refusal | undefined {
  const risk = whyKeepDiscoveryIdentity(snapshot);
  const reason = `the discovery identity of cluster ${snapshot.cluster.name} cannot be replaced: ${risk ?? ''}`;
  return risk === undefined ? undefined : { code: 'DISCOVERY_IDENTITY_NEEDED', reason };
}

const ofCluster = {
  scale: refuseWhileDeleting,
  'rotate-ca': refuseCaRotation,
  pause: refuseOthersPause,
  resume: refuseOthersPause,
  'pause-upgrade': (row: ClusterOverview) => refuseUpgradeHold(row, 'paused'),
  'resume-upgrade': (row: ClusterOverview) => refuseUpgradeHold(row, 'resumed'),
  'abort-upgrade': (row: ClusterOverview) => refuseUpgradeHold(row, 'aborted'),
  'retry-upgrade': refuseUpgradeRetry,
  delete: refuseDeletion,
  extend: refuseExtension,
  protect: refuseProtection,
  unprotect: () => undefined,
  check: refuseKubeconfig,
} as const;
export const CLUSTER_ACTIONS = [
  ...(Object.keys(ofCluster) as (keyof typeof ofCluster)[]),
  'cancel-restore',
  'kubeconfig',
] as const;
export type ClusterAction = (typeof CLUSTER_ACTIONS)[number];

export function evaluateClusterActions(
  row: ClusterOverview,
  viewer: Viewer,
): EvaluatedActions<ClusterAction> {
  const role = roleOn(viewer.principal, row);
  return judged(CLUSTER_ACTIONS, (action) => {
    if (action === 'cancel-restore') {
      return refuseRole(viewer, role, { resource: 'backup', verb: action }) ?? refuseRestoreCancel(row, role);
    }
    return action === 'kubeconfig'
      ? (refuseRole(viewer, role, { resource: 'kubeconfig', verb: 'create' }) ?? refuseKubeconfig(row))
      : (refuseRole(viewer, role, { resource: 'cluster', verb: action }) ?? ofCluster[action](row, role));
  });
}

const ofMachine = {
  lock: refuseLock,
  unlock: () => undefined,
  keep: () => undefined,
  unkeep: () => undefined,
  remediate: (row: ClusterMachineRow) => refuseReplacement(row) ?? refuseMarked(row.name, row.marks),
} as const;
export const MACHINE_ACTIONS = Object.keys(ofMachine) as (keyof typeof ofMachine)[];
export type MachineAction = (typeof MACHINE_ACTIONS)[number];

export function evaluateMachineActions(
  row: ClusterMachineRow,
  viewer: Viewer,
): EvaluatedActions<MachineAction> {
  const role = roleOn(viewer.principal, { id: row.clusterId });
  return judged(MACHINE_ACTIONS, (action) => {
    const access = { resource: 'cluster-machine', verb: action } as const;
    return refuseRole(viewer, role, access, row) ?? ofMachine[action](row);
  });
}

export function refuseRole(
  { principal, tenant }: Viewer,
  role: Principal['role'],
  access: AccessKey,
  machine?: ClusterMachineRow,
): Refusal | undefined {
  const ownTenant = principal.tenantId === tenant.id;
  const managed = machine?.managed;
  if (
    decideAccess({ role, ownTenant, access, ...(managed === undefined ? {} : { managed }) }) === 'allowed'
  ) {
    const refusal = refuseInTenantState({ principal, tenant }, role, access);
    return refusal && { code: refusal.code, reason: refusal.message };
  }
  return managed === true
    ? { code: 'MANAGED_RESOURCE', reason: `machine ${machine.name} belongs to the platform` }
    : {
        code: 'FORBIDDEN',
        reason: explainRefusal({ role, access, ownTenant, tenantName: tenant.name }).message,
      };
}

export function judged<A extends string>(
  actions: readonly A[],
  refusalOf: (action: A) => Refusal | undefined,
): EvaluatedActions<A> {
  const evaluated: EvaluatedActions<A> = { allowedActions: [], refusedActions: [] };
  for (const action of actions) {
    const refusal = refusalOf(action);
    if (refusal === undefined) {
      evaluated.allowedActions.push(action);
    } else {
      evaluated.refusedActions.push({ action, code: refusal.code, reason: refusal.reason });
    }
  }
  return evaluated;
}

/** A tenant's own token carries its suspension, and an operator's request that of the tenant that it names. */
export const seesSuspension = ({ principal, tenant }: Viewer): boolean =>
  Boolean(tenant.suspension ?? principal.suspension);
