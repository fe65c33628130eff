import { DomainError } from '../../domain/shared/errors';
import { ProxyError } from '../../platform/network/proxy/http-proxy';
import { BackupStore } from '../../reconcile/ports/backup-store';

/** A tenant's bucket. Its errors are the tenant's to fix, so none of them leaves as an internal error. */
export class TenantBucketStore extends BackupStore {
  constructor(private readonly bucket: BackupStore) {
    super();
  }

  async put(name: string, content: AsyncIterable<Uint8Array>): Promise<void> {
    const source: { failure?: unknown } = {};
    async function* watched(): AsyncGenerator<Uint8Array> {
      try {
        yield* content;
      } catch (error) {
        source.failure = error;
        throw error;
      }
    }
    await this.bucket.put(name, watched()).catch((error: unknown) => {
      throw error === source.failure ? error : asBucketError(error);
    });
  }

  async *get(name: string): AsyncIterable<Uint8Array> {
    try {
      yield* this.bucket.get(name);
    } catch (error) {
      throw asBucketError(error);
    }
  }

  list(folder: string): Promise<string[]> {
    return this.bucket.list(folder).catch(fail);
  }

  delete(name: string): Promise<void> {
    return this.bucket.delete(name).catch(fail);
  }
}

function fail(error: unknown): never {
  throw asBucketError(error);
}

export const asBucketError = (error: unknown): DomainError =>
  error instanceof DomainError ? error : new DomainError('refused', 'BUCKET_FAILED', whyOf(error));

/** Reports only the S3 error name, so that a tenant cannot read responses of other services. */
function whyOf(error: unknown): string {
  if (error instanceof ProxyError) {
    return `the bucket is unreachable: ${error.message}`;
  }
  const { name, $metadata } = error as {
    readonly name?: string;
    readonly $metadata?: { httpStatusCode?: number };
  };
  const isS3 = $metadata?.httpStatusCode !== undefined && /^[A-Z][A-Za-z]{3,40}$/.test(name ?? '');
  return isS3 ? `the bucket rejected the request: ${name ?? ''}` : 'the bucket is unreachable';
}
