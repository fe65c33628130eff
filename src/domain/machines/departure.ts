/** The state machine of a worker's removal. Every removal can be withdrawn until its wipe is ordered. */
import { z } from 'zod';
import { word, type Stored } from '../shared/stored';

export type DepartureState =
  /** Its removal has not begun. `departurePhase` tells whether it is queued for one. */
  | 'InService'
  /** It still takes pods, and waits for its turn and for the template's health checks. */
  | 'Waiting'
  | 'Draining'
  /** Its Node is down, and its data disk must not be deleted yet. */
  | 'Stranded'
  /** The wipe was ordered, which is final. */
  | 'Wiping'
  /** Its removal was withdrawn, and its Node is not Ready and uncordoned yet. */
  | 'Returning';

/** A `Roll` is a change of the pool's class, or a move of its workers to another pool. */
export type DepartureReason = 'ScaleDown' | 'Roll' | 'Replacement' | 'Repair' | 'Autoscaler';

export const DepartureTerms = z.object({
  reason: word<DepartureReason>(),
  /** A disruption budget or a health check has held its data disk, which may therefore have the last replica. */
  isHeld: z.boolean(),
  /** It was protected or locked when it was chosen, so that mark does not withdraw the removal. */
  overridesProtection: z.boolean(),
});
export type DepartureTerms = Stored<typeof DepartureTerms>;

export const BegunDeparture = DepartureTerms.extend({ state: word<Exclude<DepartureState, 'InService'>>() });
export type BegunDeparture = Stored<typeof BegunDeparture>;

export const Departure = z.union([z.object({ state: z.literal('InService') }), BegunDeparture]);
export type Departure = Stored<typeof Departure>;

export const IN_SERVICE: Departure = { state: 'InService' };

export type DepartureEvent = 'begin' | 'hold' | 'drain' | 'strand' | 'recover' | 'wipe' | 'withdraw';

/** The state after each event. Null means that the event cannot happen in that state. */
const TRANSITIONS: Readonly<Record<DepartureState, Readonly<Record<DepartureEvent, DepartureState | null>>>> =
  {
    InService: {
      begin: 'Waiting',
      hold: null,
      drain: null,
      strand: null,
      recover: null,
      wipe: null,
      withdraw: 'InService',
    },
    Waiting: {
      begin: null,
      hold: 'Waiting',
      drain: 'Draining',
      strand: 'Stranded',
      recover: null,
      wipe: 'Wiping',
      withdraw: 'Returning',
    },
    Draining: {
      begin: null,
      hold: 'Draining',
      drain: null,
      strand: 'Stranded',
      recover: null,
      wipe: 'Wiping',
      withdraw: 'Returning',
    },
    Stranded: {
      begin: null,
      hold: null,
      drain: null,
      strand: null,
      recover: 'Waiting',
      wipe: 'Wiping',
      withdraw: 'Returning',
    },
    Wiping: {
      begin: null,
      hold: null,
      drain: null,
      strand: null,
      recover: null,
      wipe: 'Wiping',
      withdraw: null,
    },
    Returning: {
      begin: 'Waiting',
      hold: null,
      drain: null,
      strand: null,
      recover: 'InService',
      wipe: null,
      withdraw: 'Returning',
    },
  };

export const allows = ({ state }: Departure, event: DepartureEvent): boolean =>
  TRANSITIONS[state][event] !== null;

/** Applies an event. A removal that begins needs its `terms`, and any other keeps its own unless it gets new ones. */
export function advance(from: Departure, event: DepartureEvent, terms?: DepartureTerms): Departure {
  const state = TRANSITIONS[from.state][event];
  if (state === 'InService') {
    return IN_SERVICE;
  }
  const next = terms ?? (from.state === 'InService' ? undefined : from);
  if (state === null || next === undefined) {
    throw new Error(`the event ${event} is not valid for a worker in the state ${from.state}`);
  }
  return { ...next, state };
}

/** Whether the removal has begun, and has not been withdrawn. */
export const isDepartureUnderWay = (
  departure: Departure,
): departure is BegunDeparture & { readonly state: Exclude<DepartureState, 'InService' | 'Returning'> } =>
  allows(departure, 'wipe');

/** Whether the worker is leaving, and its wipe has not been ordered. */
export const isRevocable = (departure: Departure): boolean =>
  isDepartureUnderWay(departure) && allows(departure, 'withdraw');

/** Whether a repair has replaced the worker, and something may still hold it. */
export const isLeavingAfterRepair = (departure: Departure): boolean =>
  isDepartureUnderWay(departure) && isRevocable(departure) && departure.reason === 'Repair';

/** Whether a machine's published conditions say that it is a leaving worker. */
export const showsRemoval = (
  conditions: readonly { readonly type: string; readonly reason: string }[],
): boolean => conditions.some(({ type, reason }) => type === 'Departure' && reason !== 'Returning');

/** A change of state that is recorded before a step has its effect. */
export interface Transition {
  readonly machineId: string;
  readonly to: Departure;
  /** The provider is asked to keep the worker's disks for a day. */
  readonly keepsDataDisk?: true;
}
