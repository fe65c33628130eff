/** What a tenant can do to a managed control plane through its Kubernetes API. */
import { lasting, type IncidentTarget, type LivingCluster } from '../incident-target';
import type { Machine } from '../universe/machine';

const MINUTE = 60_000;

function membersOf({ world }: IncidentTarget, { name }: LivingCluster): Machine[] {
  const clusterId = world.clusterNamed(name)?.['id'];
  return world.center.machines.filter(
    (m) => m.exists && m.clusterId === clusterId && m.config?.role === 'control-plane',
  );
}

export function fillEtcd(simulation: IncidentTarget, cluster: LivingCluster, luck: number): void {
  const end = lasting(simulation, MINUTE * (10 + 50 * luck));
  membersOf(simulation, cluster).forEach((machine) => (machine.hasAlarmUntil = end));
}

/** The tenant deletes the control plane's Nodes, and its webhook rejects the new ones. */
export function blockControlPlaneNodes(
  simulation: IncidentTarget,
  cluster: LivingCluster,
  luck: number,
): void {
  const nodeRejectedUntil = lasting(simulation, MINUTE * (10 + 50 * luck));
  membersOf(simulation, cluster).forEach((m) => Object.assign(m, { lacksNode: true, nodeRejectedUntil }));
}
