/** Counts the failures of one activity, for its backoff. */
import { backoffMs, withJitter } from '../../domain/shared/backoff';

export interface BackOffLimits {
  readonly firstMs: number;
  readonly maxMs: number;
}

export class BackOff {
  private failures = 0;

  constructor(private readonly limits: BackOffLimits) {}

  /** A random delay between half and all of the current backoff. */
  nextMs(): number {
    const full = backoffMs(this.failures, this.limits.firstMs, this.limits.maxMs);
    this.failures += 1;
    return withJitter(full, Math.random());
  }

  reset(): void {
    this.failures = 0;
  }
}
