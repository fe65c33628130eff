import type { ProxmoxApi } from '../proxmox-api';
import type { NetworkInterface } from '../read-host';
import { describeUntested } from './tested-networks';

// The fields are those that Proxmox VE 9.2 returns.
const ZONES = [
  { zone: 'simple', type: 'simple' },
  { zone: 'onplain', type: 'vlan', bridge: 'vmbr0' },
  { zone: 'onaware', type: 'vlan', bridge: 'vmbr1' },
  { zone: 'onovs', type: 'vlan', bridge: 'vmbr2' },
  { zone: 'onhidden', type: 'vlan', bridge: 'vmbr9' },
  { zone: 'vxlan', type: 'vxlan' },
  { zone: 'qinq', type: 'qinq', bridge: 'vmbr0' },
];
const VNETS = [...ZONES.map(({ zone }) => ({ vnet: zone, zone })), { vnet: 'trunk', zone: 'simple' }];
const BRIDGES: readonly NetworkInterface[] = [
  { iface: 'vmbr0', type: 'bridge' },
  { iface: 'vmbr1', type: 'bridge', bridge_vlan_aware: 1 },
  { iface: 'vmbr2', type: 'OVSBridge' },
  ...VNETS.map(({ vnet }) => ({ iface: vnet, type: 'vnet', vlanaware: vnet === 'trunk' ? 1 : 0 })),
];

const api = { get: async (path: string) => (path.endsWith('/zones') ? ZONES : VNETS) } as ProxmoxApi;

it.each([
  ['vmbr0', ''],
  ['vmbr0', '20'],
  ['vmbr1', ''],
  ['vmbr1', '20'],
  ['simple', ''],
  ['onplain', ''],
  ['onaware', ''],
  ['vxlan', ''],
])('%s with the tag "%s" is tested with both firewalls', async (bridge, vlan) => {
  expect(await describeUntested(api, BRIDGES, { bridge, vlan }, 'iptables')).toBeUndefined();
  expect(await describeUntested(api, BRIDGES, { bridge, vlan }, 'nftables')).toBeUndefined();
});

it.each([
  ['vmbr2', '', 'an Open vSwitch bridge'],
  ['vmbr2', '20', 'a VLAN on an Open vSwitch bridge'],
  ['onovs', '', 'a VNet in a zone of type vlan on an Open vSwitch bridge'],
  ['onhidden', '', 'a VNet in a zone of type vlan'],
  ['qinq', '', 'a VNet in a zone of type qinq on a plain bridge'],
  ['trunk', '20', 'a VLAN on a VLAN-aware VNet in a zone of type simple'],
])('%s with the tag "%s" is untested, as %s', async (bridge, vlan, kind) => {
  expect(await describeUntested(api, BRIDGES, { bridge, vlan }, 'iptables')).toBe(
    `${kind} (${bridge}) with the iptables firewall`,
  );
});
