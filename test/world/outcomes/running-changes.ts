/** Compares a cluster's simulated machines with what a template or a command has asked for. */
import { isDeepStrictEqual } from 'node:util';
import type { ClusterSpec, PatchSpec } from '../../../src/domain/clusters/cluster-spec';
import { listMachineSets } from '../../../src/domain/clusters/list-machine-sets';
import type { Row } from '../database/match-row';
import { hasMark } from '../universe/cluster-status';
import { STATIC_PODS } from '../universe/kubernetes-parts';
import { keysOf } from '../key-invariants';
import type { Machine } from '../universe/machine';
import type { World } from '../universe/world';

/** One thing that a request asks of every machine. */
export interface Demand {
  readonly what: string;
  readonly isMetBy: (machine: Machine) => boolean;
}

export const requestOf = ({ database }: World, { requestId }: Machine): Row | undefined =>
  database.table('machineRequest').rows.find(({ id }) => id === requestId);

/** The machines that have a config of the cluster, and that Quorate still counts as its own. */
export const configuredMachines = (world: World, clusterId: unknown): Machine[] =>
  world.center.machines.filter(
    (m) =>
      m.clusterId === clusterId &&
      m.exists &&
      m.config !== undefined &&
      !m.isAbandoned &&
      requestOf(world, m) !== undefined,
  );

export const isLocked = (world: World, { requestId }: Machine): boolean => hasMark(world, requestId, 'lock');

export const isLeaving = (world: World, machine: Machine): boolean =>
  requestOf(world, machine)?.['deprovisionRequestedAt'] !== null;

/** The machines that a change must reach. */
export const stayingMachines = (world: World, clusterId: unknown): Machine[] =>
  configuredMachines(world, clusterId).filter((m) => !isLocked(world, m) && !isLeaving(world, m));

/** The static pods that work on at least one of the cluster's machines. */
export function servingComponents({ center, clock }: World, clusterId: unknown): string[] {
  const machines = center.machines.filter((m) => m.clusterId === clusterId);
  // A machine may have come up since the last regular sample.
  machines.forEach((machine) => machine.sample(center.etcdOf(machine)));
  return STATIC_PODS.filter((pod) => machines.some(({ service }) => service.worksSince(pod, clock.now)));
}

/** What a sync from `before` to `after` asks of the machines. Without `before`, that is all of the template. */
export function demandsOfSync(world: World, before: ClusterSpec | undefined, after: ClusterSpec): Demand[] {
  const isResized = !isDeepStrictEqual(before?.controlPlane.source, after.controlPlane.source);
  return [
    ...(before?.talosVersion === after.talosVersion ? [] : [runsTalos(after)]),
    ...(before?.kubernetesVersion === after.kubernetesVersion ? [] : [runsKubernetes(after)]),
    ...demandsOfPatches(before, after),
    ...(isResized ? [hasSize(world, after)] : []),
  ];
}

export const runsTalos = ({ talosVersion }: ClusterSpec): Demand => ({
  what: `Talos ${talosVersion}`,
  isMetBy: (machine) => machine.talosVersion === talosVersion,
});

export const runsKubernetes = ({ kubernetesVersion }: ClusterSpec): Demand => ({
  what: `Kubernetes ${kubernetesVersion}`,
  isMetBy: ({ kubernetes }) => Object.values(kubernetes.versions).every((one) => one === kubernetesVersion),
});

/** A patch of a run sets one value, which no other part of a config has. */
const valueOf = ({ content }: PatchSpec): string => /([\w-]+)(=true)?[}\s]*$/.exec(content)?.[1] ?? content;

const patchesOf = (spec: ClusterSpec | undefined): PatchSpec[] =>
  spec === undefined ? [] : [...spec.patches, ...spec.controlPlane.patches];

function demandsOfPatches(before: ClusterSpec | undefined, after: ClusterSpec): Demand[] {
  const has = ({ config }: Machine, patch: PatchSpec): boolean =>
    new RegExp(`(?<![\\w-])${valueOf(patch)}(?![\\w-])`).test(config?.text ?? '');
  const isForWorkers = (patch: PatchSpec): boolean =>
    after.patches.includes(patch) && patch.content.startsWith('machine:');
  const onlyIn = (spec: ClusterSpec | undefined, other: ClusterSpec | undefined): PatchSpec[] =>
    patchesOf(spec).filter((patch) => !patchesOf(other).map(valueOf).includes(valueOf(patch)));
  const added = onlyIn(after, before).map((patch): Demand => ({
    what: `the patch with ${valueOf(patch)}`,
    isMetBy: (machine) => has(machine, patch) || !(machine.isControlPlane || isForWorkers(patch)),
  }));
  const removed = onlyIn(before, after).map((patch): Demand => ({
    what: `the removal of the patch with ${valueOf(patch)}`,
    isMetBy: (machine) => !has(machine, patch),
  }));
  return [...added, ...removed];
}

/** Whether a control-plane machine has the shape that its set now asks for. */
export function hasWantedShape(world: World, machine: Machine): boolean {
  const request = requestOf(world, machine);
  const [set] = world.database.table('machineRequestSet').find({ where: { id: request?.['requestSetId'] } });
  return isDeepStrictEqual((request?.['spec'] as Row | undefined)?.['shape'], set?.['shape']);
}

function hasSize(world: World, spec: ClusterSpec): Demand {
  const replicas = listMachineSets(spec)[0]?.replicas;
  return {
    what: `the size ${JSON.stringify(spec.controlPlane.source)}`,
    isMetBy: (machine) =>
      !machine.isControlPlane ||
      (hasWantedShape(world, machine) && world.center.etcdOf(machine)?.voters.length === replicas),
  };
}

/** A rotation gives every machine a certificate of an authority that none has now. */
export function hasNewAuthority(world: World, clusterId: unknown): Demand {
  const old = configuredMachines(world, clusterId)
    .filter(({ isControlPlane }) => isControlPlane)
    .map(({ config }) => config?.authority);
  return { what: 'a new CA', isMetBy: ({ config }) => !old.includes(config?.authority) };
}

/** A rotation that was asked for a new signing key leaves no API server that accepts a key of now. */
export function hasNewKeys(world: World, clusterId: unknown): Demand {
  const acceptedBy = ({ config, isControlPlane }: Machine): string[] =>
    isControlPlane && config ? Object.values(keysOf(config)).flat() : [];
  const old = configuredMachines(world, clusterId).flatMap(acceptedBy);
  return {
    what: 'new keys alone',
    isMetBy: (machine) => !acceptedBy(machine).some((key) => old.includes(key)),
  };
}

export function hasRestoredEtcd({ center, clock }: World): Demand {
  const askedAt = clock.now;
  return {
    what: 'the restored etcd',
    isMetBy: (machine) => (center.etcdOf(machine)?.restoredAt ?? 0) >= askedAt,
  };
}

/** Describes the first demand that one of the machines does not meet. */
export function findUnmet(demands: readonly Demand[], machines: readonly Machine[]): string | undefined {
  for (const { what, isMetBy } of demands) {
    const machine = machines.find((one) => !isMetBy(one));
    if (machine !== undefined) {
      return `${machine.ref} lacks ${what}`;
    }
  }
  return undefined;
}
