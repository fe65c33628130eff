/** The tenant's watch stream. Reconnects automatically and tracks the age of the data. */
import { createParser } from 'eventsource-parser';
import { backoffMs, withJitter } from '../../../src/domain/shared/backoff';
import { notifySignedOut } from '../api/client';
import { supportHeaders } from '../api/support-context';
import { ApiProblem, problemOf, unreachable } from '../api/problem';
import type { Frame } from './patch-caches';

export interface FeedState {
  readonly phase: 'connecting' | 'live' | 'paused';
  readonly lastMessageAt: number;
}

export interface FeedEvents {
  readonly frames: (frames: readonly Frame[]) => void;
  /** Changes may have been missed, so queries must be refetched. */
  readonly gap: () => void;
  /** The user's role has changed, and with it their permissions and what they can see. */
  readonly roleChanged: () => void;
}

/** The server sends a heartbeat every 15 s. */
const IDLE_TIMEOUT_MS = 40_000;
/** Browsers allow six connections per host, so hidden tabs disconnect after this delay. */
const HIDDEN_MS = 60_000;
const GATHER_MS = 150;
const LONGEST_WAIT_MS = 30_000;
/** Up to this page age, the watch replays changes since page load. Older pages refetch everything. */
const MAX_REPLAY_SECONDS = 60;
/** Allowance for request latency. */
const LATENCY_SECONDS = 5;

export class Feed {
  private state: FeedState = { phase: 'connecting', lastMessageAt: Date.now() };
  private readonly listeners = new Set<() => void>();
  private readonly end = new AbortController();
  private connection = new AbortController();
  private lastId: string | undefined;
  private gathered: Frame[] = [];
  private gathering: ReturnType<typeof setTimeout> | undefined;
  private hiding: ReturnType<typeof setTimeout> | undefined;
  private wake: () => void = () => undefined;
  private failures = 0;

  constructor(
    private readonly url: string,
    private readonly events: FeedEvents,
  ) {}

  readonly subscribe = (listener: () => void): (() => void) => {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  };
  readonly read = (): FeedState => this.state;

  start(): () => void {
    const { signal } = this.end;
    document.addEventListener('visibilitychange', () => this.onVisibilityChange(), { signal });
    globalThis.addEventListener('online', () => this.retry(), { signal });
    // The back/forward cache keeps connections open. `visibilitychange` reconnects on return.
    globalThis.addEventListener('pagehide', () => this.connection.abort(), { signal });
    void this.run();
    return () => {
      this.end.abort();
      this.connection.abort();
      clearTimeout(this.gathering);
      clearTimeout(this.hiding);
      this.wake();
    };
  }

  /** Reconnects now and resets the backoff. */
  retry(): void {
    this.failures = 0;
    this.wake();
  }

  private onVisibilityChange(): void {
    clearTimeout(this.hiding);
    if (document.hidden) {
      this.hiding = setTimeout(() => this.connection.abort(), HIDDEN_MS);
    } else {
      this.retry();
    }
  }

  private async run(): Promise<void> {
    while (!this.end.signal.aborted) {
      try {
        await this.listen();
        this.failures = 0;
      } catch (error) {
        this.failures = this.state.phase === 'live' ? 1 : this.failures + 1;
        if (!this.shouldReconnect(error)) {
          return;
        }
        this.set({ phase: 'paused' });
      }
      // Jitter keeps clients from reconnecting at the same time after an outage.
      const wait = withJitter(backoffMs(this.failures, 500, LONGEST_WAIT_MS), Math.random());
      await this.pause(document.hidden ? undefined : wait);
    }
  }

  /** Resolves when the server ends the stream, which it does every few minutes. */
  private async listen(): Promise<void> {
    this.connection = new AbortController();
    const { signal } = this.connection;
    const asked = performance.now();
    const age = Math.ceil(asked / 1000);
    const back = this.lastId === undefined && age <= MAX_REPLAY_SECONDS ? age + LATENCY_SECONDS : 0;
    const answer = fetch(`${this.url}&sinceSeconds=${back}`, {
      headers: { ...supportHeaders, ...(this.lastId !== undefined && { 'Last-Event-ID': this.lastId }) },
      signal,
    });
    const response = await this.withTimeout(answer).catch(() => {
      throw unreachable();
    });
    if (!response.ok || response.body === null) {
      throw await problemOf(response);
    }
    this.set({ phase: 'live', lastMessageAt: Date.now() });
    const parser = createParser({
      onEvent: ({ id, data }) => {
        // After a slow request, the replay window may start later than the page load.
        const isLate = performance.now() - asked > LATENCY_SECONDS * 1000;
        if (this.lastId === undefined && (back === 0 || isLate)) {
          this.events.gap();
        }
        this.lastId = id ?? this.lastId;
        this.take(JSON.parse(data) as Frame);
      },
    });
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    for (;;) {
      const { done, value } = await this.withTimeout(reader.read());
      if (done) {
        return;
      }
      this.set({ phase: 'live', lastMessageAt: Date.now() });
      parser.feed(value);
    }
  }

  /** Aborts on timeout, because a dropped connection may raise no error. */
  private withTimeout<T>(coming: Promise<T>): Promise<T> {
    const watchdog = setTimeout(() => this.connection.abort(), IDLE_TIMEOUT_MS);
    return coming.finally(() => clearTimeout(watchdog));
  }

  private take(frame: Frame): void {
    if (frame.type === 'ERROR') {
      throw new ApiProblem(frame.object as ApiProblem['problem']);
    }
    if (frame.type === 'BOOKMARK') {
      return;
    }
    this.gathered.push(frame);
    this.gathering ??= setTimeout(() => {
      const frames = this.gathered;
      this.gathered = [];
      this.gathering = undefined;
      this.events.frames(frames);
    }, GATHER_MS);
  }

  private shouldReconnect(error: unknown): boolean {
    if (this.end.signal.aborted) {
      return false;
    }
    if (!(error instanceof ApiProblem)) {
      return true;
    }
    if (error.status === 401) {
      notifySignedOut();
      return false;
    }
    // A change of role ends the open stream, and the next one has the new role.
    if (error.status === 403 && this.state.phase === 'live') {
      this.events.roleChanged();
      return true;
    }
    if (error.status === 403 || error.status === 404) {
      return false;
    }
    if (error.problem.code.startsWith('RESUME_TOKEN_')) {
      this.lastId = undefined;
    }
    return true;
  }

  private async pause(ms: number | undefined): Promise<void> {
    await new Promise<void>((resolve) => {
      const timer = ms === undefined ? undefined : setTimeout(resolve, ms);
      this.wake = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }

  private set(change: Partial<FeedState>): void {
    this.state = { ...this.state, ...change };
    this.listeners.forEach((listener) => listener());
  }
}
