/**
 * The journal in the backup store. Each record names its predecessor, and a marker names the newest record, so that a
 * restore notices any that are missing. No name is written twice, because stores limit the versions and the write rate
 * of one key. Markers have their own folder, which is quick to list.
 */
import { Readable } from 'node:stream';
import { DomainError } from '../../domain/shared/errors';
import type { ChangedRows } from '../ports/platform-records';
import type { PlatformArchive, WholeFile } from './platform-archive';
import { endLine, headOf, type JournaledHead, type JournalPosition } from './platform-records-format';

const RECORD_ID = /^(.+)-(\d{12})$/;
const recordId = (timeline: string, number: number): string =>
  `${timeline}-${String(number).padStart(12, '0')}`;
/** A journal that release 0.3.0 stored has this one marker, which lies among the records. */
const formerMarkerId = (timeline: string): string => `${timeline}-newest`;

interface Markers {
  /** Undefined if the newest marker is missing or damaged. */
  readonly newest: JournaledHead | undefined;
  readonly ids: readonly string[];
  readonly hasFormer: boolean;
}

async function list(archive: PlatformArchive): Promise<{ id: string; timeline: string; number: number }[]> {
  return (await archive.ids()).flatMap((id) => {
    const [, timeline, digits] = RECORD_ID.exec(id) ?? [];
    return timeline === undefined ? [] : [{ id, timeline, number: Number(digits) }];
  });
}

export class JournalArchive {
  private readonly archive: PlatformArchive;
  private readonly markers: PlatformArchive;

  constructor(backups: PlatformArchive) {
    this.archive = backups.in('journal');
    this.markers = backups.in('journal-markers');
  }

  /**
   * @param compared the newest record whose changes the database is known to have, although it did not confirm it.
   * @throws DomainError `stale` if the store has a later record, as after a crash or a failover.
   */
  async append(changes: ChangedRows, signal: AbortSignal, compared = 0): Promise<void> {
    const { timeline, number, previous, head, lines } = changes;
    const { newest, ids, hasFormer } = await this.readMarkers(timeline);
    if (newest !== undefined && newest.journal.number > Math.max(previous, compared)) {
      throw new DomainError(
        'stale',
        'JOURNAL_AHEAD',
        'the journal has a record that the database does not know',
      );
    }
    await this.archive.write(recordId(timeline, number), lines, signal);
    const marker = Readable.from([Buffer.from(head + endLine(0))]);
    await this.markers.write(recordId(timeline, number), marker, signal);
    const older = ids.filter((id) => id < recordId(timeline, number));
    await this.deleteMarkers(older, hasFormer ? timeline : undefined);
  }

  /** The header of a timeline's newest record. */
  async newestHead(timeline: string): Promise<JournaledHead | undefined> {
    return (await this.readMarkers(timeline)).newest;
  }

  /** Undefined if the record is missing or damaged. */
  head(timeline: string, number: number): Promise<JournaledHead | undefined> {
    return headOf(this.archive.read(recordId(timeline, number)));
  }

  /** Yields the records after a backup's position in order. A store outage is thrown, because it is no gap. */
  async *read(from: JournalPosition): AsyncGenerator<WholeFile> {
    const { timeline } = from;
    const missing = (number: number): WholeFile => ({
      gap: `journal/${recordId(timeline, number)} is missing, and possibly the records just before it`,
    });
    // A worker may still append. It writes a record before its marker, so the marker must be read first.
    const { newest } = await this.readMarkers(timeline);
    let reached = from.number;
    const later = (await list(this.archive)).filter(
      (one) => one.timeline === timeline && one.number > from.number,
    );
    for (const { id, number } of later) {
      const entry = await this.archive.readWhole(id);
      const head = 'content' in entry ? await headOf([entry.content]) : undefined;
      const previous = head?.journal.previous ?? 0;
      yield* previous > reached ? [missing(previous), entry] : [entry];
      reached = number;
    }
    if (newest === undefined && (from.previous > 0 || later.length > 0)) {
      yield {
        gap: `journal-markers/${timeline}-* is missing or damaged, so later records may be missing too`,
      };
    } else if (newest !== undefined && newest.journal.number > reached) {
      yield missing(newest.journal.number);
    }
  }

  /** Reads the records after a backup's position. @returns a sentence about each gap. */
  async findGaps(from: JournalPosition): Promise<string[]> {
    const gaps: string[] = [];
    for await (const entry of this.read(from)) {
      gaps.push(...('gap' in entry ? [entry.gap] : []));
    }
    return gaps;
  }

  /** Deletes each timeline's records up to the given number. Infinity deletes the whole timeline. */
  async prune(upTo: ReadonlyMap<string, number>): Promise<void> {
    const records = await list(this.archive);
    for (const [timeline, limit] of upTo) {
      const expired = records
        .filter((one) => one.timeline === timeline && one.number <= limit)
        .map(({ id }) => id);
      if (limit === Infinity && expired.length > 0) {
        await this.deleteMarkers((await this.readMarkers(timeline)).ids, timeline);
      }
      for (const id of expired) {
        await this.archive.delete(id);
      }
    }
  }

  /** A stored journal can have both kinds of marker, and either can be the newer one. */
  private async readMarkers(timeline: string): Promise<Markers> {
    const [{ ids, current }, former] = await Promise.all([
      this.readCurrentMarker(timeline),
      headOf(this.archive.read(formerMarkerId(timeline))),
    ]);
    const last = ids.at(-1);
    const isFormerNewer =
      former !== undefined && (last === undefined || recordId(timeline, former.journal.number) > last);
    return { newest: isFormerNewer ? former : current, ids, hasFormer: former !== undefined };
  }

  /** A worker can replace the newest marker between the listing and the read. A new listing then has a later one. */
  private async readCurrentMarker(
    timeline: string,
    unreadable?: string,
  ): Promise<{ ids: readonly string[]; current: JournaledHead | undefined }> {
    const ids = (await list(this.markers)).filter((one) => one.timeline === timeline).map(({ id }) => id);
    const last = ids.at(-1);
    if (last === undefined || last === unreadable) {
      return { ids, current: undefined };
    }
    const current = await headOf(this.markers.read(last));
    return current === undefined ? this.readCurrentMarker(timeline, last) : { ids, current };
  }

  private async deleteMarkers(ids: readonly string[], formerOf: string | undefined): Promise<void> {
    for (const id of ids) {
      await this.markers.delete(id);
    }
    if (formerOf !== undefined) {
      await this.archive.delete(formerMarkerId(formerOf));
    }
  }
}
