/** What was applied of the manifests of a template, and what that leaves to be done. */
import { createHash } from 'node:crypto';
import type { ManifestSpec } from '../../domain/cluster/cluster-spec';
import type { YamlVersion } from '../../domain/manifest/manifest-json';
import type { ObjectRef } from '../../domain/manifest/read-manifest';
import type { ManifestView } from '../../domain/planner/manifest-view';
import type { ClusterRow } from './cluster-rows';

export interface ManifestRecord {
  readonly mode: ManifestSpec['mode'];
  /** Of the content that was applied last. */
  readonly hash?: string;
  /** Replaces `hash` when a restore has undone the last apply. */
  readonly revertedHash?: string;
  readonly appliedAt?: Date;
  /** The YAML version that the content with `hash` was read by. Absent in records of release 0.1, which used 1.2. */
  readonly yaml?: YamlVersion;
  /** What it brought into the cluster; taken back with the manifest when that is kept in step. */
  readonly objects: readonly ObjectRef[];
  /** Of the last attempt, with the content that it was made with. */
  readonly failure?: NonNullable<ManifestView['failure']> & { readonly hash: string };
}

export const hashOf = (content: string): string => createHash('sha256').update(content).digest('hex');

/** Applied content keeps its meaning until it is edited: an unquoted `yes` that was a string stays one. */
export const yamlVersionOf = (record: ManifestRecord | undefined, hash: string): YamlVersion =>
  (record?.hash ?? record?.revertedHash) === hash ? (record?.yaml ?? '1.2') : '1.1';

export function viewManifests({ spec, manifests: records }: ClusterRow): ManifestView[] {
  const wanted = spec.manifests.map(({ name, mode, content }): ManifestView => {
    const record = Object.hasOwn(records, name) ? records[name] : undefined;
    const hash = hashOf(content);
    // What is applied once is never looked at again, whatever becomes of it here or there.
    const isApplied = record?.hash !== undefined && (mode === 'one-time' || record.hash === hash);
    return {
      name,
      mode,
      need: isApplied ? 'nothing' : 'application',
      ...(record?.appliedAt && { appliedAt: record.appliedAt }),
      // Another text is another matter: it is tried at once.
      ...(record?.failure?.hash === hash && { failure: record.failure }),
    };
  });
  const names = new Set(spec.manifests.map(({ name }) => name));
  const left = Object.entries(records).filter(([name]) => !names.has(name));
  return [
    ...wanted,
    ...left.map(
      ([name, { mode, failure }]): ManifestView => ({
        ...{ name, mode, need: 'removal' },
        ...(failure?.hash === '' && { failure }),
      }),
    ),
  ];
}
