/** Compares a provider's records with what its agent has found in the firewalls. */
import { isAssigned, isSameHolding, type Assignment, type Holding } from './assignment';

export interface RangeState {
  readonly revision: bigint;
  readonly appliedRevision: bigint;
  /** The firewalls may know more than the records, until they are reported at this revision or a later one. */
  readonly unverifiedSince: bigint | null;
}

export interface FirewallReport {
  /** The revision that the agent had applied before it read the firewalls. */
  readonly revision: bigint;
  /** Undefined if it could not read them all. */
  readonly held: readonly Holding[] | undefined;
}

export interface Corrections {
  readonly state: RangeState;
  /** Released addresses that have left every firewall, so that their quarantine begins. */
  readonly left: readonly Assignment[];
  readonly released: readonly Assignment[];
  /** Assignments that the records had lost. */
  readonly found: readonly Holding[];
  /** Addresses that a firewall has without an assignment. They count as just released. */
  readonly strays: readonly Holding[];
}

const NOTHING = { left: [], released: [], found: [], strays: [] } as const;

/** @param open the provider's assignments that have not left the firewalls. */
export function evaluateFirewalls(
  state: RangeState,
  open: readonly Assignment[],
  { revision, held }: FirewallReport,
): Corrections {
  if (revision > state.revision) {
    // The database has lost commits, as after a failover.
    return { ...NOTHING, state: { ...state, revision: revision + 1n, unverifiedSince: revision + 1n } };
  }
  if (state.unverifiedSince !== null) {
    return held === undefined || revision < state.unverifiedSince
      ? { ...NOTHING, state }
      : adopt(state, open, held);
  }
  const applied = {
    ...state,
    appliedRevision: revision > state.appliedRevision ? revision : state.appliedRevision,
  };
  return held === undefined ? { ...NOTHING, state: applied } : confirm(applied, open, revision, held);
}

/** The firewalls are newer than restored records, so an address belongs to the cluster whose workers have it. */
function adopt(state: RangeState, open: readonly Assignment[], held: readonly Holding[]): Corrections {
  const assigned = open.filter(isAssigned);
  const agreed = new Set(assigned.filter((one) => isAmong(held, one)).map(({ address }) => address));
  const unknown = held.filter((one) => !agreed.has(one.address) && !isAmong(open, one));
  const found = new Map(unknown.map((one) => [one.address, one]));
  return {
    ...NOTHING,
    state: { ...state, revision: state.revision + 1n, unverifiedSince: null },
    released: assigned.filter(({ address }) => found.has(address)),
    found: [...found.values()],
  };
}

function confirm(
  state: RangeState,
  open: readonly Assignment[],
  revision: bigint,
  held: readonly Holding[],
): Corrections {
  const assigned = open.filter(isAssigned);
  const applied = open.filter((one) => one.revision <= revision);
  const unassigned = held.filter((one) => !isAmong(assigned, one));
  const lingering = new Set(unassigned.map(({ address }) => address));
  // Nobody can release the address of a cluster that a restore lost, so it ends with that cluster's workers.
  const released = applied.filter(
    (one) => isAssigned(one) && one.clusterName === null && !isAmong(held, one),
  );
  const strays = revision === state.revision ? unassigned.filter((one) => !isAmong(open, one)) : [];
  return {
    state: { ...state, revision: state.revision + (released.length + strays.length > 0 ? 1n : 0n) },
    left: applied.filter((one) => !isAssigned(one) && !lingering.has(one.address)),
    released,
    found: [],
    strays,
  };
}

const isAmong = (all: readonly Holding[], one: Holding): boolean =>
  all.some((other) => isSameHolding(one, other));
