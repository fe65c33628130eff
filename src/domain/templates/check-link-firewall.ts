/** Warns of an ingress firewall that drops Quorate's connections once a linked machine tunnels over gRPC. */
import { LINK_SERVER } from '../link/link-addresses';
import type { ConfigMap, ConfigValue } from '../machine-config/config-document';
import { itemsIn, mapIn, textIn } from '../machine-config/validate/field-rule';
import type { Finding } from '../machine-config/validate/finding';
import { isInNetworks, parseNetworks } from '../network/authorized-networks';
import { talosHas } from '../versions/talos-capabilities';

const TALOS_API = 50_000;
const KUBERNETES_API = 6443;

const hasServer = (subnet: ConfigValue | undefined): boolean =>
  isInNetworks(LINK_SERVER, parseNetworks([textIn(subnet)]));

function hasPort(range: ConfigValue, port: number): boolean {
  const [first = NaN, last = first] =
    typeof range === 'number' ? [range] : textIn(range).split('-').map(Number);
  return first <= port && port <= last;
}

function admits({ kind, portSelector, ingress }: ConfigMap, port: number): boolean {
  const { protocol, ports } = mapIn(portSelector);
  return (
    kind === 'NetworkRuleConfig' &&
    protocol === 'tcp' &&
    itemsIn(ports).some((range) => hasPort(range, port)) &&
    itemsIn(ingress)
      .map(mapIn)
      .some(({ subnet, except }) => hasServer(subnet) && !hasServer(except))
  );
}

export function checkLinkFirewall(
  config: readonly ConfigMap[],
  role: 'control-plane' | 'worker',
  talosVersion: string,
): Finding[] {
  const blocks = config.some(
    ({ kind, ingress }) => kind === 'NetworkDefaultActionConfig' && ingress === 'block',
  );
  const ports = role === 'worker' ? [TALOS_API] : [TALOS_API, KUBERNETES_API];
  const isOpen = ports.every((port) => config.some((document) => admits(document, port)));
  return !blocks || isOpen || talosHas('admitsLinkOverGrpc', talosVersion)
    ? []
    : [
        {
          path: 'NetworkDefaultActionConfig.ingress',
          code: 'FIREWALL_BLOCKS_LINK',
          reason: 'cuts a linked machine off from Quorate whenever its tunnel falls back to gRPC',
          remedy: `Add a NetworkRuleConfig that admits TCP from ${LINK_SERVER}/128, or use Talos 1.14.8 or later.`,
        },
      ];
}
