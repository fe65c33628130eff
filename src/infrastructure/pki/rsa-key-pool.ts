import { generateKeyPair } from 'node:crypto';
import { KeyMaker } from './key-maker';

interface Waiter {
  readonly resolve: (pem: string) => void;
  readonly reject: (error: Error) => void;
}

export interface RsaKeyPoolOptions {
  readonly size: number;
  /** Talos's service-account keys have 4096 bits. Shorter ones are for tests. */
  readonly modulusLength?: number;
}

/** Key generation must not take all four libuv threads, which also serve files, DNS and WebCrypto. */
const CONCURRENCY = 2;
/** Retry delay after the key generator fails. */
const REFILL_RETRY_MS = 10_000;

/**
 * Pregenerates RSA keys, because a 4096-bit key takes seconds of CPU. The pool refills in the background at the lowest
 * priority. If it is empty, keys are generated on libuv's threads.
 */
export class RsaKeyPool {
  private readonly ready: string[] = [];
  private readonly waiters: Waiter[] = [];
  private running = 0;
  /** The generator process runs only while the pool is not full. */
  private maker: KeyMaker | undefined;
  private retry: NodeJS.Timeout | undefined;
  private closed = false;
  private readonly size: number;
  private readonly modulusLength: number;

  constructor({ size, modulusLength = 4096 }: RsaKeyPoolOptions) {
    this.size = size;
    this.modulusLength = modulusLength;
  }

  get available(): number {
    return this.ready.length;
  }

  start(): void {
    this.topUp();
  }

  /** Takes a PKCS#1 PEM key from the pool, or generates one if it is empty. No key is returned twice. */
  async take(): Promise<string> {
    if (this.closed) {
      throw new Error('the pool of RSA keys is closed');
    }
    const key = this.ready.shift();
    const taken = key ?? new Promise<string>((resolve, reject) => this.waiters.push({ resolve, reject }));
    this.topUp();
    return taken;
  }

  /** Rejects waiting callers, and discards any key in progress. */
  close(): void {
    this.closed = true;
    clearTimeout(this.retry);
    this.maker?.close();
    this.ready.length = 0;
    this.waiters.splice(0).forEach((w) => w.reject(new Error('the pool of RSA keys is closed')));
  }

  private topUp(): void {
    while (!this.closed && this.running < Math.min(this.waiters.length, CONCURRENCY)) {
      this.running += 1;
      this.generate();
    }
    if (!this.closed && this.maker === undefined && this.ready.length < this.size) {
      clearTimeout(this.retry);
      this.maker = new KeyMaker(
        (key) => this.refilled(key),
        () => this.makerEnded(),
      );
      this.maker.make(this.modulusLength);
    }
  }

  private refilled(key: string): void {
    this.deliver(null, key);
    if (this.ready.length < this.size) {
      this.maker?.make(this.modulusLength);
    } else {
      this.maker?.close();
      this.maker = undefined;
    }
  }

  private makerEnded(): void {
    this.maker = undefined;
    clearTimeout(this.retry);
    if (!this.closed) {
      this.retry = setTimeout(() => this.topUp(), REFILL_RETRY_MS).unref();
    }
  }

  private generate(): void {
    const options = {
      modulusLength: this.modulusLength,
      publicKeyEncoding: { type: 'pkcs1', format: 'pem' },
      privateKeyEncoding: { type: 'pkcs1', format: 'pem' },
    } as const;
    generateKeyPair('rsa', options, (error, _, privateKey) => {
      this.running -= 1;
      this.deliver(error, privateKey);
      this.topUp();
    });
  }

  private deliver(error: Error | null, key: string): void {
    if (this.closed) {
      return;
    }
    const waiter = this.waiters.shift();
    if (error !== null) {
      waiter?.reject(error);
    } else if (waiter === undefined) {
      this.ready.push(key);
    } else {
      waiter.resolve(key);
    }
  }
}
