/** What a probe asks of each of a cluster's machines. */
import { agentsOutdatedSince } from '../../../domain/konnectivity/agent-settling';
import { usesKonnectivity } from '../../../domain/konnectivity/konnectivity';
import { isLasting } from '../../../domain/machines/machine-outages';
import { nodeNameOf } from '../../../domain/machines/reported-names';
import { requestsServingCertificates } from '../../../domain/metrics-server/serving-certificates';
import { awaitsSlowApi } from '../../../domain/planner/observe/health/awaits-slow-api';
import type { TalosTarget } from '../../ports/talos-machines';
import type { ClusterRows, MachineRow } from '../cluster-rows';
import { withFeaturesInForce } from '../config/reverted-patches';

/** Every machine has all others as peers, so a few workers are enough to find one that is cut off. */
const PEER_OBSERVERS = 10;

export const roleOf = ({ sets }: ClusterRows, { setId }: MachineRow): TalosTarget['role'] =>
  sets.find(({ id }) => id === setId)?.role ?? 'worker';

/** Returns the function that describes a machine's probe, without the cluster's secrets. */
export function probeTargetsOf(rows: ClusterRows): (machine: MachineRow, now: Date) => TalosTarget {
  const { cluster } = rows;
  const workers = workersOf(rows);
  const members = rows.machines.filter(
    (m) => roleOf(rows, m) === 'control-plane' && m.history.memberId !== undefined,
  );
  // The members' peers show which workers reach them without Quorate.
  const observers =
    cluster.managed && workers.length > 0
      ? [
          ...workers
            .map(({ id }) => id)
            .sort()
            .slice(0, PEER_OBSERVERS),
          ...members.map(({ id }) => id),
        ]
      : [];
  const ofCluster = {
    ...(usesKonnectivity(withFeaturesInForce(rows)) && {
      konnectivity: true,
      agentNode: agentNodeOf(rows),
      watchesAgents: agentsOutdatedSince(cluster.conditions) !== undefined,
    }),
    ...(workers.length > 0 && { hasWorkers: true, servingNodes: servingNodesOf(rows) }),
    ...(cluster.restore !== undefined && { watchesRootCa: true }),
    ...rotationTerms(rows),
  };
  return (machine, now) => {
    const role = roleOf(rows, machine);
    return {
      talosEndpoint: machine.talosEndpoint,
      kubernetesEndpoint: machine.kubernetesEndpoint,
      role,
      ...ofCluster,
      ...(expectsMaintenance(machine) && { expectsMaintenance: true }),
      ...(awaitsSlowApi(machine, members) && { awaitsSlowApi: true }),
      ...(cluster.managed && role === 'control-plane' && { hasOnlySystemVolumes: true }),
      ...(observers.includes(machine.id) && { watchesPeers: true }),
      ...(role === 'control-plane' &&
        (restartsComponents(machine) || machine.history.hasStaleStatuses) && { watchesContainers: true }),
      ...memoryTerms(machine, now),
    };
  };
}

function rotationTerms(rows: ClusterRows): Pick<TalosTarget, 'watchesChain' | 'distrustsOldKubelets'> {
  const { crossSignedFrom, nodes } = rows.cluster.credentials ?? {};
  return {
    ...(crossSignedFrom !== undefined &&
      usesKonnectivity(withFeaturesInForce(rows)) && { watchesChain: true }),
    ...(nodes?.renewals === 'blocked' && { distrustsOldKubelets: true }),
  };
}

/** Full memory is an outage of its own, which must be confirmed before the first repair is due. */
function memoryTerms({ history }: MachineRow, now: Date): Pick<TalosTarget, 'watchesMemory'> {
  const { serving } = history.outages ?? {};
  const isDown = serving !== undefined && isLasting(serving, now);
  return isDown || history.overloadedAt !== undefined ? { watchesMemory: true } : {};
}

export function workersOf({ sets, machines }: ClusterRows): MachineRow[] {
  const pools = new Set(sets.flatMap(({ id, role }) => (role === 'worker' ? id : [])));
  return machines.filter(({ setId, gone }) => pools.has(setId) && !gone);
}

/** The workers' Nodes, if Quorate approves their serving certificates. */
export const servingNodesOf = (rows: ClusterRows): string[] | undefined =>
  requestsServingCertificates(rows.cluster.spec) ? workersOf(rows).map(nodeNameOf) : undefined;

/** The Node of a ready worker, if the API servers reach it through konnectivity. */
export function agentNodeOf(rows: ClusterRows): string | undefined {
  const worker = workersOf(rows).find(({ facts }) => facts?.nodeReady === true);
  return worker && usesKonnectivity(withFeaturesInForce(rows)) ? nodeNameOf(worker) : undefined;
}

const restartsComponents = ({ kubernetes, configChange }: MachineRow): boolean =>
  kubernetes?.sent !== undefined || configChange !== undefined;

/** Whether a machine is probably in maintenance mode: new or reset. False if unreachable, to avoid a second timeout. */
const expectsMaintenance = ({ facts, configAppliedAt, resetSentAt }: MachineRow): boolean =>
  resetSentAt === undefined
    ? configAppliedAt === undefined && (facts === undefined || facts.contact === 'maintenance')
    : facts?.contact !== 'unreachable';
