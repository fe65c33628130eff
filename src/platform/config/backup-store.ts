import type { ConfigValues } from './config';

export const hasBackupStore = (values: Pick<ConfigValues, 'BACKUP_DIR' | 'BACKUP_BUCKET'>): boolean =>
  (values.BACKUP_DIR ?? values.BACKUP_BUCKET) !== undefined;
