/** An incident in which a machine that was given up on returns at the worst moment. */
import type { IncidentTarget, LivingCluster } from './incident-target';
import { LOOK_MS } from './universe/data-center';
import type { Machine } from './universe/machine';
import { sized } from './universe/orders';

const LIMIT_MS = 30 * 60_000;
/** A slow provider takes a minute to destroy a machine. The rest of it is just enough to become a voter. */
const RETURN_MS = 40_000;
/** No probe reaches the control plane for this long after the return. */
const UNSEEN_MS = 30_000;

/**
 * A one-machine control plane grows, the first new machine hangs or loses its network while it installs, and the tenant
 * shrinks the control plane again. The machine returns while its provider destroys it, if etcd has only one voter: beside
 * two, its destruction is safe. Otherwise its network returns after half an hour, and a hung machine needs a power cycle.
 */
export async function joinerReturnsLate(
  simulation: IncidentTarget,
  { tenant, name }: LivingCluster,
  luck: number,
): Promise<void> {
  const { world, orders } = simulation;
  const { clock, center, database } = world;
  const clusterId = database.table('cluster').find({ where: { name } })[0]?.['id'];
  const controlPlane = (): readonly Machine[] =>
    center.machines.filter((m) => m.clusterId === clusterId && m.exists && m.isControlPlane);
  if (controlPlane().length !== 1 || controlPlane()[0]?.memberId === undefined) {
    return;
  }
  const end = clock.now + LIMIT_MS;
  const once = <T>(find: () => T | undefined, then: (found: T) => void): void => {
    const found = find();
    if (found !== undefined) {
      then(found);
    } else if (clock.now < end) {
      clock.after(LOOK_MS, () => once(find, then));
    }
  };
  const setSlow = (slow: boolean): void => world.agentFaults.forEach((faults) => (faults.slow = slow));
  const returnLate = (machine: Machine): void => {
    const where = { id: machine.requestId, gateOpenedAt: { not: null } };
    once(
      () => database.table('machineRequest').find({ where })[0],
      () => setSlow(true),
    );
    once(
      () => database.table('machineRequest').find({ where: { ...where, phase: 'Deprovisioning' } })[0],
      () => {
        setSlow(false);
        clock.after(RETURN_MS, () => {
          if (controlPlane().some((one) => (center.etcdOf(one)?.voters.length ?? 0) > 1)) {
            return;
          }
          Object.assign(machine, { isHung: false, cutFromPeersUntil: clock.now });
          controlPlane().forEach((one) => (one.cutFromPlatformUntil = clock.now + UNSEEN_MS));
        });
      },
    );
  };
  once(
    () => controlPlane().find((m) => m.memberId === undefined && clock.now < m.awayUntil),
    (machine) => {
      world.note('fate', machine.ref);
      const fault = luck < 0.5 ? { cutFromPlatformUntil: end, cutFromPeersUntil: end } : { isHung: true };
      Object.assign(machine, fault, { lastFaultAt: clock.now, awayBecause: 'fate' });
      void orders.change(tenant, name, (spec) => sized(spec, 'xs'));
      returnLate(machine);
    },
  );
  simulation.faultsUntil = Math.max(simulation.faultsUntil, end);
  clock.after(LIMIT_MS, () => setSlow(false));
  await orders.change(tenant, name, (spec) => sized(spec, 'm'));
}
