/** Says whether a change makes the Kubernetes API unavailable, and why. */
import type { ClusterSpec } from '../cluster/cluster-spec';
import { listMachineSets } from '../cluster/list-machine-sets';
import { counted } from '../shared/counted';
import { sameVersion } from '../version/parse-version';
import type { ImageChange } from './list-image-changes';
import type { ConfigGroup } from './preview-configs';

/** Returns undefined if the change does not touch the control plane. */
export function apiDowntime(
  before: ClusterSpec,
  after: ClusterSpec,
  groups: readonly ConfigGroup[],
  images: readonly ImageChange[],
): string | undefined {
  const ofControlPlane = groups.filter(({ role }) => role === 'control-plane');
  const reboots =
    !sameVersion(before.talosVersion, after.talosVersion) ||
    images.some(({ machineSet }) => machineSet === after.controlPlane.name) ||
    ofControlPlane.some(({ effect }) => effect === 'reboot');
  const restarts =
    !sameVersion(before.kubernetesVersion, after.kubernetesVersion) ||
    ofControlPlane.some(({ restartsApiServer }) => restartsApiServer);
  // A resize can come before or after the other changes, so the smaller control plane decides.
  const machines = Math.min(...[before, after].map((spec) => listMachineSets(spec)[0]?.replicas ?? 0));
  const size = `the control plane has ${counted(machines, 'machine')}`;
  if (reboots && machines < 3) {
    return `the Kubernetes API is unavailable for a few minutes during each reboot, because ${size}; workloads keep running`;
  }
  if (restarts && machines < 2) {
    return `the Kubernetes API is unavailable for about a minute while the API server restarts, because ${size}; workloads keep running`;
  }
  return reboots || restarts
    ? `the Kubernetes API stays available, because ${size}; open connections may be reset`
    : undefined;
}
