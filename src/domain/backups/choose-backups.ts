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
  /** A restore or a deletion waits for it, and gives it up if it does not start in time. */
  readonly isAwaited?: boolean;
}

export interface RunningBackup {
  readonly tenantId: string;
  /** Otherwise the tenant's own machines or bucket set the pace. */
  readonly managed: boolean;
  readonly startedAt: Date;
  readonly transfer: { readonly movedBytes: number };
}

/** After this time, a backup at the tenant's pace counts only against its tenant's limit. */
const SLOW_MS = 60_000;
/** A managed one gets longer, because this process may set its pace, and more backups would slow it further. */
const MANAGED_SLOW_MS = 5 * 60_000;
/** Bounds the memory of such backups. */
const MAX_SLOW = 32;
/** After this time, a slow backup keeps its place only while no other needs it. */
const TENURE_MS = 30 * 60_000;

const ageMs = ({ startedAt }: Pick<RunningBackup, 'startedAt'>, now: Date): number =>
  now.getTime() - startedAt.getTime();

export const isSlow = (backup: Pick<RunningBackup, 'managed' | 'startedAt'>, now: Date): boolean =>
  ageMs(backup, now) >= (backup.managed ? MANAGED_SLOW_MS : SLOW_MS);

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
  const tenured = running.filter((one) => ageMs(one, now) < TENURE_MS);
  let roomForSlow =
    MAX_SLOW - tenured.filter((one) => slow.includes(one) || slowTenants.has(one.tenantId)).length;
  const chosen: T[] = [];
  for (const backup of [...due].sort((a, b) => a.dueAt.getTime() - b.dueAt.getTime())) {
    const ofTenant = taken.get(backup.tenantId) ?? 0;
    const mayBeSlow = slowTenants.has(backup.tenantId);
    // The tenant's slow backups can keep its slots for hours.
    const hasSpare = backup.isAwaited === true && slow.some(({ tenantId }) => tenantId === backup.tenantId);
    if (chosen.length < free && ofTenant < perTenant + Number(hasSpare) && (!mayBeSlow || roomForSlow > 0)) {
      taken.set(backup.tenantId, ofTenant + 1);
      roomForSlow -= mayBeSlow ? 1 : 0;
      chosen.push(backup);
    }
  }
  return chosen;
}

/**
 * The slow backups beyond their limit, which hold slots that quick ones need. The slowest of those past their tenure go
 * first, and then the newest, which have least to lose.
 */
export function surplusSlowBackups<T extends RunningBackup>(running: readonly T[], now: Date): T[] {
  const slow = running.filter((backup) => isSlow(backup, now));
  const speedOf = (backup: T): number => backup.transfer.movedBytes / ageMs(backup, now);
  return [
    ...slow.filter((one) => ageMs(one, now) < TENURE_MS).sort((a, b) => ageMs(b, now) - ageMs(a, now)),
    ...slow.filter((one) => ageMs(one, now) >= TENURE_MS).sort((a, b) => speedOf(b) - speedOf(a)),
  ].slice(MAX_SLOW);
}
