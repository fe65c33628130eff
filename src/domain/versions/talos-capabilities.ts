/**
 * What each Talos minor version can do, from its source and release notes. The config's layout follows the version that
 * the cluster was created with; everything else follows the version that a machine runs. The document kinds and fields of
 * each minor version are listed in `machine-config`.
 */
import type { TalosContract } from './talos-contract';
import { compareVersions, minorOf, readVersion } from './parse-version';

/** The first version with each capability. A minor version includes its prereleases; a full version does not. */
const SINCE = {
  diskEncryption: '1.5.0',
  authorizationConfigFile: '1.9',
  installerNamesPlatform: '1.10',
  /** An older etcd cannot open the data of a newer one. */
  etcd36: '1.11',
  /** Configs have several documents, the hostname among them, and so cannot take JSON6902 patches. */
  multiDocumentConfig: '1.12',
  /** RBAC, stable hostnames and key usage checks are always on, and PodSecurityPolicy is gone. */
  implicitSecurityDefaults: '1.12',
  endpointInCertificate: '1.12',
  grubUsesImageKernelArgs: '1.12',
  /** The nocloud platform mounts its metadata as a volume. */
  mountsMetadataVolume: '1.12',
  percentVolumeSize: '1.12',
  negativeVolumeSize: '1.13',
  optionalNetworkSection: '1.13',
  kubeSpanDocument: '1.13',
  listsInExtraArgs: '1.13',
  validatesHostDns: '1.13',
  /** Maintenance mode accepts configs above gRPC's default message limit. */
  largeConfigs: '1.13',
  upgradeIgnoresExtraKernelArgs: '1.13',
  /** ImageService and LifecycleService. The calls that they replace are removed in 1.18. */
  lifecycleService: '1.13.0',
  /** Only `os:admin` reads the files of an ExtensionServiceConfig. */
  hidesExtensionConfigs: '1.13.4',
  /** Every change is accepted without a reboot, although some fields still take effect only at boot. */
  appliesWithoutReboot: '1.14',
  /** Documents list further aggregator CAs and service-account keys that the API server accepts. */
  acceptsSeveralKeys: '1.14',
  /** The kubelet registers its Node with the config's taints. */
  registersNodeTaints: '1.14',
  hardenedDefaults: '1.14',
  /** The controller manager always gets `node-cidr-mask-size-ipv4` or `-ipv6`. */
  setsNodeMaskFlags: '1.14',
  /** The API server and etcd accept only TLS 1.3, which `extraArgs` cannot change. */
  requiresTls13: '1.14',
  /** Without a configured time server, the clock is set by NTS, and never by plain NTP. */
  defaultsToNts: '1.14',
  /** `talosctl gen config` writes Kubernetes settings as documents, which conflict with their v1alpha1 fields. */
  generatesKubernetesDocuments: '1.14',
  standardBase64ClusterId: '1.14',
  etcdHttpPort: '1.14',
  etcd37: '1.14',
  /** Two readers of that volume cannot block each other. */
  readsMetadataSafely: '1.14.5',
  /** Maintenance mode recognizes SideroLink by its interface, and not by the shape of an address. */
  bindsMaintenanceToLink: '1.14.8',
  /** The ingress firewall also admits SideroLink when it is tunneled over gRPC. */
  admitsLinkOverGrpc: '1.14.8',
  /** An error during the shutdown after an installation does not revert the boot slot. */
  keepsInstalledSlot: '1.14.8',
} as const;

export type TalosCapability = keyof typeof SINCE;

/** The first release of an older minor version that has the capability too. */
const BACKPORTS: Partial<Record<TalosCapability, string>> = {
  hidesExtensionConfigs: '1.12.11',
  readsMetadataSafely: '1.13.13',
};

/** Returns false for text that is not a version. */
export function talosHas(capability: TalosCapability, talos: string | TalosContract): boolean {
  const version = readVersion(typeof talos === 'number' ? `1.${talos}` : talos)?.text;
  const backport = BACKPORTS[capability];
  const since = backport && version && minorOf(backport) === minorOf(version) ? backport : SINCE[capability];
  const isExact = readVersion(since)?.full === true;
  return version !== undefined && compareVersions(isExact ? version : minorOf(version), since) >= 0;
}
