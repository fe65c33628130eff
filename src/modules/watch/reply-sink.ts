import type { Writable } from 'node:stream';
import type { FrameSink } from './watch-session';

/** The stall timeout is much longer than a brief network outage. */
const STALLED_MS = 60_000;

/** Server-sent events over one response. A stalled reader is disconnected. */
export class ReplySink implements FrameSink {
  private closed: boolean;
  private signalled = false;
  private wake: (timedOut: boolean) => void = () => undefined;
  /** Called by one shared drain listener, because a slow reader fills the buffer thousands of times. */
  private goOn: () => void = () => undefined;

  constructor(
    private readonly response: Writable,
    private readonly stalledMs = STALLED_MS,
  ) {
    // A client that left during authorization has already emitted its close event.
    this.closed = response.destroyed;
    response.on('drain', () => this.goOn());
    response.on('close', () => this.end());
    response.on('error', () => this.end());
  }

  get isClosed(): boolean {
    return this.closed;
  }

  async write(text: string | Buffer): Promise<void> {
    if (!this.closed && !this.response.write(text)) {
      // Destroy the response, because a graceful end would also wait for the stalled reader.
      const stallTimer = setTimeout(() => this.response.destroy(), this.stalledMs);
      await new Promise<void>((resolve) => (this.goOn = resolve));
      clearTimeout(stallTimer);
    }
  }

  signal(): void {
    this.signalled = true;
    this.wake(false);
  }

  /** Closes the sink, and ends any pause or wait for buffer space. */
  end(): void {
    this.closed = true;
    this.goOn();
    this.wake(false);
  }

  async pause(ms: number): Promise<boolean> {
    const timedOut =
      !this.signalled && !this.closed
        ? await new Promise<boolean>((resolve) => {
            const timer = setTimeout(() => resolve(true), ms);
            this.wake = (value) => {
              clearTimeout(timer);
              resolve(value);
            };
          })
        : false;
    this.signalled = false;
    return timedOut;
  }
}
