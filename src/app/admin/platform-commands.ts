import type { Command } from 'commander';
import { describeLoss, RECOVERY_ADVICE } from '../../domain/backups/database-loss';
import { DRILL_NOTICE } from '../../domain/backups/recovery-drill';
import { counted } from '../../domain/shared/counted';
import { DomainError } from '../../domain/shared/errors';
import { backUpPlatform } from '../../reconcile/backup/platform-backups';
import type { RecoveredCluster } from '../../infrastructure/prisma/platform-backups/prisma-recovered-clusters';
import { drillMode } from '../../platform/drill-mode';
import { headOf } from '../../reconcile/backup/platform-records-format';
import { acceptLoss, type AcceptOptions } from './accept-loss';
import { adoptIntoItsCluster } from '../../infrastructure/prisma/platform-backups/adopt-machines';
import { openPlatform, type OpenPlatform } from './open-platform';
import { restore, type RestoreOptions } from './restore-platform';

type Say = (line: string) => void;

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
    .action(using((open) => backUp(open, say)));
  platform
    .command('backups')
    .description('list database backups, newest first')
    .action(using((open) => listBackups(open, say)));
  platform
    .command('restore')
    .description(
      'restore a backup and the journal of later changes into a new database, or over one that has lost changes; stop all Quorate processes first',
    )
    .argument('[backup]', 'backup ID (default: the newest)')
    .option(
      '--allow-gaps',
      'restore even if journal records or ranges of the audit log are missing or damaged',
    )
    .option('--skip-journal', 'restore the backup alone, which loses all later changes')
    .option('--drill', 'make the new database a permanent recovery drill, which cannot affect the original')
    .option('--confirm <code>', 'after a database has lost changes, the code that the preview shows')
    .action(
      using((open, id: string | undefined, options: RestoreOptions) => restore(open, id, options, say)),
    );
  platform
    .command('accept-loss')
    .description('continue with a database that has lost changes, instead of restoring them')
    .option('--confirm <code>', 'the code that the preview shows')
    .option('--reason <text>', 'reason, recorded in the audit log; required with --confirm')
    .action(using((open, options: AcceptOptions) => acceptLoss(open, options, say)));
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

/** The comparison comes first, so that a backup of an outdated database is marked as such. */
async function backUp(open: OpenPlatform, say: Say): Promise<void> {
  const parts = open.backups();
  await parts.check.compare();
  const log = {
    warn: (fields: object, message: string): void =>
      say(`Warning: ${message}: ${Object.values(fields).join()}`),
  };
  say(await backUpPlatform({ ...parts, log }));
}

async function listBackups(open: OpenPlatform, say: Say): Promise<void> {
  const { archive } = open.backups();
  for (const { id, takenAt } of await archive.list()) {
    const isOutdated = Boolean((await headOf(archive.read(id)))?.loss);
    say(`${id}  ${takenAt.toISOString()}${isOutdated ? '  (of a database that had lost changes)' : ''}`);
  }
}

/** Nobody may act on the held records in a recovery drill, or while a restore may still replace them. */
async function requireUsableRecords({ journalChecks }: OpenPlatform): Promise<void> {
  const { loss } = await journalChecks.standing();
  drillMode.refuse('adopt machines or release clusters');
  if (loss !== undefined) {
    throw new DomainError('refused', 'DATABASE_OUTDATED', `${describeLoss(loss)}. ${RECOVERY_ADVICE}`);
  }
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

async function listHeld({ recovered, journalChecks }: OpenPlatform, say: Say): Promise<void> {
  const held = await recovered.list();
  if (drillMode.isOn) {
    held.forEach(({ name }) => say(`restored ${name}`));
    say(`${DRILL_NOTICE} Its clusters are never probed or released.`);
    return;
  }
  held.flatMap(describe).forEach((line) => say(line));
  for (const { reference } of await recovered.listUnknownMachines()) {
    say(`machine  ${reference}: not assigned to a cluster`);
  }
  say(`${counted(held.length, 'cluster is', 'clusters are')} on hold.`);
  const { loss } = await journalChecks.standing();
  if (loss !== undefined) {
    say(`${describeLoss(loss)}. ${RECOVERY_ADVICE}`);
  }
}

async function adopt(open: OpenPlatform, say: Say): Promise<void> {
  const { recovered, adoption } = open;
  await requireUsableRecords(open);
  // A cluster that agrees can still have a new worker, but the others are more likely.
  const clusters = (await recovered.list()).sort((a, b) => Number(a.agrees) - Number(b.agrees));
  const tools = adoption();
  for (const machine of await recovered.listUnknownMachines()) {
    say(`${machine.reference}: ${await adoptIntoItsCluster(tools, machine, clusters)}`);
  }
}

async function release(
  open: OpenPlatform,
  names: readonly string[],
  { reason, confirm = [] }: ReleaseOptions,
  say: Say,
): Promise<void> {
  const { recovered } = open;
  await requireUsableRecords(open);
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
