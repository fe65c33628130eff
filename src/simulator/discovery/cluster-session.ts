/** A client of the discovery service that the machines of one cluster share: Hello, Watch, then updates, as in Talos. */
import { credentials } from '@grpc/grpc-js';
import { setTimeout as sleep } from 'node:timers/promises';
import { trusting } from '../config/trusted-roots';
import { ClusterClient, type WatchResponse } from '../../generated/proto/talos/discovery/discovery';

const TTL_SECONDS = 30 * 60;
const RECONNECT_MS = 1000;

export class ClusterSession {
  /** The encrypted records last received, by node ID. They outlast an outage of the service. */
  readonly received = new Map<string, Buffer>();
  private readonly published = new Map<string, Buffer>();
  private readonly refresh = setInterval(() => this.publishAll(), (TTL_SECONDS * 1000) / 2).unref();
  private readonly client: ClusterClient;
  private watch: ReturnType<ClusterClient['watch']> | undefined;
  private isClosed = false;

  constructor(
    { protocol, hostname, port }: URL,
    private readonly clusterId: string,
    private readonly onChange: () => void,
    roots: readonly string[] = [],
  ) {
    const isPlain = protocol === 'http:';
    this.client = new ClusterClient(
      `${hostname}:${port || (isPlain ? 80 : 443)}`,
      isPlain ? credentials.createInsecure() : trusting(roots),
      {
        'grpc.use_local_subchannel_pool': 1,
        'grpc.enable_http_proxy': 0,
        'grpc.max_reconnect_backoff_ms': RECONNECT_MS,
      },
    );
    void this.run();
  }

  publish(affiliateId: string, affiliateData: Buffer): void {
    this.published.set(affiliateId, affiliateData);
    const { watch, clusterId } = this;
    if (watch !== undefined) {
      const ttl = { seconds: BigInt(TTL_SECONDS), nanos: 0 };
      this.client.affiliateUpdate(
        { clusterId, affiliateId, affiliateData, affiliateEndpoints: [], ttl },
        (error) => error && watch.cancel(),
      );
    }
  }

  /** Deletes the record on a best-effort basis; otherwise it expires. */
  withdraw(affiliateId: string): void {
    this.client.affiliateDelete({ clusterId: this.clusterId, affiliateId }, () => undefined);
  }

  /** Stops refreshing a record. Returns true if it was the last one, which closes the session. */
  release(affiliateId: string): boolean {
    this.published.delete(affiliateId);
    if (this.published.size === 0) {
      this.isClosed = true;
      clearInterval(this.refresh);
      this.watch?.cancel();
    }
    return this.isClosed;
  }

  private publishAll(): void {
    this.published.forEach((data, id) => this.publish(id, data));
  }

  private async run(): Promise<void> {
    while (!this.isClosed) {
      await this.follow().catch(() => undefined);
      this.watch = undefined;
      await sleep(RECONNECT_MS, undefined, { ref: false });
    }
    this.client.close();
  }

  private async follow(): Promise<void> {
    const { clusterId } = this;
    const error = await new Promise((resolve) =>
      this.client.hello({ clusterId, clientVersion: 'simulated' }, resolve),
    );
    if (error !== null || this.isClosed) {
      return;
    }
    this.watch = this.client.watch({ clusterId });
    this.publishAll();
    let isSnapshot = true;
    for await (const { affiliates, deleted } of this.watch as AsyncIterable<WatchResponse>) {
      if (isSnapshot) {
        this.received.clear();
      }
      isSnapshot = false;
      affiliates.forEach(({ id, data }) =>
        deleted ? this.received.delete(id) : this.received.set(id, data),
      );
      this.onChange();
    }
  }
}
