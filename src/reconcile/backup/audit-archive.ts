/**
 * The full ranges of the audit logs in the backup store. Each is stored once, and platform backups name it in place of its
 * rows. Audit entries never expire, so neither do ranges. A name begins with the ID of its key: each backup then needs
 * only the key that it was taken with, and a new key gets copies of its own.
 */
import { Readable } from 'node:stream';
import { HOUR_MS } from '../../domain/shared/units';
import type { AuditRange, PlatformRecords, StoredRange } from '../ports/platform-records';
import { reasonOf } from '../runtime/reason-of';
import type { PlatformArchive, WholeFile } from './platform-archive';
import { readHead, readLines, type RecordLine } from './platform-records-format';

/** An hourly backup reads back this fraction of the stored ranges. */
const TURNS = 24;

export interface StoreOptions {
  /** Reads back only the ranges whose turn it is in this hour, instead of all. */
  readonly sampledAt?: Date | undefined;
  readonly signal: AbortSignal;
  /** Is told why some ranges were not stored. */
  readonly onFailure: (error: unknown) => void;
}

const keyIdOf = (name: string): string => name.slice(0, name.indexOf('-'));
const withoutKey = (name: string): string => name.slice(name.indexOf('-'));

const isDue = ({ hash }: AuditRange, at: Date | undefined): boolean =>
  at === undefined || parseInt(hash.slice(0, 6), 16) % TURNS === Math.floor(at.getTime() / HOUR_MS) % TURNS;

/** The errors with which a directory or a bucket refuses a file, such as one that it has archived. */
const REFUSALS: readonly unknown[] = ['EACCES', 'EISDIR', 'AccessDenied', 'InvalidObjectState'];

function isRefusal(error: unknown): boolean {
  const { code, name } = error as NodeJS.ErrnoException;
  return REFUSALS.includes(code) || REFUSALS.includes(name);
}

export class AuditArchive {
  private readonly ranges: PlatformArchive;
  /** These may be damaged, and have not been read back whole since. */
  private readonly suspects = new Set<string>();

  constructor(private readonly backups: PlatformArchive) {
    this.ranges = backups.in('audit');
  }

  /**
   * Stores the ranges that are new, missing or damaged. It stops at a failure, because the backup matters more, and can
   * hold the other rows itself. It also holds those of a range whose chain is broken in the database.
   * @returns the ranges that the store has.
   */
  async store(
    records: Pick<PlatformRecords, 'listAuditRanges' | 'exportAuditRange'>,
    { sampledAt, signal, onFailure }: StoreOptions,
  ): Promise<StoredRange[]> {
    const stored: StoredRange[] = [];
    try {
      const listed = new Set(await this.ranges.ids());
      for (const range of await records.listAuditRanges()) {
        const name = [this.ranges.keyIds[0], range.tenantId, range.last, range.hash].join('-');
        signal.throwIfAborted();
        const isRead = this.suspects.has(name) || isDue(range, sampledAt);
        this.suspects.add(name);
        if (!listed.has(name) || (isRead && 'gap' in (await this.read(name)))) {
          const content = await records.exportAuditRange(range);
          if (content === undefined) {
            onFailure(new Error(`the hash chain of audit/${name} is broken in the database`));
            continue;
          }
          await this.ranges.write(name, Readable.from([content]), signal);
          await this.ranges.verify(name, signal);
        }
        this.suspects.delete(name);
        stored.push({ ...range, name });
      }
    } catch (error) {
      signal.throwIfAborted();
      onFailure(error);
    }
    return stored;
  }

  /** Deletes the copies under a key that neither this process nor any backup has, if the current key has a copy. */
  async prune(): Promise<void> {
    const { backups, ranges } = this;
    const names = await ranges.ids();
    const current = new Set(names.filter((name) => keyIdOf(name) === ranges.keyIds[0]).map(withoutKey));
    const replaced = names.filter(
      (name) => !ranges.keyIds.includes(keyIdOf(name)) && current.has(withoutKey(name)),
    );
    if (replaced.length === 0) {
      return;
    }
    const needed = new Set<string | undefined>();
    for (const id of await backups.ids()) {
      needed.add(await backups.keyIdOf(id).catch(() => undefined));
    }
    // A backup that cannot be read now may need any of them.
    for (const name of replaced.filter((one) => !needed.has(undefined) && !needed.has(keyIdOf(one)))) {
      await ranges.delete(name);
    }
  }

  /** Reads every range that a backup names. @returns a sentence about each that cannot be read. */
  async findGaps(backupId: string): Promise<string[]> {
    const lines = readLines(this.backups.read(backupId));
    const names: string[] = [];
    await readHead(lines);
    for await (const line of lines) {
      if (line.is !== 'range') {
        break;
      }
      names.push(line.name);
    }
    const gaps: string[] = [];
    for (const name of names) {
      const file = await this.read(name);
      gaps.push(...('gap' in file ? [file.gap] : []));
    }
    return gaps;
  }

  /**
   * Replaces the names in a backup's lines with their rows. Those come last, so that the backup's own download never
   * waits for them.
   */
  async *expand(lines: AsyncIterable<RecordLine>, onGap: (gap: string) => void): AsyncGenerator<RecordLine> {
    const names: string[] = [];
    for await (const line of lines) {
      if (line.is === 'range') {
        names.push(line.name);
      } else if (line.is === 'end') {
        const added = yield* this.rowsOf(names, onGap);
        yield { is: 'end', rows: line.rows - names.length + added };
      } else {
        yield line;
      }
    }
  }

  /** @returns the number of rows that the ranges state. */
  private async *rowsOf(
    names: readonly string[],
    onGap: (gap: string) => void,
  ): AsyncGenerator<RecordLine, number> {
    let rows = 0;
    for (const name of names) {
      const file = await this.read(name);
      if ('gap' in file) {
        onGap(file.gap);
        continue;
      }
      for await (const line of readLines([file.content])) {
        if (line.is === 'end') {
          rows += line.rows;
        } else {
          yield line;
        }
      }
    }
    return rows;
  }

  /** A store can refuse one file for good, which must not stop a restore of the rest. An outage is no gap, and is thrown. */
  private read(name: string): Promise<WholeFile> {
    return this.ranges.readWhole(name).catch((cause: unknown) => {
      const gap = `audit/${name} cannot be read: ${reasonOf(cause)}`;
      if (!isRefusal(cause)) {
        throw new Error(gap, { cause });
      }
      return { gap };
    });
  }
}
