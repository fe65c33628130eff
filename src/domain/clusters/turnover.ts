/** What a sync records about a pool, so that its workers leave at the right pace and in the right order. */
import { z } from 'zod';
import { replicasAfterSync, type MachineSetDraft } from './list-machine-sets';
import type { Stored } from '../shared/stored';

/** The latest listing of the pool's claimed local volumes. */
export const Claims = z.object({
  /** The hostnames of the workers that had one. */
  holders: z.array(z.string()),
  /** When the latest attempt ended, in epoch milliseconds. A sync clears it. */
  triedAt: z.number().optional(),
  /** How many attempts in a row have failed. */
  failures: z.number().optional(),
});
export type Claims = Stored<typeof Claims>;

/** After this many failed listings in a row, a removal no longer waits for one. */
export const MOST_LISTING_FAILURES = 20;

/** A sync removed workers of this pool and added others, so each old worker waits for a new one. */
export const Swap = z.object({
  /** How many of this pool's workers had to leave at the latest sync. */
  leaving: z.number(),
  /** The pools that get the new workers, each with the number of ready ones that it had then, or had lost since the swap began. */
  successors: z.record(z.string(), z.number()),
});
export type Swap = Stored<typeof Swap>;

/** Stored as `machine_sets.turnover`. It outlasts the pool's place in the template. */
export const Turnover = z.object({
  /** How many workers may be removed at once; absent for one. */
  parallelism: z.number().optional(),
  /** The class of the requests that do not name theirs, if the pool has had another since. */
  formerClass: z.string().optional(),
  /** The class that it had when it left the template. Releases up to 0.7.0 did not store it. */
  lastClass: z.string().optional(),
  /** The machines that a user chose for removal. */
  first: z.array(z.string()).optional(),
  /** Those of them that no user named: the successors of protected workers. Each stays while such a worker is down. */
  standIns: z.array(z.string()).optional(),
  swap: Swap.optional(),
  claims: Claims.optional(),
  /** The workers that it no longer lists by ID still have their own patches. Release 0.6.0 deleted those. */
  keepsPatches: z.literal(true).optional(),
});
export type Turnover = Stored<typeof Turnover>;

/** The stand-ins of a pool in which a failed worker is replaced. */
export interface StandInTerms {
  /** The names of those that stay. */
  readonly others: readonly string[];
  /** The failed worker is one, and its successor takes its place. */
  readonly isStandIn: boolean;
}

export interface StoredPool {
  readonly name: string;
  readonly replicas: number;
  readonly source: { readonly className?: string; readonly machineIds?: readonly string[] };
  readonly turnover: Turnover;
  /** Its machines and requests, without those that are being removed. */
  readonly machines: readonly { readonly id: string; readonly name: string; readonly ready: boolean }[];
  /** Some of its machines are being removed. */
  readonly isEmptying?: boolean;
}

interface PoolChange {
  readonly name: string;
  readonly was: StoredPool | undefined;
  readonly is: MachineSetDraft | undefined;
  readonly leaving: number;
  readonly ready: number;
  readonly wanted: number;
  readonly grows: boolean;
}

function compare(
  name: string,
  was: StoredPool | undefined,
  is: MachineSetDraft | undefined,
  first: number,
): PoolChange {
  const { machines = [], replicas = 0, source } = was ?? {};
  const wanted = is === undefined ? 0 : replicasAfterSync(is, was?.replicas ?? first);
  const named = is?.source.kind === 'machines' ? is.source.machineIds : undefined;
  const staying = machines.filter(({ id }) => named?.includes(id) ?? is !== undefined);
  const isUnlimited = is?.source.kind === 'class' && is.source.size === 'unlimited';
  const leaving = machines.length - (isUnlimited ? machines.length : Math.min(staying.length, wanted));
  const ready = staying.filter((machine) => machine.ready).length;
  return {
    name,
    was,
    is,
    wanted,
    leaving,
    ready,
    grows:
      named?.some((id) => source?.machineIds?.includes(id) !== true) ??
      (wanted > replicas && lacksWorkers({ leaving, ready, wanted })),
  };
}

/** The surplus of a pool that rolls may be requests that have no machine yet. */
const lacksWorkers = ({
  leaving,
  ready,
  wanted,
}: Pick<PoolChange, 'leaving' | 'ready' | 'wanted'>): boolean => leaving === 0 || ready < wanted;

function compareAll(
  stored: readonly StoredPool[],
  sets: readonly MachineSetDraft[],
  firstTarget: number,
): PoolChange[] {
  const before = new Map(stored.map((pool) => [pool.name, pool]));
  const after = new Map(sets.filter(({ role }) => role === 'worker').map((set) => [set.name, set]));
  return [...new Set([...before.keys(), ...after.keys()])].map((name) =>
    compare(name, before.get(name), after.get(name), firstTarget),
  );
}

/** The target of a new autoscaled pool. It starts with a worker if old ones leave and have no other successor to wait for. */
export function firstTargetOf(stored: readonly StoredPool[], sets: readonly MachineSetDraft[]): number {
  const changes = compareAll(stored, sets, 0);
  return changes.some(({ leaving }) => leaving > 0) && !changes.some(({ grows }) => grows) ? 1 : 0;
}

