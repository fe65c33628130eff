/** The link role: the SideroLink server. It is the only role that needs NET_ADMIN. */
import { X509Certificate } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { Inject, Logger, Module, type OnModuleInit } from '@nestjs/common';
import { LINK_PORTS, LINK_SERVER } from '../domain/link/link-addresses';
import { LINK_STATES } from '../domain/link/link-state';
import { startDialerServer } from '../gateways/link/dialer-server';
import type { Listener } from '../gateways/link/listeners';
import { PacketRelay } from '../gateways/link/packet-relay';
import { startProvisionServer } from '../gateways/link/provision-server';
import { startTunnelService, type TunnelService } from '../gateways/link/tunnel-services';
import { ClusterWorkerCertificates } from '../infrastructure/pki/cluster-worker-certificates';
import { PrismaEndpointRepository } from '../infrastructure/prisma/clusters/prisma-endpoint.repository';
import { SystemPrisma } from '../database/prisma/prisma-clients';
import { ClientIdentities } from '../infrastructure/talos/connection/client-identities';
import { GrpcMaintenanceMachines } from '../infrastructure/talos/grpc-maintenance-machines';
import { GrpcTalosMachines } from '../infrastructure/talos/grpc-talos-machines';
import { TalosRemovedMachines } from '../infrastructure/talos/talos-removed-machines';
import { HostWireGuard } from '../infrastructure/wireguard/host-wireguard';
import { LinkKeyRepository, type LinkKeys } from '../modules/link/link-keys';
import { LinkOnboarding } from '../modules/link/link-onboarding';
import { LinkPeers } from '../modules/link/link-peers';
import { LinkProvisioning } from '../modules/link/link-provisioning';
import { LinkReplicaRepository } from '../modules/link/link-replica.repository';
import { LinkRepository } from '../modules/link/link.repository';
import { MachineReports } from '../modules/link/machine-reports';
import { QuotaRepository } from '../modules/quota/quota.repository';
import { AuditLog } from '../database/audit-log';
import { Outbox } from '../database/outbox';
import { TenantUnitOfWork } from '../database/tenant-unit-of-work';
import { Config } from '../platform/config/config';
import { wireGuardAddressOf } from '../platform/config/public-addresses';
import { renewingKeyPair, type KeyPair } from '../platform/config/renewing-key-pair';
import { HealthRegistry } from '../platform/health/health-registry';
import { DerivedKeys } from '../platform/http/derived-keys';
import { Lifecycle } from '../platform/lifecycle/lifecycle';
import { Metrics } from '../platform/metrics/metrics';
import { dialDirectly, type Target } from '../platform/network/machine-dialer';
import { ClusterSecrets } from '../reconcile/ports/cluster-secrets';
import { reasonOf } from '../reconcile/runtime/reason-of';
import { LinkReplica } from './link-replica';

const SYNC_PERIOD_MS = 3_000;
/** How soon a standby that took over loads its peers. */
const STANDBY_PERIOD_MS = 250;

@Module({})
export class LinkModule implements OnModuleInit {
  private readonly logger = new Logger('Link');
  private readonly onFault = (error: unknown): void => this.logger.error('a link call failed', error);
  private readonly listeners: Listener[] = [];
  private readonly stopping = new AbortController();
  private readonly provision: Target;
  private readonly device: HostWireGuard;
  private readonly links: LinkRepository;
  private readonly peers: LinkPeers;
  private readonly relay: PacketRelay;
  private readonly reports: MachineReports;
  private readonly replica: LinkReplica;
  private readonly tls: (() => KeyPair) | undefined;
  private syncing: Promise<void> | undefined;

  constructor(
    @Inject(Config) private readonly config: Config,
    @Inject(Lifecycle) private readonly lifecycle: Lifecycle,
    @Inject(HealthRegistry) private readonly health: HealthRegistry,
    @Inject(Metrics) private readonly metrics: Metrics,
    @Inject(SystemPrisma) private readonly prisma: SystemPrisma,
    @Inject(LinkKeyRepository) private readonly keys: LinkKeyRepository,
    @Inject(ClusterSecrets) private readonly secrets: ClusterSecrets,
    @Inject(TenantUnitOfWork) private readonly work: TenantUnitOfWork,
    @Inject(AuditLog) private readonly audit: AuditLog,
    @Inject(Outbox) private readonly outbox: Outbox,
    @Inject(ClientIdentities) private readonly identities: ClientIdentities,
  ) {
    const { LINK_WIREGUARD_PORT: port, LINK_LISTEN_HOST, LISTEN_HOST, LINK_PORT } = config.values;
    this.provision = { host: LINK_LISTEN_HOST ?? LISTEN_HOST, port: LINK_PORT };
    // The process is useless without its WireGuard interface, so it exits and its supervisor restarts it.
    this.device = new HostWireGuard({ wireGuard: port, provision: this.provision }, (error) => {
      this.logger.error('the WireGuard interface is gone', error);
      process.exit(1);
    });
    this.links = new LinkRepository(prisma);
    this.peers = new LinkPeers(this.links, this.device, () => new Date());
    this.relay = new PacketRelay(this.peers, port);
    this.reports = new MachineReports(this.links);
    this.replica = new LinkReplica(
      config,
      new LinkReplicaRepository(prisma),
      this.device,
      this.stopping.signal,
    );
    this.tls = renewingKeyPair(config, 'LINK');
  }

