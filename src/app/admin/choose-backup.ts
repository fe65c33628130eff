/**
 * Chooses the platform backup to restore. The newest may be of an installation that was started by mistake after the loss,
 * or of a database that had gone back in time.
 */
import { DomainError } from '../../domain/shared/errors';
import type { PlatformArchive, PlatformBackup } from '../../reconcile/backup/platform-archive';
import { headOf, readLines } from '../../reconcile/backup/platform-records-format';
import { findBackup } from '../../reconcile/backup/read-timeline';
import type { InstallationSummary } from '../../reconcile/ports/platform-records';

/** @returns the ID of a backup that has been verified. */
export async function chooseBackup(
  archive: PlatformArchive,
  id: string | undefined,
  say: (line: string) => void,
): Promise<string> {
  const all = await archive.list();
  const wanted = id ?? (await findAbandoned(archive, all, say));
  let [chosen] = all.filter((backup) => wanted === undefined || backup.id === wanted);
  while (chosen !== undefined) {
    const { installedAt, isEmpty } = await summarize(archive, chosen);
    const earlier = id === undefined ? await findOther(archive, all, installedAt) : undefined;
    if (earlier === undefined) {
      return chosen.id;
    }
    const newer = `an installation that was set up at ${installedAt.toISOString()}`;
    if (!isEmpty) {
      const message = `the store has backups of two installations. Name the one to restore: ${chosen.id} is the newest of ${newer}, and ${earlier.id} is the newest from before then.`;
      throw new DomainError('refused', 'BACKUP_AMBIGUOUS', message);
    }
    say(`Skipped backup ${chosen.id}: it is of ${newer} and has no clusters.`);
    chosen = earlier;
  }
  throw new DomainError('not-found', 'BACKUP_MISSING', 'platform backup not found');
}

/** If the newest backup is of a database that had lost changes, finds the newest of the timeline that has them. */
async function findAbandoned(
  archive: PlatformArchive,
  [newest]: readonly PlatformBackup[],
  say: (line: string) => void,
): Promise<string | undefined> {
  const loss = newest && (await headOf(archive.read(newest.id)))?.loss;
  if (!newest || !loss) {
    return undefined;
  }
  const found = await findBackup(archive, ({ journal }) => journal.timeline === loss.timeline);
  if (found === undefined) {
    const message = `backup ${newest.id} is of a database that had lost changes, and the backups that have them are missing or unreadable. Recover those, or name the backup to restore.`;
    throw new DomainError('refused', 'BACKUP_AMBIGUOUS', message);
  }
  say(`Skipped backup ${newest.id}: it is of a database that had lost changes.`);
  return found.id;
}

/** Finds the newest backup from before an installation existed. Contents are checked too, because clocks may differ. */
async function findOther(
  archive: PlatformArchive,
  all: readonly PlatformBackup[],
  installedAt: Date,
): Promise<PlatformBackup | undefined> {
  for (const backup of all.filter(({ takenAt }) => takenAt < installedAt)) {
    const summary = await summarize(archive, backup).catch(() => undefined);
    if (summary?.installedAt.getTime() !== installedAt.getTime()) {
      return backup;
    }
  }
  return undefined;
}

/** Reads a whole backup, which also verifies it. */
async function summarize(
  archive: PlatformArchive,
  { id, takenAt }: PlatformBackup,
): Promise<Omit<InstallationSummary, 'timeline'>> {
  let installedAt = takenAt;
  let isEmpty = true;
  try {
    for await (const line of readLines(archive.read(id))) {
      if (line.is === 'row' && line.table === 'tenants') {
        const tenant = JSON.parse(line.row) as { kind: string; created_at: string };
        installedAt = tenant.kind === 'platform' ? new Date(tenant.created_at) : installedAt;
      }
      isEmpty &&= line.is !== 'row' || !['clusters', 'etcd_backups'].includes(line.table);
    }
  } catch (error) {
    const advice = 'Check SECRETS_KEY, or name an earlier one from "quorate-admin platform backups".';
    throw error instanceof DomainError
      ? new DomainError(error.kind, error.code, `cannot read backup ${id}: ${error.message}. ${advice}`)
      : error;
  }
  return { installedAt, isEmpty };
}
