/** The kinds of Talos config documents, by the minor version that introduced them. Older machines reject them. */
import type { TalosContract } from '../talos-contract';

const SINCE: Readonly<Record<TalosContract, string>> = {
  8:
    'EventSinkConfig ExtensionServiceConfig KmsgLogConfig KubeSpanEndpointsConfig NetworkDefaultActionConfig ' +
    'NetworkRuleConfig SideroLinkConfig TrustedRootsConfig VolumeConfig WatchdogTimerConfig',
  10: 'EthernetConfig PCIDriverRebindConfig UserVolumeConfig',
  11: 'ExistingVolumeConfig RawVolumeConfig SwapVolumeConfig ZswapConfig',
  12:
    'BondConfig BridgeConfig DHCPv4Config DHCPv6Config DummyLinkConfig HCloudVIPConfig HostnameConfig ' +
    'Layer2VIPConfig LinkAliasConfig LinkConfig OOMConfig RegistryAuthConfig RegistryMirrorConfig RegistryTLSConfig ' +
    'ResolverConfig StaticHostConfig TimeSyncConfig VLANConfig WireguardConfig',
  13:
    'BlackholeRouteConfig EnvironmentConfig ExternalVolumeConfig ImageVerificationConfig KubeSpanConfig ' +
    'RoutingRuleConfig TCPProbeConfig VRFConfig',
  14:
    'BGPInstanceConfig CRIBaseRuntimeSpecConfig CRICustomizationConfig ContainerConfig DiscoveryIdentityConfig ' +
    'DiscoveryServiceConfig EtcFileConfig FilesystemScrubConfig FilesystemTrimConfig HTTPProbeConfig ImageCacheConfig ' +
    'KernelModuleConfig KubeAPIServerCAConfig KubeAPIServerConfig KubeAdmissionControlConfig KubeAggregatorCAConfig ' +
    'KubeAuditPolicyConfig KubeAuthenticationConfig KubeAuthorizerConfig KubeClusterConfig ' +
    'KubeControllerManagerConfig KubeCoreDNSConfig KubeCredentialProviderConfig KubeEtcdEncryptionConfig ' +
    'KubeExternalManifestConfig KubeFlannelCNIConfig KubeInlineManifestConfig KubeNetworkConfig KubeNodeConfig ' +
    'KubePrismConfig KubeProxyConfig KubeSchedulerConfig KubeServiceAccountConfig KubeStaticPodConfig ' +
    'KubeTalosAPIAccessConfig KubeletConfig LVMLogicalVolumeConfig LVMVolumeGroupConfig RAIDArrayConfig ' +
    'SecurityProfileConfig SysctlConfig SysfsConfig UdevRulesConfig UnattendedInstallConfig VethConfig',
};

const FIRST_MINOR = new Map(
  Object.entries(SINCE).flatMap(([minor, kinds]) =>
    kinds.split(' ').map((kind) => [kind, Number(minor)] as const),
  ),
);

export const DOCUMENT_KINDS: readonly string[] = [...FIRST_MINOR.keys()];

/** The first Talos minor version whose document kinds may not all be listed here. The machine validates unknown ones. */
export const FIRST_CONTRACT_WITH_GAPS: TalosContract = 14;

/** Returns the Talos 1.x minor version that introduced a document kind; undefined for an unknown kind. */
export const kindSince = (kind: string): TalosContract | undefined => FIRST_MINOR.get(kind);
