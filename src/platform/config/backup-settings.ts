import { z } from 'zod';
import { flag, text } from './setting-types';

export const BACKUP_SETTINGS = {
  BACKUPS: z
    .enum(['on', 'off'])
    .default('on')
    .describe(
      '`off` allows new managed clusters without a backup store, although nothing is backed up. It has no effect with a store.',
    ),
  BACKUP_DIR: text.describe(
    'Backup directory shared by all `worker` and `api` processes. Keep it off the disks that hold machines.',
  ),
  BACKUP_BUCKET: text.describe(
    'Existing S3 bucket, used instead of `BACKUP_DIR`. Have it abort incomplete uploads after a day.',
  ),
  BACKUP_BUCKET_ENDPOINT: z
    .url()
    .default('https://s3.amazonaws.com')
    .describe('URL of the S3-compatible service. The default follows the region.'),
  BACKUP_BUCKET_REGION: z.string().default('us-east-1').describe('Region of the bucket.'),
  BACKUP_BUCKET_ACCESS_KEY_ID: z
    .string()
    .default('')
    .describe("S3 access key ID. If empty, the AWS SDK's credential chain is used."),
  BACKUP_BUCKET_SECRET_ACCESS_KEY: z.string().default('').describe('S3 secret access key.'),
  BACKUP_DRILLS: flag
    .default(true)
    .describe(
      'Enables weekly [restore drills](../how-to/backups.md), which need temporary space for the largest etcd database.',
    ),
};

export const hasBackupStore = (values: {
  readonly BACKUP_DIR?: string | undefined;
  readonly BACKUP_BUCKET?: string | undefined;
}): boolean => (values.BACKUP_DIR ?? values.BACKUP_BUCKET) !== undefined;
