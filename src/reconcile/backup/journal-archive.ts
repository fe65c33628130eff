/**
 * The journal in the backup store. Each record names its predecessor, and a marker names the newest record, so that a
 * restore notices any that are missing.
 */
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { damageOf } from '../../domain/backup/evaluate-damage';
import { DomainError } from '../../domain/shared/errors';
import type { ChangedRows } from '../ports/platform-records';
import type { PlatformArchive } from './platform-archive';
import { endLine, positionOf, type JournalPosition } from './platform-records-format';

/** A record's authenticated content, or a sentence about a record that cannot be replayed. */
export type JournalEntry = { readonly name: string; readonly content: Uint8Array } | { readonly gap: string };

const RECORD_ID = /^(.+)-(\d{12})$/;
const recordId = (timeline: string, number: number): string =>
  `${timeline}-${String(number).padStart(12, '0')}`;
const markerId = (timeline: string): string => `${timeline}-newest`;

export class JournalArchive {
  private readonly archive: PlatformArchive;

  constructor(backups: PlatformArchive) {
    this.archive = backups.journal();
  }

  /** @throws DomainError `stale` if the store has records that the database has forgotten, as after a lossy failover. */
  async append({ timeline, number, previous, head, lines }: ChangedRows, signal: AbortSignal): Promise<void> {
    const newest = await this.newest(timeline);
    if (newest !== undefined && (newest.previous > previous || newest.number >= number)) {
      throw new DomainError('stale', 'JOURNAL_AHEAD', 'the database is older than its journal');
    }
    await this.archive.write(recordId(timeline, number), lines, signal);
    await this.archive.write(markerId(timeline), Readable.from([Buffer.from(head + endLine(0))]), signal);
  }

  /** Yields the records after a backup's position in order. A store outage is thrown, because it is no gap. */
  async *read(from: JournalPosition): AsyncGenerator<JournalEntry> {
    const { timeline } = from;
    const missing = (number: number): JournalEntry => ({
      gap: `journal/${recordId(timeline, number)} is missing, and possibly the records just before it`,
    });
    let reached = from.number;
    const later = (await this.list()).filter((one) => one.timeline === timeline && one.number > from.number);
    for (const { id, number } of later) {
      const entry = await this.open(id);
      const { previous = 0 } = ('content' in entry ? await positionOf([entry.content]) : undefined) ?? {};
      yield* previous > reached ? [missing(previous), entry] : [entry];
      reached = number;
    }
    const newest = await this.newest(timeline);
    if (newest === undefined && (from.previous > 0 || later.length > 0)) {
      yield {
        gap: `journal/${markerId(timeline)} is missing or damaged, so later records may be missing too`,
      };
    } else if (newest !== undefined && newest.number > reached) {
      yield missing(newest.number);
    }
  }

  /** Deletes each timeline's records up to the given number. Infinity deletes the whole timeline. */
  async prune(upTo: ReadonlyMap<string, number>): Promise<void> {
    const records = await this.list();
    for (const [timeline, limit] of upTo) {
      const expired = records
        .filter((one) => one.timeline === timeline && one.number <= limit)
        .map(({ id }) => id);
      for (const id of limit === Infinity && expired.length > 0
        ? [markerId(timeline), ...expired]
        : expired) {
        await this.archive.delete(id);
      }
    }
  }

  private newest(timeline: string): Promise<JournalPosition | undefined> {
    return positionOf(this.archive.read(markerId(timeline)));
  }

  private async list(): Promise<{ id: string; timeline: string; number: number }[]> {
    return (await this.archive.ids()).flatMap((id) => {
      const [, timeline, digits] = RECORD_ID.exec(id) ?? [];
      return timeline === undefined ? [] : [{ id, timeline, number: Number(digits) }];
    });
  }

  private async open(id: string): Promise<JournalEntry> {
    const name = `journal/${id}`;
    try {
      return { name, content: await buffer(this.archive.read(id)) };
    } catch (error) {
      if (!(error instanceof DomainError)) {
        throw error;
      }
      return { gap: `${name} cannot be read: ${damageOf(error) ?? error.message}` };
    }
  }
}
