/** Decides whether a plan's conditions fail an operation. */
import { BOOTSTRAP_MANIFESTS } from '../../../domain/planner/manifests/plan-bootstrap-manifests';
import { RESIZE_HALTED } from '../../../domain/planner/observe/changes/standing-failures';
import { hasStopped, UPGRADES as UPGRADE_CONDITIONS } from '../../../domain/planner/status/condition-queries';
import type { ConditionDraft } from '../../../domain/shared/condition';
import { HALT_CODES } from '../../../domain/shared/halt-codes';
import type { OperationRow, ClusterRow, ClusterRows } from '../cluster-rows';
import { isPlatformUpgradeOpen } from '../../../domain/planner/observe/changes/platform-work';
import type { ConditionType } from '../../../domain/shared/condition-names';

export const UPGRADES: readonly string[] = ['upgrade', 'upgrade-kubernetes'];
/** Operation kinds that end only when the whole template is applied, so they stay open while an upgrade is paused. */
export const TEMPLATE_OPERATIONS: readonly string[] = ['update', ...UPGRADES];
const CHANGES: readonly string[] = ['create', 'update'];
/** Their work goes on when a rollout halts or is aborted, so they do not fail with it. */
const RECOVERIES: readonly string[] = ['remediate', 'restore'];

type Conditions = readonly ConditionDraft[];

/** Returns why an operation has failed. Only problems that waiting cannot fix count. */
export function failureOf(
  operation: OperationRow,
  conditions: Conditions,
  rows: ClusterRows,
): { readonly code: string; readonly message: string } | undefined {
  const cause =
    findAbort(operation, conditions, rows.cluster) ??
    findStop(operation, conditions, rows) ??
    findHalt(operation, conditions, rows.cluster);
  return cause && { code: HALT_CODES[cause.reason] ?? cause.reason, message: cause.message };
}

/** Aborting an upgrade fails the operations created before the abort, but not later ones. A rotation goes on. */
function findAbort(
  { kind, createdAt }: OperationRow,
  conditions: Conditions,
  { upgradeHold }: ClusterRow,
): ConditionDraft | undefined {
  // Ignore the bootstrap manifests' condition, which says Aborted even while a machine is still upgrading.
  const all = conditions.filter((c) => c.reason === 'Aborted' && c.type !== BOOTSTRAP_MANIFESTS);
  const aborted = all.find((c) => kind === 'upgrade-kubernetes' && c.type === 'KubernetesUpToDate') ?? all[0];
  const isEarlier = upgradeHold !== undefined && createdAt <= upgradeHold.at;
  return isEarlier && !RECOVERIES.includes(kind) && kind !== 'rotate-ca' ? aborted : undefined;
}

/**
 * An upgrade that stops fails its own operation, and any later sync that took its place while it ran. The platform's
 * Talos upgrade fails no sync of a tenant. Only the last operation of a sync is awaited, so it fails with the first.
 */
function findStop(
  { kind, generation }: OperationRow,
  conditions: Conditions,
  { cluster: before, operations }: ClusterRows,
): ConditionDraft | undefined {
  const own = operations.filter(
    (one) => one.kind === kind || (UPGRADES.includes(kind) && one.generation === generation),
  );
  const isOwn = (type: ConditionType): boolean =>
    type === 'TalosUpToDate' ? own.some((one) => one.kind === 'upgrade') : kind === 'upgrade-kubernetes';
  const isInherited = ({ type, reason }: ConditionDraft): boolean =>
    (kind === 'create' || TEMPLATE_OPERATIONS.includes(kind)) &&
    reason !== 'Aborted' &&
    !hasStopped(before.conditions, type) &&
    !(type === 'TalosUpToDate' && isPlatformUpgradeOpen({ cluster: before }));
  return conditions
    .filter(({ type }) => UPGRADE_CONDITIONS.includes(type) && hasStopped(conditions, type))
    .find((condition) => isOwn(condition.type) || isInherited(condition));
}

function findHalt(
  { kind }: OperationRow,
  conditions: Conditions,
  before: ClusterRow,
): ConditionDraft | undefined {
  const isOld = ({ type, reason }: ConditionDraft): boolean =>
    before.conditions.some((c) => c.type === type && c.reason === reason);
  const isRestoring = kind === 'restore' && before.restore !== undefined;
  // A config or manifest rejected before this reconcile fails only operations that change the template.
  const concerns = (c: ConditionDraft): boolean => CHANGES.includes(kind) || !isOld(c);
  const isUnaffected = ({ reason }: ConditionDraft): boolean =>
    reason === 'ConfigRolledBack' && RECOVERIES.includes(kind);
  const unmet = conditions.filter(({ status }) => status === 'False');
  return (
    unmet.find((c) => c.type === 'MachinesProvisioned' && c.reason === 'ProvisioningFailed') ??
    unmet.find((c) => c.reason === RESIZE_HALTED && TEMPLATE_OPERATIONS.includes(kind)) ??
    unmet.find((c) => c.reason === 'VersionAhead' && !isRestoring) ??
    unmet.find((c) => c.reason === 'ManifestRefused' && concerns(c)) ??
    unmet.find((c) => c.type === 'ConfigAccepted' && concerns(c) && !isUnaffected(c))
  );
}
