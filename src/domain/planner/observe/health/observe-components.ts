/** Which components of a control-plane machine work. The others use their own machine's API server, and fail with it. */
import { hasOutage, servesKubernetes } from '../../../machines/machine-outages';
import type { ClusterSnapshot, MachineView } from '../../model/cluster-snapshot';

type Probed = Pick<MachineView, 'gone' | 'facts'>;

export const API_SERVER = 'kube-apiserver';

/** The API server, and every other static pod that Talos has specified. */
export const componentsOf = ({ facts }: Probed): readonly string[] => [
  ...new Set([API_SERVER, ...Object.keys(facts?.staticPodSpecs ?? {})]),
];

/** Whether the latest probe saw it work. A component that the machine's config turns off is not missed. */
export function isComponentWorking({ gone, facts }: Probed, name: string): boolean {
  if (gone || facts === undefined || !servesKubernetes(facts)) {
    return false;
  }
  const isOff = facts.staticPodSpecs !== undefined && !(name in facts.staticPodSpecs);
  return name === API_SERVER || isOff || facts.staticPods?.[name] === true;
}

/** Whether its outage is confirmed. */
export const isComponentBroken = (machine: MachineView, name: string): boolean =>
  machine.gone ||
  machine.facts?.contact === 'maintenance' ||
  hasOutage(machine, 'serving') ||
  (hasOutage(machine, 'pods') && !isComponentWorking(machine, name));

export const hasWorkingComponents = (machine: Probed): boolean =>
  componentsOf(machine).every((name) => isComponentWorking(machine, name));

/** Whether every other member lacks each component that the machine lacks, so that the cause is inside the cluster. */
export function sharesItsFault({ machines }: ClusterSnapshot, machine: MachineView): boolean {
  const others = machines.filter((m) => m !== machine && m.facts?.etcd !== undefined);
  const lacking = componentsOf(machine).filter((name) => !isComponentWorking(machine, name));
  // A machine without an API server shows nothing about its other components.
  const isComparable = (other: MachineView): boolean =>
    lacking.includes(API_SERVER) || isComponentWorking(other, API_SERVER);
  return (
    others.length > 0 &&
    lacking.length > 0 &&
    others.every((other) => isComparable(other) && lacking.every((name) => isComponentBroken(other, name)))
  );
}
