/** What `--watch` displays. */
import type { ListShape } from '../output/print-result';

export interface View<T> {
  /** Of the API's watch: their changes make it old. */
  readonly kinds: readonly string[];
  readonly read: () => Promise<readonly T[]>;
  readonly shape: (now: number) => ListShape<T>;
  /** Instead of a table. */
  readonly text?: (item: T, now: number) => string;
  /** The newest first, and perhaps not all: what is in it no more is not gone. */
  readonly isHistory?: true;
}
