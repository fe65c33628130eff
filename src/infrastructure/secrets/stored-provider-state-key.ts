import { randomBytes } from 'node:crypto';
import { ProviderStateKey } from '../../modules/providers/state/provider-state-key';
import type { SecretRepository } from '../../reconcile/ports/secret.repository';

export class StoredProviderStateKey extends ProviderStateKey {
  private key: Uint8Array | undefined;

  constructor(private readonly secrets: SecretRepository) {
    super();
  }

  async load(): Promise<Uint8Array> {
    this.key ??= await this.secrets.putIfAbsent('provider-state', randomBytes(32));
    return this.key;
  }
}
