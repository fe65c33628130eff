/**
 * Finds CEL expressions that a patch leaves out of a document that has them. Quorate's merge keeps them, and must go on
 * doing so for stored clusters. talosctl erases them, so the same patches would give it another config.
 */
import { identityOf, valueAt, type ConfigMap } from '../config-document';
import type { Finding } from './finding';

const DISK = 'provisioning.diskSelector.match';
const VOLUME = 'provisioning.volumeSelector.match';
const EXPRESSIONS: ReadonlyMap<string, readonly string[]> = new Map([
  ['ExistingVolumeConfig', ['discovery.volumeSelector.match']],
  ['LinkAliasConfig', ['selector.match']],
  ['LVMVolumeGroupConfig', [VOLUME]],
  ['OOMConfig', ['triggerExpression', 'cgroupRankingExpression']],
  ['RAIDArrayConfig', [VOLUME]],
  ['RawVolumeConfig', [DISK]],
  ['SwapVolumeConfig', [DISK]],
  ['UserVolumeConfig', [DISK]],
  ['VolumeConfig', [DISK]],
]);

/** `merged` is the document after the patch. */
export function checkKeptExpressions(patch: ConfigMap, merged: ConfigMap): Finding[] {
  const { kind } = identityOf(patch);
  return (EXPRESSIONS.get(kind) ?? [])
    .filter((path) => Boolean(valueAt(merged, path)) && !valueAt(patch, path))
    .map((path) => ({
      path: `${kind}.${path}`,
      code: 'CONFIG_VALUE_INVALID',
      reason: 'is set by an earlier patch and left out here, which erases it in talosctl',
      remedy: 'Repeat the expression in this patch, or remove it with $patch: delete.',
    }));
}
