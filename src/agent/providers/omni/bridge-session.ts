/** The bridge while it holds the provider's state: its resources, its API and the provider's process. */
import {
  FeaturesSpec,
  HealthSpec,
  JoinConfigSpec,
  LinkConfigSpec,
  ProviderStatusSpec,
  VersionSpec,
} from '../../../generated/proto/omni/omni';
import type { HttpProxy } from '../../../platform/network/proxy/http-proxy';
import type { AgentLog } from '../../sdk/agent-log';
import type { Environment } from '../../sdk/agent-settings';
import type { JoinSigning, ProviderState } from '../../sdk/infra-provider';
import { messageOf } from '../../sdk/provider-connection';
import type { MachineTemplate } from './machine-template';
import { startOmniApi } from './omni-api';
import { ID_PLACEHOLDER, providerEnvironment, type OmniOptions } from './omni-options';
import { OmniRequests } from './omni-requests';
import { ProviderProcess } from './provider-process';
import {
  FEATURES,
  HEALTH,
  JOIN_CONFIG,
  JOIN_DEFINITION,
  LINK_CONFIG,
  newResource,
  PROVIDER_STATUS,
  VERSION,
  type Pointer,
} from './resource-kinds';
import { ResourceStore } from './resource-store';
import { ServiceAccount } from './service-account';

/** From this version of Omni on, clients register schematics through the API, and not at the public Image Factory. */
const OMNI_VERSION = 'v1.9.0';
/** The client requires these ports, but pairs them with Omni's tunnel address, where nothing listens. */
const PORTS = { eventsPort: 8090, logsPort: 8092 };

export interface BridgeParts extends Pick<OmniOptions, 'command' | 'imageFactory'> {
  readonly template: MachineTemplate;
  readonly env: Environment;
  /** For the Image Factory only. */
  readonly proxy?: HttpProxy | undefined;
  readonly log: AgentLog;
}

export class BridgeSession {
  readonly requests: OmniRequests;
  /** The JSON Schema of the provider's data; undefined until the provider has started. */
  schema: string | undefined;
  private templateProblem: string | undefined;
  private readonly store: ResourceStore;
  private readonly process: ProviderProcess;

  constructor(
    private readonly parts: BridgeParts,
    private readonly state: ProviderState,
    private signing: JoinSigning,
  ) {
    this.store = new ResourceStore(state);
    this.requests = new OmniRequests(this.store, signing.providerId);
    this.process = new ProviderProcess(state, parts.log);
  }

  get signal(): AbortSignal {
    return this.state.signal;
  }

  get secret(): string {
    return this.signing.secret;
  }

  get processProblem(): string | undefined {
    return this.process.problem;
  }

  get problem(): string | undefined {
    const health = this.store.get({ ...HEALTH, id: this.signing.providerId });
    const error = health && HealthSpec.decode(health.spec.protoSpec).error;
    return (
      this.process.problem ??
      this.templateProblem ??
      (error ? `the provider's health check failed: ${error}` : undefined)
    );
  }

  async run(): Promise<void> {
    const { command, imageFactory, proxy, env, log } = this.parts;
    const { state, store } = this;
    for (const request of await this.requests.suspendAll()) {
      log.warn('the last bridge stopped while working on this request; check that it has at most one VM', {
        request,
      });
    }
    await this.publish(JOIN_DEFINITION, Buffer.alloc(0));
    await this.publish(VERSION, VersionSpec.encode({ backendVersion: OMNI_VERSION }).finish());
    await this.publish(FEATURES, FeaturesSpec.encode({ imageFactoryBaseUrl: imageFactory }).finish());
    state.onChange(() => void this.publishSigning());
    await this.publishSigning();
    store.watch(PROVIDER_STATUS, ({ resource }) => this.checkTemplate(resource?.spec?.protoSpec));
    const account = new ServiceAccount();
    const api = await startOmniApi(store, account, imageFactory, proxy);
    try {
      await this.process.run(
        command.map((word) => word.replaceAll(ID_PLACEHOLDER, this.signing.providerId)),
        { ...providerEnvironment(env), OMNI_ENDPOINT: api.endpoint, OMNI_SERVICE_ACCOUNT_KEY: account.key },
      );
    } finally {
      api.close();
    }
  }

  private async publishSigning(): Promise<void> {
    const signing = this.state.signing ?? this.signing;
    const { linkUrl: url, providerId: id, secret: joinToken } = signing;
    await this.publish(LINK_CONFIG, LinkConfigSpec.encode({ url, ...PORTS }).finish());
    await this.publish({ ...JOIN_CONFIG, id }, JoinConfigSpec.encode({ joinToken }).finish());
    this.signing = signing;
  }

  private async publish(pointer: Pointer, spec: Uint8Array): Promise<void> {
    await this.store.modify(pointer, (current) =>
      current?.spec.protoSpec.equals(spec) === true ? current : newResource(pointer, spec),
    );
  }

  /** A wrong template does not stop the bridge, because it can still delete machines. */
  private checkTemplate(status: Uint8Array = Buffer.alloc(0)): void {
    const { template, log } = this.parts;
    this.schema = ProviderStatusSpec.decode(status).schema;
    try {
      template.check(this.schema).forEach((warning) => log.warn(warning));
      this.templateProblem = undefined;
      log.info('the provider has started');
    } catch (error) {
      this.templateProblem = messageOf(error);
      log.error(this.templateProblem);
    }
  }
}
