/** Talos's discovery protocol. The records are in the database, so any replica can serve any machine. */
import { checkAffiliateId, checkUpdate, MAX_AFFILIATES } from '../../domain/discovery/affiliate';
import type { AffiliateUpdateRequest, ClusterServer } from '../../generated/proto/talos/discovery/discovery';
import { KeyedQueue } from '../../platform/keyed-queue';
import type { ClusterSecrets } from '../../reconcile/ports/cluster-secrets';
import { toServiceError, unaryHandler } from '../grpc-status';
import type { FaultHandler } from '../link/listeners';
import { AffiliateFeed, toMessage, type Watch } from './affiliate-feed';
import type { AffiliateChanges, AffiliateRepository } from './affiliate.repository';
import { clientAddress } from './client-address';
import { KnownClusters } from './known-clusters';
import { ServingTime } from '../../domain/discovery/serving-time';

export interface DiscoveryParts {
  readonly affiliates: AffiliateRepository;
  readonly changes: AffiliateChanges;
  readonly secrets: Pick<ClusterSecrets, 'load'>;
  readonly trustedProxies: readonly string[];
  readonly onFault: FaultHandler;
  readonly now: () => Date;
}

const fullMessage = 'the cluster makes too many discovery calls';

export class DiscoveryService {
  private readonly clusters: KnownClusters;
  private readonly serving: ServingTime;
  private readonly feeds = new Map<string, AffiliateFeed>();
  /** Calls wait instead of failing, because Talos retries a failed update only after 15 minutes. */
  private readonly calls = new KeyedQueue({ maxTasks: MAX_AFFILIATES, pauseMs: 5, fullMessage });
  /** List calls get a small queue, because Talos machines never make them. */
  private readonly lists = new KeyedQueue({ maxTasks: 16, pauseMs: 200, fullMessage });

  constructor(private readonly parts: DiscoveryParts) {
    this.clusters = new KnownClusters(parts.affiliates, parts.secrets);
    this.serving = new ServingTime(parts.now);
  }

  handlers(): ClusterServer {
    const { affiliates, onFault, trustedProxies } = this.parts;
    return {
      hello: unaryHandler(onFault, async (call) => {
        // Talos retries a failed Hello promptly, so an outage has to show here and not in the update that follows.
        await this.inTurn(call.request, () => affiliates.ping());
        return {
          clientIp: clientAddress(
            call.getPeer(),
            call.metadata.get('x-forwarded-for').join(),
            trustedProxies,
          ),
        };
      }),
      affiliateUpdate: unaryHandler(onFault, ({ request }) => this.update(request)),
      affiliateDelete: unaryHandler(onFault, ({ request }) => {
        checkAffiliateId(request.affiliateId);
        return this.inTurn(request, (key) => affiliates.delete(key, request.affiliateId));
      }),
      list: unaryHandler(onFault, async ({ request }) => {
        const key = await this.clusters.admit(request.clusterId);
        return { affiliates: (await this.lists.run(key, () => affiliates.list(key))).map(toMessage) };
      }),
      watch: (call) =>
        void this.watch(call).catch((error: unknown) => call.emit('error', toServiceError(error))),
    };
  }

  /** Drops expired records, deleted clusters and replaced identities. */
  async sweep(): Promise<void> {
    await this.clusters.refresh();
    [...this.feeds].filter(([key]) => !this.clusters.has(key)).forEach(([, feed]) => feed.end());
    if (this.serving.recordSweep()) {
      const kept = this.clusters.all().filter((key) => !this.serving.hasBeenWatched(key));
      await this.parts.affiliates.deleteExpired(kept);
    }
  }

  private update(request: AffiliateUpdateRequest): Promise<object> {
    const { affiliateId: id, affiliateData: data, affiliateEndpoints, ttl } = request;
    const ttlMs = Number(ttl?.seconds ?? 0) * 1000 + (ttl?.nanos ?? 0) / 1e6;
    const update = {
      id,
      data,
      ttlMs,
      endpoints: affiliateEndpoints.map((endpoint) => endpoint.toString('hex')),
    };
    checkUpdate(update);
    return this.inTurn(request, (key) => this.parts.affiliates.update(key, update));
  }

  private async inTurn(
    { clusterId }: { clusterId: string },
    work: (key: string) => Promise<void>,
  ): Promise<object> {
    const key = await this.clusters.admit(clusterId);
    await this.calls.run(key, () => work(key));
    return {};
  }

  private watch(call: Watch): Promise<object> {
    return this.inTurn(call.request, async (key) => {
      if (!call.cancelled) {
        (this.feeds.get(key) ?? this.openFeed(key)).add(call);
      }
    });
  }

  private openFeed(key: string): AffiliateFeed {
    const unsubscribe = this.parts.changes.subscribe(key, () => void feed.refresh());
    const feed = new AffiliateFeed(
      () => this.parts.affiliates.list(key),
      () => {
        unsubscribe();
        this.feeds.delete(key);
        this.serving.endWatching(key);
      },
    );
    this.feeds.set(key, feed);
    this.serving.beginWatching(key);
    return feed;
  }
}
