/** For a config and for each kind of upgrade in place: which components it changes, and which members have it. */
import { COMPONENT_NAMES } from '../../../kubernetes/components';
import { API_CHECK, lacksPodStatuses, type ConfigChange } from '../../../machines/config-change';
import { MINUTE_MS } from '../../../shared/units';
import type { ClusterSnapshot, MachineView } from '../../model/cluster-snapshot';
import type { SentComponent } from '../../model/stored/machine-upgrade';
import { API_SERVER } from '../health/observe-components';
import type { Member, Trial } from '../health/test-components';
import { requestedKubernetesHold } from './requested-hold';
import { sentComponents } from './verify-components';

export const changedComponents = ({ baseline }: ConfigChange, { facts }: MachineView): readonly string[] =>
  Object.entries(facts?.staticPodSpecs ?? {})
    .filter(([name, spec]) => (baseline.podSpecs?.[name] ?? baseline.components[name]?.spec ?? spec) !== spec)
    .map(([name]) => name);

/**
 * A rotation restarts every component. It waits for no component that was down before, and for no lease unless new patches
 * go out with it: once every member had them, no rollback could cross its next phase.
 */
export function configTrial(snapshot: ClusterSnapshot, machine: MachineView, change: ConfigChange): Trial {
  const { cluster } = snapshot;
  const { baseline } = change;
  const isRotating = cluster.caRotation?.turnsLeft !== undefined;
  const hasServer = baseline.passing.includes(API_CHECK) || machine.facts?.kubernetesReady === true;
  const isTested = (name: string): boolean =>
    name === API_SERVER ||
    (!lacksPodStatuses(machine.facts) && (!isRotating || baseline.components[name]?.ready === true));
  const hasOwnPatches = ({ id }: MachineView): boolean =>
    cluster.spec.machines.some(({ machineId, patches }) => machineId === id && patches.length > 0);
  return {
    machine,
    components: hasServer ? changedComponents(change, machine).filter(isTested) : [],
    hasChange: (other) =>
      other.configHash === other.desiredConfigHash &&
      other.newPatches !== 'deferred' &&
      ![machine, other].some(hasOwnPatches),
    ignoresLeases: (isRotating && machine.newPatches !== 'due') || baseline.testsLeases !== true,
  };
}

/** A Talos release or image changes every component. */
export const releaseTrial = <M extends Member>(machine: M): Trial<M> => ({
  machine,
  hasChange: ({ facts }) =>
    facts?.talosVersion === machine.facts?.talosVersion && facts?.schematicId === machine.facts?.schematicId,
});

/** How long after its last crash the component of a halted upgrade may lead again. */
const RETRIAL_MS = 30 * MINUTE_MS;

/**
 * Neither a halt nor a retry changes the pod, and a standby cannot show that its crashes had a passing cause, such as a
 * slow etcd. So it is tried again after a retry, and with its remaining moves after a quiet time.
 */
export function kubernetesTrial(snapshot: ClusterSnapshot, machine: MachineView, sent: SentComponent): Trial {
  const upgraded = sentComponents(sent);
  const triesAgain = sent.failure !== undefined && requestedKubernetesHold(snapshot) === undefined;
  const quietSinceMs = triesAgain ? snapshot.now.getTime() - RETRIAL_MS : 0;
  return {
    machine,
    crashesSince: new Date(Math.max(sent.sentAt.getTime(), quietSinceMs)),
    components: upgraded.map((component) => COMPONENT_NAMES[component]),
    hasChange: ({ facts }) =>
      upgraded.every((one) => facts?.kubernetesVersions?.[one] === machine.facts?.kubernetesVersions?.[one]),
  };
}
