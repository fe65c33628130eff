/** So many at once for each, so that nobody starves the others. */
export class Places {
  private readonly taken = new Map<string, number>();

  constructor(private readonly forEach: number) {}

  /** Answers how to give the place back; undefined when `who` has all that there are for one. */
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
