/** A concurrency limit per key, so that no key starves the others. */
export class KeyedSemaphore {
  private readonly taken = new Map<string, number>();

  constructor(private readonly limit: number) {}

  /** Takes a slot and returns its release function; undefined if `key` is at the limit. */
  take(key: string): (() => void) | undefined {
    const before = this.taken.get(key) ?? 0;
    if (before >= this.limit) {
      return undefined;
    }
    this.taken.set(key, before + 1);
    return () => {
      const left = (this.taken.get(key) ?? 1) - 1;
      if (left === 0) {
        this.taken.delete(key);
      } else {
        this.taken.set(key, left);
      }
    };
  }
}
