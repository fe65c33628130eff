import type { StoredVerdict } from '../../model/verdict';

/** A suspended tenant can change nothing, so a verdict that asks it to act waits for the platform. */
export function whileSuspended(verdict: StoredVerdict | null, isSuspended: boolean): StoredVerdict | null {
  if (!isSuspended || verdict?.actor !== 'tenant') {
    return verdict;
  }
  const { action: _, ...rest } = verdict;
  return {
    ...rest,
    actor: 'platform',
    next: `A platform operator must end the tenant's suspension first. Then: ${verdict.next}`,
  };
}
