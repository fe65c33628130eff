/** Builds a step's tools from the few methods that a test needs. The compiler checks each against its port. */
import { PLACEHOLDER_SECRETS } from '../../src/domain/machine-config/render/placeholder-secrets';
import type { ConfigSettings } from '../../src/reconcile/cluster/config/machine-config-inputs';
import type { StepTools } from '../../src/reconcile/cluster/step-tools';
import { T0 } from './a-cluster';

export const SETTINGS: ConfigSettings = {
  publicUrl: 'https://quorate.test',
  providerAddress: 'providers.test:8081',
  gatewayAddress: 'gateway.test:6443',
  gatewayPort: 6443,
  clusterPorts: { first: 20_000, last: 20_099 },
  discoveryUrl: 'https://discovery.test/',
};

/** These are given whole, or not at all. */
type Whole = 'now' | 'log' | 'backups' | 'journal' | 'embeddedDiscovery';
type ToolValues = {
  readonly [K in keyof StepTools]?: K extends Whole ? StepTools[K] : Partial<StepTools[K]>;
};

/** A method that the test did not give, and that has no default, throws an error with its name. */
function port<T extends object>(name: string, methods: Partial<T> = {}, defaults: Partial<T> = {}): T {
  const missing = (method: string | symbol) => (): never => {
    throw new Error(`the test's tools lack ${name}.${String(method)}`);
  };
  return new Proxy(methods as T, {
    get: (target, method) =>
      method in target ? Reflect.get(target, method) : (Reflect.get(defaults, method) ?? missing(method)),
  });
}

/** By default the time is T0, the secrets are placeholders, the lease is held, and the store ignores the event of a write. */
export function stepTools(values: ToolValues = {}): StepTools {
  const tools: StepTools = {
    now: () => T0,
    ...values,
    settings: { ...SETTINGS, ...values.settings },
    store: port('store', values.store, {
      withEvent: () => tools.store,
      confirmLease: async () => undefined,
    }),
    secrets: port('secrets', values.secrets ?? { load: async () => PLACEHOLDER_SECRETS }),
    autoscalerCertificates: port('autoscalerCertificates', values.autoscalerCertificates),
    platformConfigs: port('platformConfigs', values.platformConfigs),
    talos: port('talos', values.talos),
    etcd: port('etcd', values.etcd),
    nodes: port('nodes', values.nodes),
    discovery: port('discovery', values.discovery),
    schematics: port('schematics', values.schematics),
    kubernetes: port('kubernetes', values.kubernetes),
  };
  return tools;
}
