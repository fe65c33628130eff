/** The settings that a cluster's snapshot and configs depend on. */
import { linkKernelArgs } from '../domain/link/join-configuration';
import { PUBLIC_IMAGE_FACTORY } from '../domain/machine-config/render/installer-image';
import { hasBackupStore } from '../platform/config/backup-settings';
import type { ConfigValues } from '../platform/config/config';
import { providerAddressOf } from '../platform/config/public-addresses';
import type { StepTools } from '../reconcile/cluster/step-tools';
import { splitEndpoint } from '../platform/network/machine-dialer';

export function reconcileSettings(values: ConfigValues): StepTools['settings'] {
  const { KUBE_GATEWAY_ADDRESS, DISCOVERY_URL, LINK_URL, IMAGE_FACTORY_URL: url } = values;
  const imageFactory = url === undefined ? PUBLIC_IMAGE_FACTORY : new URL(url).host;
  return {
    publicUrl: values.PUBLIC_URL,
    gatewayAddress: KUBE_GATEWAY_ADDRESS,
    gatewayPort: splitEndpoint(KUBE_GATEWAY_ADDRESS).port,
    clusterPorts: values.KUBE_GATEWAY_CLUSTER_PORTS,
    discoveryUrl: DISCOVERY_URL,
    providerAddress: providerAddressOf(values),
    embeddedDiscoveryUrl: values.EMBEDDED_DISCOVERY_URL,
    linkUrl: LINK_URL,
    rootCert: values.TLS_ROOT_CERT,
    platformNetworks: values.PLATFORM_NETWORKS,
    startupLimitMs: values.MACHINE_STARTUP_MINUTES * 60_000,
    outageLimitMs: values.MACHINE_OUTAGE_SECONDS * 1000,
    trialMs: values.COMPONENT_TRIAL_SECONDS * 1000,
    upgradesInPlace: !values.UPGRADE_BY_REPLACEMENT,
    hasBackupStore: hasBackupStore(values),
    backupsOff: values.BACKUPS === 'off' && !hasBackupStore(values),
    ...(LINK_URL !== undefined &&
      url !== undefined && { linkArgs: linkKernelArgs(LINK_URL, values.TLS_ROOT_CERT) }),
    ...(imageFactory !== PUBLIC_IMAGE_FACTORY && { imageFactory }),
  };
}
