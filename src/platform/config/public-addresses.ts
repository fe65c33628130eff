/** The addresses that the installation gives to users and machines, and those of them that only its own host can use. */
import { splitEndpoint } from '../network/machine-dialer';
import type { ConfigValues } from './config';
import { isLoopback } from './safe-url';

export function providerAddressOf({ PROVIDER_ADDRESS, PROVIDER_NAMES, PROVIDER_PORT }: ConfigValues): string {
  const [name = ''] = PROVIDER_NAMES;
  return PROVIDER_ADDRESS ?? `${name.includes(':') ? `[${name}]` : name}:${PROVIDER_PORT}`;
}

export const wireGuardAddressOf = (values: ConfigValues, linkUrl: string): string =>
  values.LINK_WIREGUARD_ADDRESS ?? `${new URL(linkUrl).hostname}:${values.LINK_WIREGUARD_PORT}`;

const FOR_USERS = ['PUBLIC_URL', 'KUBE_GATEWAY_ADDRESS', 'TALOS_PROXY_ADDRESS'] as const;
export type AddressSetting =
  | (typeof FOR_USERS)[number]
  | 'PROVIDER_ADDRESS'
  | 'LINK_URL'
  | 'EMBEDDED_DISCOVERY_URL';

/** The name or IP address in each of these settings that is set. */
export function publicHostsOf(values: ConfigValues): (readonly [AddressSetting, string])[] {
  const ofUrl = (url: string | undefined): string | undefined => url && new URL(url).hostname;
  const hosts: [AddressSetting, string | undefined][] = [
    ['PUBLIC_URL', ofUrl(values.PUBLIC_URL)],
    ['KUBE_GATEWAY_ADDRESS', splitEndpoint(values.KUBE_GATEWAY_ADDRESS).host],
    ['TALOS_PROXY_ADDRESS', splitEndpoint(values.TALOS_PROXY_ADDRESS).host],
    ['PROVIDER_ADDRESS', splitEndpoint(providerAddressOf(values)).host],
    ['LINK_URL', ofUrl(values.LINK_URL)],
    ['EMBEDDED_DISCOVERY_URL', ofUrl(values.EMBEDDED_DISCOVERY_URL)],
  ];
  return hosts.flatMap(([name, host]) => (host === undefined ? [] : [[name, host] as const]));
}

const loopbacksOf = (values: ConfigValues): Map<AddressSetting, boolean> =>
  new Map(publicHostsOf(values).map(([name, host]) => [name, isLoopback(host) || host === '::1']));

/**
 * The settings with a loopback address, if another one shows that the installation has users or machines on other hosts.
 * With only `LINK_URL` on another address, the users and the control planes can be local, and workers need only discovery.
 */
export function unusableAddresses(values: ConfigValues): AddressSetting[] {
  const loopbacks = loopbacksOf(values);
  const all = [...loopbacks].flatMap(([name, isLocal]) => (isLocal ? [name] : []));
  if (FOR_USERS.some((name) => loopbacks.get(name) === false)) {
    return all;
  }
  return loopbacks.get('LINK_URL') === false ? all.filter((name) => name === 'EMBEDDED_DISCOVERY_URL') : [];
}
