/** User marks on a machine: lock, exclude from replacement, replace once, force removal. */
import type { Hold } from '../shared/hold';

export const MARK_KINDS = ['lock', 'keep', 'replace', 'end'] as const;
export type MarkKind = (typeof MARK_KINDS)[number];

export interface MachineMark extends Hold {
  readonly kind: MarkKind;
}
