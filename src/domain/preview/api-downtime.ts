/** Says whether a change makes the Kubernetes API unavailable, and why. */
import { isManaged, type ClusterSpec } from '../clusters/cluster-spec';
import { listMachineSets } from '../clusters/list-machine-sets';
import { counted } from '../shared/counted';
import { compareVersions, minorsUp, sameVersion } from '../version/parse-version';
import type { ImageChange } from './list-image-changes';
import type { ConfigGroup } from './preview-configs';

/** A changed line of a unified diff that a Kubernetes upgrade does not explain. */
const CHANGE_BESIDES_IMAGES = /^[+-](?!\+\+|--|\s*image: )/m;

/** What the preview knows of a cluster besides its spec. */
export interface ClusterTraits {
  readonly hiddenNodes?: boolean | undefined;
  /** The operator has turned upgrades by replacement off. */
  readonly upgradesInPlace?: boolean;
}

/** Whether the change upgrades Talos by replacing the only control-plane machine, unless something prevents that then. */
export function upgradesByReplacement(
  before: ClusterSpec,
  after: ClusterSpec,
  traits: ClusterTraits,
): boolean {
  return (
    traits.upgradesInPlace !== true &&
    [before, after].every((spec) => isManaged(spec) && listMachineSets(spec)[0]?.replicas === 1) &&
    after.features.backupIntervalSeconds > 0 &&
    minorsUp(before.talosVersion, after.talosVersion) === 0 &&
    compareVersions(before.talosVersion, after.talosVersion) < 0
  );
}

const MAY_REBOOT =
  'the Kubernetes API stays available while a new machine takes over, but open connections are reset; without room for that machine or a recent backup, or if the old one is protected or has local volumes, it reboots instead, and the API is unavailable for a few minutes';

/** Returns undefined if the change does not touch the control plane. */
export function apiDowntime(
  before: ClusterSpec,
  after: ClusterSpec,
  groups: readonly ConfigGroup[],
  images: readonly ImageChange[],
  traits: ClusterTraits,
): string | undefined {
  const { hiddenNodes = false } = traits;
  const ofControlPlane = groups.filter(({ role }) => role === 'control-plane');
  const reboots =
    !sameVersion(before.talosVersion, after.talosVersion) ||
    images.some(({ machineSet }) => machineSet === after.controlPlane.name) ||
    ofControlPlane.some(({ effect }) => effect === 'reboot');
  // A resize can come before or after the other changes, so the smaller control plane decides.
  const machines = Math.min(...[before, after].map((spec) => listMachineSets(spec)[0]?.replicas ?? 0));
  const upgrade = upgradeRestarts(before.kubernetesVersion, after.kubernetesVersion, machines, hiddenNodes);
  const isReconfigured = ofControlPlane.some(
    ({ restartsApiServer, diff }) => restartsApiServer && (upgrade === 0 || CHANGE_BESIDES_IMAGES.test(diff)),
  );
  const size = `the control plane has ${counted(machines, 'machine')}`;
  // The new machine starts with the new image and config, and with the Kubernetes version that runs.
  if (upgradesByReplacement(before, after, traits)) {
    return upgrade === 0
      ? MAY_REBOOT
      : `${MAY_REBOOT}; for the Kubernetes upgrade, ${describeRestarts(upgrade, machines, size)}`;
  }
  if (reboots && machines < 3) {
    return `the Kubernetes API is unavailable for a few minutes during each reboot, because ${size}; workloads keep running`;
  }
  if (reboots) {
    return `the Kubernetes API stays available, because ${size}; open connections may be reset`;
  }
  const restarts = upgrade + Number(isReconfigured);
  return restarts === 0 ? undefined : describeRestarts(restarts, machines, size);
}

function describeRestarts(restarts: number, machines: number, size: string): string {
  const times = restarts === 1 ? 'once' : `at most ${restarts === 2 ? 'twice' : `${restarts} times`}`;
  return machines < 2
    ? `the Kubernetes API is unavailable for up to a minute while the API server restarts, because ${size}; it restarts ${times}, and workloads keep running`
    : `the Kubernetes API stays available, because ${size}; each API server restarts ${times}, which resets its open connections`;
}

/**
 * How often a Kubernetes upgrade restarts one API server. In a minor upgrade, the components that must wait for all API
 * servers restart it again. Only the kubelet waits on a single machine, and only if it has a Node.
 */
function upgradeRestarts(from: string, to: string, machines: number, hiddenNodes: boolean): number {
  if (sameVersion(from, to)) {
    return 0;
  }
  return minorsUp(from, to) === 0 || (machines === 1 && hiddenNodes) ? 1 : 2;
}
