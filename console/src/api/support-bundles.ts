import { api, unwrap, type Schemas } from './client';
import type { ClusterRef } from './cluster';

/** Without a cluster, returns the installation's bundle. */
export function getSupportBundle(of?: ClusterRef): Promise<Schemas['SupportBundle']> {
  return of === undefined
    ? unwrap(api.GET('/api/v1/installation/support-bundle'))
    : unwrap(
        api.GET('/api/v1/tenants/{tenant}/clusters/{cluster}/support-bundle', {
          params: { path: { tenant: of.tenant, cluster: of.cluster } },
        }),
      );
}
