import type { S3Client } from '@aws-sdk/client-s3';
import { createHash } from 'node:crypto';
import { Readable } from 'node:stream';
import { DomainError } from '../../domain/shared/errors';
import { drillMode } from '../../platform/drill-mode';
import type { Agents } from '../../platform/network/proxy/tunneling-agents';
import type { BucketPlace } from '../../modules/backups/backup-buckets';
import { BackupStore } from '../../reconcile/ports/backup-store';

export interface S3Place extends BucketPlace {
  readonly secretAccessKey: string;
}

export interface S3Way {
  readonly agents?: Agents;
  readonly maxAttempts?: number;
  readonly idleMs?: number;
  /** Uses the host's credentials if none are configured. Never set it for a tenant's bucket. */
  readonly hostCredentials?: boolean;
}

/** AWS's global endpoint serves only us-east-1, so the SDK chooses the bucket's regional endpoint instead. */
const AWS_ENDPOINT = /^https:\/\/s3\.amazonaws\.com\/?$/;
const CONNECT_MS = 5_000;
/** Idle timeout. The client has none, and a hang would block other backups. */
const IDLE_MS = 60_000;
/** The upload part size, which bounds memory use. S3 allows 10,000 parts: 80 GiB. */
const PART_BYTES = 8 * 1024 * 1024;
const PARTS_AT_ONCE = 2;

const withMd5 = <T extends object>(input: T): T =>
  'Body' in input && input.Body instanceof Uint8Array
    ? { ...input, ContentMD5: createHash('md5').update(input.Body).digest('base64') }
    : input;

export class S3BackupStore extends BackupStore {
  private connecting: Promise<S3Client> | undefined;

  constructor(
    private readonly place: S3Place,
    private readonly way: S3Way = {},
  ) {
    super();
  }

  private connect(): Promise<S3Client> {
    this.connecting ??= this.makeClient();
    return this.connecting;
  }

  private async makeClient(): Promise<S3Client> {
    const { endpoint, region, accessKeyId, secretAccessKey } = this.place;
    const { agents, maxAttempts, idleMs = IDLE_MS, hostCredentials = false } = this.way;
    const sdk = await import('@aws-sdk/client-s3');
    const client = new sdk.S3Client({
      requestHandler: { ...agents, connectionTimeout: CONNECT_MS, socketTimeout: idleMs },
      ...(maxAttempts === undefined ? {} : { maxAttempts }),
      ...(AWS_ENDPOINT.test(endpoint) ? { ignoreConfiguredEndpointUrls: true } : { endpoint }),
      region,
      // Path-style URLs work everywhere; virtual hosts need DNS.
      forcePathStyle: true,
      ...(!(hostCredentials && accessKeyId === '') && { credentials: { accessKeyId, secretAccessKey } }),
      // Trailing checksums are AWS-specific, and backups have their own hashes.
      requestChecksumCalculation: 'WHEN_REQUIRED',
      responseChecksumValidation: 'WHEN_REQUIRED',
    });
    // A bucket with Object Lock refuses an upload without a checksum.
    client.middlewareStack.add((next) => (args) => next({ ...args, input: withMd5(args.input) }), {
      step: 'initialize',
    });
    return client;
  }

  /** The object appears only when complete. A failed upload is aborted. */
  async put(name: string, content: AsyncIterable<Uint8Array>): Promise<void> {
    drillMode.refuse('write to a backup store');
    let failure: unknown;
    const watched = async function* (): AsyncGenerator<Uint8Array> {
      try {
        yield* content;
      } catch (error) {
        failure = error;
        throw error;
      }
    };
    const { Upload } = await import('@aws-sdk/lib-storage');
    const upload = new Upload({
      client: await this.connect(),
      params: { Bucket: this.place.bucket, Key: name, Body: Readable.from(watched(), { objectMode: false }) },
      partSize: PART_BYTES,
      queueSize: PARTS_AT_ONCE,
    });
    await upload.done().catch((error: unknown) => {
      // Report the source's error, not that of the abort.
      throw failure ?? error;
    });
  }

  async *get(name: string): AsyncIterable<Uint8Array> {
    const client = await this.connect();
    const { GetObjectCommand, NoSuchKey } = await import('@aws-sdk/client-s3');
    try {
      const { Body } = await client.send(new GetObjectCommand({ Bucket: this.place.bucket, Key: name }));
      yield* Body as AsyncIterable<Uint8Array>;
    } catch (error) {
      if (error instanceof NoSuchKey) {
        throw new DomainError('not-found', 'BACKUP_MISSING', 'the backup is missing from the store');
      }
      throw error;
    }
  }

  async list(folder: string): Promise<string[]> {
    const client = await this.connect();
    const { paginateListObjectsV2 } = await import('@aws-sdk/client-s3');
    const prefix = `${folder}/`;
    const found = [] as string[];
    for await (const page of paginateListObjectsV2(
      { client },
      { Bucket: this.place.bucket, Prefix: prefix },
    )) {
      found.push(...(page.Contents ?? []).flatMap(({ Key }) => Key?.slice(prefix.length) ?? []));
    }
    return found.sort();
  }

  /** Parts of a killed upload stay until the bucket's lifecycle rule removes them. */
  async delete(name: string): Promise<void> {
    drillMode.refuse('delete from a backup store');
    const client = await this.connect();
    const { DeleteObjectCommand } = await import('@aws-sdk/client-s3');
    await client.send(new DeleteObjectCommand({ Bucket: this.place.bucket, Key: name }));
  }
}
