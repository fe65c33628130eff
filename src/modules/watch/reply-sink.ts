import type { Writable } from 'node:stream';
import type { FrameSink } from './watch-session';

/** Far longer than a bad line is away for. */
const STALLED_MS = 60_000;

/** Server-sent events over one response. A reader that stops reading for too long is let go. */
export class ReplySink implements FrameSink {
  private closed: boolean;
  private signalled = false;
  private wake: (timedOut: boolean) => void = () => undefined;
  /** One listener for the whole watch: a slow reader fills the response thousands of times. */
  private goOn: () => void = () => undefined;

  constructor(
    private readonly response: Writable,
    private readonly stalledMs = STALLED_MS,
  ) {
    // Who left while they were being admitted has closed already, and nothing would ever say so again.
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
      // An end would wait for the reader as well.
      const letGo = setTimeout(() => this.response.destroy(), this.stalledMs);
      await new Promise<void>((resolve) => (this.goOn = resolve));
      clearTimeout(letGo);
    }
  }

  signal(): void {
    this.signalled = true;
    this.wake(false);
  }

  /** Ends the pause too, and the wait for room. */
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
