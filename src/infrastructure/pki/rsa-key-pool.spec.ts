import { createPrivateKey } from 'node:crypto';
import { getPriority } from 'node:os';
import { RsaKeyPool } from './rsa-key-pool';

describe('RsaKeyPool', () => {
  it('gives different keys, also to many at once', async () => {
    const pool = new RsaKeyPool({ size: 2, modulusLength: 1024 });
    pool.start();
    const keys = await Promise.all(Array.from({ length: 6 }, () => pool.take()));
    pool.close();
    expect(new Set(keys).size).toBe(6);
  });

  it('makes keys of 4096 bits without holding up the event loop', async () => {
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

  it('fills up by itself, without taking a turn from anybody', async () => {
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

  it('keeps its own priority where no process can be started, and makes keys by itself', async () => {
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

  it('refuses after closing, those that wait included', async () => {
    const pool = new RsaKeyPool({ size: 0, modulusLength: 1024 });
    const waiting = pool.take();
    pool.close();
    await expect(waiting).rejects.toThrow('closed');
    await expect(pool.take()).rejects.toThrow('closed');
  });
});
