/** Compares the database with the backup store, and changes neither. */
import type { DatabaseLoss } from '../../domain/backups/database-loss';
import { drillMode } from '../../platform/drill-mode';
import type { DatabasePosition, JournalChecks } from '../ports/journal-checks';
import { JournalArchive } from './journal-archive';
import type { PlatformArchive } from './platform-archive';
import type { JournaledHead } from './platform-records-format';
import { backupHeads, findBackup } from './read-timeline';

export interface ComparedParts {
  readonly database: Pick<JournalChecks, 'hasChanges' | 'position'>;
  readonly archive: PlatformArchive;
  readonly now: () => Date;
}

export interface Comparison {
  /** The database's timeline, and the number of its newest record in the store. */
  readonly timeline: string;
  readonly newest: number;
  readonly loss: DatabaseLoss | undefined;
  /** The lost changes were made during the hold for an earlier loss. */
  readonly isDuringHold: boolean;
  /** The timelines of other copies of the database that were held since. Their revocations count. */
  readonly held: readonly string[];
}

export async function findLoss(parts: ComparedParts, position: DatabasePosition): Promise<Comparison> {
  const { timeline } = position;
  // The store of a recovery drill has the original's journal, which says nothing about this database.
  if (drillMode.isOn) {
    return { timeline, newest: 0, loss: undefined, isDuringHold: false, held: [] };
  }
  const journal = new JournalArchive(parts.archive);
  const newest = await journal.newestHead(timeline);
  const { successor, held } = await findLaterTimelines(parts, position);
  const isBehind = newest !== undefined && (await lacksChanges(parts, position, newest));
  const last = successor
    ? ((await journal.newestHead(successor.journal.timeline)) ?? successor)
    : isBehind && newest;
  return {
    timeline,
    newest: newest?.journal.number ?? 0,
    loss: last
      ? {
          timeline: last.journal.timeline,
          since: await completeUntil(parts, position),
          until: new Date(last.at),
        }
      : undefined,
    isDuringHold: Boolean(last && last.loss),
    held,
  };
}

/** A crash can lose the confirmation of a record, and keep its changes. Those are then still in the outbox. */
async function lacksChanges(
  parts: ComparedParts,
  position: DatabasePosition,
  { journal: { number, previous }, transactions }: JournaledHead,
): Promise<boolean> {
  if (number <= position.number) {
    return false;
  }
  // A record of release 0.6.0 names no transactions, so only a second unconfirmed one shows a loss.
  if (transactions === undefined) {
    // Its worker may have confirmed more records since `position` was read.
    return previous > (await parts.database.position()).number;
  }
  if (!(await parts.database.hasChanges(number, transactions))) {
    return true;
  }
  if (previous <= position.number) {
    return false;
  }
  const earlier = await new JournalArchive(parts.archive).head(position.timeline, previous);
  return earlier === undefined || lacksChanges(parts, position, earlier);
}

interface LaterTimelines {
  /** The newest backup, if the database is a copy from before a restore or an accepted loss. */
  readonly successor?: JournaledHead | undefined;
  readonly held: readonly string[];
}

async function findLaterTimelines(
  { archive, now }: ComparedParts,
  { timeline, installation }: DatabasePosition,
): Promise<LaterTimelines> {
  let successor: JournaledHead | undefined;
  const held = new Set<string>();
  for await (const { takenAt, head } of backupHeads(archive)) {
    if (head.journal.timeline === timeline) {
      return { successor, held: [...held] };
    }
    const isOwn = installation !== undefined && head.installation === installation.id;
    // A time in the future comes from a wrong clock, and says nothing about the order.
    if (isOwn && successor === undefined && takenAt <= now()) {
      if (head.loss) {
        held.add(head.journal.timeline);
      } else {
        successor = head;
      }
    }
  }
  // The database's timeline has no backup yet, so it is the newest.
  return { held: [] };
}

/** The database's last record may have been pruned. A backup or the installation's start then gives an earlier time. */
async function completeUntil(
  { archive }: ComparedParts,
  { timeline, number, installation }: DatabasePosition,
): Promise<Date> {
  const head =
    (await new JournalArchive(archive).head(timeline, number)) ??
    (await findBackup(archive, ({ journal }) => journal.timeline === timeline && journal.previous < number))
      ?.head;
  return head === undefined ? (installation?.at ?? new Date(0)) : new Date(head.at);
}
