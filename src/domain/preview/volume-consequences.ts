/** Names the data that the removal of machines destroys. */
import { describeVolumes, type MachineStorage } from '../storage/local-volumes';
import type { Consequence } from '../shared/consequence';

const namesOf = (machines: readonly MachineStorage[]): string =>
  machines.map(({ hostname }) => hostname).join(', ');

/** `conditionOf` gives the words that follow "are wiped" for a machine, such as ` if it is chosen`. */
export function volumeConsequences(
  machines: readonly MachineStorage[],
  conditionOf: (hostname: string) => string = () => '',
): Consequence[] {
  const unknown = machines.filter(({ volumes }) => volumes === undefined);
  return [
    ...machines.flatMap(({ hostname, volumes = [] }) =>
      volumes.length === 0
        ? []
        : `Local volumes on ${hostname} are wiped${conditionOf(hostname)}: ${describeVolumes(volumes)}`,
    ),
    ...(unknown.length === 0
      ? []
      : [`Local volumes on ${namesOf(unknown)} may be wiped: the Kubernetes API did not list the volumes`]),
  ].map((what) => ({ what, destructive: true }));
}

/** `candidates` are the machines of which only some leave. */
export function removalConsequences(
  machines: readonly MachineStorage[],
  candidates: readonly string[] = [],
): Consequence[] {
  const withDisks = machines.filter(({ hasDataDisk }) => hasDataDisk);
  const isChoice = withDisks.some(({ hostname }) => candidates.includes(hostname));
  const what = `The data disks of ${isChoice ? 'those chosen from ' : ''}${namesOf(withDisks)} are deleted with their machines`;
  const joined = machines.filter(({ isJoined }) => isJoined === true);
  const conditionOf = (hostname: string): string =>
    (candidates.includes(hostname) ? ' if it is chosen' : '') +
    (joined.some((machine) => machine.hostname === hostname) ? ', except on user volumes' : '');
  const kept = `User volumes and other disks on ${namesOf(joined)} are not wiped: the next cluster that takes a machine can read them`;
  return [
    ...volumeConsequences(machines, conditionOf),
    ...(joined.length === 0 ? [] : [{ what: kept, destructive: false }]),
    ...(withDisks.length === 0 ? [] : [{ what, destructive: true }]),
  ];
}
