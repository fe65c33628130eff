/** The invariant that Quorate gives up no working machine that its set needs. It knows nothing of the reason for a removal. */
import type { Departure } from '../../../src/domain/machines/departure';
import { livingCluster, specOf } from '../universe/cluster-status';
import { STATIC_PODS } from '../universe/kubernetes-parts';
import type { Machine } from '../universe/machine';
import { SERVICE_COMPONENTS, type ServiceComponent } from '../universe/service';
import type { Action } from '../universe/talos-api';
import type { World } from '../universe/world';
import { hasWantedShape, isLeaving, requestOf } from './running-changes';

/** Longer than a probe and Talos's statuses take to show a change. */
const KNOWN_MS = 30_000;
/** Longer than a slow or suspended server can take from its probes to a step. */
const KNOWN_LATE_MS = 2 * 60_000;
const REMOVALS: readonly Action['kind'][] = ['LeaveEtcd', 'Reset', 'ShutDown', 'Destroy'];

type Role = 'control-plane' | 'worker';

export class WorkingMachines {
  /** By cluster and component, the smallest size that was wanted since it last worked on the wanted machines, and no others. */
  private readonly floors = new Map<string, number>();
  /** Until a new machine works like its peers, "before" is before it joined, because a successor that fails must leave. */
  private readonly floorsAtJoin = new Map<Machine, ReadonlyMap<string, number>>();
  private readonly givenUp = new Set<Machine>();
  /** When servers could last be slow or suspended. */
  private lateAt = 0;

  constructor(private readonly world: World) {}

  /** Call it before each action. */
  checkAction({ kind, machine, memberId }: Action): void {
    const { center } = this.world;
    const member = center.etcdOf(machine)?.members.find(({ id }) => id === memberId);
    const removed = REMOVALS.includes(kind)
      ? machine
      : center.machines.find(({ id }) => id === member?.machineId);
    if (removed !== undefined) {
      this.check(kind, removed);
    }
  }

  /** Call it after every change to the database. A worker is given up when its wipe is ordered. */
  checkOrders(): void {
    for (const { id, departure } of this.world.database.table('machineRequest').rows) {
      const isOrdered = (departure as Departure | null)?.state === 'Wiping';
      const machine = isOrdered ? this.world.center.machines.find((m) => m.requestId === id) : undefined;
      if (machine !== undefined) {
        this.check('the order to wipe', machine);
      }
    }
  }

  /** Call it regularly. */
  updateFloors(clusterId: string): void {
    const { database, clock, crashRates, faultRates } = this.world;
    const isLate = crashRates.freezes > 0 || faultRates.slowCalls || faultRates.laggingProbes > 0;
    this.lateAt = isLate ? clock.now : this.lateAt;
    for (const role of ['control-plane', 'worker'] as const) {
      const sets = database.table('machineSet').find({ where: { clusterId, role } });
      const wanted = sets.reduce((sum, { replicas }) => sum + (replicas as number), 0);
      const machines = this.machinesOf(clusterId, role);
      const components = role === 'worker' ? (['node'] as const) : STATIC_PODS;
      const countWorking = (component: ServiceComponent): number =>
        machines.filter(({ service }) => service.worksSince(component, clock.now)).length;
      const isComplete = machines.length === wanted && !machines.some((one) => this.isOnItsWayOut(one));
      for (const machine of machines) {
        const lacks = (one: ServiceComponent): boolean =>
          !machine.service.worksSince(one, clock.now) && countWorking(one) > 0;
        if (!this.floorsAtJoin.has(machine)) {
          this.floorsAtJoin.set(machine, new Map(this.floors));
        } else if (
          components.some((one) => machine.service.worksSince(one, clock.now)) &&
          !components.some(lacks)
        ) {
          this.floorsAtJoin.set(machine, this.floors);
        }
      }
      for (const component of components) {
        const key = `${clusterId} ${component}`;
        const isReached = isComplete && countWorking(component) === wanted;
        const before = this.floors.get(key) ?? 0;
        const floor = before > 0 ? before : this.firstFloor(machines, component);
        this.floors.set(key, isReached ? wanted : Math.min(wanted, floor));
      }
    }
  }

