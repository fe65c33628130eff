/** The part of a simulation run that an incident may act on. */
import type { Tenant, World } from './universe/world';
import type { Orders } from './universe/orders';

export interface LivingCluster {
  readonly tenant: Tenant;
  readonly name: string;
}

export interface IncidentTarget {
  readonly world: World;
  readonly orders: Orders;
  readonly clusters: LivingCluster[];
  faultsUntil: number;
}
