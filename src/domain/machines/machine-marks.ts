/** User marks on a machine: lock, exclude from replacement, replace once, force removal, skip the drain, repair once. */
import type { Hold } from '../shared/hold';
import { REQUESTED_REPAIRS } from './repair';

export const MARK_KINDS = ['lock', 'keep', 'replace', 'end', 'skip-drain', ...REQUESTED_REPAIRS] as const;
export type MarkKind = (typeof MARK_KINDS)[number];

export interface MachineMark extends Hold {
  readonly kind: MarkKind;
  /** The mark overrides a check: that of the quorum for a power cycle, or that of the machine's identity for its end. */
  readonly isOverride?: true;
}
