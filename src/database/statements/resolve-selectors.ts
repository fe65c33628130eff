import type { Turnover } from '../../domain/clusters/turnover';
import { selectMachines, type LabelledMachine, type Labels } from '../../domain/machines/select-machines';
import type { ClusterRecords } from './read-cluster-records';

interface Source {
  readonly className?: string;
  readonly size?: unknown;
  readonly machineIds?: readonly string[];
}

/** Resolves label selectors, so that the planner sees sets that list machines by ID. The control plane chooses first. */
export function resolveSelectors(records: ClusterRecords): ClusterRecords {
  const taken = new Set(records.sets.flatMap(({ source }) => (source as Source).machineIds ?? []));
  const sets = records.sets.map((set) => {
    const { className, size } = set.source as Source;
    const selector = records.classes.find(({ name }) => name === className)?.selector ?? null;
    const members = records.machines.filter(({ machineSetId }) => machineSetId === set.id);
    if (selector === null) {
      // A set that was removed from the template has no class. If its machines have no requests, a selector chose them.
      const isDropped =
        set.sourceKind === 'class' &&
        className === undefined &&
        members.some(({ requestId }) => requestId === null);
      return isDropped ? { ...set, sourceKind: 'machines' } : set;
    }
    const isUnlimited = size === 'unlimited';
    const { first, claims } = (set.turnover ?? {}) as Turnover;
    const machineIds = selectMachines(
      selector as Labels,
      isUnlimited ? Infinity : set.replicas,
      members as LabelledMachine[],
      records.matching.filter(({ id }) => !taken.has(id)) as LabelledMachine[],
      first,
      claims?.holders,
    );
    machineIds.forEach((id) => taken.add(id));
    return {
      ...set,
      sourceKind: 'machines',
      source: { machineIds },
      ...(isUnlimited && { replicas: machineIds.length }),
    };
  });
  const free = records.matching.map(({ id }) => ({ id, clusterId: null, requestId: null }));
  const allocated = records.machines.filter(({ requestId, goneAt }) => requestId === null && goneAt === null);
  return { ...records, sets, named: [...records.named, ...allocated, ...free] };
}
