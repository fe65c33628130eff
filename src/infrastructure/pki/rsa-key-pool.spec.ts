import { createPrivateKey } from 'node:crypto';
import { getPriority } from 'node:os';
import { RsaKeyPool } from './rsa-key-pool';

describe('RsaKeyPool', () => {
  it('returns distinct keys to concurrent callers', async () => {
    const pool = new RsaKeyPool({ size: 2, modulusLength: 1024 });
    pool.start();
    const keys = await Promise.all(Array.from({ length: 6 }, () => pool.take()));
    pool.close();
    expect(new Set(keys).size).toBe(6);
  });

  it('generates 4096-bit keys without blocking the event loop', async () => {
    const pool = new RsaKeyPool({ size: 0 });
    let longest = 0;
    let last = performance.now();
    const timer = setInterval(() => {
      longest = Math.max(longest, performance.now() - last);
      last = performance.now();
    }, 10);
    const key = await pool.take();
    clearInterval(timer);
    pool.close();
    expect(createPrivateKey(key).asymmetricKeyDetails?.modulusLength).toBe(4096);
    expect(longest).toBeLessThan(1000);
  });

  it('fills in the background without using the CPU time of this process', async () => {
    const pool = new RsaKeyPool({ size: 2, modulusLength: 2048 });
    const before = process.cpuUsage();
    pool.start();
    while (pool.available < 2) {
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
    pool.close();
    // The keys were generated elsewhere, so this process used little CPU.
    expect(process.cpuUsage(before).user).toBeLessThan(1_000_000);
  });

  it('generates keys in-process, at unchanged priority, if no child process can start', async () => {
    const { execPath } = process;
    const before = getPriority();
    const pool = new RsaKeyPool({ size: 1, modulusLength: 1024 });
    process.execPath = '/nowhere/node';
    try {
      expect(await pool.take()).toContain('RSA PRIVATE KEY');
    } finally {
      process.execPath = execPath;
      pool.close();
    }
    expect(getPriority()).toBe(before);
  });

  it('rejects pending and new requests after closing', async () => {
    const pool = new RsaKeyPool({ size: 0, modulusLength: 1024 });
    const waiting = pool.take();
    pool.close();
    await expect(waiting).rejects.toThrow('closed');
    await expect(pool.take()).rejects.toThrow('closed');
  });
});
