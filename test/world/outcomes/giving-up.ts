/** The commands with which people give a Talos release up, and a fault that makes the choice between two machines hard. */
import type { ClusterSpec } from '../../../src/domain/clusters/cluster-spec';
import { compareVersions } from '../../../src/domain/versions/parse-version';
import { lasting, type IncidentTarget, type LivingCluster } from '../incident-target';
import { FAULT_NOTICE_MS } from '../replacements/phases';
import type { World } from '../universe/world';
import type { Breakage } from '../universe/breakages';
import { configuredMachines } from './running-changes';

/** The release that the template wants, and the oldest one that a machine still runs instead. */
export function findOpenUpgrade(world: World, name: string): { from: string; to: string } | undefined {
  const { id, spec } = world.clusterNamed(name) ?? {};
  const to = (spec as ClusterSpec | undefined)?.talosVersion;
  const [from] = configuredMachines(world, id)
    .map(({ talosVersion }) => talosVersion)
    .sort(compareVersions);
  return from === undefined || to === undefined || compareVersions(from, to) >= 0 ? undefined : { from, to };
}

export const abortUpgrade = ({ orders }: IncidentTarget, { tenant, name }: LivingCluster): Promise<void> =>
  orders.holdUpgrade(tenant, name, 'aborted');

export async function withdrawRelease(
  { world, orders }: IncidentTarget,
  { tenant, name }: LivingCluster,
): Promise<void> {
  const upgrade = findOpenUpgrade(world, name);
  await (upgrade && orders.withdrawRelease(tenant, name, upgrade.to, upgrade.from));
}

/** The tenant sends this whatever the machines run, so it is often a downgrade. */
export async function returnToRelease(
  { world, orders }: IncidentTarget,
  { tenant, name }: LivingCluster,
): Promise<void> {
  const upgrade = findOpenUpgrade(world, name);
  await (upgrade && orders.change(tenant, name, (spec) => ({ ...spec, talosVersion: upgrade.from })));
}

/** A component of the oldest member fails until that machine reboots. */
function crash(simulation: IncidentTarget, { name }: LivingCluster, crashed: Breakage): void {
  const { world } = simulation;
  const members = configuredMachines(world, world.clusterNamed(name)?.['id']);
  const machine = members.find(({ memberId }) => memberId !== undefined);
  if (machine !== undefined) {
    world.note('fate', machine.ref);
    Object.assign(machine, { crashed, lastFaultAt: world.clock.now });
    lasting(simulation, FAULT_NOTICE_MS);
  }
}

export const crashApiServer = (simulation: IncidentTarget, cluster: LivingCluster): void =>
  crash(simulation, cluster, 'apiServer');

export const crashControllerManager = (simulation: IncidentTarget, cluster: LivingCluster): void =>
  crash(simulation, cluster, 'controllerManager');

/** Talos refuses every Rollback on the cluster's present machines. */
export function refuseRollbacks({ world }: IncidentTarget, { name }: LivingCluster): void {
  for (const { slots } of configuredMachines(world, world.clusterNamed(name)?.['id'])) {
    slots.refusesRollback = true;
  }
}

/** The provider has no room for a while, so that an only machine is upgraded in place. */
export function crowdProvider(simulation: IncidentTarget): void {
  const { world } = simulation;
  const faults = world.agentFaultsOf(world.site('metal'));
  if (!faults.isFull) {
    faults.isFull = true;
    world.clock.after(lasting(simulation, 15 * 60_000) - world.clock.now, () => (faults.isFull = false));
  }
}
