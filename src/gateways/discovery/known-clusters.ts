/** Admits only this installation's clusters. Any number of unknown IDs costs at most two queries a second. */
import { discoveryIdentities } from '../../domain/machine-config/secrets/rotate-cas';
import { DomainError } from '../../domain/shared/errors';
import { KeyedSemaphore } from '../../platform/keyed-semaphore';
import type { ClusterSecrets } from '../../reconcile/ports/cluster-secrets';
import { clusterKeyOf, type AffiliateRepository } from './affiliate.repository';
import { coalesced } from './coalesced';

const REFRESH_PAUSE_MS = 500;
const MAX_WAITING = 2000;

/** A cluster has two keys while a rotation replaces its discovery identity. */
interface KnownCluster {
  readonly revision: number;
  readonly keys: readonly string[];
}

export class KnownClusters {
  readonly refresh = coalesced(REFRESH_PAUSE_MS, () => this.load());
  private byId = new Map<string, KnownCluster>();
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
    const byId = new Map<string, KnownCluster>();
    for (const [id, revision] of await this.affiliates.secretRevisions()) {
      const cached = this.byId.get(id);
      const known = cached?.revision === revision ? cached : ((await this.read(id)) ?? cached);
      if (known !== undefined) {
        byId.set(id, known);
      }
    }
    this.byId = byId;
    this.keys = new Set([...byId.values()].flatMap(({ keys }) => keys));
  }

  /** Secrets that were just deleted or cannot be read must not lock out other clusters. The next refresh retries. */
  private read(id: string): Promise<KnownCluster | undefined> {
    return this.secrets.load(id).then(
      (bundle) => ({
        revision: bundle.revision ?? 0,
        keys: discoveryIdentities(bundle).map((identity) => clusterKeyOf(identity.id)),
      }),
      () => undefined,
    );
  }
}
