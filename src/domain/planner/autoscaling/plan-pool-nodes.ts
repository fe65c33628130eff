/**
 * Gives workers' Nodes the labels and taints of their pools. In autoscaled pools it also sets their provider IDs, and
 * protects those that the autoscaler must not drain. Only those are checked again while nothing changes.
 */
import { providerIdOf } from '../../autoscaling/autoscaler-identity';
import { labelsAndTaintsOf, printTaint } from '../../kubernetes/labels-and-taints';
import { nodeNameOf } from '../../machines/reported-names';
import { sortKeys } from '../../shared/sort-keys';
import type { PoolNode, PoolNodesRecord, TaintTimes, WantedNodes } from '../model/autoscaling-view';
import { NOTHING, waitFor, type Contribution } from '../model/cluster-plan';
import type { ClusterSnapshot, MachineView } from '../model/cluster-snapshot';
import { step } from '../model/cluster-step';
import { findApiServer } from '../observe/health/find-api-server';
import { whyProtected } from './protect-machine';
import { memberMachines } from '../observe/supply/member-machines';
import type { Wait } from '../model/wait';

/** The delay after a failure, or while no autoscaler runs. */
const RETRY_MS = 60_000;
/** The delay otherwise. A Node that was deleted and has registered again needs its ID again. */
const RESYNC_MS = 5 * 60_000;
const MOST_TAINT_KEYS = 1000;

export const NOT_RUNNING =
  'cluster-autoscaler does not hold its lease, so the pools keep their size until it runs';

/** A pool that has left the template keeps its labels and taints, so that no other pods land on its last workers. */
function listNodes(snapshot: ClusterSnapshot): { readonly node: PoolNode; readonly machine: MachineView }[] {
  const pools = new Map(
    snapshot.sets.filter(({ role, retired }) => role === 'worker' && !retired).map((set) => [set.id, set]),
  );
  return memberMachines(snapshot).flatMap((machine) => {
    const pool = pools.get(machine.setId);
    if (pool === undefined || machine.installation !== 'ConfigApplied') {
      return [];
    }
    const scaled = pool.autoscale && {
      providerId: providerIdOf(machine.requestId ?? machine.id),
      isProtected: whyProtected(snapshot, machine) !== undefined,
    };
    return { machine, node: { name: nodeNameOf(machine), pool: pool.name, ...scaled } };
  });
}

/** A Node may have registered again if its readiness changed, its kubelet restarted or etcd was restored. */
function fingerprintOf(
  { cluster }: ClusterSnapshot,
  nodes: ReturnType<typeof listNodes>,
  pools: WantedNodes['pools'],
): string {
  const states = nodes.map(({ node, machine: { facts, history } }) =>
    [node.name, node.isProtected, facts?.nodeReady, history.registeredKubelet].join(':'),
  );
  return JSON.stringify([cluster.bootstrappedAt, sortKeys(pools), states.join()]);
}

const poolsOf = ({ cluster }: ClusterSnapshot): WantedNodes['pools'] =>
  Object.fromEntries(cluster.spec.workers.map((pool) => [pool.name, labelsAndTaintsOf(pool)]));

export const currentFingerprint = (snapshot: ClusterSnapshot): string =>
  fingerprintOf(snapshot, listNodes(snapshot), poolsOf(snapshot));

export function planPoolNodes(snapshot: ClusterSnapshot): Contribution {
  const { name, poolNodes: last, restore } = snapshot.cluster;
  const listed = listNodes(snapshot);
  const isAutoscaled = snapshot.sets.some(({ autoscale }) => autoscale !== undefined);
  // After the last pool stops being autoscaled, one more step removes the protections.
  const isNeeded = isAutoscaled || listed.length > 0 || (last !== undefined && last.isAutoscaled !== false);
  const via = isNeeded && restore === undefined ? findApiServer(snapshot) : undefined;
  if (via === undefined) {
    return NOTHING;
  }
  const pools = poolsOf(snapshot);
  const fingerprint = fingerprintOf(snapshot, listed, pools);
  if (last?.fingerprint === fingerprint && last.isAutoscaled === isAutoscaled && !isDue(snapshot, last)) {
    const problem = problemOf(last);
    return problem === undefined ? NOTHING : waitFor(problem);
  }
  const keys = Object.values(pools).flatMap(({ taints }) => taints.map(({ key }) => key));
  const taintKeys = [...new Set([...keys, ...(last?.taintKeys ?? [])])].slice(0, MOST_TAINT_KEYS);
  const taintTimes = taintTimesOf(snapshot, pools);
  const fields = {
    viaMachineId: via.id,
    nodes: listed.map(({ node, machine: { configAppliedAt = snapshot.now } }) => {
      const newer = (pools[node.pool]?.taints ?? []).filter(
        (taint) => Date.parse(taintTimes[node.pool]?.[printTaint(taint)] ?? '') >= configAppliedAt.getTime(),
      );
      return newer.length === 0 ? node : { ...node, newerTaintKeys: newer.map(({ key }) => key) };
    }),
    taintTimes,
    pools,
    taintKeys,
    fingerprint,
  };
  return {
    steps: [step('SyncPoolNodes', name, "the workers' Nodes must match their pools", fields)],
    waiting: [],
  };
}

/** The taints of a pool that is seen for the first time are in the configs of all its machines. */
function taintTimesOf({ cluster, now }: ClusterSnapshot, pools: WantedNodes['pools']): TaintTimes {
  const before = new Map(Object.entries(cluster.poolNodes?.taintTimes ?? {}));
  return Object.fromEntries(
    Object.entries(pools).map(([pool, { taints }]) => {
      const known = before.get(pool);
      const times = taints.map(printTaint).map((taint): [string, string | null] => {
        const time = known === undefined ? null : known[taint];
        return [taint, time === undefined ? now.toISOString() : time];
      });
      return [pool, Object.fromEntries(times)];
    }),
  );
}

function problemOf({ failure, isAutoscaled, isRunning, awaitsIds }: PoolNodesRecord): Wait | undefined {
  const on = isAutoscaled === true ? 'autoscaling' : "the workers' Nodes";
  if (failure !== undefined) {
    return { on, cause: 'PoolNodes', error: failure };
  }
  return isAutoscaled === true && !isRunning
    ? { on, cause: 'AutoscalerNotRunning' }
    : awaitsIds && { on, cause: 'ProviderId' };
}

function isDue({ now }: ClusterSnapshot, last: PoolNodesRecord): boolean {
  const ageMs = Math.abs(now.getTime() - Date.parse(last.at));
  return problemOf(last) === undefined ? last.isAutoscaled === true && ageMs >= RESYNC_MS : ageMs >= RETRY_MS;
}
