import { Injectable } from '@nestjs/common';
import { within } from '../within';

export type HealthCheck = () => Promise<unknown>;

export interface Readiness {
  readonly ready: boolean;
  /** Check results omit addresses and error texts, because the response is public. */
  readonly checks: Readonly<Record<string, 'ok' | 'failed'>>;
}

const CHECK_TIMEOUT_MS = 2000;
/** This check timeout is below the default one-second timeout of a Kubernetes probe. */
const TOLERATED_TIMEOUT_MS = 500;

@Injectable()
export class HealthRegistry {
  private readonly checks = new Map<string, HealthCheck>();
  private readonly tolerated = new Set<string>();
  private serving = false;

  /** `check` resolves when healthy. It fails after two seconds. */
  register(name: string, check: HealthCheck): void {
    this.checks.set(name, check);
  }

  /** A tolerated check is still reported, but its failure leaves the process ready. */
  tolerate(name: string): void {
    this.tolerated.add(name);
  }

  /** True once everything has started, false as soon as stopping begins. */
  setServing(serving: boolean): void {
    this.serving = serving;
  }

  async readiness(): Promise<Readiness> {
    const results = await Promise.all(
      [...this.checks].map(
        async ([name, check]) =>
          [
            name,
            await passes(check, this.tolerated.has(name) ? TOLERATED_TIMEOUT_MS : CHECK_TIMEOUT_MS),
          ] as const,
      ),
    );
    const started = ['serving', this.serving ? 'ok' : 'failed'] as const;
    const checks = Object.fromEntries([started, ...results]);
    return {
      ready: Object.entries(checks).every(([name, result]) => result === 'ok' || this.tolerated.has(name)),
      checks,
    };
  }
}

const passes = (check: HealthCheck, timeoutMs: number): Promise<'ok' | 'failed'> =>
  within(timeoutMs, Promise.resolve().then(check)).then(
    () => 'ok',
    () => 'failed',
  );
