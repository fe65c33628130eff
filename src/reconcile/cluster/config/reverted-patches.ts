/**
 * After a rollback or a rejection, a machine set falls back to its last good patches and features until the template's change.
 * Replacements, restores and upgrades then work without the config that is known to fail.
 */
import { createHash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { configFeaturesOf, withConfigFeatures } from '../../../domain/templates/config-features';
import { sortKeys } from '../../../domain/shared/sort-keys';
import { isRetried } from '../../../domain/planner/observe/changes/config-status';
import type { ClusterRow, ClusterRows, PatchRow } from '../cluster-rows';
import { isBeingRemoved } from '../../../domain/planner/observe/supply/read-departure';
import type { ConfigRejection } from '../../../domain/planner/model/stored/machine-config';

/** Features count only while they differ from the last good ones, so that stored hashes stay valid. */
export function patchesHash({ cluster, sets, patches }: ClusterRows, setId: string): string {
  const own = patches.filter(
    ({ origin, machineSetId = setId }) => origin === 'tenant' && machineSetId === setId,
  );
  const features = configFeaturesOf(cluster);
  const hasOtherFeatures =
    sets.some(({ id, role }) => id === setId && role === 'control-plane') &&
    !isDeepStrictEqual(features, cluster.goodFeatures ?? features);
  return createHash('sha256')
    .update(JSON.stringify(own.map(({ machineId, content }) => [machineId, content])))
    .update(hasOtherFeatures ? JSON.stringify(sortKeys(features)) : '')
    .digest('hex');
}

function currentFailureOf(rows: ClusterRows, setId: string): ConfigRejection | undefined {
  const revert = rows.cluster.revertedSets?.[setId];
  if (revert === undefined) {
    return undefined;
  }
  const { talosVersion } = rows.cluster.spec;
  const isSame =
    revert.hash === patchesHash(rows, setId) && (revert.wantedTalos ?? talosVersion) === talosVersion;
  return isSame && !isRetried(revert, rows.cluster) ? revert : undefined;
}

/** Returns the config failure that made a whole set revert to its last good patches, if it still applies. */
export function revertOf(rows: ClusterRows, setId: string): ConfigRejection | undefined {
  const failure = currentFailureOf(rows, setId);
  return sparesNewMachines(rows, setId) ? undefined : failure;
}

export function sparesNewMachines(rows: ClusterRows, setId: string): boolean {
  const failure = currentFailureOf(rows, setId);
  return failure?.onlyNewMachines === true && !hasLostItsHalt(rows, failure);
}

/** The halt ends when the machine that failed leaves. The whole set then reverts, so that no other machine tries the config. */
function hasLostItsHalt({ machines, requests }: ClusterRows, { haltedOn }: ConfigRejection): boolean {
  if (haltedOn === undefined) {
    return false;
  }
  const machine = machines.find(({ id }) => id === haltedOn);
  const request = requests.find(({ id }) => id === machine?.requestId);
  return machine === undefined || machine.gone || machine.removal !== undefined || isBeingRemoved(request);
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

export const withGoodFeatures = (cluster: ClusterRow): ClusterRow =>
  cluster.goodFeatures === undefined
    ? cluster
    : { ...cluster, spec: withConfigFeatures(cluster.spec, cluster.goodFeatures) };

/** Whether the tenant's patches and features for a set are the last good ones. A new cluster has none that are. */
export function hasProvenPatches(rows: ClusterRows, setId: string): boolean {
  const { cluster } = rows;
  if (cluster.goodPatches === undefined) {
    return false;
  }
  const good = { ...rows, cluster: withGoodFeatures(cluster), patches: cluster.goodPatches };
  return patchesHash(good, setId) === patchesHash(rows, setId);
}

/** The cluster with the features that its control plane is to run, which manifests and probes must follow. */
export function withFeaturesInForce(rows: ClusterRows): ClusterRow {
  const isReverted = rows.sets.some(({ id, role }) => role === 'control-plane' && revertOf(rows, id));
  return isReverted ? withGoodFeatures(rows.cluster) : rows.cluster;
}
