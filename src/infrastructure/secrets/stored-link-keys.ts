import { randomBytes } from 'node:crypto';
import { LinkKeyRepository, LinkKeys } from '../../modules/link/link-keys';
import type { SecretRepository } from '../../reconcile/ports/secret.repository';

export class StoredLinkKeys extends LinkKeyRepository {
  private keys: LinkKeys | undefined;

  constructor(private readonly secrets: SecretRepository) {
    super();
  }

  async load(): Promise<LinkKeys> {
    this.keys ??= new LinkKeys(await this.secrets.putIfAbsent('link', randomBytes(32)));
    return this.keys;
  }
}
