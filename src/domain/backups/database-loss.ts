/** A database that has gone back in time lacks changes that its journal has (docs/adr/0044). */
import { DomainError } from '../shared/errors';
import { formatTime } from '../shared/format-time';

export interface DatabaseLoss {
  /** The timeline of the journal that has the lost changes. */
  readonly timeline: string;
  /** The database has every change up to this time. */
  readonly since: Date;
  /** The time of the last lost change that the journal has. */
  readonly until: Date;
}

export interface DatabaseStanding {
  /** Identifies one run of one copy of the database. */
  readonly incarnation: string;
  /** The incarnation has changed since a worker last compared the database with its journal. */
  readonly awaitsCheck: boolean;
  /** Since when that comparison has waited for the backup store. */
  readonly failingSince: Date | undefined;
  /** Set until an operator restores the platform or accepts the loss. */
  readonly loss: DatabaseLoss | undefined;
}

const RETRY_LOSS_MS = 60_000;
const RETRY_CHECK_MS = 2_000;

/**
 * A database that is already on hold may go back again. If it lost only changes of the hold, the first loss still names the
 * timeline to restore. Otherwise the platform was recovered meanwhile, and has newer changes.
 */
export function combineLosses(
  known: DatabaseLoss | undefined,
  found: DatabaseLoss,
  isDuringHold: boolean,
): DatabaseLoss {
  if (known === undefined) {
    return found;
  }
  return isDuringHold ? known : { ...found, since: known.since };
}

export const describeLoss = ({ since, until }: DatabaseLoss): string =>
  `Quorate's database has lost changes that were made between ${formatTime(since)} and ${formatTime(until)}`;

export const RECOVERY_ADVICE =
  'Run "quorate-admin platform restore" to get them back, or "quorate-admin platform accept-loss" to continue without them. Both show a preview first.';

export const refusalForLoss = (loss: DatabaseLoss): DomainError =>
  new DomainError('unavailable', 'DATABASE_OUTDATED', describeLoss(loss), { retryAfterMs: RETRY_LOSS_MS });

/** Returns why agents and autoscalers must not act on the database's records, if there is a reason. */
export function refuseUnlessCurrent({ awaitsCheck, loss }: DatabaseStanding): DomainError | undefined {
  if (loss !== undefined) {
    return refusalForLoss(loss);
  }
  const message = "Quorate's database has restarted or failed over, and no worker has checked it yet";
  return awaitsCheck
    ? new DomainError('unavailable', 'DATABASE_UNCHECKED', message, { retryAfterMs: RETRY_CHECK_MS })
    : undefined;
}
