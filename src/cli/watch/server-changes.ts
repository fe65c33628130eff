import { createParser } from 'eventsource-parser';
import type { ApiClient } from '../api/api-client';
import { isTransient, toApiError } from '../api/read-problem';
import type { Terminal } from '../terminal/terminal';

const RETRY_MS = 1000;
/** The server sends a keepalive every 15 s. */
const SILENCE_MS = 40_000;

interface Frame {
  readonly type: string;
  readonly object?: { readonly status?: number };
}

export class ServerChanges {
  private readonly end = new AbortController();
  private changed = false;
  private refusal: Error | undefined;

  constructor(
    private readonly terminal: Pick<Terminal, 'pause'>,
    private readonly api: ApiClient,
    private readonly kinds: readonly string[],
  ) {
    void this.listen();
  }

  /** Whether anything changed since the last call. Throws if the server refuses the watch. */
  take(): boolean {
    if (this.refusal !== undefined) {
      throw this.refusal;
    }
    const { changed } = this;
    this.changed = false;
    return changed;
  }

  stop(): void {
    this.end.abort();
  }

  /** The server ends each stream after some minutes. */
  private async listen(): Promise<void> {
    while (!this.end.signal.aborted) {
      try {
        await this.hear();
      } catch (error) {
        if (!isTransient(error)) {
          this.refusal = error as Error;
          return;
        }
      }
      await this.terminal.pause(RETRY_MS, this.end.signal);
    }
  }

  private async hear(): Promise<void> {
    const query = { begin: 'now', kinds: this.kinds.join(',') };
    const silence = new AbortController();
    const watchdog = setTimeout(() => silence.abort(), SILENCE_MS);
    let isNew = true;
    const parser = createParser({
      onEvent: ({ data }) => {
        const frame = JSON.parse(data) as Frame;
        if (frame.type === 'ERROR') {
          const statusCode = frame.object?.status ?? 500;
          throw toApiError({ statusCode, headers: {} }, JSON.stringify(frame.object));
        }
        // The first frame counts as a change, so that earlier changes are read.
        this.changed ||= isNew || frame.type !== 'BOOKMARK';
        isNew = false;
      },
    });
    try {
      const signal = AbortSignal.any([this.end.signal, silence.signal]);
      for await (const piece of this.api.stream('watch', { query, signal })) {
        watchdog.refresh();
        parser.feed(piece);
      }
    } finally {
      clearTimeout(watchdog);
    }
  }
}
