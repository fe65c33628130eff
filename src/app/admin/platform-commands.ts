import type { Command } from 'commander';
import { counted } from '../../domain/shared/counted';
import { DomainError } from '../../domain/shared/errors';
import { importPlatformRecords } from '../../infrastructure/prisma/platform-backups/import-platform-records';
import { backUpPlatform } from '../../reconcile/backup/platform-backups';
import type { RecoveredCluster } from '../../infrastructure/prisma/platform-backups/prisma-recovered-clusters';
import { JournalArchive } from '../../reconcile/backup/journal-archive';
import { adoptIntoItsCluster } from './adopt-machines';
import { chooseBackup } from './choose-backup';
import { findEtcdBackups } from './find-etcd-backups';
import { openPlatform, type OpenPlatform } from './open-platform';

type Say = (line: string) => void;

interface RestoreOptions {
  readonly allowGaps?: true;
  readonly skipJournal?: true;
}

interface ReleaseOptions {
  readonly reason: string;
  readonly confirm?: readonly string[];
}

export function declarePlatform(program: Command, env: NodeJS.ProcessEnv, say: Say): void {
  const platform = program.command('platform').description('Back up and restore the platform database');
  const using =
    <A extends unknown[]>(work: (open: OpenPlatform, ...args: A) => Promise<void>) =>
    async (...args: A): Promise<void> => {
      const open = openPlatform(env);
      await work(open, ...args).finally(() => open.close());
    };
  platform
    .command('backup')
    .description('back up the database now; a worker also does this hourly')
    .action(using(async (open) => say(await backUpPlatform(open.backups()))));
  platform
    .command('backups')
    .description('list database backups, newest first')
    .action(
      using(async (open) => {
        const found = await open.backups().archive.list();
        found.forEach(({ id, takenAt }) => say(`${id}  ${takenAt.toISOString()}`));
      }),
    );
  platform
    .command('restore')
    .description(
      'restore a backup and the journal of later changes into a new database; stop all Quorate processes first',
    )
    .argument('[backup]', 'backup ID (default: the newest)')
    .option('--allow-gaps', 'restore even if journal records are missing or damaged')
    .option('--skip-journal', 'restore the backup alone, which loses all later changes')
    .action(
      using((open, id: string | undefined, options: RestoreOptions) => restore(open, id, options, say)),
    );
  platform
    .command('clusters')
    .description(
      'list the clusters on hold after a platform restore, with their differences and pending steps',
    )
    .action(using((open) => listHeld(open, say)));
  platform
    .command('adopt')
    .description(
      'assign machines that the restored records lack to the clusters whose certificates they hold',
    )
    .action(using((open) => adopt(open, say)));
  platform
    .command('release')
    .description('resume reconciling clusters after a platform restore')
    .argument('[clusters...]', 'tenant/cluster (default: all clusters whose machines match their records)')
    .requiredOption('--reason <text>', 'reason, recorded in the audit log')
    .option(
      '--confirm <codes...>',
      'for clusters that differ, the codes that "platform clusters" shows with their steps',
    )
    .action(using((open, names: string[], options: ReleaseOptions) => release(open, names, options, say)));
}

async function restore(
  open: OpenPlatform,
  id: string | undefined,
  options: RestoreOptions,
  say: Say,
): Promise<void> {
  const { archive } = open.backups();
  const journal = new JournalArchive(archive);
  const { backupAt, rows, records, until, gaps } = await importPlatformRecords(
    { ownerUrl: open.ownerUrl() },
    archive.read(await chooseBackup(archive, id, say)),
    options.skipJournal
      ? undefined
      : { read: (from) => journal.read(from), allowGaps: options.allowGaps === true },
  );
  say(`Restored ${rows} rows from the backup taken at ${backupAt.toISOString()}.`);
  say(
    `Replayed ${counted(records, 'journal record')}. Changes after ${until.toISOString()}, if any, are lost.`,
  );
  gaps.forEach((gap) => say(`Warning: ${gap}.`));
  await findEtcdBackups(open.etcdBackups(), say);
  say('Start Quorate. Clusters are probed but stay on hold until released. Then run:');
  say('  quorate-admin platform clusters');
  say('  quorate-admin platform release --reason "..."');
}

function describe({ name, agrees, message, steps, code }: RecoveredCluster): string[] {
  const details = [
    ...steps.map((step) => `  would run: ${step}`),
    ...(code === undefined
      ? []
      : [`  to accept: quorate-admin platform release ${name} --confirm ${code} --reason "..."`]),
  ];
  return agrees ? [`agrees   ${name}: ${message}`] : [`DIFFERS  ${name}: ${message}`, ...details];
}

async function listHeld({ recovered }: OpenPlatform, say: Say): Promise<void> {
  const held = await recovered.list();
  held.flatMap(describe).forEach((line) => say(line));
  for (const { reference } of await recovered.listUnknownMachines()) {
    say(`machine  ${reference}: not assigned to a cluster`);
  }
  say(`${counted(held.length, 'cluster is', 'clusters are')} on hold.`);
}

async function adopt({ recovered, adoption }: OpenPlatform, say: Say): Promise<void> {
  // A cluster that agrees can still have a new worker, but the others are more likely.
  const clusters = (await recovered.list()).sort((a, b) => Number(a.agrees) - Number(b.agrees));
  const tools = adoption();
  for (const machine of await recovered.listUnknownMachines()) {
    say(`${machine.reference}: ${await adoptIntoItsCluster(tools, machine, clusters)}`);
  }
}

async function release(
  { recovered }: OpenPlatform,
  names: readonly string[],
  { reason, confirm = [] }: ReleaseOptions,
  say: Say,
): Promise<void> {
  const held = await recovered.list();
  const unknown = names.find((name) => !held.some((cluster) => cluster.name === name));
  if (unknown !== undefined) {
    throw new DomainError('not-found', 'CLUSTER_NOT_HELD', `${unknown} is not on hold`);
  }
  const chosen = held.filter(({ name, agrees }) => (names.length === 0 ? agrees : names.includes(name)));
  const unseen = chosen.filter(
    ({ agrees, code }) => !agrees && (code === undefined || !confirm.includes(code)),
  );
  if (unseen.length > 0) {
    unseen.flatMap(describe).forEach((line) => say(line));
    const message =
      'nothing was released: review the differences and steps above, and confirm them with the current code';
    throw new DomainError('refused', 'RELEASE_NOT_CONFIRMED', message);
  }
  for (const cluster of chosen) {
    await recovered.release(cluster, reason);
    say(`${cluster.name} released`);
  }
}
