import type { Rate } from '../../domain/quota/check-rate';

/** Token buckets that all API replicas share. Neither method rejects, and both answer quickly. */
export abstract class SharedRates {
  /** Takes a token if there is one. Returns what the bucket held before, or undefined if that is unknown. */
  abstract take(key: string, rate: Rate): Promise<number | undefined>;
  abstract refund(key: string): Promise<void>;
}
