/** A cluster's discovery watches in this process, which share each read of its records. */
import type { ServerWritableStream } from '@grpc/grpc-js';
import { isDeepStrictEqual } from 'node:util';
import { MAX_AFFILIATES, type StoredAffiliate } from '../../domain/discovery/affiliate';
import { DomainError } from '../../domain/shared/errors';
import type { Affiliate, WatchRequest, WatchResponse } from '../../generated/proto/talos/discovery/discovery';
import { toServiceError } from '../grpc-status';
import { coalesced } from './coalesced';

export type Watch = ServerWritableStream<WatchRequest, WatchResponse>;
type Snapshot = ReadonlyMap<string, Affiliate>;

const READ_PAUSE_MS = 100;
/** Bounds the memory held by a cluster's slow readers. At the limit, other watches wait. */
const MAX_UNSENT_RECORDS = 8 * MAX_AFFILIATES;
const SEND_TIMEOUT_MS = 30_000;

export const toMessage = ({ id, data, endpoints }: StoredAffiliate): Affiliate => ({
  id,
  data: Buffer.from(data),
  endpoints: Object.keys(endpoints)
    .sort()
    .map((hex) => Buffer.from(hex, 'hex')),
});

interface Progress {
  sent?: Snapshot;
  unsent: number;
  timeout?: NodeJS.Timeout;
}

export class AffiliateFeed {
  readonly refresh = coalesced(READ_PAUSE_MS, () => this.read());
  private readonly watches = new Map<Watch, Progress>();
  private readonly behind = new Set<Watch>();
  private current: Snapshot = new Map();
  private unsent = 0;

  constructor(
    private readonly list: () => Promise<readonly StoredAffiliate[]>,
    private readonly onIdle: () => void,
  ) {}

  add(watch: Watch): void {
    if (this.watches.size >= 2 * MAX_AFFILIATES) {
      throw new DomainError('limited', 'RATE_LIMITED', 'the cluster has too many watches');
    }
    const progress: Progress = { unsent: 0 };
    this.watches.set(watch, progress);
    watch.once('close', () => {
      this.watches.delete(watch);
      this.settle(progress);
      if (this.watches.size === 0) {
        this.onIdle();
      }
    });
    void this.refresh();
  }

  /** Ends all watches. Talos keeps its known peers and reconnects. */
  end(): void {
    this.watches.forEach((_, watch) => interrupt(watch));
  }

  private async read(): Promise<void> {
    const records = await this.list().catch(() => undefined);
    if (records === undefined) {
      this.end();
      return;
    }
    // Unchanged records keep their identity, which makes the comparison for each watch cheap.
    this.current = new Map(
      records.map(toMessage).map((record) => {
        const known = this.current.get(record.id);
        return [record.id, known !== undefined && isDeepStrictEqual(known, record) ? known : record];
      }),
    );
    this.watches.forEach((_, watch) => this.behind.add(watch));
    this.flush();
  }

  private flush(): void {
    for (const watch of this.behind) {
      const progress = this.watches.get(watch);
      if (this.unsent >= MAX_UNSENT_RECORDS) {
        return;
      }
      if (progress === undefined || !watch.writable) {
        this.behind.delete(watch);
      } else if (progress.unsent === 0) {
        this.behind.delete(watch);
        this.send(watch, progress);
      }
    }
  }

  private send(watch: Watch, progress: Progress): void {
    const messages = changesBetween(progress.sent, this.current);
    progress.sent = this.current;
    progress.unsent = messages.reduce((sum, { affiliates }) => sum + affiliates.length + 1, 0);
    this.unsent += progress.unsent;
    const last = messages.pop();
    if (last !== undefined) {
      progress.timeout = setTimeout(() => interrupt(watch), SEND_TIMEOUT_MS).unref();
      messages.forEach((message) => watch.write(message));
      watch.write(last, () => this.settle(progress));
    }
  }

  private settle(progress: Progress): void {
    clearTimeout(progress.timeout);
    this.unsent -= progress.unsent;
    progress.unsent = 0;
    this.flush();
  }
}

function changesBetween(before: Snapshot | undefined, after: Snapshot): WatchResponse[] {
  if (before === undefined) {
    return [{ affiliates: [...after.values()], deleted: false }];
  }
  return [
    { affiliates: [...before.values()].filter(({ id }) => !after.has(id)), deleted: true },
    { affiliates: [...after.values()].filter((record) => before.get(record.id) !== record), deleted: false },
  ].filter(({ affiliates }) => affiliates.length > 0);
}

function interrupt(watch: Watch): void {
  watch.emit(
    'error',
    toServiceError(new DomainError('unavailable', 'DISCOVERY_UNAVAILABLE', 'the watch was interrupted')),
  );
}
