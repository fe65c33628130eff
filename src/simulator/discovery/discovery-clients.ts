/**
 * How simulated machines discover each other. They connect only to the service that the simulator is configured with.
 * They have no Internet access, so those that name the public service see the running machines of their cluster instead.
 */
import { PUBLIC_DISCOVERY, type NodeConfig } from '../config/node-config';
import { givenRoots } from '../config/trusted-roots';
import { seal, unseal, type Affiliate } from './affiliate-codec';
import { ClusterSession } from './cluster-session';

const names = ({ discoveryEndpoint }: NodeConfig, url: string): boolean =>
  discoveryEndpoint !== undefined && new URL(discoveryEndpoint).host === new URL(url).host;

export class DiscoveryClients {
  private readonly sessions = new Map<string, ClusterSession>();
  private readonly decrypted = new WeakMap<Buffer, { secret: string; affiliate: Affiliate | undefined }>();
  /** Announced records by machine ref. */
  private readonly announced = new Map<string, { config: NodeConfig; affiliate: Affiliate }>();

  constructor(
    readonly endpoint: string,
    private readonly onChange: (clusterId: string) => void,
  ) {}

  announce(ref: string, config: NodeConfig, affiliate: Affiliate): void {
    const { clusterId } = config;
    // Talos leaves its record under an identity that it no longer has.
    if (this.announced.get(ref)?.config.clusterId !== clusterId) {
      this.leave(ref, 'keep-record');
    }
    if (this.usesService(config)) {
      const session =
        this.sessions.get(clusterId) ??
        new ClusterSession(
          new URL(this.endpoint),
          clusterId,
          () => this.onChange(clusterId),
          givenRoots(config),
        );
      this.sessions.set(clusterId, session);
      session.publish(affiliate.nodeId, seal(affiliate, config.clusterSecret));
    } else {
      this.leave(ref, 'keep-record');
    }
    this.announced.set(ref, { config, affiliate });
    this.onChange(clusterId);
  }

  /** Only a graceful reset deletes the machine's record. */
  leave(ref: string, how: 'keep-record' | 'delete-record'): void {
    const known = this.announced.get(ref);
    const session = known && this.sessions.get(known.config.clusterId);
    this.announced.delete(ref);
    if (known === undefined || session === undefined) {
      return;
    }
    if (how === 'delete-record') {
      session.withdraw(known.affiliate.nodeId);
    }
    if (session.release(known.affiliate.nodeId)) {
      this.sessions.delete(known.config.clusterId);
    }
  }

  affiliates(config: NodeConfig): Affiliate[] {
    if (this.usesService(config)) {
      const records = this.sessions.get(config.clusterId)?.received.values() ?? [];
      return [...records].flatMap((data) => this.decrypt(data, config.clusterSecret) ?? []);
    }
    const isPeer = (other: NodeConfig): boolean =>
      other.clusterId === config.clusterId &&
      other.clusterSecret === config.clusterSecret &&
      [config, other].every((one) => names(one, PUBLIC_DISCOVERY));
    return [...this.announced.values()]
      .filter((other) => isPeer(other.config))
      .map(({ affiliate }) => affiliate);
  }

  /** Talos lists the machine itself also when it cannot reach the service. */
  listedBy(ref: string, config: NodeConfig): Affiliate[] {
    const own = config.discoveryEndpoint === undefined ? undefined : this.announced.get(ref)?.affiliate;
    const others = this.affiliates(config).filter(({ nodeId }) => nodeId !== own?.nodeId);
    return own === undefined ? others : [own, ...others];
  }

  private decrypt(data: Buffer, secret: string): Affiliate | undefined {
    if (this.decrypted.get(data)?.secret !== secret) {
      this.decrypted.set(data, { secret, affiliate: unseal(data, secret) });
    }
    return this.decrypted.get(data)?.affiliate;
  }

  private usesService(config: NodeConfig): boolean {
    return names(config, this.endpoint) && !names(config, PUBLIC_DISCOVERY);
  }
}
