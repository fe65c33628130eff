/** Counts the bytes of a snapshot's transfer, reports them, and ends the transfer when it stops making progress. */
import {
  MAX_SNAPSHOT_BYTES,
  MIN_PROGRESS,
  type TransferPhase,
  type TransferProgress,
} from '../../domain/backups/transfer-progress';
import { DomainError } from '../../domain/shared/errors';
import type { SeenSnapshot } from './check-snapshot';

export const REPORT_EVERY_MS = 5_000;

export class Transfer {
  private readonly ending = new AbortController();
  private phase: TransferPhase = 'snapshot';
  private seen: SeenSnapshot = { bytes: 0, sha256: '' };
  private earlierBytes = 0;

  get signal(): AbortSignal {
    return this.ending.signal;
  }

  /** The bytes of all phases. */
  get movedBytes(): number {
    return this.earlierBytes + this.seen.bytes;
  }

  abort(reason: unknown): void {
    this.ending.abort(reason);
  }

  /** Begins a phase. The caller adds its bytes to the result. */
  begin(phase: TransferPhase): SeenSnapshot {
    this.earlierBytes = this.movedBytes;
    this.phase = phase;
    this.seen = { bytes: 0, sha256: '' };
    return this.seen;
  }

  async *count(phase: TransferPhase, source: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    let seen: SeenSnapshot | undefined;
    for await (const chunk of source) {
      // The source may be counted itself. Its phase then begins first, so that this one is reported.
      seen ??= this.begin(phase);
      seen.bytes += chunk.length;
      if (seen.bytes > MAX_SNAPSHOT_BYTES) {
        this.abort(new DomainError('refused', 'SNAPSHOT_TOO_LARGE', 'the snapshot is too large'));
      }
      this.signal.throwIfAborted();
      yield chunk;
    }
  }

  /**
   * Reports the progress until the transfer is aborted. It counts ticks, so a step of the clock ends no transfer.
   * @returns the function that ends the watch.
   */
  watch(
    report: (progress: Omit<TransferProgress, 'at'>) => void,
    everyMs: number = REPORT_EVERY_MS,
  ): () => void {
    let markBytes = this.movedBytes;
    let stalledMs = 0;
    const timer = setInterval(() => {
      stalledMs += everyMs;
      if (this.movedBytes - markBytes >= MIN_PROGRESS.bytes) {
        markBytes = this.movedBytes;
        stalledMs = 0;
      }
      if (stalledMs >= MIN_PROGRESS.ms) {
        this.abort(
          new DomainError('unavailable', 'TRANSFER_STALLED', 'the transfer stopped making progress'),
        );
      }
      if (!this.signal.aborted) {
        report({ phase: this.phase, bytes: this.seen.bytes });
      }
    }, everyMs);
    return () => clearInterval(timer);
  }
}
