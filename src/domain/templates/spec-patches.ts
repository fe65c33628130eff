/** The patches of a spec, with their paths in the template. */
import type { ClusterSpec, PatchSpec } from '../clusters/cluster-spec';
import { setPath } from '../clusters/set-path';

export function mapPatches(
  spec: ClusterSpec,
  change: (patch: PatchSpec, path: string) => PatchSpec,
): ClusterSpec {
  const changed = <T extends { readonly patches: readonly PatchSpec[] }>(owner: T, path: string): T => ({
    ...owner,
    patches: owner.patches.map((patch, index) => change(patch, `${path}.patches[${index}]`)),
  });
  return {
    ...changed(spec, 'Cluster'),
    controlPlane: changed(spec.controlPlane, setPath(spec.controlPlane)),
    workers: spec.workers.map((set) => changed(set, setPath(set))),
    machines: spec.machines.map((machine) => changed(machine, `Machine[${machine.machineId}]`)),
  };
}

export function listPatches(spec: ClusterSpec): { readonly path: string; readonly patch: PatchSpec }[] {
  const found: { path: string; patch: PatchSpec }[] = [];
  mapPatches(spec, (patch, path) => {
    found.push({ path, patch });
    return patch;
  });
  return found;
}
