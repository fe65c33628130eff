/** Chooses due backups, longest waiting first. A per-tenant limit keeps hanging backups from using all slots. */

export interface BackupLimits {
  /** Concurrent backups per process. */
  readonly total: number;
  readonly perTenant: number;
}

export interface DueBackup {
  readonly clusterId: string;
  readonly tenantId: string;
  readonly dueAt: Date;
}

export interface RunningBackup {
  readonly tenantId: string;
  /** Otherwise the tenant's own machines or bucket set the pace. */
  readonly managed: boolean;
  readonly startedAt: Date;
}

/** After this time, a backup at the tenant's pace counts only against its tenant's limit. */
const SLOW_MS = 60_000;
/** Bounds the memory of such backups. */
const MAX_SLOW = 32;

export const isSlow = ({ managed, startedAt }: RunningBackup, now: Date): boolean =>
  !managed && now.getTime() - startedAt.getTime() >= SLOW_MS;

/** @param slowTenants those whose last backup was slow. Theirs start only while there is room for another slow one. */
export function chooseBackups<T extends DueBackup>(
  due: readonly T[],
  running: readonly RunningBackup[],
  { total, perTenant }: BackupLimits,
  now: Date,
  slowTenants: ReadonlySet<string> = new Set(),
): T[] {
  const taken = new Map<string, number>();
  running.forEach(({ tenantId }) => taken.set(tenantId, (taken.get(tenantId) ?? 0) + 1));
  const slow = running.filter((backup) => isSlow(backup, now));
  const free = total - running.length + Math.min(slow.length, MAX_SLOW);
  let roomForSlow =
    MAX_SLOW - running.filter((one) => slow.includes(one) || slowTenants.has(one.tenantId)).length;
  const chosen: T[] = [];
  for (const backup of [...due].sort((a, b) => a.dueAt.getTime() - b.dueAt.getTime())) {
    const ofTenant = taken.get(backup.tenantId) ?? 0;
    const mayBeSlow = slowTenants.has(backup.tenantId);
    if (chosen.length < free && ofTenant < perTenant && (!mayBeSlow || roomForSlow > 0)) {
      taken.set(backup.tenantId, ofTenant + 1);
      roomForSlow -= mayBeSlow ? 1 : 0;
      chosen.push(backup);
    }
  }
  return chosen;
}

/** The slow backups beyond their limit, which hold slots that quick ones need. The newest have least to lose. */
export function surplusSlowBackups<T extends RunningBackup>(running: readonly T[], now: Date): T[] {
  return running
    .filter((backup) => isSlow(backup, now))
    .sort((a, b) => a.startedAt.getTime() - b.startedAt.getTime())
    .slice(MAX_SLOW);
}
