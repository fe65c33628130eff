/** A concurrency limit per key, so that no key starves the others. */
export class Places {
  private readonly taken = new Map<string, number>();

  constructor(private readonly forEach: number) {}

  /** Takes a slot and returns its release function; undefined if `who` is at the limit. */
  take(who: string): (() => void) | undefined {
    const before = this.taken.get(who) ?? 0;
    if (before >= this.forEach) {
      return undefined;
    }
    this.taken.set(who, before + 1);
    return () => {
      const left = (this.taken.get(who) ?? 1) - 1;
      if (left === 0) {
        this.taken.delete(who);
      } else {
        this.taken.set(who, left);
      }
    };
  }
}
