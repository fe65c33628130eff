/** The `doctor` check for the discovery name that the Helm chart derives, which the clusters' wildcard record also matches. */
import { isDeepStrictEqual } from 'node:util';
import type { ConfigValues } from '../../platform/config/config';

interface RecordCheck {
  readonly name: string;
  readonly needs: string;
  readonly fix: string;
  readonly warns: true;
  readonly run: () => Promise<string | undefined>;
}

export function discoveryRecordChecks(
  { EMBEDDED_DISCOVERY_URL, CLUSTER_DOMAIN }: Pick<ConfigValues, 'EMBEDDED_DISCOVERY_URL' | 'CLUSTER_DOMAIN'>,
  resolve: (host: string) => Promise<unknown>,
): RecordCheck[] {
  const host = `discovery.${CLUSTER_DOMAIN}`;
  if (EMBEDDED_DISCOVERY_URL !== `https://${host}/`) {
    return [];
  }
  const run = async (): Promise<string | undefined> =>
    isDeepStrictEqual(await resolve(host), await resolve(`doctor.${CLUSTER_DOMAIN}`))
      ? `${host} has the address of *.${CLUSTER_DOMAIN}. Unless that also serves discovery, give it a DNS record of its own.`
      : undefined;
  return [
    {
      name: 'discovery',
      needs: `DNS ${host}`,
      fix: `Create a DNS record for *.${CLUSTER_DOMAIN}.`,
      warns: true,
      run,
    },
  ];
}
