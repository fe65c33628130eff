import type { ListShape } from '../output/print-result';

export interface View<T> {
  readonly kinds: readonly string[];
  readonly read: () => Promise<readonly T[]>;
  readonly shape: (now: number) => ListShape<T>;
  /** Renders an item as text instead of a table. */
  readonly text?: (item: T, now: number) => string;
  /** Lists only the newest items, so a missing one was not necessarily deleted. */
  readonly isHistory?: true;
}
