import type { Command } from 'commander';
import { counted } from '../../domain/shared/counted';
import { DomainError } from '../../domain/shared/errors';
import { importPlatformRecords } from '../../infrastructure/prisma/platform-backups/import-platform-records';
import { backUpPlatform } from '../../reconcile/backup/platform-backups';
import type { PlatformArchive, PlatformBackup } from '../../reconcile/backup/platform-archive';
import { findItsCluster } from './adopt-machines';
import { openPlatform, type OpenPlatform } from './open-platform';

type Say = (line: string) => void;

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
    .description('restore a backup into a new database; stop all Quorate processes first')
    .argument('[backup]', 'backup ID (default: the newest)')
    .action(using((open, id?: string) => restore(open, id, say)));
  platform
    .command('clusters')
    .description('list the clusters on hold after a platform restore, with reasons')
    .action(using((open) => listHeld(open, say)));
  platform
    .command('adopt')
    .description('assign machines created since the backup to the clusters whose certificates they hold')
    .action(using((open) => adopt(open, say)));
  platform
    .command('release')
    .description('resume reconciling clusters after a platform restore')
    .argument('[clusters...]', 'tenant/cluster (default: all clusters whose machines match their records)')
    .requiredOption('--reason <text>', 'reason, recorded in the audit log')
    .action(
      using((open, names: string[], { reason }: { reason: string }) => release(open, names, reason, say)),
    );
}

async function restore(open: OpenPlatform, id: string | undefined, say: Say): Promise<void> {
  const { archive } = open.backups();
  const backup = await choose(archive, id);
  // Verify the whole backup before using it.
  await archive.verify(backup.id);
  const { backupAt, rows } = await importPlatformRecords(
    { ownerUrl: open.ownerUrl() },
    archive.read(backup.id),
  );
  say(`Restored ${rows} rows from the backup taken at ${backupAt.toISOString()}.`);
  say('Start Quorate. Clusters are probed but stay on hold until released. Then run:');
  say('  quorate-admin platform clusters');
  say('  quorate-admin platform release --reason "..."');
}

async function choose(archive: PlatformArchive, id: string | undefined): Promise<PlatformBackup> {
  const found = await archive.list();
  const chosen = id === undefined ? found[0] : found.find((backup) => backup.id === id);
  if (chosen === undefined) {
    throw new DomainError('not-found', 'BACKUP_MISSING', 'platform backup not found');
  }
  return chosen;
}

async function listHeld({ recovered }: OpenPlatform, say: Say): Promise<void> {
  const held = await recovered.list();
  held.forEach(({ name, agrees, message }) => say(`${agrees ? 'agrees ' : 'DIFFERS'}  ${name}: ${message}`));
  for (const { reference } of await recovered.listUnknownMachines()) {
    say(`machine  ${reference}: created after the backup and not assigned to a cluster`);
  }
  say(`${counted(held.length, 'cluster is', 'clusters are')} on hold.`);
}

async function adopt({ recovered, adoption }: OpenPlatform, say: Say): Promise<void> {
  const clusters = (await recovered.list()).filter(({ agrees }) => !agrees);
  const tools = adoption();
  for (const machine of await recovered.listUnknownMachines()) {
    const cluster = await findItsCluster(tools, machine, clusters);
    say(
      cluster === undefined
        ? `${machine.reference}: no matching cluster`
        : `${machine.reference}: assigned to ${cluster}`,
    );
  }
}

async function release(
  { recovered }: OpenPlatform,
  names: readonly string[],
  reason: string,
  say: Say,
): Promise<void> {
  const held = await recovered.list();
  const unknown = names.find((name) => !held.some((cluster) => cluster.name === name));
  if (unknown !== undefined) {
    throw new DomainError('not-found', 'CLUSTER_NOT_HELD', `${unknown} is not on hold`);
  }
  for (const cluster of held.filter(({ name, agrees }) =>
    names.length === 0 ? agrees : names.includes(name),
  )) {
    await recovered.release(cluster, reason);
    say(`${cluster.name} released`);
  }
}
