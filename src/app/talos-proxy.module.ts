/** The talos-proxy role: the endpoint for talosctl. */
import { Inject, Logger, Module, type OnModuleInit, type Provider } from '@nestjs/common';
import { KubernetesReads } from '../gateways/talos-proxy/kubernetes-reads';
import { TalosProxy } from '../gateways/talos-proxy/talos-proxy';
import { readForSupport } from '../infrastructure/kubernetes/read-for-support';
import { ControlPlaneCredentials } from '../infrastructure/monitoring/control-plane-credentials';
import { Http2NodeConnections } from '../infrastructure/talos/connection/http2-node-connections';
import { Authenticator } from '../modules/access/authenticator';
import { SupportTrail } from '../modules/access/support-trail';
import { TokenLookupRepository } from '../modules/access/token-lookup.repository';
import { ControlPlaneRepository } from '../modules/monitoring/control-plane.repository';
import { KubernetesAdmission } from '../modules/talos-access/kubernetes-admission';
import { TalosAdmission } from '../modules/talos-access/talos-admission';
import { TalosCallers } from '../modules/talos-access/talos-callers';
import {
  ManagedMachineNames,
  TalosClusterRepository,
} from '../modules/talos-access/talos-cluster.repository';
import { TalosProxyCa } from '../modules/talos-access/talos-proxy-ca';
import { Config } from '../platform/config/config';
import { Lifecycle } from '../platform/lifecycle/lifecycle';
import { ClusterSecrets } from '../reconcile/ports/cluster-secrets';
import { UNCHECKED_CREDENTIALS } from './compared-credentials';

const providers: Provider[] = [
  UNCHECKED_CREDENTIALS,
  TokenLookupRepository,
  ManagedMachineNames,
  TalosClusterRepository,
  ControlPlaneRepository,
  SupportTrail,
  KubernetesAdmission,
  Authenticator,
  TalosCallers,
  TalosAdmission,
];

@Module({ providers })
export class TalosProxyModule implements OnModuleInit {
  private readonly logger = new Logger(TalosProxy.name);

  constructor(
    @Inject(Config) private readonly config: Config,
    @Inject(Lifecycle) private readonly lifecycle: Lifecycle,
    @Inject(TalosProxyCa) private readonly ca: TalosProxyCa,
    @Inject(ClusterSecrets) private readonly secrets: ClusterSecrets,
    @Inject(TalosAdmission) private readonly admission: TalosAdmission,
    @Inject(KubernetesAdmission) private readonly kubernetes: KubernetesAdmission,
  ) {}

  onModuleInit(): void {
    const { ca, admission, secrets } = this;
    const { LISTEN_HOST: host, TALOS_PROXY_PORT: port, TALOS_PROXY_ADDRESS: address } = this.config.values;
    const machines = new Http2NodeConnections({ secrets, now: () => new Date() });
    const credentials = new ControlPlaneCredentials(secrets);
    const onFault = (what: string, error: unknown): void => this.logger.error(`${what} failed`, error);
    const proxy = new TalosProxy({
      host,
      port,
      admission,
      machines,
      caPem: () => ca.caPem(),
      certificate: () => ca.issueServerCertificate([address.replace(/:\d+$/, '').replace(/^\[|\]$/g, '')]),
      kubernetes: new KubernetesReads({
        admission: this.kubernetes,
        read: (plane, request) => readForSupport(credentials, plane, request),
        onFault,
      }),
      onFault,
    });
    this.lifecycle.register({
      name: 'talos-proxy',
      stage: 'gateways',
      start: async () => {
        admission.start();
        await proxy.start();
      },
      stop: async () => {
        await proxy.stop();
        machines.close();
        await admission.stop();
      },
    });
  }
}
