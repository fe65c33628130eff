export interface BucketPlace {
  readonly endpoint: string;
  readonly region: string;
  readonly bucket: string;
  readonly accessKeyId: string;
}

export abstract class BackupBuckets {
  /** Writes, reads back, compares and removes a small object. @throws BUCKET_REFUSED */
  abstract probe(place: BucketPlace, secretAccessKey: string): Promise<void>;
  abstract keepSecret(bucketId: string, secretAccessKey: string): Promise<void>;
  /** Deletes former buckets that hold no backups, with their secrets. */
  abstract forgetLeft(): Promise<void>;
}
