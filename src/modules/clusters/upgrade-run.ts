import type { ClusterSpec } from '../../domain/clusters/cluster-spec';
import { CONFIG_HALTS } from '../../domain/planner/config/config-conditions';
import { heldReason } from '../../domain/planner/observe/changes/upgrade-hold';
import { DEFERRALS, hasStopped, UPGRADES } from '../../domain/planner/status/condition-queries';
import type { Condition } from '../../domain/shared/condition';
import type { ConditionType } from '../../domain/shared/condition-names';
import { RESIZE_HALTED } from '../../domain/planner/observe/changes/standing-failures';
import type { UpgradeHold } from '../../domain/planner/model/stored/rollout';
import { upgradeHoldOf as holdOf } from '../../domain/planner/observe/changes/requested-hold';
import { compareVersions } from '../../domain/versions/parse-version';
import { lowersTalos } from '../../domain/versions/talos-return';
import { changesImages } from '../../domain/maintenance/maintenance-record';
import type { ClusterOverview, ClusterRow } from './cluster-rows';

const RUN = ['TalosUpToDate', 'ConfigUpToDate', 'KubernetesUpToDate'];
/** Condition reasons that halt a rollout until a retry. */
const HALTED = [
  'RolledBack',
  'UpgradeTimedOut',
  'ComponentTimedOut',
  'ComponentRefused',
  'Withdrawn',
  'DroppedApisInUse',
  ...CONFIG_HALTS,
];

export const RUN_STATES = ['Idle', 'Running', 'Paused', 'Aborted', 'Halted'] as const;
export type RunState = (typeof RUN_STATES)[number];

export const RUN_CHANGES = ['talos', 'kubernetes', 'config', 'size'] as const;
export type RunChange = (typeof RUN_CHANGES)[number];

export function upgradeHoldOf({
  spec,
  upgradeHold,
}: Pick<ClusterOverview, 'spec' | 'upgradeHold'>): UpgradeHold | undefined {
  if (upgradeHold === null) {
    return undefined;
  }
  const hold = { ...upgradeHold, at: new Date(upgradeHold.at) };
  return holdOf({ cluster: { spec, upgradeHold: hold } });
}

const runConditions = ({ conditions }: ClusterOverview): readonly Condition[] =>
  conditions.filter(({ type }) => RUN.includes(type));

/**
 * Returns the run's conditions, with `Unknown` for those from before the latest sync and for those that name an ended
 * pause or abort. A halt stays until a reconcile lifts it.
 */
export function currentRunConditions(cluster: ClusterOverview): readonly Condition[] {
  const hold = upgradeHoldOf(cluster);
  const isObsolete = ({ reason }: Condition): boolean => {
    if (cluster.observedGeneration < cluster.generation) {
      return !HALTED.includes(reason);
    }
    return (reason === 'Paused' || reason === 'Aborted') && reason !== (hold && heldReason(hold));
  };
  return runConditions(cluster).map((condition) =>
    isObsolete(condition) ? unchecked(condition) : condition,
  );
}

const unchecked = (condition: Condition): Condition => ({
  ...condition,
  status: 'Unknown',
  reason: 'NotReconciled',
  message: 'not checked since the last change',
});

/** The cluster after a retry that no reconcile has seen. */
export const withoutHalts = (cluster: ClusterOverview): ClusterOverview => ({
  ...cluster,
  conditions: cluster.conditions.map((one) =>
    [...HALTED, RESIZE_HALTED].includes(one.reason) && one.reason !== 'Withdrawn' ? unchecked(one) : one,
  ),
});

/** A halt that was just retried is `NotReconciled`. A machine that is ahead of the template gets no upgrade. */
const isOutdated = ({ conditions }: ClusterOverview, type: ConditionType): boolean =>
  conditions
    .filter((one) => one.type === type)
    .some(
      ({ status, reason }) => reason === 'NotReconciled' || (status === 'False' && reason !== 'VersionAhead'),
    );

/** A condition says nothing about a sync that it has not seen, or while no machine answers. The stored versions do. */
function lacksVersion(
  cluster: ClusterOverview,
  type: ConditionType,
  reached: string | undefined,
  target: string,
): boolean {
  const isUnchecked =
    cluster.observedGeneration < cluster.generation ||
    cluster.conditions.some((one) => one.type === type && one.status === 'Unknown');
  const wasBehind = reached !== undefined && compareVersions(reached, target) < 0;
  return isOutdated(cluster, type) || (isUnchecked && wasBehind);
}

/** The changes that some machine is known to lack. An outage is none. */
export function openChanges(cluster: ClusterOverview): RunChange[] {
  const { spec, reachedTalos, kubernetesSpan } = cluster;
  const isLeft: Readonly<Record<RunChange, boolean>> = {
    talos: lacksVersion(cluster, 'TalosUpToDate', reachedTalos ?? undefined, spec.talosVersion),
    kubernetes: lacksVersion(cluster, 'KubernetesUpToDate', kubernetesSpan?.lowest, spec.kubernetesVersion),
    config: isOutdated(cluster, 'ConfigUpToDate'),
    size: cluster.conditions.some(({ reason }) => reason === RESIZE_HALTED),
  };
  return RUN_CHANGES.filter((change) => isLeft[change]);
}

/** Whether a rollout is unfinished: a machine is outdated, or the latest template change is not reconciled yet. */
export const isUpgradeOpen = (cluster: ClusterOverview): boolean =>
  cluster.observedGeneration < cluster.generation || openChanges(cluster).some((change) => change !== 'size');

