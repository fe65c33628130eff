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

/** @param running the tenant of each running backup. */
export function chooseBackups<T extends DueBackup>(
  due: readonly T[],
  running: readonly string[],
  { total, perTenant }: BackupLimits,
): T[] {
  const taken = new Map<string, number>();
  running.forEach((tenantId) => taken.set(tenantId, (taken.get(tenantId) ?? 0) + 1));
  const chosen: T[] = [];
  for (const backup of [...due].sort((a, b) => a.dueAt.getTime() - b.dueAt.getTime())) {
    const ofTenant = taken.get(backup.tenantId) ?? 0;
    if (running.length + chosen.length < total && ofTenant < perTenant) {
      taken.set(backup.tenantId, ofTenant + 1);
      chosen.push(backup);
    }
  }
  return chosen;
}
