/**
 * Limits concurrent reconciles per tenant while the process is busy and several tenants are active. All slots share one
 * event loop, so one tenant's burst delays the others. A slow reconcile is probably waiting for a machine and stops
 * counting against the limit.
 */
const FRESH_PER_TENANT = 1;
const FRESH_MS = 1_000;
/** How long a busy period or another tenant's reconcile is remembered. */
const RECENT_MS = 10_000;
const BUSY_UTILIZATION = 0.4;
const SAMPLE_MS = 250;

export interface LoadClock {
  /** `now` and `activeMs` are monotonic milliseconds. */
  readonly now: () => number;
  readonly activeMs: () => number;
}

export const EVENT_LOOP: LoadClock = {
  now: () => performance.now(),
  activeMs: () => performance.eventLoopUtilization().active,
};

export class BurstLimit {
  private readonly running = new Set<{ readonly tenantId: string; readonly startedAt: number }>();
  private latest = { tenantId: '', at: -Infinity };
  /** When a tenant other than `latest.tenantId` last started a reconcile. */
  private otherAt = -Infinity;
  private busyAt = -Infinity;
  private sample: { readonly at: number; readonly activeMs: number };

  constructor(private readonly clock: LoadClock) {
    this.sample = { at: clock.now(), activeMs: clock.activeMs() };
  }

  admits(tenantId: string): boolean {
    const now = this.clock.now();
    const otherAt = tenantId === this.latest.tenantId ? this.otherAt : this.latest.at;
    if (!this.isBusy(now) || now - otherAt >= RECENT_MS) {
      return true;
    }
    const fresh = [...this.running].filter(
      (run) => run.tenantId === tenantId && now - run.startedAt < FRESH_MS,
    );
    return fresh.length < FRESH_PER_TENANT;
  }

  async track(tenantId: string, work: () => Promise<void>): Promise<void> {
    const run = { tenantId, startedAt: this.clock.now() };
    if (tenantId !== this.latest.tenantId) {
      this.otherAt = this.latest.at;
    }
    this.latest = { tenantId, at: run.startedAt };
    this.running.add(run);
    await work().finally(() => this.running.delete(run));
  }

  private isBusy(now: number): boolean {
    if (now - this.sample.at >= SAMPLE_MS) {
      const activeMs = this.clock.activeMs();
      if (activeMs - this.sample.activeMs > (now - this.sample.at) * BUSY_UTILIZATION) {
        this.busyAt = now;
      }
      this.sample = { at: now, activeMs };
    }
    return now - this.busyAt < RECENT_MS;
  }
}