/** Describes the platform's work that waits for the maintenance window or a disruption budget. */
export function awaitingWindow({ conditions }: ClusterOverview): string[] {
  const held = conditions.filter(({ reason }) => DEFERRALS.includes(reason));
  // The bootstrap manifests wait with every upgrade, so they are named only when nothing else is left.
  const ofMachines = held.filter(({ type }) => RUN.includes(type));
  return (ofMachines.length > 0 ? ofMachines : held).map(({ message }) => message);
}

type UpgradeKind = 'upgrade' | 'upgrade-kubernetes';

/** Lists the upgrade operations that a version change needs: Talos first, then Kubernetes. */
export const upgradeKinds = (before: ClusterSpec, after: ClusterSpec): readonly UpgradeKind[] => [
  ...(compareVersions(after.talosVersion, before.talosVersion) > 0 ? (['upgrade'] as const) : []),
  ...(before.kubernetesVersion === after.kubernetesVersion ? [] : (['upgrade-kubernetes'] as const)),
];

type TemplateKind = UpgradeKind | 'update';

/** Also true while no machine answers. */
const mayBeOpen = (cluster: ClusterOverview, type: string): boolean =>
  runConditions(cluster).some((c) => c.type === type && c.status !== 'True');

/** A return to a release that some machines have yet to get continues their upgrade. */
const resumesUpgrade = ({ spec: before, runningVersions }: ClusterRow, spec: ClusterSpec): boolean =>
  lowersTalos(before, spec) &&
  (runningVersions?.talos ?? []).some((talosVersion) => lowersTalos(spec, { ...spec, talosVersion }));

/** Lists the operations of a sync. Other images need a Talos upgrade, so they share the fate of one that is unfinished. */
export function kindsOfSync(
  existing: ClusterRow,
  spec: ClusterSpec,
): readonly [TemplateKind, ...TemplateKind[]] {
  const joinsUpgrade = changesImages(existing.spec, spec) && mayBeOpen(existing, 'TalosUpToDate');
  const [first = 'update', ...later] = new Set<TemplateKind>([
    ...(joinsUpgrade || resumesUpgrade(existing, spec) ? (['upgrade'] as const) : []),
    ...upgradeKinds(existing.spec, spec),
  ]);
  return [first, ...later];
}

/** A return to the running Talos release changes no machine, so it must not start an aborted Kubernetes upgrade. */
const keepsKubernetesAborted = (existing: ClusterRow, spec: ClusterSpec): boolean => {
  const hold = upgradeHoldOf(existing);
  return (
    hold?.kind === 'aborted' &&
    hold.kubernetesVersion === spec.kubernetesVersion &&
    lowersTalos(existing.spec, spec) &&
    mayBeOpen(existing, 'KubernetesUpToDate')
  );
};

/** An abort ends with another Talos version. Another Kubernetes version leaves an aborted Talos upgrade as it is. */
export function holdAfterSync(existing: ClusterRow, spec: ClusterSpec): ClusterRow['upgradeHold'] {
  if (existing.upgradeHold !== null && keepsKubernetesAborted(existing, spec)) {
    return { ...existing.upgradeHold, talosVersion: spec.talosVersion };
  }
  const hold = upgradeHoldOf({ ...existing, spec });
  const isOver =
    hold?.kind === 'aborted' &&
    hold.kubernetesVersion !== spec.kubernetesVersion &&
    !mayBeOpen(existing, 'TalosUpToDate');
  return hold === undefined || isOver ? null : existing.upgradeHold;
}

/** Whether the upgrade to the template's Talos or Kubernetes version has halted, or was aborted or withdrawn. */
export const hasStoppedUpgrade = ({ conditions }: ClusterOverview): boolean =>
  UPGRADES.some((type) => hasStopped(conditions, type));

export const isTalosWithdrawn = ({ conditions }: ClusterOverview): boolean =>
  conditions.some(({ type, reason }) => type === 'TalosUpToDate' && reason === 'Withdrawn');

/** Lists the operations of a retry. It leaves a withdrawn release out. */
export function openUpgrades(cluster: ClusterOverview): readonly [TemplateKind, ...TemplateKind[]] {
  const hasTalos = !isTalosWithdrawn(cluster);
  const changes = openChanges(cluster);
  if (!changes.includes('kubernetes')) {
    return hasTalos ? ['upgrade'] : ['update'];
  }
  return hasTalos && changes.includes('talos') ? ['upgrade', 'upgrade-kubernetes'] : ['upgrade-kubernetes'];
}

/** The cluster's halts that a retry can end. */
export const isRetryable = (cluster: ClusterOverview): boolean =>
  isHalted({ ...cluster, conditions: cluster.conditions.filter(({ reason }) => reason !== 'Withdrawn') });

export const isHalted = (cluster: ClusterOverview): boolean =>
  runConditions(cluster).some(({ reason }) => HALTED.includes(reason)) ||
  cluster.conditions.some(({ reason }) => reason === RESIZE_HALTED);

export function runStateOf(cluster: ClusterOverview): RunState {
  const hold = upgradeHoldOf(cluster);
  if (isHalted(cluster)) {
    return 'Halted';
  }
  if (hold !== undefined) {
    return hold.kind === 'paused' ? 'Paused' : 'Aborted';
  }
  return isUpgradeOpen(cluster) ? 'Running' : 'Idle';
}
