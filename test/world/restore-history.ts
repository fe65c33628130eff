/** Incidents and invariants for the backups around a restore. */
import { REBUILD_ACTOR } from '../../src/domain/planner/observe/etcd/observe-restore';
import type { Row } from './database/match-row';
import { again, lasting, type IncidentTarget, type LivingCluster } from './incident-target';
import type { Machine } from './universe/machine';
import type { Action } from './universe/talos-api';
import type { World } from './universe/world';
import { identityOf } from './universe/world-secrets';
import type { Etcd, Member } from './universe/etcd';

const MINUTE = 60_000;

const restoreOf = ({ database }: World, clusterId: string) =>
  database.table('cluster').rows.find((row) => row['id'] === clusterId)?.['restore'] as
    | {
        readonly by: string;
        readonly at: string;
        readonly begunAt?: string;
        readonly isFromSurvivor?: true;
        readonly allowUnprotected?: true;
      }
    | null
    | undefined;

/** A tenant restores the oldest backup. A one-machine control plane is then destroyed before its next backup. */
export async function restoreOldThenLose(
  simulation: IncidentTarget,
  { tenant, name }: LivingCluster,
): Promise<void> {
  const { world, orders } = simulation;
  const find = (): Row | undefined =>
    world.database.table('cluster').rows.find((row) => row['name'] === name);
  const clusterId = find()?.['id'] as string;
  const oldest = world.database.table('etcdBackup').find({ where: { clusterId } })[0];
  if (oldest === undefined) {
    return;
  }
  await orders.restore(tenant, name, { chosen: oldest['id'] as string });
  const lose = (minutesLeft: number): void => {
    const machines = world.center.machines.filter(
      (m) => m.exists && m.clusterId === clusterId && m.isControlPlane,
    );
    if (find()?.['restore'] !== null) {
      return minutesLeft > 0
        ? void world.clock.after(MINUTE / 6, () => lose(minutesLeft - 1 / 6))
        : undefined;
    }
    const { controlPlane } = find()?.['spec'] as { controlPlane: { source: { size: string } } };
    if (machines.length === 1 && controlPlane.source.size === 'xs') {
      world.note('fate', name);
      Object.assign(machines[0]!, { exists: false, awayBecause: 'fate', lastFaultAt: world.clock.now });
    }
  };
  simulation.faultsUntil = Math.max(simulation.faultsUntil, world.clock.now + 21 * MINUTE);
  lose(20);
}

/** A tenant restores a backup, and the machine that has the restored etcd is destroyed before its API server is ready. */
export function loseRestoredEtcd(simulation: IncidentTarget, { tenant, name }: LivingCluster): Promise<void> {
  const { world, orders } = simulation;
  const { clock, center } = world;
  const end = lasting(simulation, 15 * MINUTE);
  const askedAt = clock.now;
  const watch = (): void => {
    const cluster = world.clusterNamed(name);
    const etcd = center.etcds.get(identityOf(cluster?.['id'] as string));
    const [founder, ...others] = etcd?.voters ?? [];
    const machine = center.machines.find(({ id }) => id === founder?.machineId);
    const isRestored = (etcd?.restoredAt ?? 0) > askedAt && cluster?.['bootstrappedAt'] !== null;
    if (isRestored && machine !== undefined && others.length === 0) {
      world.note('fate', machine.ref);
      Object.assign(machine, { exists: false, awayBecause: 'fate', lastFaultAt: clock.now });
    } else if (!isRestored && cluster !== undefined && clock.now < end) {
      clock.after(1_000, watch);
    }
  };
  watch();
  // Otherwise the API server is ready as soon as etcd is.
  world.faultRates.lateParts = 1;
  clock.after(end - clock.now, () => (world.faultRates.lateParts = 0));
  return orders.restore(tenant, name);
}

/** A tenant restores a backup that cannot be read for up to 20 minutes, and cancels the restore within 25, perhaps too late. */
export function cancelRestore(
  simulation: IncidentTarget,
  { tenant, name }: LivingCluster,
  luck: number,
): Promise<void> {
  const { world, orders } = simulation;
  const clusterId = world.clusterNamed(name)?.['id'] as string;
  world.backups.unreadableUntil.set(clusterId, lasting(simulation, Math.round(luck * 20 * MINUTE)));
  const cancelAt = lasting(simulation, Math.round(again(luck) * 25 * MINUTE));
  world.clock.after(cancelAt - world.clock.now, () => void orders.cancelRestore(tenant, name));
  return orders.restore(tenant, name);
}

