/** A worker whose Node is Ready is drained before it is wiped or destroyed, unless a person forces its removal. */
import { DRAIN_LIMIT_MS } from '../../../src/domain/planner/disruption/plan-drain';
import type { ClusterSnapshot } from '../../../src/domain/planner/model/cluster-snapshot';
import type { ClusterStep } from '../../../src/domain/planner/model/cluster-step';
import type { MemoryDatabase } from '../database/memory-database';
import { listMachines, machineBehind, type Records } from '../universe/cluster-status';
import { holdsData } from '../universe/local-volumes';
import type { Machine } from '../universe/machine';
import type { Action, Surroundings } from '../universe/talos-api';

/** Longer than a server can be suspended between planning a step and running it. */
export const KNOWN_MS = 2 * 60_000;

export type WorkerBefore = Pick<Machine, 'readySince' | 'drain'>;

/** A drain may be given up once evictions have been tried for its time limit. `budgetsHoldWorkers` says when it must not. */
export function noteGivenUpDrain({ center, clock }: Surroundings, step: ClusterStep): void {
  const { drain } =
    center.machines.find(({ id }) => step.type === 'GiveUpDrain' && id === step.machineId) ?? {};
  if (drain !== undefined && clock.now - drain.since >= DRAIN_LIMIT_MS - KNOWN_MS) {
    drain.outcome ??= 'given-up';
  }
}

/** Only a pool's own drain timeout gives up a leaving worker's drain against a budget, and never for one with data. */
export function budgetsHoldWorkers(
  { center }: Surroundings,
  step: ClusterStep,
  { machines, sets }: ClusterSnapshot,
): string | undefined {
  const seen = machines.find(({ id }) => step.type === 'GiveUpDrain' && id === step.machineId);
  const machine = center.machines.find(({ id }) => id === seen?.id);
  if (machine === undefined || seen?.departure.state !== 'Draining' || !seen.drain?.budgets?.length) {
    return undefined;
  }
  const hasTimeout = sets.some(({ id, drainLimitMs }) => id === seen.setId && drainLimitMs !== undefined);
  const hasData = seen.history.healthyAt !== undefined && holdsData(machine);
  return hasTimeout && !hasData ? undefined : `the drain of ${step.target} is given up against a budget`;
}

/** A budget holds the reboot of a healthy worker, unless its pool has a timeout, a CA rotation is open or a person overrides it. */
export function budgetsHoldReboots(
  _: Surroundings,
  step: ClusterStep,
  { cluster, machines, sets }: ClusterSnapshot,
): string | undefined {
  const seen = machines.find(({ id }) => step.type === 'GiveUpDrain' && id === step.machineId);
  if (seen?.role !== 'worker' || seen.departure.state !== 'InService' || !seen.drain?.budgets?.length) {
    return undefined;
  }
  const isAllowed =
    seen.facts?.ready !== true ||
    sets.some(({ id, drainLimitMs }) => id === seen.setId && drainLimitMs !== undefined) ||
    (cluster.caRotation ?? cluster.maintenance?.budgetsOverriddenAt) !== undefined;
  return isAllowed ? undefined : `${step.target} reboots against a budget`;
}

/** Describes the workers that still have Quorate's cordon. A cluster that has converged has none. */
export const cordonedWorkers = (records: Records): string[] =>
  records.center.machines
    .filter((m) => m.drain !== undefined && m.isUp)
    .filter((m) =>
      listMachines(records, m.clusterId, 'worker').some((one) => machineBehind(records, one) === m),
    )
    .map(({ ref }) => `${ref} is cordoned`);

export function drainsReadyWorker(
  { database, clock }: Pick<Surroundings, 'clock'> & { readonly database: MemoryDatabase },
  { kind, machine }: Action,
  { readySince, drain }: WorkerBefore,
): string | undefined {
  if ((kind !== 'Reset' && kind !== 'Destroy') || drain?.outcome !== undefined || machine.isForced) {
    return undefined;
  }
  const [cluster] = database.table('cluster').find({ where: { id: machine.clusterId } });
  const [request] = database.table('machineRequest').find({ where: { id: machine.requestId } });
  // Once a machine is handed to its provider, Quorate cannot take it back.
  const decidedAt = (request?.['gateOpenedAt'] as Date | null | undefined)?.getTime() ?? clock.now;
  return cluster?.['deleteRequestedAt'] === null && decidedAt - readySince >= KNOWN_MS
    ? `${kind} on ${machine.ref}, whose Node is Ready and ${drain === undefined ? 'was never drained' : 'still runs pods'}`
    : undefined;
}
