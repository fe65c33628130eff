/** Decides the autoscaler's calls that change a pool. */
import type { Transition } from '../../machines/departure';
import { counted } from '../../shared/counted';
import { DomainError } from '../../shared/errors';
import { firstFew } from '../../shared/first-few';
import { holdsClaim, type MachineStorage } from '../../storage/local-volumes';
import { beginDeparture } from '../disruption/departure-transitions';
import type { GrowthLimit } from '../model/autoscaling-view';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { remainingHolders, whyVolumesKeep } from './keep-volumes';
import { failureOf, type Instance, type NodeGroup } from './node-groups';
import { whyProtected } from './protect-machine';

/** Written in one transaction, so that no reconcile replaces a removed machine or removes another. */
export interface PoolChange {
  readonly setId: string;
  readonly replicas?: number;
  /** The machine requests to deprovision. */
  readonly remove?: readonly string[];
  /** How the departures of their machines begin, by request ID. */
  readonly departures?: ReadonlyMap<string, Transition>;
  /** Null clears it. */
  readonly growthLimit?: GrowthLimit | null;
  readonly volumeHolders?: readonly string[];
  readonly event?: { readonly type: 'Normal' | 'Warning'; readonly reason: string; readonly message: string };
}

export interface Scaling {
  readonly changes: readonly PoolChange[];
  /** Returned to the autoscaler after the changes are written. */
  readonly refusal?: DomainError | undefined;
}

/** As long as the autoscaler's longest backoff, so that a lasting failure is always shown. */
const FAILURE_SHOWN_MS = 30 * 60_000;

const refused = (message: string): DomainError => new DomainError('refused', 'SCALING_REFUSED', message);

function requireScalable({ hold }: NodeGroup): void {
  if (hold !== undefined) {
    throw refused(hold);
  }
}

function requireCount(count: number, sign: string): void {
  if (count <= 0) {
    throw new DomainError('invalid', 'DELTA_INVALID', `delta must be ${sign}`);
  }
}

export function growPool(group: NodeGroup, delta: number): Scaling {
  const { set, maxSize, cap } = group;
  requireCount(delta, 'positive');
  requireScalable(group);
  const replicas = set.replicas + delta;
  if (replicas > maxSize) {
    throw refused(cap?.message ?? `pool ${set.name} has a maximum of ${counted(maxSize, 'machine')}`);
  }
  const message = `pool ${set.name} grows from ${set.replicas} to ${counted(replicas, 'worker')} for pending pods`;
  return {
    changes: [{ setId: set.id, replicas, event: { type: 'Normal', reason: 'PoolScaledUp', message } }],
  };
}

/** Lowers the target by cancelling instances that have no machine, newest first. */
export function cancelGrowth(snapshot: ClusterSnapshot, group: NodeGroup, delta: number): Scaling {
  requireCount(-delta, 'negative');
  requireScalable(group);
  const pending = group.instances.filter(
    ({ state, machine }) => state === 'creating' && machine === undefined,
  );
  const most = Math.min(pending.length, group.set.replicas - group.minSize);
  if (-delta > most) {
    throw refused(`pool ${group.set.name} has ${counted(most, 'machine request')} that can be cancelled`);
  }
  return { changes: [shrink(snapshot, group, pending.slice(delta))] };
}

export interface NamedNode {
  readonly name: string;
  readonly providerId: string;
}

/**
 * Removes those of the named machines that may go, and refuses the others. One that is already leaving changes nothing.
 * `storage` is what they hold now. */
export function removeNodes(
  snapshot: ClusterSnapshot,
  group: NodeGroup,
  nodes: readonly NamedNode[],
  storage: readonly MachineStorage[],
): Scaling {
  requireScalable(group);
  const instances = new Map(group.instances.map((instance) => [instance.id, instance]));
  const removed = new Set<Instance>();
  const refusals: string[] = [];
  const kept = new Map<string, string>();
  for (const node of nodes) {
    const instance = instances.get(node.providerId);
    if (instance === undefined) {
      refusals.push(`${JSON.stringify(node.name.slice(0, 80))} is not in pool ${group.set.name}`);
      continue;
    }
    if (instance.state === 'deleting' || removed.has(instance)) {
      continue;
    }
    const isAtMinimum = group.set.replicas - removed.size <= group.minSize;
    const why = whyStays(snapshot, instance, node) ?? (isAtMinimum ? group.floor : undefined);
    const ofVolumes = instance.machine && whyVolumesKeep(storage, instance.machine.hostname);
    const reason = why ?? ofVolumes;
    if (reason === undefined) {
      removed.add(instance);
      continue;
    }
    refusals.push(`${nameOf(instance)} stays, because ${reason}`);
    if (why === undefined && instance.machine !== undefined) {
      kept.set(instance.machine.hostname, reason);
    }
  }
  return {
    changes: [
      ...(removed.size === 0 ? [] : [shrink(snapshot, group, [...removed])]),
      ...keep(group, kept, storage),
    ],
    refusal: refusals.length === 0 ? undefined : refused(firstFew(refusals)),
  };
}

