/**
 * Merges reads that are requested in the same turn of the event loop. Nothing is cached and no caller joins a read that
 * has started, so every caller sees all that was committed before its call.
 */
import { setImmediate } from 'node:timers/promises';

/** Turns a lookup of many keys into a lookup of one. Keys of different groups are never read together. */
export function batched<V>(
  findMany: (keys: string[], group: string) => Promise<ReadonlyMap<string, V>>,
): (key: string, group?: string) => Promise<V | undefined> {
  const waiting = new Map<string, Set<string>>();
  const reads = new SharedReads<ReadonlyMap<string, V>>();
  return (key, group = '') => {
    const keys = (waiting.get(group) ?? new Set<string>()).add(key);
    waiting.set(group, keys);
    const flush = (): Promise<ReadonlyMap<string, V>> => {
      waiting.delete(group);
      return findMany([...keys], group);
    };
    return reads.run(group, flush).then((found) => found.get(key));
  };
}

export class SharedReads<V> {
  private readonly waiting = new Map<string, Promise<V>>();

  /** Runs only the first caller's `read`, in that caller's async context. `key` must cover all that the result depends on. */
  run(key: string, read: () => Promise<V>): Promise<V> {
    const result =
      this.waiting.get(key) ??
      setImmediate().then(() => {
        this.waiting.delete(key);
        return read();
      });
    this.waiting.set(key, result);
    return result;
  }
}
