/** The `doctor` checks of the identity providers. */
import type { ConfigValues } from '../../platform/config/config';
import { identityProvidersOf, workloadIssuersOf } from '../identity-providers';

export function issuerChecks(
  values: ConfigValues,
): { name: string; fix: string; run: () => Promise<void> }[] {
  const providers = identityProvidersOf(values);
  const workloads = workloadIssuersOf(values);
  const ofPeople = providers.issuers.map((issuer) => ({
    name: `issuer ${issuer.name}`,
    fix: 'Check its url, clientId and clientSecret in OIDC_ISSUERS. A network without a direct route needs OUTBOUND_PROXY.',
    run: () => providers.check(issuer),
  }));
  const ofWorkloads = workloads.issuers.map((issuer) => ({
    name: `issuer ${issuer.name}`,
    fix: 'Check its url in OIDC_ISSUERS. A network without a direct route needs OUTBOUND_PROXY.',
    run: () => workloads.check(issuer),
  }));
  return [...ofPeople, ...ofWorkloads];
}
