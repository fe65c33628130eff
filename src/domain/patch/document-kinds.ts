/** Fields of the most error-prone document kinds. The machine validates the other kinds. */
import { ANY, type FieldTree } from './machine-config-fields';

export const DOCUMENT_FIELDS: Readonly<Record<string, FieldTree>> = {
  NetworkRuleConfig: {
    name: ANY,
    portSelector: { ports: ANY, protocol: ANY },
    ingress: { subnet: ANY, except: ANY },
  },
  NetworkDefaultActionConfig: { ingress: ANY },
  KubeSpanConfig: {
    enabled: ANY,
    advertiseKubernetesNetworks: ANY,
    allowDownPeerBypass: ANY,
    harvestExtraEndpoints: ANY,
    mtu: ANY,
    filters: { endpoints: ANY, excludeAdvertisedNetworks: ANY },
  },
  ExtensionServiceConfig: { name: ANY, configFiles: { content: ANY, mountPath: ANY }, environment: ANY },
  HostnameConfig: { auto: ANY, hostname: ANY },
  ResolverConfig: {
    nameservers: { address: ANY, protocol: ANY, tlsServerName: ANY },
    searchDomains: { domains: ANY, disableDefault: ANY },
    hostDNS: ANY,
  },
};
