/** Detects a config document that is used together with the v1alpha1 fields it replaces, which Talos rejects. */
import { identityOf, isMap, valueAt, type ConfigMap, type ConfigValue } from '../config-document';
import type { Finding } from './finding';

const REPLACES: Readonly<Record<string, string>> = {
  CRIBaseRuntimeSpecConfig: 'machine.baseRuntimeSpecOverrides',
  DiscoveryIdentityConfig: 'cluster.id cluster.secret',
  DiscoveryServiceConfig: 'cluster.discovery',
  ImageCacheConfig: 'machine.features.imageCache',
  KubeAPIServerCAConfig: 'cluster.ca',
  KubeAPIServerConfig: 'cluster.apiServer cluster.controlPlane.localAPIServerPort',
  KubeAdmissionControlConfig: 'cluster.apiServer.admissionControl',
  KubeAggregatorCAConfig: 'cluster.aggregatorCA',
  KubeAuditPolicyConfig: 'cluster.apiServer.auditPolicy',
  KubeClusterConfig: 'cluster.clusterName cluster.controlPlane.endpoint',
  KubeControllerManagerConfig: 'cluster.controllerManager machine.controlPlane.controllerManager',
  KubeCoreDNSConfig: 'cluster.coreDNS',
  KubeCredentialProviderConfig: 'machine.kubelet.credentialProviderConfig',
  KubeEtcdEncryptionConfig: 'cluster.secretboxEncryptionSecret cluster.aescbcEncryptionSecret',
  KubeFlannelCNIConfig: 'cluster.network',
  KubeNetworkConfig: 'cluster.network',
  KubeNodeConfig:
    'cluster.allowSchedulingOnControlPlanes cluster.allowSchedulingOnMasters machine.kubelet.skipNodeRegistration ' +
    'machine.kubelet.registerWithFQDN machine.kubelet.nodeIP machine.nodeLabels machine.nodeAnnotations ' +
    'machine.nodeTaints',
  KubePrismConfig: 'machine.features.kubePrism',
  KubeProxyConfig: 'cluster.proxy',
  KubeSchedulerConfig: 'cluster.scheduler machine.controlPlane.scheduler',
  KubeServiceAccountConfig: 'cluster.serviceAccount',
  KubeSpanConfig: 'machine.network.kubespan',
  KubeTalosAPIAccessConfig: 'machine.features.kubernetesTalosAPIAccess',
  KubeletConfig: 'machine.kubelet',
  ResolverConfig:
    'machine.network.nameservers machine.network.searchDomains machine.network.disableSearchDomain',
  TimeSyncConfig: 'machine.time.servers machine.time.bootTimeout',
  UnattendedInstallConfig: 'machine.install',
};

/** Groups of document kinds whose names must be unique together, because they identify a link, volume or address. */
const ONE_NAME = [
  'BondConfig BridgeConfig DummyLinkConfig LinkConfig VLANConfig VRFConfig WireguardConfig',
  'ExistingVolumeConfig UserVolumeConfig',
  'HCloudVIPConfig Layer2VIPConfig',
].map((kinds) => kinds.split(' '));

function checkNames(documents: readonly ConfigMap[]): Finding[] {
  return documents.map(identityOf).flatMap(({ kind, name }, index, all) => {
    const kinds = ONE_NAME.find((group) => group.includes(kind)) ?? [];
    const other = all
      .slice(0, index)
      .find((one) => one.name === name && one.kind !== kind && kinds.includes(one.kind));
    return other === undefined
      ? []
      : [
          {
            path: kind,
            code: 'CONFIG_CONFLICT',
            reason: `"${name}" already has a ${other.kind}`,
            remedy: 'Merge the settings into one of the two documents.',
          },
        ];
  });
}

export function checkConflicts(documents: readonly ConfigMap[]): Finding[] {
  return [...checkNames(documents), ...checkReplaced(documents)];
}

function checkReplaced(documents: readonly ConfigMap[]): Finding[] {
  const main = documents.find((document) => identityOf(document).kind === '') ?? {};
  return documents.flatMap((document) => {
    const { kind } = identityOf(document);
    const replaced = Object.hasOwn(REPLACES, kind) ? (REPLACES[kind] ?? '').split(' ') : [];
    // A ResolverConfig conflicts with `machine.features.hostDNS` only if it sets host DNS too.
    const hostDns =
      kind === 'ResolverConfig' && isSet(document['hostDNS']) ? ['machine.features.hostDNS'] : [];
    const taken = [...replaced, ...hostDns].find((path) => isSet(valueAt(main, path)));
    return taken === undefined
      ? []
      : [
          {
            path: kind,
            code: 'CONFIG_CONFLICT',
            reason: `conflicts with ${taken}`,
            remedy: 'Remove this document and use that field.',
          },
        ];
  });
}

const isSet = (value: ConfigValue | undefined): boolean =>
  value !== undefined &&
  value !== null &&
  value !== '' &&
  value !== false &&
  !(Array.isArray(value) && value.length === 0) &&
  !(isMap(value) && Object.keys(value).length === 0);
