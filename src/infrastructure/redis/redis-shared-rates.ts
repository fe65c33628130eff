/** Token buckets in Redis, on its clock. While Redis is down or slow, requests do not wait for it. */
import { Redis, type RedisOptions } from 'ioredis';
import type { Rate } from '../../domain/quota/check-rate';
import { SharedRates } from '../../modules/access/shared-rates';

const ANSWER_MS = 500;
/** How long Redis is left out after a failed command. */
const PAUSE_MS = 5_000;

/** A bucket expires when it would be full again. Redis would truncate a number, so the script returns text. */
const TAKE = `
  local perSecond, limit, time = tonumber(ARGV[1]), tonumber(ARGV[2]), redis.call('TIME')
  local now, bucket = time[1] + time[2] / 1e6, redis.call('HMGET', KEYS[1], 'left', 'at')
  local held = bucket[1] and math.min(limit, bucket[1] + math.max(0, now - bucket[2]) * perSecond) or limit
  redis.call('HSET', KEYS[1], 'left', held >= 1 and held - 1 or held, 'at', now)
  redis.call('EXPIRE', KEYS[1], math.ceil(limit / perSecond))
  return tostring(held)`;
const REFUND = `if redis.call('EXISTS', KEYS[1]) == 1 then redis.call('HINCRBYFLOAT', KEYS[1], 'left', 1) end`;

export class RedisSharedRates extends SharedRates {
  private readonly redis: Redis;
  private pausedUntil = 0;
  private isFailing = false;

  /** @param onOutage is called once for each outage. */
  constructor(
    options: RedisOptions,
    private readonly onOutage: (error: unknown) => void,
  ) {
    super();
    this.redis = new Redis({
      ...options,
      keyPrefix: 'quorate:rate:',
      commandTimeout: ANSWER_MS,
      enableOfflineQueue: false,
      autoResendUnfulfilledCommands: false,
    });
    this.redis.on('error', (error) => this.report(error));
  }

  async take(key: string, { perSecond, limit }: Rate): Promise<number | undefined> {
    const held = await this.run(TAKE, key, perSecond, limit);
    return typeof held === 'string' ? Number(held) : undefined;
  }

  async refund(key: string): Promise<void> {
    await this.run(REFUND, key);
  }

  close(): Promise<void> {
    this.redis.disconnect();
    return Promise.resolve();
  }

  private async run(script: string, key: string, ...args: number[]): Promise<unknown> {
    if (this.redis.status !== 'ready' || performance.now() < this.pausedUntil) {
      return undefined;
    }
    try {
      const result = await this.redis.eval(script, 1, key, ...args);
      this.isFailing = false;
      return result;
    } catch (error) {
      this.pausedUntil = performance.now() + PAUSE_MS;
      this.report(error);
      return undefined;
    }
  }

  private report(error: unknown): void {
    if (!this.isFailing) {
      this.isFailing = true;
      this.onOutage(error);
    }
  }
}
