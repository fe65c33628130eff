/** Work that the platform starts on a cluster with a maintenance window. */
import type { ClusterSpec } from '../../src/domain/clusters/cluster-spec';
import { WEEKDAYS } from '../../src/domain/clusters/maintenance-window';
import { operatorPatch } from '../../src/domain/platform-config/operator-patch';
import type { Condition } from '../../src/domain/shared/condition';
import type { IncidentTarget, LivingCluster } from './incident-target';

const MINUTE = 60_000;
/** Tokyo has no daylight saving time. */
const TOKYO_MS = 9 * 60 * MINUTE;

function isIdle({ world: { database } }: IncidentTarget, name: string): boolean {
  const cluster = database.table('cluster').rows.find((row) => row['name'] === name);
  const conditions = (cluster?.['conditions'] ?? []) as readonly Condition[];
  const isOpen = database
    .table('operation')
    .rows.some(
      (row) => row['clusterName'] === name && ['Pending', 'Running'].includes(row['state'] as string),
    );
  return (
    cluster?.['state'] === 'Ready' &&
    !isOpen &&
    conditions.every((c) => !c.type.endsWith('UpToDate') || c.status === 'True')
  );
}

/**
 * Gives an idle cluster a window so short that it closes in the middle of the work. The platform then upgrades the
 * cluster or changes its own patch. The tenant removes the window in the end, so that the run converges.
 */
export async function platformMaintenance(
  simulation: IncidentTarget,
  { tenant, name }: LivingCluster,
  luck: number,
): Promise<void> {
  const { world, orders } = simulation;
  const { clock, windows } = world;
  if (!isIdle(simulation, name) || windows.has(name)) {
    return;
  }
  const opensAt = Math.ceil(clock.now / MINUTE + 6) * MINUTE;
  const durationSeconds = 20 + Math.floor(((luck * 997) % 1) * 200);
  const start = new Date(opensAt + TOKYO_MS).toISOString().slice(11, 16);
  const maintenanceWindow = {
    days: WEEKDAYS,
    start,
    timeZone: 'Asia/Tokyo',
    durationSeconds,
    excludedDates: [],
  };
  windows.set(name, { opensAt, closesAt: opensAt + durationSeconds * 1000 });
  simulation.faultsUntil = Math.max(simulation.faultsUntil, clock.now + 21 * MINUTE);
  clock.after(20 * MINUTE, () => {
    windows.delete(name);
    void orders.change(tenant, name, ({ maintenanceWindow: _, ...spec }) => spec);
  });
  clock.after(3 * MINUTE, () => {
    if (luck < 0.4) {
      const content = `machine:\n  nodeAnnotations:\n    platform: ${luck < 0.2 ? 'reboot-mark' : 'mark'}-${opensAt}\n`;
      world.operatorPatch = operatorPatch(content);
    }
    const target: Partial<ClusterSpec> =
      luck < 0.7 ? { talosVersion: '1.13.9' } : { kubernetesVersion: '1.35.5' };
    void orders.change(tenant, name, (spec) => (luck < 0.4 ? spec : { ...spec, ...target }), {
      isPatch: true,
      isImmediate: false,
    });
  });
  await orders.change(tenant, name, (spec) => ({ ...spec, maintenanceWindow }));
}

/** The platform upgrades an idle cluster whose budget refuses every eviction. The tenant relaxes it later, and retries. */
export async function blockUpgrade(
  simulation: IncidentTarget,
  { tenant, name }: LivingCluster,
  luck: number,
): Promise<void> {
  const { world, orders } = simulation;
  const { clock, budgets, database } = world;
  if (!isIdle(simulation, name) || budgets.has(name)) {
    return;
  }
  const clusterId = database.table('cluster').find({ where: { name } })[0]?.['id'] as string;
  const lastsMs = (3 + 15 * luck) * MINUTE;
  budgets.set(name, { clusterId, bindsUpgrade: true });
  simulation.faultsUntil = Math.max(simulation.faultsUntil, clock.now + lastsMs + 7 * MINUTE);
  clock.after(lastsMs, () => budgets.delete(name));
  // By then a drain that last tried under the budget has ended.
  clock.after(lastsMs + 6 * MINUTE, () => void orders.startMaintenance(tenant, name));
  const upgrade = { isPatch: true, isImmediate: false };
  await orders.change(tenant, name, (spec) => ({ ...spec, talosVersion: '1.13.9' }), upgrade);
}
