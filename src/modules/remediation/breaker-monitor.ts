/** Keeps the circuit breakers up to date. Every worker runs one; the database holds the state. */
import type { BreakerRepository } from './breaker.repository';

/** The refresh period is shorter than the time from the first sign of a failure to its remediation. */
const PERIOD_MS = 10_000;

export class BreakerMonitor {
  private timer: NodeJS.Timeout | undefined;
  private running: Promise<void> | undefined;

  constructor(
    private readonly breakers: BreakerRepository,
    private readonly onError: (error: unknown) => void,
  ) {}

  start(): void {
    this.timer = setInterval(() => {
      this.running ??= this.breakers
        .refresh(new Date())
        .catch(this.onError)
        .finally(() => (this.running = undefined));
    }, PERIOD_MS);
  }

  async stop(): Promise<void> {
    clearInterval(this.timer);
    await this.running;
  }
}
