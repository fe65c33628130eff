/** Upgrades worker kubelets set by set, within each set's parallelism, and never past an API server's version. */
import { compareVersions, minorOf } from '../../version/parse-version';
import { joinContributions, NOTHING, type Contribution, waitingFor } from '../model/cluster-plan';
import {
  controlPlaneSet,
  activeMachines,
  type ClusterSnapshot,
  type MachineSetView,
  type MachineView,
} from '../model/cluster-snapshot';
import { isMachineReady } from '../observe/machine-health';
import type { KubernetesRollout, OpenComponent } from '../observe/observe-kubernetes';
import { changeComponent, pullImages, whyNoConfig } from './prepare-component';

export function planKubelets(
  snapshot: ClusterSnapshot,
  open: readonly OpenComponent[],
  { inFlight, target }: KubernetesRollout,
): Contribution {
  const able = open.filter(({ machine }) => whyNot(machine) === undefined);
  const unable = open.filter((one) => !able.includes(one));
  const older = olderServer(snapshot, target);
  // A worker set whose remaining machines are all down does not block the kubelet upgrades of the next set.
  const [set] = snapshot.sets
    .filter(({ id }) => [...able.map(({ machine }) => machine), ...inFlight].some((m) => m.setId === id))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
  const waits = unable.map(({ machine }) =>
    waitingFor(machine.hostname, `the kubelet upgrade is blocked: ${whyNot(machine)}`),
  );
  if (set === undefined || older === undefined) {
    return joinContributions([
      ...waits,
      set === undefined ? NOTHING : ofSet(snapshot, set, able, { inFlight, target }),
    ]);
  }
  const message = `kubelet upgrades are blocked: the API server of ${older} is older than ${target}`;
  return joinContributions([...waits, waitingFor(set.name, message)]);
}

const whyNot = (machine: MachineView): string | undefined =>
  isMachineReady(machine) ? whyNoConfig(machine) : 'the machine is not ready';

function ofSet(
  snapshot: ClusterSnapshot,
  { id, name, upgradeParallelism }: MachineSetView,
  able: readonly OpenComponent[],
  { inFlight, target }: Pick<KubernetesRollout, 'inFlight' | 'target'>,
): Contribution {
  const living = activeMachines(snapshot).filter((m) => m.setId === id);
  // Machines that are down for other reasons also count against the set's limit on parallel upgrades.
  const unavailable = living.filter((m) => inFlight.includes(m) || !isMachineReady(m)).length;
  const free = Math.max(0, upgradeParallelism - unavailable);
  const because = `upgrading set ${name}, ${upgradeParallelism} at a time`;
  return joinContributions(
    able
      .filter(({ machine }) => machine.setId === id)
      .map((next, index) =>
        index < free
          ? (pullImages(snapshot, next.machine, target) ?? changeComponent(next, target, because))
          : waitingFor(next.machine.hostname, `kubelet upgrade queued in set ${name}`),
      ),
  );
}

/** Finds an API server older than `version`, such as on a locked machine or one that joined late. */
export function olderServer(snapshot: ClusterSnapshot, version: string): string | undefined {
  const set = controlPlaneSet(snapshot);
  return activeMachines(snapshot).find(
    ({ setId, kubernetes: { versions } }) =>
      setId === set?.id &&
      versions.apiServer !== undefined &&
      compareVersions(minorOf(versions.apiServer), minorOf(version)) < 0,
  )?.hostname;
}
