/** The providers role: the gRPC endpoint for provider agents. */
import { Inject, Logger, Module, type OnModuleInit, type Provider } from '@nestjs/common';
import { joinConfiguration } from '../domain/link/join-configuration';
import { authenticateAgent } from '../gateways/provider/authenticate-agent';
import { ProviderGateway } from '../gateways/provider/provider-gateway';
import { SystemPrisma } from '../database/prisma/prisma-clients';
import { requireCurrentDatabase } from '../database/statements/read-database-standing';
import { PgProviderWorkSignal } from '../infrastructure/prisma/providers/pg-provider-work-signal';
import { StoredProviderStateKey } from '../infrastructure/secrets/stored-provider-state-key';
import { LinkKeyRepository } from '../modules/link/link-keys';
import { AgentPower } from '../modules/providers/machines/agent-power';
import { AgentRegistration } from '../modules/providers/agents/agent-registration';
import { AgentReports } from '../modules/providers/machines/agent-reports';
import { AgentState } from '../modules/providers/state/agent-state';
import { AgentLeaseSettings, AgentWork } from '../modules/providers/machines/agent-work';
import { MachineNetworks } from '../modules/providers/machines/machine-networks';
import { MachineRequestRepository } from '../modules/providers/machines/machine-request.repository';
import { PowerOperationRepository } from '../modules/providers/machines/power-operation.repository';
import { ProviderAgentRepository } from '../modules/providers/agents/provider-agent.repository';
import { ProviderCa } from '../modules/providers/agents/provider-ca';
import { ProviderMachineRepository } from '../modules/providers/machines/provider-machine.repository';
import { ProviderStateKey } from '../modules/providers/state/provider-state-key';
import { ProviderStateRepository } from '../modules/providers/state/provider-state.repository';
import { ProviderWorkSignal } from '../modules/providers/machines/provider-work-signal';
import { ProviderRepository } from '../modules/providers/agents/provider.repository';
import { Config, sessionUrls } from '../platform/config/config';
import { machineEndpointsOf } from '../platform/config/machine-endpoints';
import { Lifecycle } from '../platform/lifecycle/lifecycle';
import { provide } from '../platform/provide';
import { SecretRepository } from '../reconcile/ports/secret.repository';
import { createAutoscalerService } from '../gateways/autoscaler/autoscaler-service';
import { PoolRepository } from '../modules/autoscaling/pool.repository';
import { AutoscaledPools } from '../modules/autoscaling/autoscaled-pools';
import { RestClusterVolumes } from '../infrastructure/kubernetes/volumes/rest-cluster-volumes';
import { ClusterVolumes } from '../modules/clusters/ports/cluster-volumes';
import { ClusterSecrets } from '../reconcile/ports/cluster-secrets';
import { splitEndpoint } from '../platform/network/machine-dialer';
import { AuditLog } from '../database/audit-log';
import { AgentAddresses } from '../modules/providers/agents/agent-addresses';
import { ServiceRangeRepository } from '../modules/service-addresses/service-range.repository';
import { ownAddressesOf } from '../platform/network/own-addresses';
import { reconcileSettings } from './reconcile-settings';

const providers: Provider[] = [
  MachineRequestRepository,
  ProviderAgentRepository,
  ProviderMachineRepository,
  ProviderRepository,
  provide(
    PgProviderWorkSignal,
    [Config, SystemPrisma],
    ({ values }, prisma) => new PgProviderWorkSignal(sessionUrls(values).app, prisma),
  ),
  { provide: ProviderWorkSignal, useExisting: PgProviderWorkSignal },
  PowerOperationRepository,
  AgentPower,
  AgentLeaseSettings,
  AgentRegistration,
  AgentWork,
  provide(MachineNetworks, [Config], ({ values }) => new MachineNetworks(values.TENANT_MACHINE_NETWORKS)),
  AgentReports,
  ProviderStateRepository,
  provide(ProviderStateKey, [SecretRepository], (secrets) => new StoredProviderStateKey(secrets)),
  AgentState,
  ServiceRangeRepository,
  provide(
    AgentAddresses,
    [ServiceRangeRepository, AuditLog, Config],
    (ranges, audit, { values }) => new AgentAddresses(ranges, audit, ownAddressesOf(values)),
  ),
  provide(
    ClusterVolumes,
    [SystemPrisma, ClusterSecrets],
    (prisma, secrets) => new RestClusterVolumes(prisma, secrets),
  ),
];

