import { basename } from 'node:path';
import type { Backup, BackupDownload, Caller, Cluster, ControlPlane, Operation } from '../../api/api-types';
import { usageError } from '../../cli-error';
import { follow } from '../../operation/follow';
import { printForPrograms, printOne } from '../../output/print-result';
import { duration } from '../../output/relative-age';
import { backupShape, backupStateOf } from '../../output/shapes';
import { confirmName, type Confirmation } from '../../terminal/confirm-name';
import type { Terminal } from '../../terminal/terminal';
import { showList, type WatchFlags } from '../../watch/show';
import { clusterPath } from '../clusters/cluster-path';
import { finishOperation, type WaitFlags } from '../operations/finish-operation';
import { saveDownload } from './save-download';
import { durationFlag, openSession, type Session, type SessionFlags } from '../session';

export async function list(
  terminal: Terminal,
  { cluster, ...flags }: WatchFlags & { readonly cluster?: string },
): Promise<void> {
  const session = await openSession(terminal, flags);
  const { api } = session;
  const read = () => api.list<Backup>(api.inTenant('backups'), { cluster });
  // The API has no watch for backups, so watch clusters: each new backup updates its cluster.
  await showList(session, { kinds: ['Cluster'], read, shape: backupShape, isHistory: true }, flags);
}

export async function create(
  terminal: Terminal,
  cluster: string,
  { reason, ...flags }: SessionFlags & WaitFlags & { readonly reason?: string },
): Promise<void> {
  const timeoutMs = durationFlag('--timeout', flags.timeout);
  const session = await openSession(terminal, flags);
  const { api, format, now } = session;
  const asked = await api.post<{ askedAt: string }>(clusterPath(session, cluster, ':back-up'), { reason });
  if (flags.wait !== true) {
    terminal.err(`Backup requested. Next: quorate backup list --cluster ${cluster}\n`);
    return printForPrograms(terminal, format, asked);
  }
  // An operator always gives a reason.
  const isOperator = reason !== undefined && (await api.get<Caller>('whoami')).role.startsWith('platform-');
  let failure: string | undefined;
  const read = async (): Promise<Backup | undefined> => {
    const {
      backups: [newest],
      found,
    } = await readBackupState(session, cluster, isOperator);
    if (newest !== undefined && newest.takenAt >= asked.askedAt) {
      return newest;
    }
    const last = backupStateOf(found)?.lastFailure;
    if (last && last.at >= asked.askedAt && last.message !== failure) {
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
        why: failure ?? 'the control plane or the backup store may be unreachable',
      }),
      resume: `quorate cluster explain ${cluster}`,
    },
    { timeoutMs },
  );
  if (taken !== undefined) {
    await printOne(terminal, format, taken, backupShape(now));
  }
}

/** Platform operators may not list a tenant's backups, so they read those of the managed control plane. */
async function readBackupState(
  session: Session,
  cluster: string,
  isOperator: boolean,
): Promise<{ readonly backups: readonly Backup[]; readonly found: Cluster }> {
  const { api } = session;
  if (isOperator) {
    const plane = await api.get<ControlPlane>(clusterPath(session, cluster, '/control-plane'));
    return { backups: plane.backups, found: plane.cluster };
  }
  const backups = await api.list<Backup>(api.inTenant('backups'), { cluster }, 1);
  return { backups, found: await api.get<Cluster>(clusterPath(session, cluster)) };
}

export async function restore(
  terminal: Terminal,
  [cluster, backup]: readonly [string, string],
  { reason, ...flags }: SessionFlags & WaitFlags & Confirmation & { readonly reason: string },
): Promise<void> {
  durationFlag('--timeout', flags.timeout);
  await confirmName(terminal, cluster, flags, {
    doing: 'restoring',
    danger: `This wipes the control plane of ${cluster}. Changes made since the backup are lost.`,
  });
  const session = await openSession(terminal, flags);
  const path = clusterPath(session, cluster, ':restore');
  return finishOperation(session, await session.api.post<Operation>(path, { backup, reason }), flags);
}

export async function download(
  terminal: Terminal,
  backup: string,
  { file, link, ...flags }: SessionFlags & { readonly file?: string; readonly link?: boolean },
): Promise<void> {
  if (file !== undefined && link === true) {
    throw usageError(
      '--file and --link are mutually exclusive',
      'use --file to download here, or --link to download on another machine',
    );
  }
  const { api } = await openSession(terminal, flags);
  const path = api.inTenant(`backups/${encodeURIComponent(backup)}:download`);
  const made = await api.post<BackupDownload>(path, {});
  if (link === true) {
    terminal.out(`${made.url}\n`);
    return;
  }
  await saveDownload(terminal, file ?? basename(made.fileName), { ...made, content: api.follow(made.url) });
}