/** The turnover of each pool after a sync, by name. `first` are the machines that the sync's user chose for removal. */
export function turnoverAfterSync(
  stored: readonly StoredPool[],
  sets: readonly MachineSetDraft[],
  first: readonly string[] = [],
): Map<string, Turnover> {
  const changes = compareAll(stored, sets, firstTargetOf(stored, sets));
  const growing = changes.filter(({ grows }) => grows);
  // A successor that is complete stays one, because it can lose a worker before the old ones have left.
  const staying = changes.filter(({ wanted }) => wanted > 0);
  return new Map(
    changes.map((change) => {
      const { name, was, is, leaving } = change;
      const earlier = was?.turnover ?? {};
      const awaited = staying.filter((pool) => Object.hasOwn(earlier.swap?.successors ?? {}, pool.name));
      const successors = Object.fromEntries(
        [...growing, ...awaited].map((pool) => [pool.name, baselineOf(pool, changes)]),
      );
      const chosen = chosenAfterSync(change, first);
      const standIns = earlier.standIns?.filter((one) => chosen.includes(one) && !first.includes(one)) ?? [];
      const turnover: Turnover = {
        parallelism: is === undefined ? earlier.parallelism : is.deleteParallelism,
        formerClass: earlier.formerClass ?? formerClassOf(was, is),
        lastClass: lastClassOf(change),
        first: chosen.length > 0 ? chosen : undefined,
        standIns: standIns.length > 0 ? standIns : undefined,
        claims: earlier.claims && { holders: earlier.claims.holders },
        keepsPatches: keepsPatches(change) || undefined,
        swap: givesWay(change, changes) ? { leaving, successors } : unfinishedSwap(change, changes),
      };
      return [name, turnover];
    }),
  );
}

const lastClassOf = ({ was, is }: PoolChange): string | undefined =>
  is === undefined ? (was?.source.className ?? was?.turnover.lastClass) : undefined;

const givesWay = ({ was, leaving }: PoolChange, changes: readonly PoolChange[]): boolean =>
  leaving > 0 && (was?.turnover.swap !== undefined || changes.some(({ grows }) => grows));

/** A swap outlasts a sync while its last old workers drain, because they must wait if a new one is lost. */
function unfinishedSwap({ was, grows }: PoolChange, changes: readonly PoolChange[]): Swap | undefined {
  const swap = was?.isEmptying === true && !grows ? was.turnover.swap : undefined;
  const endsIt = (pool: PoolChange): boolean =>
    givesWay(pool, changes) || (pool.wanted === 0 && Object.hasOwn(swap?.successors ?? {}, pool.name));
  return changes.some(endsIt) ? undefined : swap;
}

/** A sync during a swap does not forget the new workers that were lost since. With several successors, nobody knows whose they were. */
function baselineOf({ name, ready }: PoolChange, changes: readonly PoolChange[]): number {
  const swaps = changes.flatMap(({ was, leaving }) => {
    const swap = was?.turnover.swap;
    return was === undefined || swap === undefined || leaving === 0
      ? []
      : { ...swap, removed: Math.max(0, swap.leaving - countSurplus(was)) };
  });
  const [[only, earlier = 0] = [], ...others] = new Map(
    swaps.flatMap(({ successors }) => Object.entries(successors)),
  );
  const removed = swaps.reduce((sum, swap) => sum + swap.removed, 0);
  return only === name && others.length === 0 ? Math.max(ready, earlier + removed) : ready;
}

function countSurplus({ machines, replicas, source: { machineIds } }: StoredPool): number {
  return machineIds === undefined
    ? Math.max(0, machines.length - replicas)
    : machines.filter(({ id }) => !machineIds.includes(id)).length;
}

function keepsPatches({ was, leaving }: PoolChange): boolean {
  const wereAllListed = was?.machines.every(({ id }) => was.source.machineIds?.includes(id)) === true;
  return leaving > 0 && (wereAllListed || was?.turnover.keepsPatches === true);
}

/** An earlier choice never takes the place of one that this sync makes. */
function chosenAfterSync({ was, leaving, grows }: PoolChange, first: readonly string[]): string[] {
  const names = was?.machines.map(({ name }) => name) ?? [];
  const earlier = names.filter((name) => was?.turnover.first?.includes(name));
  // A withdrawn replacement's successor is chosen before the pool counts its predecessor again.
  if (leaving === 0) {
    return grows ? [] : earlier;
  }
  const named = names.filter((name) => first.includes(name));
  return named.length === 0
    ? earlier
    : [...new Set([...named, ...earlier])].slice(0, Math.max(leaving, named.length));
}

function formerClassOf(was: StoredPool | undefined, is: MachineSetDraft | undefined): string | undefined {
  const className = is?.source.kind === 'class' ? is.source.className : undefined;
  return was?.source.className === className ? undefined : was?.source.className;
}
