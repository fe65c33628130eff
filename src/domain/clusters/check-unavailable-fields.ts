/**
 * Template fields that this release does not implement (docs/compatibility.md). They are rejected if ignoring them would do
 * harm, and otherwise kept with a warning.
 */
import type { Violation, CheckVerdict } from '../shared/errors';
import type { ClusterSpec, MachineSetSpec } from './cluster-spec';
import { setPath } from './set-path';

/** @param hasKms the installation has SideroLink and an Image Factory, which disk encryption needs. */
export function checkUnavailableFields(spec: ClusterSpec, hasKms = false): CheckVerdict {
  const encryption = refused(
    'Cluster.features.diskEncryption',
    'Disk encryption needs SideroLink, which is not set up in this installation.',
    'Remove the field, or ask the operator to set LINK_URL and IMAGE_FACTORY_URL.',
  );
  return {
    violations: spec.features.diskEncryption && !hasKms ? [encryption] : [],
    warnings: ofCluster(spec),
  };
}

const refused = (path: string, reason: string, remedy: string): Violation => ({
  path,
  code: 'FIELD_UNAVAILABLE',
  reason,
  remedy,
});

const kept = (path: string): Violation => ({
  path,
  code: 'FIELD_WITHOUT_EFFECT',
  reason: 'This field is stored but has no effect yet.',
  remedy: 'You can keep or remove it.',
});

/** Rejects `size: unlimited` for a set whose machine class has a provider. */
export function refuseUnlimited(set: MachineSetSpec): Violation[] {
  const path = setPath(set);
  const isUnlimited = set.source.kind === 'class' && set.source.size === 'unlimited';
  return isUnlimited
    ? [
        refused(
          `${path}.machineClass.size`,
          '"unlimited" is not supported because this machine class creates machines on demand',
          'Specify a number, or use a class that selects machines by label.',
        ),
      ]
    : [];
}

function ofCluster({ features }: ClusterSpec): Violation[] {
  const set: Readonly<Record<string, boolean>> = {
    'Cluster.features.enableWorkloadProxy': features.enableWorkloadProxy,
    'Cluster.features.enableNodeAuditSkip': features.enableNodeAuditSkip,
  };
  return Object.keys(set)
    .filter((path) => set[path])
    .map(kept);
}
