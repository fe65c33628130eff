/** An operator's move of a managed control plane to another provider. Tenants see none of its fields. */
import type { Hold } from '../../shared/hold';

/**
 * Only while a move is `running` do the machines of other providers count as outdated. It is `waiting` before it begins,
 * and between two members while the maintenance window is closed.
 */
export const MOVE_STATES = ['waiting', 'running', 'halted', 'done'] as const;
export type MoveState = (typeof MOVE_STATES)[number];

export interface MoveView extends Hold {
  readonly providerId: string;
  /** That provider's name. */
  readonly to: string;
  readonly overridesWindow: boolean;
  readonly state: MoveState;
  /** Why it halted. */
  readonly message?: string;
}

export type StoredMove = Omit<MoveView, 'at'> & { readonly at: string };
