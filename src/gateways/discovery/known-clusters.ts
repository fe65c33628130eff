/** Admits only this installation's clusters. Any number of unknown IDs costs at most two queries a second. */
import { DomainError } from '../../domain/shared/errors';
import { KeyedSemaphore } from '../../platform/keyed-semaphore';
import type { ClusterSecrets } from '../../reconcile/ports/cluster-secrets';
import { clusterKeyOf, type AffiliateRepository } from './affiliate.repository';
import { coalesced } from './coalesced';

const REFRESH_PAUSE_MS = 500;
const MAX_WAITING = 2000;

export class KnownClusters {
  readonly refresh = coalesced(REFRESH_PAUSE_MS, () => this.load());
  private keyById = new Map<string, string>();
  private keys = new Set<string>();
  private readonly waiting = new KeyedSemaphore(MAX_WAITING);

  constructor(
    private readonly affiliates: AffiliateRepository,
    private readonly secrets: Pick<ClusterSecrets, 'load'>,
  ) {}

  has(key: string): boolean {
    return this.keys.has(key);
  }

  all(): string[] {
    return [...this.keys];
  }

  /** Returns the cluster's storage key. */
  async admit(discoveryId: string): Promise<string> {
    const key = clusterKeyOf(discoveryId);
    const release = this.has(key) ? undefined : this.waiting.take('');
    if (release !== undefined) {
      await this.refresh().finally(release);
    }
    if (!this.has(key)) {
      throw new DomainError('forbidden', 'FORBIDDEN', 'the cluster does not belong to this installation');
    }
    return key;
  }

  private async load(): Promise<void> {
    const keyById = new Map<string, string>();
    for (const id of await this.affiliates.clusterIds()) {
      // Secrets that were just deleted or cannot be read must not lock out other clusters. The next refresh retries.
      const key =
        this.keyById.get(id) ??
        (await this.secrets.load(id).then(
          ({ cluster }) => clusterKeyOf(cluster.id),
          () => undefined,
        ));
      if (key !== undefined) {
        keyById.set(id, key);
      }
    }
    this.keyById = keyById;
    this.keys = new Set(keyById.values());
  }
}
