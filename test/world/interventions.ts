/** What people do for a cluster that has not converged after the faults ended. */
import type { ClusterSpec } from '../../src/domain/clusters/cluster-spec';
import type { StuckObject } from '../../src/domain/planner/model/cluster-plan';
import type { StoredMove } from '../../src/domain/planner/model/move-view';
import type { Verdict } from '../../src/domain/planner/model/verdict';
import { OPERATOR_COMMANDS, TENANT_COMMANDS } from '../../src/domain/planner/status/advised-commands';
import type { Row } from './database/match-row';
import type { IncidentTarget, LivingCluster } from './incident-target';
import { isDeleting, isReportedStranded, listMachines, machineBehind } from './universe/cluster-status';
import type { World } from './universe/world';
import { checkNeedForPerson } from './outcomes/lost-voter';

/** A restore loses data, so people first wait for the repairs that may still help. */
const RESTORE_AFTER_MS = 60 * 60_000;

/** Whether the cluster's control plane waits for a machine from a provider that will supply none. */
function waitsInVain(world: World, cluster: Row): boolean {
  const where = { clusterId: cluster['id'], tenantId: world.platformId, deprovisionRequestedAt: null };
  return world.database
    .table('machineRequest')
    .find({ where })
    .some(({ id, providerId }) => {
      const { isFull, isOffline } = world.agentFaultsOf(providerId as string);
      return (isFull || isOffline) && !world.center.machines.some(({ requestId }) => requestId === id);
    });
}

/** A restore supersedes the operation that held the backup waiver. With backups off, only a new waiver ends the wait. */
function isWaiverAdvisedAfterRestore(world: World, cluster: Row): boolean {
  const where = { clusterId: cluster['id'], kind: 'restore', state: 'Running' };
  return (
    (cluster['spec'] as ClusterSpec).features.backupIntervalSeconds === 0 &&
    JSON.stringify(cluster['explain']).includes('sync with --allow-unprotected') &&
    world.database.table('operation').find({ where }).length > 0
  );
}

/** An operator names a provider that works, and a tenant restores, starts the maintenance or syncs as the status advises. */
export function followAdvice(
  { world, orders, clusters, advice }: IncidentTarget,
  waitedMs: number,
): Promise<void>[] {
  return clusters.flatMap(({ tenant, name }) => {
    const cluster = world.clusterNamed(name);
    if (cluster === undefined) {
      return [];
    }
    const move = cluster['move'] as StoredMove | null;
    const isNamed = move?.to === 'spare' && move.state !== 'halted';
    const isRestoreAdvised =
      (cluster['verdict'] as Verdict | null)?.action === 'restore' ||
      JSON.stringify(cluster['stuck']).includes('backup restore');
    if (waitsInVain(world, cluster) && !isNamed) {
      advice.note(name, 'move');
      return [orders.move(tenant, name, world.site('spare'))];
    }
    if (isRestoreAdvised && waitedMs >= RESTORE_AFTER_MS) {
      checkNeedForPerson(world, cluster);
      advice.note(name, 'restore');
      return [orders.restore(tenant, name)];
    }
    if (JSON.stringify(cluster['explain']).includes('quorate cluster window start')) {
      advice.note(name, 'start of the maintenance');
      return [orders.startMaintenance(tenant, name)];
    }
    if (isWaiverAdvisedAfterRestore(world, cluster)) {
      advice.note(name, 'sync with --allow-unprotected');
      return [orders.change(tenant, name, (spec) => spec)];
    }
    return [];
  });
}

/** The side that must act retries, if the status advises that. */
export async function retryIfAdvised(
  { world, orders, advice }: IncidentTarget,
  { tenant, name }: LivingCluster,
): Promise<void> {
  const stuck = (world.clusterNamed(name)?.['stuck'] ?? []) as readonly StuckObject[];
  const isForOperator = stuck.some(
    ({ operatorCommand }) => operatorCommand === OPERATOR_COMMANDS.retry(name),
  );
  if (isForOperator || stuck.some(({ command }) => command === TENANT_COMMANDS.retry(name))) {
    advice.note(name, 'retry');
    await orders.retryUpgrade(tenant, name, isForOperator ? 'operator' : 'tenant');
  }
}

/** A tenant gives up the data disk of a dead worker, once the status says that it waits for that. */
export function giveUpStrandedWorkers({ world, commands, clusters }: IncidentTarget): Promise<void>[] {
  return clusters
    .flatMap(({ name }) => listMachines(world, world.clusterNamed(name)?.['id'], 'worker'))
    .filter((one) => isReportedStranded(world, one) && machineBehind(world, one)?.isUp !== true)
    .map((one) => commands.forceDelete(one));
}

/** An operator destroys a removed machine that stays unreachable and so cannot be wiped, and then forces its removal. */
export function giveUpUnlinkedMachines({ world, commands, clusters }: IncidentTarget): Promise<void>[] {
  return clusters.flatMap(({ name }) => {
    const cluster = world.clusterNamed(name);
    const stuck = (cluster?.['stuck'] ?? []) as readonly StuckObject[];
    return listMachines(world, cluster?.['id'], 'control-plane').flatMap((listed) => {
      const machine = world.center.machines.find(
        ({ requestId, exists }) => requestId === listed.id && exists,
      );
      const isReported = stuck.some((one) => one.name === listed.name && one.waitsFor === 'NotWiped');
      if (!isReported || machine === undefined || machine.isReachable) {
        return [];
      }
      machine.exists = false;
      return commands.forceDelete(listed);
    });
  });
}

/** A pool that shrinks during a roll needs all its new workers first. At its quota, the status advises `maxSurge: 0`. */
export function giveUpSurge({ world, orders, clusters, advice }: IncidentTarget): Promise<void>[] {
  const isAdvised = ({ name }: LivingCluster): boolean => {
    const cluster = world.clusterNamed(name);
    const explain = JSON.stringify(cluster?.['explain'] ?? {});
    return (
      /no new worker can be requested: the quota.*set maxSurge: 0/.test(explain) &&
      !listMachines(world, cluster?.['id'], 'worker').some(isDeleting)
    );
  };
  return clusters.filter(isAdvised).map(({ tenant, name }) => {
    advice.note(name, 'change of maxSurge');
    return orders.change(tenant, name, (spec) => ({
      ...spec,
      workers: spec.workers.map((pool) => ({ ...pool, maxSurge: 0 })),
    }));
  });
}

/** The last resort of a tenant, which counts as an exemption. */
export function intervene({ world, orders, clusters }: IncidentTarget): Promise<void>[] {
  const { exemptions } = world;
  return clusters.flatMap(({ tenant, name }) => {
    const explain = JSON.stringify(world.clusterNamed(name)?.['explain'] ?? {});
    const worker = /"target":"([^"]+-workers-\w+)","reason":"TooManyUnhealthy"/.exec(explain)?.[1];
    return exemptions.excuse({ tenantReplacedWorker: worker !== undefined })
      ? [orders.replace(tenant, name, worker)]
      : [];
  });
}
