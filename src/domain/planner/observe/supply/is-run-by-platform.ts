import type { ClusterSnapshot } from '../../model/cluster-snapshot';

/** A tenant cannot reach the hardware or network of a managed or offered machine, so it gets no advice about them. */
export const isRunByPlatform = ({ sets }: ClusterSnapshot, { setId }: { readonly setId: string }): boolean =>
  sets.some(
    (set) => set.id === setId && (set.sourceKind === 'managed' || set.supply?.offeredClass !== undefined),
  );

export const isManaged = ({ sets }: ClusterSnapshot, { setId }: { readonly setId: string }): boolean =>
  sets.some(({ id, sourceKind }) => id === setId && sourceKind === 'managed');
