/** The settings that a running server may show. Values of unlisted keys are hidden, so new settings are private by default. */
import type { Config, ConfigValues, SettingSource } from './config';

export interface Setting {
  readonly name: string;
  readonly source: SettingSource;
  /** Null if the setting is unset or hidden. */
  readonly value: string | null;
  readonly withheld: boolean;
}

type Shown = { readonly [K in keyof ConfigValues]?: (value: NonNullable<ConfigValues[K]>) => string };

const plain = (value: string | number | boolean): string => String(value);
const list = (values: readonly string[]): string => values.join(', ');
function address(url: string): string {
  const { protocol, host, pathname } = new URL(url);
  return `${protocol}//${host}${pathname}`;
}

const SHOWN: Shown = {
  ROLES: list,
  LISTEN_HOST: plain,
  HTTP_PORT: plain,
  PROVIDER_PORT: plain,
  KUBE_GATEWAY_PORT: plain,
  KUBE_GATEWAY_CLUSTER_PORTS: ({ first, last }) => plain(first > last ? 'none' : `${first}-${last}`),
  TALOS_PROXY_PORT: plain,
  LINK_URL: plain,
  LINK_LISTEN_HOST: plain,
  LINK_PORT: plain,
  LINK_WIREGUARD_PORT: plain,
  LINK_WIREGUARD_ADDRESS: plain,
  LINK_DIALER_PORT: plain,
  LINK_DIALER_ADDRESS: plain,
  LINK_REPLICA_HOST: plain,
  LINK_POD_SELECTOR: plain,
  PUBLIC_URL: address,
  SIGN_IN_LINKS: plain,
  AUTOSCALING_NOTICE: plain,
  METRICS_SERVER_NOTICE: plain,
  SERVICE_ADDRESSES_NOTICE: plain,
  SERVICE_ADDRESS_REST_HOURS: plain,
  CLUSTER_EXPORT: plain,
  KUBE_GATEWAY_ADDRESS: plain,
  TALOS_PROXY_ADDRESS: plain,
  PROVIDER_NAMES: list,
  PROVIDER_ADDRESS: plain,
  CLUSTER_DOMAIN: plain,
  DATABASE_POOL: plain,
  WORKER_NAME: plain,
  WORKER_CONCURRENCY: plain,
  KEY_POOL_SIZE: plain,
  BACKUPS: plain,
  BACKUP_DIR: plain,
  BACKUP_BUCKET: plain,
  BACKUP_BUCKET_ENDPOINT: address,
  BACKUP_BUCKET_REGION: plain,
  BACKUP_DRILLS: plain,
  MONITORING_INTERVAL_SECONDS: plain,
  MACHINE_STARTUP_MINUTES: plain,
  MACHINE_OUTAGE_SECONDS: plain,
  COMPONENT_TRIAL_SECONDS: plain,
  UPGRADE_BY_REPLACEMENT: plain,
  KUBECONFIG_MAX_SECONDS: plain,
  MANAGED_CONTROL_PLANES: plain,
  PROVIDER_ALIASES: (pairs) => list(pairs.map((pair) => pair.join('='))),
  CONTROL_PLANE_NODES: plain,
  TENANT_PROVIDERS: plain,
  TENANT_MACHINE_NETWORKS: list,
  PLATFORM_NETWORKS: list,
  TENANT_BUCKET_NETWORKS: list,
  DISCOVERY_URL: address,
  EMBEDDED_DISCOVERY_URL: address,
  DISCOVERY_LISTEN_HOST: plain,
  DISCOVERY_PORT: plain,
  REQUESTS_PER_SECOND: plain,
  TRUSTED_PROXIES: list,
  KUBE_GATEWAY_TRUSTED_PROXIES: list,
  KUBE_GATEWAY_DRAIN_SECONDS: plain,
  ALLOW_PRERELEASES: plain,
  IMAGE_FACTORY_URL: address,
  KUBERNETES_RELEASES_URL: address,
  PREFERRED_KUBERNETES_RELEASES: list,
  DEFAULT_KUBERNETES_WARNING: plain,
  PATCH_UPGRADE_NOTICE_SECONDS: plain,
  PATCH_UPGRADE_SOAK_SECONDS: plain,
  OUTBOUND_NO_PROXY: plain,
  OIDC_ISSUERS: (issuers) => list(issuers.map(({ name }) => name)),
  LOG_LEVEL: plain,
};

const isEmpty = (value: unknown): boolean =>
  value === undefined || value === '' || (Array.isArray(value) && value.length === 0);

export function settingsInForce({ values, sources }: Config): Setting[] {
  return (Object.keys(sources) as (keyof ConfigValues)[]).map((name) => {
    const value = values[name];
    const show = SHOWN[name] as ((value: unknown) => string) | undefined;
    return {
      name,
      source: sources[name],
      value: isEmpty(value) || show === undefined ? null : show(value),
      withheld: !isEmpty(value) && show === undefined,
    };
  });
}
