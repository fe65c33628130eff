import type { S3Client } from '@aws-sdk/client-s3';
import type { Agent as HttpAgent } from 'node:http';
import type { Agent as HttpsAgent } from 'node:https';
import { Readable } from 'node:stream';
import { DomainError } from '../../domain/shared/errors';
import { BackupStore } from '../../reconcile/ports/backup-store';

export interface S3Place {
  readonly endpoint: string;
  readonly region: string;
  readonly bucket: string;
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
}

/** How it is reached. */
export interface S3Way {
  readonly agents?: { readonly httpAgent: HttpAgent; readonly httpsAgent: HttpsAgent };
  readonly maxAttempts?: number;
  readonly idleMs?: number;
  /** Takes the host's own credentials when the place has none. Never for a tenant's bucket. */
  readonly hostCredentials?: boolean;
}

/** It serves only us-east-1, so the SDK chooses the endpoint of the bucket's region instead. */
const AWS_ENDPOINT = /^https:\/\/s3\.amazonaws\.com\/?$/;
const CONNECT_MS = 5_000;
/** Whoever is silent for longer has failed. The client itself would wait forever, and every other backup with it. */
const IDLE_MS = 60_000;
/** What is in memory at a time: parts that are on their way. 10,000 of them are the most that S3 takes: 80 GiB. */
const PART_BYTES = 8 * 1024 * 1024;
const PARTS_AT_ONCE = 2;

/** Objects of one bucket, at anybody who speaks S3. */
export class S3BackupStore extends BackupStore {
  private connecting: Promise<S3Client> | undefined;

  constructor(
    private readonly place: S3Place,
    private readonly way: S3Way = {},
  ) {
    super();
  }

  /** The client is large: loaded with the first backup, and nowhere else. */
  private connect(): Promise<S3Client> {
    this.connecting ??= this.makeClient();
    return this.connecting;
  }

  private async makeClient(): Promise<S3Client> {
    const { endpoint, region, accessKeyId, secretAccessKey } = this.place;
    const { agents, maxAttempts, idleMs = IDLE_MS, hostCredentials = false } = this.way;
    const sdk = await import('@aws-sdk/client-s3');
    return new sdk.S3Client({
      requestHandler: { ...agents, connectionTimeout: CONNECT_MS, socketTimeout: idleMs },
      ...(maxAttempts === undefined ? {} : { maxAttempts }),
      ...(AWS_ENDPOINT.test(endpoint) ? { ignoreConfiguredEndpointUrls: true } : { endpoint }),
      region,
      // A bucket in the path works everywhere; one in the name of the host needs DNS of its own.
      forcePathStyle: true,
      ...(!(hostCredentials && accessKeyId === '') && { credentials: { accessKeyId, secretAccessKey } }),
      // Checksums in trailers are Amazon's own; a backup carries its hashes itself.
      requestChecksumCalculation: 'WHEN_REQUIRED',
      responseChecksumValidation: 'WHEN_REQUIRED',
    });
  }

  /** S3 shows an object when its last part was confirmed; what failed is aborted. */
  async put(name: string, content: AsyncIterable<Uint8Array>): Promise<void> {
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
      // Why the content ended is told, not what the server thought of the abort.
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
    const [prefix, found] = [`${folder}/`, [] as string[]];
    for await (const page of paginateListObjectsV2(
      { client },
      { Bucket: this.place.bucket, Prefix: prefix },
    )) {
      found.push(...(page.Contents ?? []).flatMap(({ Key }) => Key?.slice(prefix.length) ?? []));
    }
    return found.sort();
  }

  /** Parts of an upload that was killed stay until the bucket's own rule removes them. */
  async delete(name: string): Promise<void> {
    const client = await this.connect();
    const { DeleteObjectCommand } = await import('@aws-sdk/client-s3');
    await client.send(new DeleteObjectCommand({ Bucket: this.place.bucket, Key: name }));
  }
}
