/** The services of an installation that machines connect to. A provider's firewall must let them through. */
import { PUBLIC_IMAGE_FACTORY } from '../../domain/machine-config/render/installer-image';
import { splitEndpoint } from '../network/machine-dialer';
import type { ConfigValues } from './config';
import { PUBLIC_DISCOVERY_HOST } from './discovery-settings';
import { providerAddressOf, wireGuardAddressOf } from './public-addresses';

export interface MachineEndpoint {
  readonly host: string;
  readonly protocol: 'tcp' | 'udp';
  readonly firstPort: number;
  readonly lastPort: number;
}

/** They need no rule, and an agent in a network without public DNS would report forever that it cannot resolve them. */
const PUBLIC_HOSTS = [PUBLIC_DISCOVERY_HOST, PUBLIC_IMAGE_FACTORY];

function ofAddress(address: string, protocol: MachineEndpoint['protocol'] = 'tcp'): MachineEndpoint {
  const { host, port } = splitEndpoint(address);
  return { host, protocol, firstPort: port, lastPort: port };
}

function ofUrl(url: string): MachineEndpoint {
  const { hostname, port, protocol } = new URL(url);
  return ofAddress(`${hostname}:${port || (protocol === 'https:' ? 443 : 80)}`);
}

export function machineEndpointsOf(values: ConfigValues): MachineEndpoint[] {
  const { PUBLIC_URL, LINK_URL, DISCOVERY_URL, EMBEDDED_DISCOVERY_URL, IMAGE_FACTORY_URL } = values;
  const urls = [PUBLIC_URL, LINK_URL, DISCOVERY_URL, EMBEDDED_DISCOVERY_URL, IMAGE_FACTORY_URL];
  const gateway = ofAddress(values.KUBE_GATEWAY_ADDRESS);
  const { first, last } = values.KUBE_GATEWAY_CLUSTER_PORTS;
  return [
    ...urls
      .filter((url) => url !== undefined)
      .map(ofUrl)
      .filter(({ host }) => !PUBLIC_HOSTS.includes(host)),
    ...(LINK_URL === undefined ? [] : [ofAddress(wireGuardAddressOf(values, LINK_URL), 'udp')]),
    ofAddress(providerAddressOf(values)),
    gateway,
    ...(first > last ? [] : [{ ...gateway, firstPort: first, lastPort: last }]),
  ];
}
