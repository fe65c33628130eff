/** A control plane turns out to be months old, so that its renewal meets the other incidents. */
import { nextRenewalOf } from '../../../src/domain/maintenance/planned-renewal';
import type { Condition } from '../../../src/domain/shared/condition';
import { DAY_MS, MINUTE_MS } from '../../../src/domain/shared/units';
import { again, lasting, type IncidentTarget, type LivingCluster } from '../incident-target';

const STARTS = 40;

/** Half of them have stale pod statuses. No run lasts as long as the notice, so the tenant starts the maintenance. */
export function ageControlPlane(
  simulation: IncidentTarget,
  { tenant, name }: LivingCluster,
  luck: number,
): void {
  const { world, orders } = simulation;
  const { clock, center } = world;
  const clusterId = world.clusterNamed(name)?.['id'];
  center.machines
    .filter((machine) => machine.clusterId === clusterId && machine.isControlPlane)
    .forEach((machine) => machine.age((luck < 0.5 ? 171 : 366) * DAY_MS));

  const firstMs = (1 + 9 * again(luck)) * MINUTE_MS;
  lasting(simulation, firstMs + 5 * MINUTE_MS);
  const start = (): void => {
    const conditions = (world.clusterNamed(name)?.['conditions'] ?? []) as readonly Condition[];
    if (nextRenewalOf(conditions)?.planned === true) {
      void orders.startMaintenance(tenant, name);
    }
  };
  for (let index = 0; index < STARTS; index += 1) {
    clock.after(firstMs + index * 15 * MINUTE_MS, start);
  }
}
