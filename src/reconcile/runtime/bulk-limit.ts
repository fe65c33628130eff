/** Decides how much bulk work a process runs at once: half as much after each overloaded second, and otherwise one more. */

/** Bulk work always keeps this many slots, if the process has them. */
const FEWEST_SLOTS = 2;
/** Above this share of busy time, more concurrent reconciles only make each one slower. */
const BUSY_UTILIZATION = 0.8;
/** Timeouts of different tenants within this time have a common cause. */
const TIMEOUT_WINDOW_MS = 10_000;

export interface LoadClock {
  /** `now` and `activeMs` are monotonic milliseconds. */
  readonly now: () => number;
  readonly activeMs: () => number;
}

export const EVENT_LOOP: LoadClock = {
  now: () => performance.now(),
  activeMs: () => performance.eventLoopUtilization().active,
};

export class BulkLimit {
  slots: number;
  /** In the latest sample, the event loop was busy. */
  isBusy = false;
  /** That, or machines of several tenants timed out. */
  isOverloaded = false;
  private sampled: { readonly at: number; readonly activeMs: number };
  private latestTimeout = { tenantId: '', at: -Infinity };
  /** When a machine of another tenant than the latest last began to time out. */
  private otherTimeoutAt = -Infinity;

  constructor(
    private readonly mostSlots: number,
    private readonly clock: LoadClock,
  ) {
    this.slots = mostSlots;
    this.sampled = { at: clock.now(), activeMs: clock.activeMs() };
  }

  /** Call it when a managed machine that answered before times out. One tenant can overload only its own machines. */
  noteTimeout(tenantId: string): void {
    if (tenantId !== this.latestTimeout.tenantId) {
      this.otherTimeoutAt = this.latestTimeout.at;
    }
    this.latestTimeout = { tenantId, at: this.clock.now() };
  }

  /** Call it about once a second. */
  sample(): void {
    const { mostSlots, sampled, slots } = this;
    const now = { at: this.clock.now(), activeMs: this.clock.activeMs() };
    this.isBusy = now.activeMs - sampled.activeMs > (now.at - sampled.at) * BUSY_UTILIZATION;
    this.isOverloaded = this.isBusy || now.at - this.otherTimeoutAt < TIMEOUT_WINDOW_MS;
    this.slots = Math.min(
      mostSlots,
      this.isOverloaded ? Math.max(FEWEST_SLOTS, Math.floor(slots / 2)) : slots + 1,
    );
    this.sampled = now;
  }
}