const nameOf = ({ request, id }: Instance): string => request?.name ?? id;

/** Says why machines stay for their volumes, and protects the holders, so that the autoscaler does not drain them again. */
function keep(
  { set }: NodeGroup,
  reasons: ReadonlyMap<string, string>,
  storage: readonly MachineStorage[],
): PoolChange[] {
  const holders = storage
    .filter((one) => reasons.has(one.hostname) && holdsClaim(one))
    .map(({ hostname }) => hostname);
  const volumeHolders = [...(set.volumeHolders ?? []), ...holders];
  return [...reasons].map(([hostname, why]) => {
    const message = `pool ${set.name} keeps ${hostname}, because ${why}`;
    const isHolder = holders.includes(hostname);
    return {
      setId: set.id,
      ...(isHolder && { volumeHolders }),
      event: { type: isHolder ? 'Normal' : 'Warning', reason: 'ScaleDownRefused', message },
    };
  });
}

/** Ends the protection of the `checked` machines that hold no claimed volume any more. */
export function releaseHolders(
  groups: readonly NodeGroup[],
  checked: readonly string[],
  storage: readonly MachineStorage[],
): Scaling {
  const changes = groups.flatMap(({ set }): PoolChange[] => {
    const volumeHolders = remainingHolders(set, checked, storage);
    return volumeHolders.length < (set.volumeHolders?.length ?? 0) ? [{ setId: set.id, volumeHolders }] : [];
  });
  return { changes };
}

/**
 * A request without a machine is the autoscaler's to cancel. Once the machine exists, only repair acts on it until it is
 * healthy. If the autoscaler finds no Node for an instance, it names the instance by its ID, and has drained nothing.
 */
function whyStays(
  snapshot: ClusterSnapshot,
  { id, machine }: Instance,
  { name }: NamedNode,
): string | undefined {
  return (
    machine &&
    (whyProtected(snapshot, machine) ??
      (name === id ? "its Node lacks the machine's provider ID" : undefined))
  );
}

function shrink(snapshot: ClusterSnapshot, { set }: NodeGroup, instances: readonly Instance[]): PoolChange {
  const replicas = set.replicas - instances.length;
  const requests = instances.flatMap(({ request }) => request ?? []);
  const departures = new Map(
    instances.flatMap(({ request, machine }) =>
      request && machine ? [[request.id, beginDeparture(snapshot, machine, 'Autoscaler')] as const] : [],
    ),
  );
  const change = { setId: set.id, replicas, remove: requests.map(({ id }) => id), departures };
  const sizes = `from ${set.replicas} to ${counted(replicas, 'worker')}`;
  const unserved = instances.find(
    ({ request, machine }) => request !== undefined && machine === undefined,
  )?.request;
  if (unserved !== undefined) {
    const growthLimit = { ...failureOf(set, unserved), failedAt: snapshot.now.toISOString() };
    const message = `${growthLimit.message}; its target drops ${sizes}`;
    return { ...change, growthLimit, event: { type: 'Warning', reason: 'PoolCannotGrow', message } };
  }
  const unneeded =
    requests.length === 0 ? '' : `: no pod needs ${firstFew(requests.map(({ name }) => name))}`;
  const message = `pool ${set.name} shrinks ${sizes}${unneeded}`;
  return { ...change, event: { type: 'Normal', reason: 'PoolScaledDown', message } };
}

/** Updates why each pool is not growing. The autoscaler does not ask for more than `maxSize`, so no refusal would show it. */
export function updateLimits({ now }: ClusterSnapshot, groups: readonly NodeGroup[]): Scaling {
  const changes = groups.flatMap((group): PoolChange[] => {
    const { set, maxSize, cap } = group;
    const stored = set.growthLimit;
    const reachedCap = maxSize <= set.replicas ? cap : undefined;
    const limit = reachedCap ?? recentFailure(group, now);
    if (limit?.message === stored?.message) {
      return [];
    }
    const event = limit && ({ type: 'Warning', reason: 'PoolCannotGrow', message: limit.message } as const);
    return [{ setId: set.id, growthLimit: limit ?? null, ...(event && { event }) }];
  });
  return { changes };
}

/** The pool's last failure to grow, unless it is old or a machine has appeared since. */
function recentFailure({ set: { growthLimit }, instances }: NodeGroup, now: Date): GrowthLimit | undefined {
  if (growthLimit?.failedAt === undefined) {
    return undefined;
  }
  const failedAt = new Date(growthLimit.failedAt);
  const isRecent = now.getTime() - failedAt.getTime() < FAILURE_SHOWN_MS;
  const hasGrown = instances.some(({ machine }) => machine !== undefined && machine.firstSeenAt > failedAt);
  return isRecent && !hasGrown ? growthLimit : undefined;
}
