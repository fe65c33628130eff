/** A move of a managed control plane to new machines: at another provider, or hidden ones. Tenants see none of its fields. */
import { z } from 'zod';
import { Hold } from '../../shared/hold';
import type { Stored } from '../../shared/stored';

/**
 * New machines come from the move's provider while it is `waiting` or `running`. Only while it is `running` do the
 * machines of other providers count as outdated. It is `waiting` before it begins, during a restore, and between two
 * members while the maintenance window is closed.
 */
export const MOVE_STATES = ['waiting', 'running', 'halted', 'done'] as const;
export type MoveState = (typeof MOVE_STATES)[number];

export const StoredMove = Hold.extend({
  /** ISO 8601. */
  at: z.string(),
  providerId: z.string(),
  /** That provider's name. */
  to: z.string(),
  overridesWindow: z.boolean(),
  /** It replaces the exposed machines by hidden ones with konnectivity, also at its own provider. */
  converts: z.literal(true).optional(),
  state: z.enum(MOVE_STATES),
  /** Why it halted. */
  message: z.string().optional(),
  /** It halted for a cause that the tenant controls. */
  isTenantCause: z.literal(true).optional(),
  /** ISO 8601. Its time limits count from then. Absent while the cluster is on hold. */
  since: z.string().optional(),
  /** The ID of a provider that supplied the cluster before. New machines come from there again if the move halts. */
  formerProviderId: z.string().optional(),
  /** The ID of the lost provider whose declaration began this move. */
  lostProviderId: z.string().optional(),
  /** The machines that were abandoned at a lost site although they may still run. */
  leftRunning: z.array(z.string()).optional(),
});
export type StoredMove = Stored<typeof StoredMove>;

/**
 * Whether a machine is at the move's provider (`target`) or at any other (`source`). In a conversion, an exposed
 * machine is always at the `source`. It is `none` without a move, and outside a managed control plane.
 */
export type MoveSide = 'none' | 'source' | 'target';

/** `former`: the managed control plane's new machines now come from another provider than this one did. */
export type RequestPlacement = 'current' | 'former';

/** The clock for a move's time limits. It stops while the cluster is on hold, and then starts from zero. */
type MoveClock = { readonly state: 'running'; readonly since: Date } | { readonly state: 'stopped' };

export interface MoveView extends Omit<StoredMove, 'at' | 'since'> {
  readonly at: Date;
  readonly clock: MoveClock;
  /** Whether new machines come from the move's provider, or from another. */
  readonly newMachinesAt: 'target' | 'source';
  /** An operator has declared the move's provider lost. */
  readonly isTargetLost?: true;
  /** The declaration that began this move was repeated, and now names another provider. */
  readonly isRedirected?: true;
}

export const isUnfinished = (move: Pick<StoredMove, 'state'> | null | undefined): boolean =>
  move?.state === 'waiting' || move?.state === 'running';
