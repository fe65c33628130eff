/** Restores the platform into an empty database, or over one that has lost changes. */
import { DRILL_NOTICE } from '../../domain/backups/recovery-drill';
import { counted } from '../../domain/shared/counted';
import {
  importPlatformRecords,
  refuseGaps,
} from '../../infrastructure/prisma/platform-backups/import-platform-records';
import { drillMode } from '../../platform/drill-mode';
import { AuditArchive } from '../../reconcile/backup/audit-archive';
import { JournalArchive } from '../../reconcile/backup/journal-archive';
import type { PlatformArchive } from '../../reconcile/backup/platform-archive';
import { backUpPlatform } from '../../reconcile/backup/platform-backups';
import { headOf } from '../../reconcile/backup/platform-records-format';
import { backupHeads, CREDENTIALS, readChanges, revocationsOf } from '../../reconcile/backup/read-timeline';
import type { Revocations } from '../../reconcile/ports/journal-checks';
import { chooseBackup } from './choose-backup';
import { findEtcdBackups } from '../../infrastructure/prisma/platform-backups/find-etcd-backups';
import type { OpenPlatform } from './open-platform';
import {
  confirmDiscard,
  findOutdatedDatabase,
  listDiscarded,
  type OutdatedDatabase,
} from './preview-discard';

type Say = (line: string) => void;

const AFTER_RESTORE: readonly string[] = [
  'Start Quorate. Clusters are probed but stay on hold until released. Then run:',
  '  quorate-admin platform clusters',
  '  quorate-admin platform release --reason "..."',
];
const AFTER_DRILL: readonly string[] = [
  DRILL_NOTICE,
  'This database stays a drill. Start Quorate to inspect its records, and run:',
  '  quorate-admin doctor',
];

export interface RestoreOptions {
  readonly allowGaps?: true;
  readonly skipJournal?: true;
  readonly confirm?: string;
  readonly drill?: true;
}

export async function restore(
  open: OpenPlatform,
  id: string | undefined,
  options: RestoreOptions,
  say: Say,
): Promise<void> {
  const isDrill = options.drill === true;
  if (isDrill) {
    drillMode.enter();
  }
  const parts = open.backups();
  const { archive } = parts;
  const ownerUrl = open.ownerUrl();
  // A drill takes only an empty database. Any other may be the original's, which even a check would write to.
  const current = isDrill ? undefined : await findOutdatedDatabase(open);
  const chosen = await chooseBackup(archive, id, say);
  // The import refuses any other database that is not empty, so a preview would mislead.
  const isRefused = current === undefined && (await open.journalChecks.position()).installation !== undefined;
  const outdated = isRefused ? [] : await findOutdatedTimelines(archive, current);
  // A drill discards none of the original's timelines.
  if (outdated.length > 0 && !isDrill) {
    const lines = await previewRestore(archive, chosen, outdated);
    confirmDiscard(lines, { command: commandOf(id, options), given: options.confirm, say });
  }
  if (current !== undefined) {
    say(`Saved the current database as backup ${await backUpPlatform(parts)}.`);
  }
  const revocations: Revocations[] = [];
  for (const { timeline } of outdated) {
    revocations.push(revocationsOf(await readChanges(archive, timeline, CREDENTIALS)));
  }
  const journal = options.skipJournal ? undefined : new JournalArchive(archive);
  const allowGaps = options.allowGaps === true;
  if (!allowGaps && !isRefused) {
    await refuseUnreadableFiles(archive, chosen, journal);
  }
  const { backupAt, rows, records, until, gaps } = await importPlatformRecords(
    { ownerUrl, replaces: current !== undefined, revocations, isDrill },
    archive.read(chosen),
    journal && { read: (from) => journal.read(from), allowGaps },
    { archive: new AuditArchive(archive), allowGaps },
  );
  say(`Restored ${rows} rows from the backup taken at ${backupAt.toISOString()}.`);
  say(
    `Replayed ${counted(records, 'journal record')}. Changes after ${until.toISOString()}, if any, are lost.`,
  );
  gaps.forEach((gap) => say(`Warning: ${gap}.`));
  await findEtcdBackups(open.etcdBackups(), say);
  (isDrill ? AFTER_DRILL : AFTER_RESTORE).forEach((line) => say(line));
}

/** Loading a large backup takes minutes, and would find the same gaps only at its end. */
async function refuseUnreadableFiles(
  archive: PlatformArchive,
  id: string,
  journal: JournalArchive | undefined,
): Promise<void> {
  const position = (await headOf(archive.read(id)))?.journal;
  refuseGaps('the journal', journal && position ? await journal.findGaps(position) : []);
  refuseGaps('the audit log', await new AuditArchive(archive).findGaps(id));
}

interface OutdatedTimeline {
  readonly timeline: string;
  readonly loss: { readonly timeline: string; readonly since: Date | string };
}

/** The timelines of databases whose loss is not resolved. There are several if one went back again during its hold. */
async function findOutdatedTimelines(
  archive: PlatformArchive,
  current: OutdatedDatabase | undefined,
): Promise<OutdatedTimeline[]> {
  const found = new Map<string, OutdatedTimeline>(current && [[current.timeline, current]]);
  for await (const { head } of backupHeads(archive)) {
    if (!head.loss) {
      break;
    }
    found.set(head.journal.timeline, { timeline: head.journal.timeline, loss: head.loss });
  }
  return [...found.values()];
}

/** The operator may name a backup of any timeline. All others are then discarded. */
async function previewRestore(
  archive: PlatformArchive,
  chosen: string,
  outdated: readonly OutdatedTimeline[],
): Promise<string[]> {
  const kept = (await headOf(archive.read(chosen)))?.journal.timeline ?? '';
  const all = new Set(outdated.flatMap(({ timeline, loss }) => [timeline, loss.timeline]));
  const since = new Date(Math.min(...outdated.map(({ loss }) => new Date(loss.since).getTime())));
  return listDiscarded(archive, { kept, discarded: [...all].filter((one) => one !== kept), since });
}

const commandOf = (id: string | undefined, { allowGaps, skipJournal }: RestoreOptions): string =>
  ['restore', id, allowGaps && '--allow-gaps', skipJournal && '--skip-journal'].filter(Boolean).join(' ');