@Module({ providers })
export class ProvidersRoleModule implements OnModuleInit {
  private readonly logger = new Logger(ProviderGateway.name);

  constructor(
    @Inject(Config) private readonly config: Config,
    @Inject(Lifecycle) private readonly lifecycle: Lifecycle,
    @Inject(ProviderCa) private readonly ca: ProviderCa,
    @Inject(ProviderRepository) private readonly directory: ProviderRepository,
    @Inject(PgProviderWorkSignal) private readonly signal: PgProviderWorkSignal,
    @Inject(AgentRegistration) private readonly registration: AgentRegistration,
    @Inject(AgentWork) private readonly agentWork: AgentWork,
    @Inject(AgentReports) private readonly reports: AgentReports,
    @Inject(AgentPower) private readonly power: AgentPower,
    @Inject(AgentState) private readonly state: AgentState,
    @Inject(AgentAddresses) private readonly addresses: AgentAddresses,
    @Inject(LinkKeyRepository) private readonly linkKeys: LinkKeyRepository,
    @Inject(SystemPrisma) private readonly prisma: SystemPrisma,
    @Inject(ClusterVolumes) private readonly volumes: ClusterVolumes,
  ) {}

  onModuleInit(): void {
    const { ca, directory, signal, registration, agentWork, reports, power, state, addresses } = this;
    const {
      LISTEN_HOST: host,
      PROVIDER_PORT: port,
      PROVIDER_NAMES,
      LINK_URL,
      TLS_ROOT_CERT: rootCert,
    } = this.config.values;
    const settings = reconcileSettings(this.config.values);
    const names = [...new Set([...PROVIDER_NAMES, splitEndpoint(settings.providerAddress).host])];
    const pools = new AutoscaledPools(new PoolRepository(this.prisma, settings), this.volumes);
    const onFault = (rpc: string, error: unknown): void => this.logger.error(`${rpc} failed`, error);
    const requireCurrent = (): Promise<void> => requireCurrentDatabase(this.prisma);
    const gateway = new ProviderGateway({
      host,
      port,
      registration,
      agentWork,
      reports,
      power,
      state,
      addresses,
      endpoints: machineEndpointsOf(this.config.values),
      ...(LINK_URL !== undefined && {
        joinFor: async (id, revision) =>
          joinConfiguration(LINK_URL, (await this.linkKeys.load()).requestToken(id, revision), { rootCert }),
      }),
      // A provider that signs its own tokens also writes its own join configuration, which would lack the root.
      ...(LINK_URL !== undefined &&
        rootCert === undefined && {
          signingFor: async (providerId, revision) => ({
            linkUrl: LINK_URL,
            providerId,
            secret: (await this.linkKeys.load()).signingSecret(providerId, revision),
          }),
        }),
      caPem: () => ca.caPem(),
      certificate: () => ca.issueServerCertificate(names),
      authenticate: async (call) => authenticateAgent(call, await ca.caPem(), directory, new Date()),
      autoscaler: createAutoscalerService({ pools, caPem: () => ca.caPem(), requireCurrent, onFault }),
      requireCurrent,
      onFault,
    });
    this.lifecycle.register({
      name: 'provider work signal',
      stage: 'relay',
      start: () => signal.start(),
      stop: () => signal.stop(),
    });
    this.lifecycle.register({
      name: 'provider gateway',
      stage: 'gateways',
      start: async () => {
        await gateway.start();
      },
      stop: () => gateway.stop(),
    });
  }
}
