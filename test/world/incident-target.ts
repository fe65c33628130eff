/** The part of a simulation run that an incident may act on. */
import type { FollowedAdvice } from './outcomes/followed-advice';
import type { Tenant, World } from './universe/world';
import type { MachineCommands } from './universe/machine-commands';
import type { Orders } from './universe/orders';

export interface LivingCluster {
  readonly tenant: Tenant;
  readonly name: string;
}

export interface IncidentTarget {
  readonly world: World;
  readonly orders: Orders;
  readonly commands: MachineCommands;
  readonly advice: FollowedAdvice;
  readonly clusters: LivingCluster[];
  faultsUntil: number;
  /** The run has a single incident. */
  readonly isUndisturbed: boolean;
  /** What ends the budgets and health checks that outlast all other faults. */
  readonly atRelease: (() => void)[];
  /** What happens once the clusters' deletion has been requested. */
  readonly atDeletion: (() => void)[];
}

/** Returns the time `ms` from now. The faults do not count as over before it. */
export function lasting(simulation: IncidentTarget, ms: number): number {
  const end = simulation.world.clock.now + ms;
  simulation.faultsUntil = Math.max(simulation.faultsUntil, end);
  return end;
}

/** Derives another random number from the first. */
export const again = (luck: number): number => (luck * 997) % 1;
