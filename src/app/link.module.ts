/** The link role: the SideroLink server. It is the only role that needs NET_ADMIN. */
import { Inject, Logger, Module, type OnModuleInit } from '@nestjs/common';
import { setTimeout as sleep } from 'node:timers/promises';
import { LINK_PORTS, LINK_SERVER } from '../domain/link/link-addresses';
import { LINK_STATES } from '../domain/link/link-state';
import { startDialerServer } from '../gateways/link/dialer-server';
import type { Listener } from '../gateways/link/listeners';
import { PacketRelay } from '../gateways/link/packet-relay';
import { startProvisionServer } from '../gateways/link/provision-server';
import { startTunnelService, type TunnelService } from '../gateways/link/tunnel-services';
import { ClusterWorkerCertificates } from '../infrastructure/pki/cluster-worker-certificates';
import { PrismaEndpointRepository } from '../infrastructure/prisma/clusters/prisma-endpoint.repository';
import { PrismaLinkRepository } from '../infrastructure/prisma/link/prisma-link.repository';
import { SystemPrisma } from '../infrastructure/prisma/prisma-clients';
import { PrismaQuotaRepository } from '../infrastructure/prisma/tenancy/prisma-quota.repository';
import { GrpcMaintenanceMachines } from '../infrastructure/talos/grpc-maintenance-machines';
import { HostWireGuard } from '../infrastructure/wireguard/host-wireguard';
import { LinkKeyRepository, type LinkKeys } from '../modules/link/link-keys';
import { LinkOnboarding } from '../modules/link/link-onboarding';
import { LinkPeers } from '../modules/link/link-peers';
import { LinkProvisioning } from '../modules/link/link-provisioning';
import { MachineReports } from '../modules/link/machine-reports';
import { AuditLog } from '../modules/tenancy/audit-log';
import { Outbox } from '../modules/tenancy/outbox';
import { TenantUnitOfWork } from '../modules/tenancy/tenant-unit-of-work';
import { Config } from '../platform/config/config';
import { HealthRegistry } from '../platform/health/health-registry';
import { DerivedKeys } from '../platform/http/derived-keys';
import { Lifecycle } from '../platform/lifecycle/lifecycle';
import { Metrics } from '../platform/metrics/metrics';
import { dialDirectly } from '../platform/network/machine-dialer';
import { ClusterSecrets } from '../reconcile/ports/cluster-secrets';
import { reasonOf } from '../reconcile/runtime/reason-of';

const SYNC_PERIOD_MS = 3_000;

@Module({})
export class LinkModule implements OnModuleInit {
  private readonly logger = new Logger('Link');
  private readonly onFault = (error: unknown): void => this.logger.error('a link call failed', error);
  private readonly listeners: Listener[] = [];
  private readonly stopping = new AbortController();
  private readonly device: HostWireGuard;
  private readonly links: PrismaLinkRepository;
  private readonly peers: LinkPeers;
  private readonly relay: PacketRelay;
  private readonly reports: MachineReports;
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
  ) {
    const port = config.values.LINK_WIREGUARD_PORT;
    // The process is useless without its WireGuard interface, so it exits and its supervisor restarts it.
    this.device = new HostWireGuard(port, (error) => {
      this.logger.error('the WireGuard interface is gone', error);
      process.exit(1);
    });
    this.links = new PrismaLinkRepository(prisma);
    this.peers = new LinkPeers(this.links, this.device, () => new Date());
    this.relay = new PacketRelay(this.peers, port);
    this.reports = new MachineReports(this.links);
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
    await this.peers.sync();
    await this.serveOutside(keys, serverPublicKey);
    this.syncing = this.keepSyncing(keys);
  }

  private async stop(): Promise<void> {
    this.stopping.abort();
    this.listeners.forEach((listener) => listener.close());
    await this.syncing;
    await this.device.stop();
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
    const { LISTEN_HOST: host, LINK_URL: url = '', LINK_TLS_CERT: cert, LINK_TLS_KEY: key = '' } = values;
    const dialerKeys = [values.SECRETS_KEY, values.SECRETS_KEY_SECOND ?? []]
      .flat()
      .map((one) => new DerivedKeys(one));
    this.listeners.push(
      await startDialerServer({
        host,
        port: values.LINK_DIALER_PORT,
        keys: dialerKeys,
        peers,
        dial: dialDirectly,
      }),
    );
    this.listeners.push(
      await startProvisionServer({
        host: values.LINK_LISTEN_HOST ?? host,
        port: values.LINK_PORT,
        tls: cert === undefined ? undefined : { cert, key },
        serverPublicKey,
        wireGuardAddress:
          values.LINK_WIREGUARD_ADDRESS ?? `${new URL(url).hostname}:${values.LINK_WIREGUARD_PORT}`,
        provisioning: new LinkProvisioning({
          keys,
          links,
          peers,
          work,
          audit,
          outbox,
          quotas: new PrismaQuotaRepository(),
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
    const { links, peers } = this;
    const onboarding = new LinkOnboarding({
      keys,
      links,
      peers,
      machines: new GrpcMaintenanceMachines(),
      onFailure: ({ machineId }, error) =>
        this.logger.warn(`cannot set up machine ${machineId}: ${reasonOf(error).slice(0, 300)}`),
    });
    while (await sleep(SYNC_PERIOD_MS, true, { signal: this.stopping.signal }).catch(() => false)) {
      try {
        await peers.sync();
        this.relay.prune();
        void onboarding.run();
        await this.reports.flush();
      } catch (error) {
        this.logger.warn(`cannot sync the peers: ${reasonOf(error)}`);
      }
    }
  }
}
