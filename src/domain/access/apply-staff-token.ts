/** A support session ends with the operator's token that opened it, although its own record does not change. */

export interface SessionTimes {
  readonly expiresAt: Date;
  readonly endedAt: Date | null;
  readonly endedBy: string | null;
}

export interface StaffToken {
  readonly expiresAt: Date | null;
  /** When it was revoked, rotated, reissued or given another role. */
  readonly endedAt: Date | null;
}

const TOKEN_CHANGE = 'token change';

/** Returns the times that are in effect, whichever of the session and the token ends first. */
export function applyStaffToken(session: SessionTimes, token: StaffToken): SessionTimes {
  const expiresAt =
    token.expiresAt !== null && token.expiresAt < session.expiresAt ? token.expiresAt : session.expiresAt;
  // A platform restore or a failover marks every session as ended, also those that expired long before.
  const hasEnded = session.endedAt !== null && session.endedAt < expiresAt;
  const { endedAt, endedBy } = hasEnded ? session : { endedAt: null, endedBy: null };
  return token.endedAt !== null && token.endedAt < (endedAt ?? expiresAt)
    ? { expiresAt, endedAt: token.endedAt, endedBy: TOKEN_CHANGE }
    : { expiresAt, endedAt, endedBy };
}
