import { z } from 'zod';
import { TenantParams, Time, timeOf } from '../../platform/http/names';
import { declareRoute } from '../../platform/http/route';
import type { BackupBucketRow } from './backup-bucket.repository';

const Place = {
  endpoint: z
    .url({ protocol: /^https?$/ })
    .max(300)
    .refine((text) => /^https?:\/\/[^/?#@]+\/?$/.test(text), 'must be a URL with only a host')
    .describe('An S3-compatible endpoint, such as https://s3.eu-central-1.amazonaws.com.'),
  region: z.string().regex(/^[a-z0-9-]{1,40}$/),
  bucket: z.string().regex(/^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$/),
  accessKeyId: z.string().regex(/^[\w-]{1,128}$/),
};

export const BackupBucketView = z
  .strictObject({
    bucket: z
      .strictObject({ ...Place, since: Time })
      .nullable()
      .describe("Null if the tenant's backups use platform storage."),
  })
  .meta({ id: 'BackupBucket' });

export const presentBucket = (row: BackupBucketRow | undefined): z.output<typeof BackupBucketView> => {
  if (row === undefined) {
    return { bucket: null };
  }
  const { endpoint, region, bucket, accessKeyId, since } = row;
  return { bucket: { endpoint, region, bucket, accessKeyId, since: timeOf(since) } };
};

const path = 'tenants/{tenant}/backup-bucket';

export const getBackupBucket = declareRoute({
  id: 'getBackupBucket',
  method: 'GET',
  path,
  tag: 'Backups',
  summary: "Shows the tenant's own bucket for backups",
  access: { resource: 'backup-bucket', verb: 'get' },
  params: TenantParams,
  response: BackupBucketView,
});

export const putBackupBucket = declareRoute({
  id: 'putBackupBucket',
  method: 'PUT',
  path,
  tag: 'Backups',
  summary: "Sets the bucket for new backups of the tenant's own control planes",
  description:
    'Tests the bucket first by writing, reading and deleting a small object. Existing backups stay in place until they expire.',
  access: { resource: 'backup-bucket', verb: 'set' },
  params: TenantParams,
  body: z.strictObject({
    ...Place,
    secretAccessKey: z.string().min(1).max(256).describe('Never shown again.'),
  }),
  response: BackupBucketView,
});

export const deleteBackupBucket = declareRoute({
  id: 'deleteBackupBucket',
  method: 'DELETE',
  path,
  tag: 'Backups',
  summary: 'Switches new backups back to platform storage',
  description: 'Existing backups are read from the bucket until they expire. Keep the keys valid until then.',
  access: { resource: 'backup-bucket', verb: 'remove' },
  params: TenantParams,
});
