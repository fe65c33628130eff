/** Incidents in which a platform operator restores a cluster, overrides a refused power cycle or retries an upgrade. */
import { HOLDS } from './holds';
import { again, lasting, type IncidentTarget, type LivingCluster } from './incident-target';
import { platformMaintenance } from './platform-maintenance';
import { healthyVoters, takeDown } from './risky-repairs';
import type { Machine } from './universe/machine';

const SECOND = 1_000;
const MINUTE = 60_000;

/**
 * An operator asks for a restore, whatever the cluster's state. Sometimes the cluster has lost its quorum, and the
 * operator asks until etcd is back. Sometimes it recovers after the command's check, while a freeze delays the restore.
 */
export function staffRestore(
  simulation: IncidentTarget,
  cluster: LivingCluster,
  luck: number,
): Promise<void> {
  const { world, orders } = simulation;
  const ask = (): Promise<void> => orders.restore(cluster.tenant, cluster.name, { by: 'operator' });
  const row = () => world.database.table('cluster').find({ where: { name: cluster.name } })[0];
  const voters = healthyVoters(simulation, cluster);
  const hasBackup = (row()?.['backup'] as { newest?: object } | null | undefined)?.newest !== undefined;
  if (luck < 0.3 || voters.length === 0 || !hasBackup) {
    return ask();
  }
  simulation.faultsUntil = Math.max(simulation.faultsUntil, world.clock.now + 8 * MINUTE);
  const majority = voters.slice(0, Math.floor(voters.length / 2) + 1);
  for (const machine of majority) {
    world.note('fate', machine.ref);
    const fault = luck < 0.65 ? { isOff: true, isBroken: true } : { exists: false };
    Object.assign(machine, { ...fault, awayBecause: 'fate', lastFaultAt: world.clock.now });
  }
  const askAgain = async (attemptsLeft: number): Promise<void> => {
    const isServing = world.center.machines.some(
      (m) => m.clusterId === row()?.['id'] && m.exists && world.center.etcdOf(m)?.isAvailable === true,
    );
    if (isServing || attemptsLeft === 0) {
      return;
    }
    world.clock.after(10 * MINUTE, () => void askAgain(attemptsLeft - 1));
    await ask();
    if (luck < 0.65 && majority.some(({ isBroken }) => isBroken)) {
      await recoverInFreeze(simulation, cluster, majority);
    }
  };
  world.clock.after(4 * MINUTE, () => void askAgain(40));
  return Promise.resolve();
}

async function recoverInFreeze(
  simulation: IncidentTarget,
  cluster: LivingCluster,
  machines: readonly Machine[],
): Promise<void> {
  // With this luck, the freeze lasts about three minutes.
  await HOLDS.freeze(simulation, cluster, 0.25);
  for (const machine of machines) {
    machine.isBroken = false;
    machine.powerOn();
  }
}

/**
 * One voter fails while another hangs, and an operator overrides the refusal to power-cycle the hung one. Sometimes that
 * machine responds again while the provider's agent is away, so the power cycle would cost the quorum.
 */
export function overridePowerCycle(simulation: IncidentTarget, cluster: LivingCluster, luck: number): void {
  const { world, orders } = simulation;
  const [failing, hung] = healthyVoters(simulation, cluster);
  if (hung === undefined) {
    return;
  }
  simulation.faultsUntil = Math.max(simulation.faultsUntil, world.clock.now + 6 * MINUTE);
  takeDown(simulation, failing);
  Object.assign(hung, { isHung: true, awayBecause: 'fate', lastFaultAt: world.clock.now });
  world.clock.after(70 * SECOND, () => {
    if (luck < 0.5) {
      const until = world.clock.now + 45 * SECOND;
      world.agentFaults.forEach((faults) => (faults.awayUntil = Math.max(faults.awayUntil, until)));
      world.clock.after(15 * SECOND, () => (hung.isHung = false));
    }
    const choose = <T extends { readonly name: string }>(all: readonly T[]): T | undefined =>
      all.find(({ name }) => name === hung.config?.hostname);
    void orders.repair(cluster.tenant, cluster.name, 'power-cycle', choose, { isOverride: true });
  });
}

/**
 * Talos upgrades roll back for a while, and an operator retries whatever the cluster's state, sometimes twice in a row.
 * The upgrade is the tenant's, or the platform's in a window that has closed by the time of the retries.
 * The platform sets its own back, unless that job is away.
 */
export function staffRetry(simulation: IncidentTarget, cluster: LivingCluster, luck: number): Promise<void> {
  const { world, orders } = simulation;
  const { tenant, name } = cluster;
  const retry = (): void => void orders.retryUpgrade(tenant, name, 'operator');
  lasting(simulation, 25 * MINUTE);
  const maySetBack = luck < 0.25;
  if (!maySetBack) {
    world.resetsAwayUntil = world.clock.now + 25 * MINUTE;
  }
  world.faultRates.rollbacks = 1;
  world.clock.after(11 * MINUTE, () => (world.faultRates.rollbacks = 0));
  for (const minutes of [1, 9, 14, 18, 24]) {
    world.clock.after(minutes * MINUTE, retry);
    world.clock.after(minutes * MINUTE + again(luck) * 20 * SECOND, retry);
  }
  simulation.atDeletion.push(() => {
    const spec = world.clusterNamed(name)?.['spec'] as { talosVersion: string } | undefined;
    const wanted = maySetBack ? spec?.talosVersion : '1.13.9';
    const outdated = world.center.machines.find((m) => m.exists && m.talosVersion !== wanted);
    if (simulation.isUndisturbed && simulation.clusters.length === 1 && outdated !== undefined) {
      world.break(`operatorRetryUpgrades: ${outdated.ref} still runs Talos ${outdated.talosVersion}`);
    }
  });
  // With this luck, the platform's maintenance is a Talos upgrade.
  return luck < 0.5
    ? platformMaintenance(simulation, cluster, 0.4 + luck / 2)
    : orders.change(tenant, name, (spec) => ({ ...spec, talosVersion: '1.13.9' }));
}
