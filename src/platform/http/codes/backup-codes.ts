import type { ProblemCode } from './problem-code';

export const BACKUP_CODES: Readonly<Record<string, ProblemCode>> = {
  BACKUP_NOT_FOUND: {
    status: 404,
    title: 'There is no such backup',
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
    help: 'Check endpoint, region, name and keys; the keys have to write, read and delete objects.',
  },
  BACKUP_DOWNLOAD_OVER: {
    status: 404,
    title: 'The link to the backup is used up or too old',
    help: 'Make another: quorate backup download. A link is good for five minutes, and once.',
  },
  RESTORE_REFUSED: {
    status: 409,
    title: 'This backup cannot be restored there',
    retryable: false,
    help: 'Choose another backup of this cluster; one of another cluster begins a new one, by bootstrapSpec.',
  },
  RESTORE_RUNNING: {
    status: 409,
    title: 'The cluster is being restored already',
    retryable: true,
    help: 'Wait until it is ready: quorate cluster explain NAME.',
  },
};
