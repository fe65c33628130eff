/** Chooses the machine through which to call a cluster's Kubernetes API. */
import type { ClusterSnapshot, MachineView } from '../../model/cluster-snapshot';
import { isMachineReady } from './machine-health';

/** Finds a machine whose API server can be called. `except` is a machine to skip, because it is being removed. */
export function findApiServer({ machines }: ClusterSnapshot, except?: MachineView): MachineView | undefined {
  return machines.find(
    (m) => m.id !== except?.id && !m.gone && m.facts?.kubernetesReady === true && isMachineReady(m),
  );
}
