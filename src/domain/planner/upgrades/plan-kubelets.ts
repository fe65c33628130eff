/** Upgrades worker kubelets set by set, within each set's parallelism, and never past an API server's version. */
import { joinContributions, NOTHING, waitFor, type Contribution } from '../model/cluster-plan';
import type { ClusterSnapshot, MachineSetView, MachineView } from '../model/cluster-snapshot';
import { isMachineReady } from '../observe/health/machine-health';
import type { KubernetesRollout, OpenComponent } from '../observe/changes/observe-kubernetes';
import { changeComponent, pullImages, whyNoConfig } from './prepare-component';
import { olderServer } from './version-skew';
import { rolloutMachines } from '../observe/supply/member-machines';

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
    waitFor({
      on: machine.hostname,
      cause: 'ComponentBlocked',
      work: 'the kubelet upgrade',
      why: whyNot(machine) ?? '',
    }),
  );
  if (set === undefined || older === undefined) {
    return joinContributions([
      ...waits,
      set === undefined ? NOTHING : ofSet(snapshot, set, able, { inFlight, target }),
    ]);
  }

  return joinContributions([...waits, waitFor({ on: set.name, cause: 'OlderApiServer', other: older })]);
}

const whyNot = (machine: MachineView): string | undefined =>
  isMachineReady(machine) ? whyNoConfig(machine) : 'the machine is not ready';

function ofSet(
  snapshot: ClusterSnapshot,
  { id, name, upgradeParallelism }: MachineSetView,
  able: readonly OpenComponent[],
  { inFlight, target }: Pick<KubernetesRollout, 'inFlight' | 'target'>,
): Contribution {
  const down = rolloutMachines(snapshot).filter((m) => !isMachineReady(m));
  // Machines that are down for other reasons also count against the set's limit on parallel upgrades.
  const unavailable = [...new Set([...inFlight, ...down])].filter((m) => m.setId === id).length;
  const free = Math.max(0, upgradeParallelism - unavailable);
  const because = `upgrading pool ${name}, ${upgradeParallelism} at a time`;
  return joinContributions(
    able
      .filter(({ machine }) => machine.setId === id)
      .map((next, index) =>
        index < free
          ? (pullImages(snapshot, next.machine, target) ?? changeComponent(next, target, because))
          : waitFor({
              on: next.machine.hostname,
              cause: 'PoolQueue',
              work: 'the kubelet upgrade',
              pool: name,
            }),
      ),
  );
}
