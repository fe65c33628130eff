/** Names what a change of a cluster's template would do that needs consent. */
import type { ClusterSpec } from '../clusters/cluster-spec';
import { addedNetworks } from '../network/authorized-networks';
import {
  classChanges,
  listLeavingMachines,
  markedRemovals,
  removals,
  type RunningMachine,
} from '../preview/leaving-machines';
import { minorUpgrades } from '../preview/minor-upgrades';
import { removalConsequences } from '../preview/volume-consequences';
import type { Consequence } from '../shared/consequence';
import type { Effect } from '../shared/effect';
import type { MachineStorage } from '../storage/local-volumes';
import { describeReverts } from '../templates/writers/describe-reverts';
import type { FieldEdit } from '../templates/writers/writer-record';
import { lifetimeEffects } from '../preview/describe-lifetime';

export interface TemplateChange {
  readonly before: ClusterSpec;
  readonly after: ClusterSpec;
  readonly machines: readonly RunningMachine[];
  /** What the machines that may leave hold now. */
  readonly storage: readonly MachineStorage[];
  /** What happens to the objects of manifests and to service addresses. */
  readonly others: readonly Consequence[];
  readonly reverts: readonly FieldEdit[];
  /** The request names the pools' new sizes, and so asks for the removal of workers without data. */
  readonly isScaling: boolean;
}

/** Removals that an earlier change has started are not effects of this one. */
export function listEffects(change: TemplateChange): Effect[] {
  const { before, after, others, reverts } = change;
  const losses = [...machineLosses(change), ...others.filter(({ destructive }) => destructive)];
  return [
    ...losses.map(({ what }): Effect => ({ kind: 'destroy', what })),
    ...lifetimeEffects(before, after),
    ...describeReverts(after.name, reverts),
    ...opening(before.features.authorizedNetworks, after.features.authorizedNetworks),
    ...minorUpgrades(before, after).map((what): Effect => ({ kind: 'minor', what })),
  ];
}

function machineLosses({ before, after, machines, storage, isScaling }: TemplateChange): Consequence[] {
  const { names, candidates } = listLeavingMachines(before, after, machines);
  const held = [
    ...markedRemovals(before, after, machines),
    ...removalConsequences(
      storage.filter(({ hostname }) => names.includes(hostname)),
      candidates,
    ).filter(({ destructive }) => destructive),
  ];
  const isAskedFor = isScaling && held.length === 0;
  return [
    ...removals(before, isAskedFor ? { ...after, workers: before.workers } : after, machines),
    ...classChanges(before, after, machines),
    ...held,
  ];
}

function opening(before: readonly string[] | undefined, after: readonly string[] | undefined): Effect[] {
  const added = addedNetworks(before, after);
  if (added.length === 0) {
    return [];
  }
  return [
    {
      kind: 'open',
      what: `the Kubernetes API to ${after === undefined ? 'every address' : added.join(', ')}`,
      remedy: `To admit no more clients, keep features.authorizedNetworks within ${before?.join(', ')}`,
    },
  ];
}