/** A tenant restores a backup while the store accepts no new one for 15 minutes. Half of them waive the safety backup. */
export function restoreWithFullStore(
  simulation: IncidentTarget,
  { tenant, name }: LivingCluster,
  luck: number,
): Promise<void> {
  const { world, orders } = simulation;
  const clusterId = world.clusterNamed(name)?.['id'] as string;
  world.backups.fullUntil.set(clusterId, lasting(simulation, 15 * MINUTE));
  return orders.restore(tenant, name, { allowUnprotected: luck >= 0.5 });
}

/** etcd reaches its quota as a backup of 20 minutes begins. */
export function fillEtcdDuringBackup(
  simulation: IncidentTarget,
  { tenant, name }: LivingCluster,
): Promise<void> {
  const { world } = simulation;
  const clusterId = world.clusterNamed(name)?.['id'] as string;
  const until = lasting(simulation, 20 * MINUTE);
  world.backups.runUntil({ clusterId, tenantId: tenant.id, clusterName: name }, until);
  for (const machine of world.center.machines.filter((m) => m.clusterId === clusterId && m.isControlPlane)) {
    Object.assign(machine, { hasAlarmUntil: until, lastFaultAt: world.clock.now });
  }
  return Promise.resolve();
}

export const RESTORE_INVARIANTS = {
  /** An automatic rebuild never brings back writes that a restore discarded. */
  rebuildsFromCurrentHistory: (world: World, { kind, machine }: Action): string | undefined => {
    if (kind !== 'Recover') {
      return undefined;
    }
    const isAbandoned = world.backups.restored(machine);
    return isAbandoned && restoreOf(world, machine.clusterId)?.by !== 'tenant'
      ? `${machine.ref} was rebuilt from a backup whose history a restore had abandoned`
      : undefined;
  },

  /** Only a person may decide that a majority of several voters is lost. The one exception loses no write. */
  rebuildsOnlySingleMember: (
    world: World,
    { kind, machine }: Action,
    { voters, etcd }: { voters: number; etcd: Etcd | undefined },
  ): string | undefined => {
    const restore = restoreOf(world, machine.clusterId);
    const exists = ({ machineId }: Member): boolean =>
      world.center.machines.some((m) => m.id === machineId && m.exists);
    const keepsAllOfPair =
      restore?.isFromSurvivor === true &&
      voters === 2 &&
      machine.snapshot === etcd?.revision &&
      etcd?.voters.every(exists) === false;
    return kind === 'Recover' && restore?.by === REBUILD_ACTOR && voters > 1 && !keepsAllOfPair
      ? `${machine.ref} restored an etcd of ${voters} voters, and nobody had asked for that`
      : undefined;
  },

  /** Without the waiver, a requested restore wipes an undisturbed etcd only after a backup of it, taken once its own backup could be read. */
  backsUpBeforeRestore: (
    world: World,
    { kind, machine }: Action,
    { wasAvailable, wasVoter }: { wasAvailable: boolean; wasVoter: boolean },
  ): string | undefined => {
    const restore = restoreOf(world, machine.clusterId);
    const since = Date.parse(restore?.at ?? '');
    const readableAt = world.backups.unreadableUntil.get(machine.clusterId) ?? 0;
    const begunAt = Date.parse(restore?.begunAt ?? '');
    const isTroubled = (m: Machine): boolean =>
      m.clusterId === machine.clusterId &&
      m.config?.role !== 'worker' &&
      m.lastFaultAt >= since - 15 * MINUTE;
    return kind === 'Reset' &&
      restore?.by === 'tenant' &&
      restore.begunAt !== undefined &&
      restore.allowUnprotected !== true &&
      wasVoter &&
      wasAvailable &&
      !world.backups.wasTakenSince(
        machine.clusterId,
        readableAt <= begunAt ? Math.max(since, readableAt) : since,
      ) &&
      !world.exemptions.excuse({ faultBeforeRestore: world.center.machines.some(isTroubled) })
      ? `${machine.ref} was wiped for a restore without a backup of its healthy etcd`
      : undefined;
  },
};
