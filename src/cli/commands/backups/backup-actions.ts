import { basename } from 'node:path';
import type { Backup, Cluster } from '../../api/api-types';
import { CliError, usageError } from '../../cli-error';
import { EXIT } from '../../exit-codes';
import { follow } from '../../operation/follow';
import { isTable, printForPrograms, printOne } from '../../output/print-result';
import { duration } from '../../output/relative-age';
import { backupShape } from '../../output/shapes';
import { confirmName, type Confirmation } from '../../terminal/confirm';
import { showList, type WatchFlags } from '../../watch/show';
import { showRisks } from '../clusters/check-request';
import { printForeseen, type DryRunFlags } from '../templates/run-change';
import { finishOperation, type WaitFlags } from '../operations/finish-operation';
import { saveDownload } from './save-download';
import { durationFlag, limitFlag, type Session } from '../session';

const TABLE_ROWS = '50';

export async function list(
  session: Session,
  { cluster, ...flags }: WatchFlags & { readonly cluster?: string; readonly limit?: string },
): Promise<void> {
  // A program gets every backup, unless it asks for fewer.
  const { limit = isTable(session.format) ? TABLE_ROWS : undefined } = flags;
  const cut = limit === undefined ? {} : limitFlag(session, { limit });
  const read = () => session.api.list('backups', { query: { cluster }, ...cut });
  // The API has no watch for backups, so watch clusters: each new backup updates its cluster.
  await showList(session, { kinds: ['Cluster'], read, shape: backupShape, isHistory: true }, flags);
}

export async function create(
  session: Session,
  cluster: string,
  { reason, ...flags }: WaitFlags & { readonly reason?: string },
): Promise<void> {
  const { terminal, api, now } = session;
  const timeoutMs = durationFlag('--timeout', flags.timeout);
  const asked = await api.post('clusters/{cluster}:back-up', { cluster, body: { reason } });
  if (flags.wait !== true) {
    terminal.err(`Backup requested. Next: quorate backup list --cluster ${cluster}\n`);
    return printForPrograms(session, asked);
  }
  // An operator always gives a reason.
  const isOperator = reason !== undefined && (await api.get('/whoami')).role.startsWith('platform-');
  const taken = await waitForBackup(session, cluster, { askedAt: asked.askedAt, timeoutMs, isOperator });
  await printOne(session, taken, backupShape(now));
}

/** Waits for a backup that is newer than its request. */
export async function waitForBackup(
  session: Session,
  cluster: string,
  {
    askedAt,
    timeoutMs,
    isOperator,
  }: { readonly askedAt: string; readonly timeoutMs: number; readonly isOperator: boolean },
): Promise<Backup> {
  const { terminal } = session;
  let failure: string | undefined;
  let progress: string | undefined;
  const read = async (): Promise<Backup | undefined> => {
    const {
      backups: [newest],
      found,
    } = await readBackupState(session, cluster, isOperator);
    if (newest !== undefined && newest.takenAt >= askedAt) {
      return newest;
    }
    const { lastFailure: last, transfer } = found.backup;
    if (transfer !== null && transfer.message !== progress) {
      terminal.err(`Running: ${transfer.message}\n`);
    }
    progress = transfer?.message;
    if (last && last.at >= askedAt && last.message !== failure) {
      failure = last.message;
      terminal.err(`The backup failed and will be retried: ${failure}\n`);
    }
    return undefined;
  };
  const taken = await follow<Backup | undefined>(
    terminal,
    {
      first: undefined,
      read,
      isOver: (backup) => backup !== undefined,
      show: () => undefined,
      note: (text) => terminal.err(`${text}\n`),
      late: () => ({
        message: `no new backup of ${cluster} after ${duration(timeoutMs)}`,
        why:
          progress === undefined
            ? (failure ?? 'the backup is still queued')
            : `the backup is still running (${progress})`,
      }),
      resume: `quorate cluster explain ${cluster}`,
    },
    { timeoutMs },
  );
  return taken as Backup;
}

/** Platform operators may not list a tenant's backups, so they read those of the managed control plane. */
async function readBackupState(
  session: Session,
  cluster: string,
  isOperator: boolean,
): Promise<{ readonly backups: readonly Backup[]; readonly found: Cluster }> {
  const { api } = session;
  if (isOperator) {
    const plane = await api.get('clusters/{cluster}/control-plane', { cluster });
    return { backups: plane.backups, found: plane.cluster };
  }
  const backups = await api.list('backups', { query: { cluster }, limit: 1 });
  return { backups, found: await api.get('clusters/{cluster}', { cluster }) };
}

type RestoreFlags = DryRunFlags &
  WaitFlags &
  Confirmation & { readonly reason: string; readonly allowUnprotected?: boolean };

export async function restore(
  session: Session,
  cluster: string,
  backup: string,
  { reason, allowUnprotected, dryRun, ...flags }: RestoreFlags,
): Promise<void> {
  durationFlag('--timeout', flags.timeout);
  const input = { cluster, body: { backup, reason, allowUnprotected } };
  if (dryRun === true) {
    return printForeseen(session, await session.api.dryRun('clusters/{cluster}:restore', input));
  }
  await confirmName(session.terminal, cluster, flags, {
    doing: 'restoring',
    danger: `This wipes the control plane of ${cluster}, with any volumes on its system disks. Changes made since the backup are lost.`,
  });
  return finishOperation(session, await session.api.post('clusters/{cluster}:restore', input), flags);
}

export async function cancelRestore(
  session: Session,
  cluster: string,
  { reason }: { readonly reason: string },
): Promise<void> {
  const found = await session.api.post('clusters/{cluster}:cancel-restore', { cluster, body: { reason } });
  session.terminal.err(`Cancelled the restore of ${cluster}. It has wiped nothing.\n`);
  return printForPrograms(session, found);
}

/** A platform admin's restore, which is always of the newest verified backup. */
export async function restoreNewest(session: Session, cluster: string, flags: RestoreFlags): Promise<void> {
  const plane = await session.api.get('clusters/{cluster}/control-plane', { cluster });
  const backup = plane.cluster.backup.newestId;
  if (backup === null) {
    throw new CliError(`cluster ${cluster} has no verified backup`, {
      exitCode: EXIT.conflict,
      next: `quorate fleet control-plane ${cluster} --tenant ${plane.tenant}`,
    });
  }
  if (flags.dryRun !== true) {
    const input = { cluster, body: { backup, reason: flags.reason } };
    showRisks(session.terminal, await session.api.dryRun('clusters/{cluster}:restore', input));
  }
  return restore(session, cluster, backup, flags);
}

export async function download(
  { terminal, api }: Session,
  backup: string,
  { file, link }: { readonly file?: string; readonly link?: boolean },
): Promise<void> {
  if (file !== undefined && link === true) {
    throw usageError(
      '--file and --link are mutually exclusive',
      'use --file to download here, or --link to download on another machine',
    );
  }
  const made = await api.post('backups/{backup}:download', { backup });
  if (link === true) {
    terminal.out(`${made.url}\n`);
    return;
  }
  await saveDownload(terminal, file ?? basename(made.fileName), { ...made, content: api.follow(made.url) });
}
