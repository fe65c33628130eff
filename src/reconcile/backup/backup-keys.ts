/** A cluster's backup key, and the key of the Secrets in its backups. Stored separately, because they outlive the cluster. */
import { randomBytes } from 'node:crypto';
import type { SecretsBundle } from '../../domain/machine-config/secrets/secrets-bundle';
import { DomainError } from '../../domain/shared/errors';
import type { InheritedSecrets } from '../ports/cluster-secrets';
import type { SecretRepository } from '../ports/secret.repository';

interface Stored extends InheritedSecrets {
  /** The backup encryption key: 32 bytes in base64. */
  readonly dataKey: string;
}

const nameOf = (clusterId: string): string => `backup:${clusterId}`;

export class BackupKeys {
  constructor(private readonly secrets: SecretRepository) {}

  /** Returns the cluster's backup key, creating it on first use. */
  async ensure(clusterId: string, bundle: SecretsBundle): Promise<Uint8Array> {
    const stored = (await this.secrets.get(nameOf(clusterId))) ?? (await this.make(clusterId, bundle));
    return keyOf(stored);
  }

  async load(clusterId: string): Promise<Uint8Array> {
    return keyOf(await this.read(clusterId));
  }

  async heritage(clusterId: string): Promise<InheritedSecrets> {
    const { secretboxEncryptionSecret } = parse(await this.read(clusterId));
    return { secretboxEncryptionSecret };
  }

  /** Deletes the key, which makes the cluster's backups unreadable. */
  destroy(clusterId: string): Promise<void> {
    return this.secrets.delete(nameOf(clusterId));
  }

  private make(clusterId: string, { secretboxEncryptionSecret }: SecretsBundle): Promise<Uint8Array> {
    const stored: Stored = { dataKey: randomBytes(32).toString('base64'), secretboxEncryptionSecret };
    return this.secrets.putIfAbsent(nameOf(clusterId), Buffer.from(JSON.stringify(stored)));
  }

  private async read(clusterId: string): Promise<Uint8Array> {
    const stored = await this.secrets.get(nameOf(clusterId));
    if (stored === undefined) {
      throw new DomainError('not-found', 'BACKUP_KEY_MISSING', 'the backup encryption key was destroyed');
    }
    return stored;
  }
}

const parse = (stored: Uint8Array): Stored => JSON.parse(Buffer.from(stored).toString('utf8')) as Stored;
const keyOf = (stored: Uint8Array): Uint8Array => Buffer.from(parse(stored).dataKey, 'base64');
