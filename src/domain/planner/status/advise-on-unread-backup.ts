/** Says who must act when a restore cannot read its backup. */
import { MINUTE_MS } from '../../shared/units';
import { hasTimeLimit, READ_LIMIT_MS } from '../backups/restore-limits';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import type { ReadFailure } from '../model/stored/backups';

const FIXES = {
  bucket: { actor: 'tenant', fix: 'Fix the bucket, or set it again with a valid key.' },
  store: { actor: 'platform', fix: 'A platform operator must fix the backup store.' },
  backup: {
    actor: 'platform',
    fix: 'No older backup can be used either. A platform operator must check the backup store.',
  },
} as const;

export function adviseOnUnreadBackup(
  snapshot: ClusterSnapshot,
  { source }: ReadFailure,
): { readonly actor: 'tenant' | 'platform'; readonly next: string } {
  const { actor, fix } = FIXES[source];
  const end = hasTimeLimit(snapshot)
    ? `After ${READ_LIMIT_MS / MINUTE_MS} minutes, the restore fails and changes nothing.`
    : 'The restore keeps trying.';
  return { actor, next: `${fix} ${end}` };
}
