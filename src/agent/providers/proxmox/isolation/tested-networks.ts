/** The kinds of network on which real frames have shown isolation. docs/tested.md has the method. */
import type { ProxmoxApi } from '../proxmox-api';
import { readZoneOf, type NetworkInterface } from '../read-host';

export type FirewallKind = 'iptables' | 'nftables';

/** Where a machine's network device is plugged in. */
export interface Attachment {
  readonly bridge: string;
  /** Empty means untagged. */
  readonly vlan: string;
}

/** Each was tested with both firewalls. */
const TESTED: ReadonlySet<string> = new Set([
  'a plain bridge',
  'a VLAN-aware bridge',
  'a VLAN on a plain bridge',
  'a VLAN on a VLAN-aware bridge',
  'a VNet in a zone of type simple',
  'a VNet in a zone of type vlan on a plain bridge',
  'a VNet in a zone of type vlan on a VLAN-aware bridge',
  'a VNet in a zone of type vxlan',
]);

/** Describes the attachment if it is not of a tested kind. A host without the bridge runs no machine on it. */
export async function describeUntested(
  api: ProxmoxApi,
  bridges: readonly NetworkInterface[],
  { bridge, vlan }: Attachment,
  firewall: FirewallKind,
): Promise<string | undefined> {
  const found = bridges.find(({ iface }) => iface === bridge);
  if (found === undefined) {
    return undefined;
  }
  const kind = `${vlan === '' ? '' : 'a VLAN on '}${await kindOf(api, bridges, found)}`;
  return TESTED.has(kind) ? undefined : `${kind} (${bridge}) with the ${firewall} firewall`;
}

async function kindOf(
  api: ProxmoxApi,
  bridges: readonly NetworkInterface[],
  bridge: NetworkInterface,
): Promise<string> {
  if (bridge.type === 'bridge') {
    return bridge.bridge_vlan_aware === 1 ? 'a VLAN-aware bridge' : 'a plain bridge';
  }
  if (bridge.type !== 'vnet') {
    return 'an Open vSwitch bridge';
  }
  const zone = await readZoneOf(api, bridge.iface);
  const below = bridges.find(({ iface, type }) => iface === zone?.bridge && type !== 'vnet');
  const vnet = `a ${bridge.vlanaware === 1 ? 'VLAN-aware ' : ''}VNet in a zone of type ${zone?.type ?? 'unknown'}`;
  return below === undefined ? vnet : `${vnet} on ${await kindOf(api, bridges, below)}`;
}
