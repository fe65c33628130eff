/** Gives the Nodes of autoscaled pools their provider IDs, and protects those that the autoscaler must not drain. */
import { providerIdOf } from '../../autoscaling/autoscaler-identity';
import { nodeNameOf } from '../../machines/reported-names';
import type { PoolNode } from '../model/autoscaling-view';
import { NOTHING, type Contribution } from '../model/cluster-plan';
import { activeMachines, type ClusterSnapshot } from '../model/cluster-snapshot';
import { step } from '../model/cluster-step';
import { findApiServer } from '../observe/find-api-server';
import { whyProtected } from './protect-machine';

/** The delay after a failure, or while no autoscaler runs. */
const RETRY_MS = 60_000;
/** The delay otherwise. A Node that was deleted and has registered again needs its ID again. */
const RESYNC_MS = 5 * 60_000;

export const NOT_RUNNING =
  'cluster-autoscaler does not hold its lease, so the pools keep their size until it runs';

function wantedNodes(snapshot: ClusterSnapshot): (PoolNode & { readonly isReady: boolean })[] {
  const pools = new Set(snapshot.sets.flatMap(({ id, autoscale }) => (autoscale ? id : [])));
  return activeMachines(snapshot)
    .filter(({ setId, configAppliedAt }) => pools.has(setId) && configAppliedAt !== undefined)
    .map((machine) => ({
      name: nodeNameOf(machine),
      providerId: providerIdOf(machine.requestId ?? machine.id),
      isProtected: whyProtected(snapshot, machine) !== undefined,
      isReady: machine.facts?.nodeReady === true,
    }));
}

/** It includes readiness, because a Node that becomes Ready may have registered only now. */
const fingerprintOf = (nodes: ReturnType<typeof wantedNodes>): string =>
  nodes.map(({ name, isProtected, isReady }) => `${name}:${Number(isProtected)}${Number(isReady)}`).join();

export function planPoolNodes(snapshot: ClusterSnapshot): Contribution {
  const { name, poolNodes: last, restore } = snapshot.cluster;
  const hasPools = snapshot.sets.some(({ autoscale }) => autoscale !== undefined);
  // After the last pool stops being autoscaled, one more step removes the protections.
  const via = (hasPools || last !== undefined) && restore === undefined ? findApiServer(snapshot) : undefined;
  if (via === undefined) {
    return NOTHING;
  }
  const nodes = wantedNodes(snapshot);
  const fingerprint = hasPools ? fingerprintOf(nodes) : 'off';
  const problem = last?.failure ?? (last?.isRunning === false ? NOT_RUNNING : undefined);
  const ageMs = Math.abs(snapshot.now.getTime() - Date.parse(last?.at ?? ''));
  if (last?.fingerprint === fingerprint && ageMs < (problem === undefined ? RESYNC_MS : RETRY_MS)) {
    return problem === undefined
      ? NOTHING
      : { steps: [], waiting: [{ on: 'autoscaling', message: problem }] };
  }
  const fields = { viaMachineId: via.id, nodes, fingerprint };
  return {
    steps: [step('SyncPoolNodes', name, 'the autoscaler finds machines by their Nodes', fields)],
    waiting: [],
  };
}