  onModuleInit(): void {
    if (this.config.values.ROLES.length === 1) {
      this.health.tolerate('database');
    }
    this.metrics.readGauges(
      'link_peers',
      'Linked machines by the state of their tunnel.',
      ['state'],
      async () => {
        const states = this.peers.all().map(({ address }) => this.peers.stateOf(address));
        return [...LINK_STATES, 'Unknown'].map((state) => ({
          labels: { state },
          value: states.filter((s) => s === state).length,
        }));
      },
    );
    const { tls } = this;
    if (tls !== undefined) {
      this.metrics.readGauge(
        'link_certificate_expiry_timestamp_seconds',
        'When the certificate of LINK_PORT expires.',
        () => Date.parse(new X509Certificate(tls().cert).validTo) / 1000,
      );
    }
    this.lifecycle.register({
      name: 'link',
      stage: 'gateways',
      start: () => this.start(),
      stop: () => this.stop(),
    });
  }

  private async start(): Promise<void> {
    const keys = await this.keys.load();
    const serverPublicKey = await this.device.start(keys.wireGuardKey);
    await this.serveTunnel(keys);
    await this.serveOutside(keys, serverPublicKey);
    await this.replica.start();
    await this.syncPeers();
    this.syncing = this.keepSyncing(keys);
  }

  private async stop(): Promise<void> {
    this.stopping.abort();
    this.listeners.forEach((listener) => listener.close());
    await this.syncing;
    await this.replica.stop();
  }

  /** A holder whose lease has run out keeps its peers, because it usually renews it a moment later. */
  private async syncPeers(): Promise<void> {
    if (this.replica.isServing) {
      await this.peers.sync();
    } else if (!this.replica.election.isHolder) {
      await this.peers.clear();
    }
    this.relay.prune();
  }

  private async serveTunnel(keys: LinkKeys): Promise<void> {
    const { peers, reports, onFault } = this;
    const routes = new PrismaEndpointRepository(this.prisma);
    await routes.preload();
    const parts = {
      keys,
      peers,
      reports,
      onFault,
      routes,
      certificates: new ClusterWorkerCertificates(this.secrets),
    };
    for (const [service, port] of Object.entries(LINK_PORTS)) {
      this.listeners.push(
        await startTunnelService(service as TunnelService, { host: LINK_SERVER, port }, parts),
      );
    }
  }

  private async serveOutside(keys: LinkKeys, serverPublicKey: string): Promise<void> {
    const { links, peers, relay, work, audit, outbox, onFault } = this;
    const { values } = this.config;
    const { LISTEN_HOST: host, LINK_URL: url = '' } = values;
    const dialerKeys = [values.SECRETS_KEY, values.SECRETS_KEY_SECOND ?? []]
      .flat()
      .map((one) => new DerivedKeys(one));
    this.listeners.push(
      await startDialerServer({
        host,
        port: values.LINK_DIALER_PORT,
        keys: dialerKeys,
        peers,
        state: () => this.replica.election.state,
        dial: dialDirectly,
      }),
    );
    this.listeners.push(
      await startProvisionServer({
        ...this.provision,
        tls: this.tls,
        serverPublicKey,
        wireGuardAddress: wireGuardAddressOf(values, url),
        provisioning: new LinkProvisioning({
          keys,
          links,
          peers,
          work,
          audit,
          outbox,
          quotas: new QuotaRepository(),
        }),
        relay,
        onFault,
      }),
    );
    if (url.startsWith('grpc:')) {
      this.logger.warn(
        'LINK_URL is plaintext, so machine tokens can be read on the network. Use https:// in production.',
      );
    }
  }

  private async keepSyncing(keys: LinkKeys): Promise<void> {
    const { links, peers, work, audit, identities, secrets } = this;
    const onboarding = new LinkOnboarding({
      keys,
      links,
      peers,
      work,
      audit,
      machines: new GrpcMaintenanceMachines(),
      removed: new TalosRemovedMachines(new GrpcTalosMachines({ identities }), secrets),
      onFailure: ({ machineId }, error) =>
        this.logger.warn(`cannot set up machine ${machineId}: ${reasonOf(error).slice(0, 300)}`),
    });
    const { signal } = this.stopping;
    let wasServing = this.replica.isServing;
    while (
      await sleep(wasServing ? SYNC_PERIOD_MS : STANDBY_PERIOD_MS, true, { signal }).catch(() => false)
    ) {
      wasServing = this.replica.isServing;
      try {
        await this.syncPeers();
        if (wasServing) {
          void onboarding.run();
          await this.reports.flush();
        }
      } catch (error) {
        this.logger.warn(`cannot sync the peers: ${reasonOf(error)}`);
      }
    }
  }
}
