/** Chooses the machine through which to call a cluster's Kubernetes API. */
import { servesKubernetes } from '../../../machines/machine-outages';
import type { ClusterSnapshot, MachineView } from '../../model/cluster-snapshot';
import { isMachineReady, lacksOnlyExtension } from './machine-health';

/** Finds a machine whose API server can be called. `except` is a machine to skip, because it is being removed. */
export function findApiServer({ machines }: ClusterSnapshot, except?: MachineView): MachineView | undefined {
  return machines.find(
    (m) =>
      m.id !== except?.id &&
      !m.gone &&
      m.facts?.kubernetesReady === true &&
      (isMachineReady(m) || lacksOnlyExtension(m)),
  );
}

/** For the removal of `machine`, any API server that serves will do, also on a machine that is unhealthy in other ways. */
export const findServerForRemoval = (
  snapshot: ClusterSnapshot,
  machine: MachineView,
): MachineView | undefined =>
  findApiServer(snapshot, machine) ??
  snapshot.machines.find(({ gone, facts }) => !gone && facts !== undefined && servesKubernetes(facts));
