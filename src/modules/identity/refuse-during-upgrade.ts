import type { OtherReleases } from '../../database/other-releases';

/**
 * A server of release 0.8.0 gives a personal role to every login whose address or `sub` equals the role's name. Call this
 * before storing a role for which that could be somebody else. Throws SERVERS_UPGRADING.
 */
export const refuseDuringUpgrade = (otherReleases: OtherReleases): Promise<void> =>
  otherReleases.refuse('this role for one person cannot be granted');
