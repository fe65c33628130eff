/** Says which machines lack a part of the template, for the result of an operation that has succeeded without them. */
import { isDepartureUnderWay } from '../../machines/departure';
import { firstFew } from '../../shared/first-few';
import type { ClusterSnapshot, MachineView } from '../model/cluster-snapshot';
import { isAttemptOver } from '../observe/changes/given-up';
import {
  knownVersionOf,
  observeRollout,
  talosVersionState,
  runningVersionOf,
} from '../observe/changes/observe-talos-versions';
import { memberMachines } from '../observe/supply/member-machines';

export function describeLeftOut(snapshot: ClusterSnapshot): string | undefined {
  const lacking = memberMachines(snapshot).filter((machine) => lacksChange(snapshot, machine));
  const locked = lacking.filter((machine) => machine.locked);
  const leaving = lacking.filter((machine) => !machine.locked && isDepartureUnderWay(machine.departure));
  const silent = lacking.filter(
    (m) => runningVersionOf(m) === undefined && !m.locked && !leaving.includes(m),
  );
  const { target, behind } = observeRollout(snapshot);
  const parts = [
    ...name(locked, 'locked machines were left out'),
    ...name(leaving, 'leaving machines were left out'),
    ...name(silent, 'machines that do not answer were left out'),
    ...name(
      isAttemptOver(snapshot) ? behind : [],
      `the upgrade to Talos ${target} has stopped, and left out`,
    ),
  ];
  return parts.length === 0 ? undefined : parts.join('; ');
}

const name = (machines: readonly MachineView[], what: string): string[] =>
  machines.length === 0 ? [] : [`${what}: ${firstFew(machines.map(({ hostname }) => hostname).sort())}`];

function lacksChange({ cluster: { spec } }: ClusterSnapshot, machine: MachineView): boolean {
  return (
    machine.configHash !== machine.desiredConfigHash ||
    (knownVersionOf(machine) ?? spec.talosVersion) !== spec.talosVersion ||
    talosVersionState(machine, spec.talosVersion, machine.wantedSchematic) === 'behind' ||
    Object.values(machine.kubernetes.versions).some((version) => version !== spec.kubernetesVersion)
  );
}