  /** A set that has never been complete keeps at least one working machine, once its cluster is in service. */
  private firstFloor(machines: readonly Machine[], component: ServiceComponent): number {
    const { world } = this;
    const isWorking = (one: Machine): boolean =>
      one.service.worksSince(component, this.knownSince) &&
      !this.isOnItsWayOut(one) &&
      livingCluster(world, one.clusterId)?.['state'] !== 'Provisioning';
    return machines.some(isWorking) ? 1 : 0;
  }

  /** Whether it is being removed, or is not of the wanted size. */
  private isOnItsWayOut(machine: Machine): boolean {
    const { world } = this;
    if (requestOf(world, machine) === undefined) {
      return false;
    }
    return isLeaving(world, machine) || (machine.isControlPlane && !hasWantedShape(world, machine));
  }

  /** Quorate can be expected to know what happened before this time. */
  private get knownSince(): number {
    const { now } = this.world.clock;
    return now - (now - this.lateAt < 2 * KNOWN_LATE_MS ? KNOWN_LATE_MS : KNOWN_MS);
  }

  private check(what: string, machine: Machine): void {
    const { clusterId, config, ref } = machine;
    if (config === undefined || this.givenUp.has(machine)) {
      return;
    }
    // A machine may have come up since the last regular sample.
    this.machinesOf(clusterId, config.role).forEach((one) => one.sample(this.world.center.etcdOf(one)));
    this.updateFloors(clusterId);
    const floorOf = (component: ServiceComponent): number =>
      Math.min(
        ...[this.floors, this.floorsAtJoin.get(machine)].map(
          (floors) => floors?.get(`${clusterId} ${component}`) ?? 0,
        ),
      );
    const lost = SERVICE_COMPONENTS.find(
      (component) =>
        this.isKnownToWork(machine, component) && this.countOthers(machine, component) < floorOf(component),
    );
    if (config.role === 'worker') {
      this.givenUp.add(machine);
    }
    if (lost !== undefined && !this.isException(machine)) {
      this.world.break(
        `keepsWorkingMachines: ${what} takes ${ref} away, whose ${lost} works, and leaves ${this.countOthers(machine, lost)} of ${floorOf(lost)}`,
      );
    }
  }

  /** A member that Quorate cannot manage is repaired like a dead one, unless it is the last that serves. */
  private isKnownToWork(machine: Machine, component: ServiceComponent): boolean {
    const since = this.knownSince;
    const isManageable = machine.answersPlatform && machine.silentUntil <= since;
    const isLast = component !== 'node' && this.countOthers(machine, component) === 0;
    return machine.isUp && machine.service.worksSince(component, since) && (isManageable || isLast);
  }

  private countOthers(machine: Machine, component: ServiceComponent): number {
    const since = this.knownSince;
    return this.world.center.machines.filter(
      (other) =>
        other !== machine &&
        other.clusterId === machine.clusterId &&
        !this.givenUp.has(other) &&
        other.service.workedSince(component, since),
    ).length;
  }

  private machinesOf(clusterId: string, role: Role): Machine[] {
    return this.world.center.machines.filter(
      (m) => m.exists && m.clusterId === clusterId && m.config?.role === role,
    );
  }

  private isException(machine: Machine): boolean {
    const { world } = this;
    const { clusterId, providerId, isControlPlane, config } = machine;
    const cluster = livingCluster(world, clusterId);
    if (cluster === undefined || machine.isForced) {
      return true;
    }
    return isControlPlane
      ? cluster['restore'] !== null ||
          machine.isAbandoned ||
          world.lostSites.has(providerId) ||
          world.replacedOnRequest.has(config?.hostname ?? '')
      : machine.isNamedForScaleDown || this.hasNoSurge(machine);
  }

  /** A pool that the template has dropped gives way to the others. */
  private hasNoSurge({ clusterId, id }: Machine): boolean {
    const { database } = this.world;
    const [row] = database.table('machine').find({ where: { id } });
    const [set] = database.table('machineSet').find({ where: { id: row?.['machineSetId'] } });
    const pools = specOf(this.world, clusterId)?.workers ?? [];
    const own = pools.filter(({ name }) => name === set?.['name']);
    return (own.length > 0 ? own : pools).some(({ maxSurge }) => maxSurge === 0);
  }
}
