import { CONDITION_REASONS } from '../../../shared/condition-names';
import { STUCK_NAMES } from './cause-rule';
import { WAIT_CAUSES } from './cause-table';
import { REFUSALS } from './refusal-table';

const WAIT_REASONS: ReadonlySet<string> = new Set([
  ...Object.keys(WAIT_CAUSES),
  ...Object.keys(REFUSALS),
  ...STUCK_NAMES,
  ...CONDITION_REASONS,
]);

/** Whether the fleet can show this as what a cluster waits for: a stuck object's cause, or why it is not Ready. */
export const isWaitReason = (text: string): boolean => WAIT_REASONS.has(text);
