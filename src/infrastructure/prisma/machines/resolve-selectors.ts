import { selectMachines, type LabelledMachine, type Labels } from '../../../domain/machine/select-machines';
import type { ClusterRecords } from '../clusters/read-cluster-records';

interface Source {
  readonly className?: string;
  readonly size?: unknown;
  readonly machineIds?: readonly string[];
}

/** Presents each set whose class selects by label as a set that names the selected machines. The control plane chooses first. */
export function resolveSelectors(records: ClusterRecords): ClusterRecords {
  const taken = new Set(records.sets.flatMap(({ source }) => (source as Source).machineIds ?? []));
  const sets = records.sets.map((set) => {
    const { className, size } = set.source as Source;
    const selector = records.classes.find(({ name }) => name === className)?.selector ?? null;
    const members = records.machines.filter(({ machineSetId }) => machineSetId === set.id);
    if (selector === null) {
      // A set that the template dropped no longer names its class. Its selected machines have no requests.
      const isDropped =
        set.sourceKind === 'class' &&
        className === undefined &&
        members.some(({ requestId }) => requestId === null);
      return isDropped ? { ...set, sourceKind: 'machines' } : set;
    }
    const isUnlimited = size === 'unlimited';
    const machineIds = selectMachines(
      selector as Labels,
      isUnlimited ? Infinity : set.replicas,
      members as LabelledMachine[],
      records.matching.filter(({ id }) => !taken.has(id)) as LabelledMachine[],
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
