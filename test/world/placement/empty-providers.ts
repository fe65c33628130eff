/** Incidents with providers that supply nothing, and never recover. */
import { again, lasting, type IncidentTarget, type LivingCluster } from '../incident-target';
import { identityOf } from '../universe/world-secrets';

const MINUTE = 60_000;

/** Destroys a voter, unless that loses a quorum of several voters, or a cluster without a backup. */
function loseVoter({ world }: IncidentTarget, { name }: LivingCluster): void {
  const clusterId = world.clusterNamed(name)?.['id'] as string;
  const etcd = world.center.etcds.get(identityOf(clusterId));
  const { voters = [], connected = [] } = etcd ?? {};
  const machine = world.center.machines.find(({ id }) => id === connected[0]?.machineId);
  const isRebuilt = voters.length === 1 && world.backups.newestOf(clusterId) !== undefined;
  if (machine !== undefined && (isRebuilt || connected.length - 1 > voters.length / 2)) {
    world.note('fate', machine.ref);
    Object.assign(machine, { exists: false, awayBecause: 'fate', lastFaultAt: world.clock.now });
  }
}

/** Soon after the provider stops supplying, the tenant may restore a backup, or a voter may be lost. */
function needMachineSoon(simulation: IncidentTarget, cluster: LivingCluster, luck: number): void {
  const { world, orders } = simulation;
  const at = lasting(simulation, (1 + 7 * again(luck)) * MINUTE);
  world.clock.after(at - world.clock.now, () => {
    if (luck < 0.45) {
      void orders.restore(cluster.tenant, cluster.name);
    } else if (luck < 0.85) {
      loseVoter(simulation, cluster);
    }
  });
}

/** An operator moves a control plane to a provider that is full, or has no agent. */
export function moveToEmptyProvider(
  simulation: IncidentTarget,
  cluster: LivingCluster,
  luck: number,
): Promise<void> {
  const { world, orders } = simulation;
  needMachineSoon(simulation, cluster, again(luck));
  return orders.move(cluster.tenant, cluster.name, world.site(luck < 0.5 ? 'full' : 'offline'));
}

/** The provider that all clusters began at fills up. */
export function fillProvider(simulation: IncidentTarget, cluster: LivingCluster, luck: number): void {
  const { world } = simulation;
  world.agentFaultsOf(world.site('metal')).isFull = true;
  needMachineSoon(simulation, cluster, luck);
}
