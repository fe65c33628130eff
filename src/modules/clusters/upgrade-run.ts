/** Where the run of upgrades and reboots of a cluster stands, from what its row says. */
import type { ClusterSpec } from '../../domain/cluster/cluster-spec';
import type { UpgradeHold } from '../../domain/planner/model/cluster-snapshot';
import { CONFIG_HALTS } from '../../domain/planner/config/config-conditions';
import { upgradeHoldOf as holdOf } from '../../domain/planner/upgrades/hold-upgrades';
import type { Condition } from '../../domain/shared/condition';
import type { ClusterOverview } from './cluster.repository';

/** Conditions that tell how far a run is. */
const RUN = ['TalosUpToDate', 'ConfigUpToDate', 'KubernetesUpToDate'];
/** Reasons at which a run halts until it is asked for again. */
const HALTED = [
  'RolledBack',
  'UpgradeTimedOut',
  'ComponentTimedOut',
  'ComponentRefused',
  'DroppedApisInUse',
  ...CONFIG_HALTS,
];

export const RUN_STATES = ['Idle', 'Running', 'Paused', 'Aborted', 'Halted'] as const;
export type RunState = (typeof RUN_STATES)[number];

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

export const runConditions = ({ conditions }: ClusterOverview): readonly Condition[] =>
  conditions.filter(({ type }) => RUN.includes(type));

/** Something is behind, or nobody has looked since the last change. */
export const isUpgradeOpen = (cluster: ClusterOverview): boolean =>
  cluster.observedGeneration < cluster.generation || runConditions(cluster).some((c) => c.status !== 'True');

type UpgradeKind = 'upgrade' | 'upgrade-kubernetes';

/** Of a change of versions, one after the other: Talos first, and Kubernetes when that has succeeded. */
export const upgradeKinds = (before: ClusterSpec, after: ClusterSpec): readonly UpgradeKind[] => [
  ...(before.talosVersion === after.talosVersion ? [] : (['upgrade'] as const)),
  ...(before.kubernetesVersion === after.kubernetesVersion ? [] : (['upgrade-kubernetes'] as const)),
];

/** What is still to be done, in the order in which it is. */
export function openUpgrades(cluster: ClusterOverview): readonly [UpgradeKind, ...UpgradeKind[]] {
  const isOpen = (type: string): boolean =>
    runConditions(cluster).some((c) => c.type === type && c.status !== 'True');
  if (!isOpen('KubernetesUpToDate')) {
    return ['upgrade'];
  }
  return isOpen('TalosUpToDate') ? ['upgrade', 'upgrade-kubernetes'] : ['upgrade-kubernetes'];
}

export const isHalted = (cluster: ClusterOverview): boolean =>
  runConditions(cluster).some(({ reason }) => HALTED.includes(reason));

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
