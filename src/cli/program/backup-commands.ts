import type { Command } from 'commander';
import type * as actions from '../commands/backups/backup-actions';
import type * as buckets from '../commands/backups/bucket-actions';
import { DRY_RUN, REASON, UNPROTECTED_RESTORE } from './cluster-control-commands';
import { group, leaf, option, required, WATCH } from './declare-leaf';
import { CONFIRM, WAIT } from './template-commands';

export function declareBackupCommands(program: Command): void {
  const load = (): typeof actions => require('../commands/backups/backup-actions') as typeof actions;
  const backup = group(program, 'backup', 'List, create, restore and download etcd backups');
  leaf(backup, {
    usage: 'list',
    about: 'List backups, newest first, including those of deleted clusters',
    examples: ['quorate backup list --cluster shop'],
    options: [
      option('--cluster <name>', 'filter by cluster'),
      option(
        '--limit <rows>',
        'maximum number of backups; by default 50 in a table, and all in other formats',
      ),
      WATCH(),
    ],
    run: () => load().list,
  }).alias('ls');
  leaf(backup, {
    usage: 'create <cluster>',
    about: 'Take a backup now',
    examples: ['quorate backup create shop --wait'],
    options: [
      option('--reason <text>', 'reason for the audit log; platform operators must give one'),
      ...WAIT(),
    ],
    run: () => load().create,
  });
  leaf(backup, {
    usage: 'restore <cluster> <backup>',
    about: 'Wipe the control plane and restore etcd from a backup. Changes made since the backup are lost.',
    examples: [
      'quorate backup restore shop 01930b6e-7c00-7000-8000-000000000000 --reason "bad migration" --wait',
    ],
    options: [REASON(), UNPROTECTED_RESTORE(), DRY_RUN(), ...CONFIRM(), ...WAIT()],
    run: () => load().restore,
  });
  leaf(backup, {
    usage: 'cancel-restore <cluster>',
    about: 'Cancel a restore that has not begun to wipe the control plane',
    examples: ['quorate backup cancel-restore shop --reason "wrong backup"'],
    options: [REASON()],
    run: () => load().cancelRestore,
  });
  leaf(backup, {
    usage: 'download <backup>',
    about: "Download a backup's etcd snapshot (for a managed control plane, use cluster export)",
    examples: [
      'quorate backup download 01930b6e-7c00-7000-8000-000000000000 --file shop.db',
      'curl -fOJ "$(quorate backup download 01930b6e-7c00-7000-8000-000000000000 --link)"',
    ],
    options: [
      option('--file <path>', 'output file (default: named after the cluster and time)'),
      option('--link', 'print a single-use download link instead, valid for five minutes'),
    ],
    run: () => load().download,
  });
  declareBucketCommands(backup);
}

function declareBucketCommands(backup: Command): void {
  const load = (): typeof buckets => require('../commands/backups/bucket-actions') as typeof buckets;
  const bucket = group(backup, 'bucket', 'Manage your own backup bucket');
  leaf(bucket, {
    usage: 'show',
    about: 'Show where backups of your own control planes are stored',
    examples: ['quorate backup bucket show'],
    run: () => load().show,
  });
  leaf(bucket, {
    usage: 'set <bucket>',
    about: 'Test an S3 bucket and use it for new backups of your own control planes',
    examples: [
      'quorate backup bucket set acme-etcd --endpoint-url https://s3.eu-central-1.amazonaws.com --region eu-central-1 --access-key-id AKIA... --secret-stdin < secret.txt',
    ],
    options: [
      required('--endpoint-url <url>', 'S3-compatible endpoint'),
      option('--region <name>', 'bucket region', 'us-east-1'),
      required('--access-key-id <id>', 'access key with permission to write, read and delete objects'),
      option('--secret-stdin', 'read the secret key from standard input instead of asking'),
    ],
    run: () => load().set,
  });
  leaf(bucket, {
    usage: 'remove',
    about: 'Switch new backups back to platform storage',
    examples: ['quorate backup bucket remove'],
    run: () => load().remove,
  });
}
