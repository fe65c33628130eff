import type { OtherReleases } from '../../database/other-releases';
import { DomainError } from '../../domain/shared/errors';

/**
 * A server of release 0.8.0 gives a personal role to every login whose address or `sub` equals the role's name. Call this
 * before storing a role for which that could be somebody else. Throws SERVERS_UPGRADING.
 */
export async function refuseDuringUpgrade(otherReleases: OtherReleases): Promise<void> {
  if (await otherReleases.areRunning()) {
    throw new DomainError(
      'unavailable',
      'SERVERS_UPGRADING',
      'this role for one person cannot be granted while servers of another release run',
    );
  }
}
