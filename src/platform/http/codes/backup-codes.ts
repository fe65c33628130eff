import type { ProblemCode } from './problem-code';

export const BACKUP_CODES: Readonly<Record<string, ProblemCode>> = {
  BACKUP_NOT_FOUND: {
    status: 404,
    title: 'Backup not found',
    help: 'List the backups: quorate backup list.',
  },
  BACKUP_UNREADABLE: {
    status: 409,
    title: 'The backup cannot be read',
    help: 'Choose another: quorate backup list.',
  },
  BUCKET_REFUSED: {
    status: 409,
    title: 'The bucket cannot be used for backups',
    help: 'Check the endpoint, region, name and keys. The keys need permission to write, read and delete objects.',
  },
  BUCKET_FAILED: {
    status: 409,
    title: "The tenant's bucket cannot be read",
    help: 'Check the bucket. If its key has changed, set the same bucket with the new key: quorate backup bucket set.',
  },
  BACKUP_DOWNLOAD_OVER: {
    status: 404,
    title: 'The backup link has expired or was already used',
    help: 'Create a new link: quorate backup download. Each link works once, within five minutes.',
  },
  EXPORT_DISABLED: {
    status: 409,
    title: 'Exports of clusters are not enabled',
    help: 'Ask the platform operator to set CLUSTER_EXPORT, or to run quorate tenant export-policy TENANT allow.',
  },
  RESTORE_REFUSED: {
    status: 409,
    title: 'The backup cannot be restored to this cluster',
    retryable: false,
    help: 'Choose another backup of this cluster. To use a backup of a different cluster, create a new cluster with bootstrapSpec.',
  },
  RESTORE_RUNNING: {
    status: 409,
    title: 'A restore is already in progress',
    retryable: true,
    help: 'Wait until it is ready: quorate cluster explain NAME. Until its wipe, you can cancel it: quorate backup cancel-restore NAME.',
  },
  NOTHING_TO_CANCEL: {
    status: 409,
    title: 'No restore can be cancelled',
    retryable: false,
    help: 'Only a restore that a person requested can be cancelled, until it begins to wipe the control plane. To undo a later one, restore the backup that its Restoring event names.',
  },
};
