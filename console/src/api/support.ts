import { unwrap, api, type Schemas } from './client';
import { SUPPORT_HEADER } from './support-context';

export type SupportSession = Schemas['SupportSession'];

/** Uses a full page load to drop data cached under the operator's own role. */
export const enterSupport = (tenant: string, session: string): void =>
  location.assign(`/support/${session}/t/${encodeURIComponent(tenant)}`);

export const endSupport = (tenant: string, session: string): Promise<unknown> =>
  unwrap(
    api.DELETE('/api/v1/tenants/{tenant}/support-sessions/{session}', {
      params: { path: { tenant, session } },
      // Sent as the operator: a support session cannot end itself.
      headers: { [SUPPORT_HEADER]: '' },
    }),
  );
