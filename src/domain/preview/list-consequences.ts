/** Describes a change's effects on machines, in order, for user confirmation. */
import { isSameShape, resourcesOf } from '../sizes/size-tiers';
import type { ClusterSpec } from '../clusters/cluster-spec';
import { listMachineSets, replicasAfterSync } from '../clusters/list-machine-sets';
import { counted } from '../shared/counted';
import { describeSet } from '../shared/display-labels';
import { describeRollout } from './describe-rollout';
import { classChanges, markedRemovals, removals, runningIn, type RunningMachine } from './leaving-machines';
import type { PreviewedChange } from './machine-actions';
import type { ConfigGroup } from './preview-configs';
import { hasAutoscaledPool, rangeOf } from '../clusters/autoscale-range';
import { minorUpgrades } from './minor-upgrades';
import type { Consequence } from '../shared/consequence';

export function listConsequences(
  before: ClusterSpec | undefined,
  after: ClusterSpec,
  groups: readonly ConfigGroup[],
  machines: readonly RunningMachine[] = [],
  traits: Pick<PreviewedChange, 'hiddenNodes' | 'upgradesInPlace' | 'isGivenUp'> = {},
): Consequence[] {
  if (before === undefined) {
    const created = listMachineSets(after)
      .filter(({ replicas }) => replicas > 0)
      .map(({ name, role, replicas }) =>
        harmless(
          role === 'worker'
            ? `Creates ${counted(replicas, 'worker')} in ${describeSet(name)}`
            : `Creates ${counted(replicas, 'control-plane machine')}`,
        ),
      );
    return [...created, ...autoscalings(before, after)];
  }
  return [
    ...removals(before, after, machines),
    ...markedRemovals(before, after, machines),
    ...classChanges(before, after, machines),
    ...additions(before, after, machines),
    ...swaps(before, after, machines),
    ...autoscalings(before, after),
    ...reshapings(before, after),
    ...describeRollout({ ...traits, before, after, machines }, groups).map(harmless),
    ...minorUpgrades(before, after).map((what) => ({ ...harmless(what), irreversible: true })),
  ];
}

const harmless = (what: string): Consequence => ({ what, destructive: false });
const machinesOf = (count: number): string => counted(count, 'machine');

const swaps = (
  before: ClusterSpec,
  after: ClusterSpec,
  machines: readonly RunningMachine[],
): Consequence[] => {
  const [was, is] = [before, after].map((spec) => ({ ...spec, controlPlane: after.controlPlane })) as [
    ClusterSpec,
    ClusterSpec,
  ];
  return removals(was, is, machines).length > 0 && additions(was, is, machines).length > 0
    ? [harmless('The old workers leave as the new ones become ready, within their disruption budgets')]
    : [];
};

/** The groups of a preview count an autoscaled pool's maximum. This gives them the machines that exist. */
export function withRunningCounts(
  spec: ClusterSpec,
  groups: readonly ConfigGroup[],
  machines: readonly RunningMachine[],
): ConfigGroup[] {
  const autoscaled = new Map(
    listMachineSets(spec).flatMap((set) => (rangeOf(set.source) ? [[set.name, set] as const] : [])),
  );
  return groups.map((group) => {
    const set = autoscaled.get(group.machineSet);
    return set === undefined
      ? group
      : { ...group, machines: replicasAfterSync(set, runningIn(set, machines).length) };
  });
}

function autoscalings(before: ClusterSpec | undefined, after: ClusterSpec): Consequence[] {
  const earlier = new Map(before?.workers.map(({ name, source }) => [name, rangeOf(source)]));
  const ranges = after.workers.flatMap(({ name, source }) => {
    const was = earlier.get(name);
    const is = rangeOf(source);
    return is === undefined || (was?.min === is.min && was.max === is.max)
      ? []
      : [harmless(`${describeSet(name)}: autoscaled between ${is.min} and ${counted(is.max, 'worker')}`)];
  });
  const runs = hasAutoscaledPool(after);
  return before === undefined || hasAutoscaledPool(before) === runs
    ? ranges
    : [
        ...ranges,
        harmless(`cluster-autoscaler ${runs ? 'starts' : 'stops'} on the control plane, without a reboot`),
      ];
}

function additions(
  before: ClusterSpec,
  after: ClusterSpec,
  machines: readonly RunningMachine[],
): Consequence[] {
  const counts = new Map(
    listMachineSets(before).map((set) => [set.name, replicasAfterSync(set, runningIn(set, machines).length)]),
  );
  return listMachineSets(after).flatMap(({ name, replicas }) => {
    const returning = machines.filter(({ setName, isWantedAgain }) => setName === name && isWantedAgain);
    const more = replicas - (counts.get(name) ?? 0) - returning.length;
    return more > 0 ? [harmless(`${machinesOf(more)} of ${describeSet(name)} added`)] : [];
  });
}

/** Machines replaced by a different shape. Added and removed ones are listed separately. */
function reshapings(before: ClusterSpec, after: ClusterSpec): Consequence[] {
  const [was] = listMachineSets(before);
  const [is] = listMachineSets(after);
  const from = before.controlPlane.source;
  const to = after.controlPlane.source;
  if (was === undefined || is === undefined || from.kind !== 'managed' || to.kind !== 'managed') {
    return [];
  }
  const old = resourcesOf(from);
  const next = resourcesOf(to);
  if (old === undefined || next === undefined || isSameShape(old.shape, next.shape)) {
    return [];
  }
  const kept = machinesOf(Math.min(was.replicas, is.replicas));
  return [
    harmless(
      `${kept} of the control plane replaced by machines of size ${to.size}, one at a time: each new one joins etcd before an old one leaves`,
    ),
  ];
}
