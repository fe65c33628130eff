/**
 * After a rollback or a rejection, a machine set falls back to its last good patches until the template's patches change.
 * Replacements, restores and upgrades then work without the config that is known to fail.
 */
import { createHash } from 'node:crypto';
import type { ConfigRejection } from '../../../domain/planner/model/config-rejection';
import { isRetried } from '../../../domain/planner/observe/config-status';
import type { ClusterRows, PatchRow } from '../cluster-rows';

export function patchesHash({ patches }: ClusterRows, setId: string): string {
  const own = patches.filter(
    ({ origin, machineSetId = setId }) => origin === 'tenant' && machineSetId === setId,
  );
  return createHash('sha256')
    .update(JSON.stringify(own.map(({ machineId, content }) => [machineId, content])))
    .digest('hex');
}

/** Returns the config failure that made a set revert to its last good patches, if it still applies. */
export function revertOf(rows: ClusterRows, setId: string): ConfigRejection | undefined {
  const revert = rows.cluster.revertedSets?.[setId];
  return revert !== undefined && revert.hash === patchesHash(rows, setId) && !isRetried(revert, rows.cluster)
    ? revert
    : undefined;
}

/** Returns the last good patches. A machine that had none of its own at that time keeps its current ones. */
export function goodPatchesOf({ cluster: { goodPatches }, patches }: ClusterRows): readonly PatchRow[] {
  if (goodPatches === undefined) {
    return patches;
  }
  const isNew = ({ machineId }: PatchRow): boolean =>
    machineId !== undefined && !goodPatches.some((good) => good.machineId === machineId);
  return [...goodPatches, ...patches.filter((patch) => patch.origin !== 'tenant' || isNew(patch))];
}
