/** The versions that a backup is labeled with, which decide the clusters that it can be restored to. */
import { compareVersions, readVersion } from '../versions/parse-version';
import type { VersionPair } from '../versions/version-verdict';

interface MachineVersions extends Readonly<Record<keyof VersionPair, string | undefined>> {
  /** It was never sent a config, so it has written nothing. */
  readonly isBlank?: boolean;
}

/**
 * Takes the newest version on any control-plane machine. The template's is that of an upgrade that may not have begun, so
 * it stands in only for a machine whose version is unknown.
 */
export function backupVersions(template: VersionPair, machines: readonly MachineVersions[]): VersionPair {
  const newest = (part: keyof VersionPair): string =>
    machines
      .filter(({ isBlank }) => isBlank !== true)
      .map(({ [part]: version = '' }) => (readVersion(version) === undefined ? template[part] : version))
      .sort(compareVersions)
      .at(-1) ?? template[part];
  return { talosVersion: newest('talosVersion'), kubernetesVersion: newest('kubernetesVersion') };
}
