/** Talos gives `cluster.apiServer` defaults for authentication and authorization, but gives `KubeAPIServerConfig` none. */
import type { ConfigMap } from '../config-document';
import type { Finding } from './finding';

const API_SERVER = 'KubeAPIServerConfig';

export function checkApiServerDocuments(documents: readonly ConfigMap[]): Finding[] {
  const has = (wanted: string, ofType?: string): boolean =>
    documents.some(({ kind, type }) => kind === wanted && (ofType === undefined || type === ofType));
  const missing = [
    ...(has('KubeAuthenticationConfig') ? [] : ['a KubeAuthenticationConfig']),
    ...['Node', 'RBAC']
      .filter((type) => !has('KubeAuthorizerConfig', type))
      .map((type) => `a KubeAuthorizerConfig of type ${type}`),
  ];
  return has(API_SERVER) && missing.length > 0
    ? [
        {
          path: API_SERVER,
          code: 'CONFIG_BREAKS_CLUSTER',
          reason: `needs ${missing.join(' and ')}, or the API server does not work`,
          remedy: 'Add what is missing, as talosctl gen config writes it, or keep cluster.apiServer.',
        },
      ]
    : [];
}
