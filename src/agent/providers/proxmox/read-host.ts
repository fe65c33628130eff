/** A host's storage and network. */
import type { ProxmoxApi } from './proxmox-api';

export interface Storage {
  readonly storage: string;
  readonly content: string;
  /** Such as `lvmthin`, `lvm` or `rbd`. */
  readonly type?: string;
  readonly active?: number;
  readonly shared?: number;
  readonly avail?: number;
  readonly total?: number;
}

export interface NetworkInterface {
  readonly iface: string;
  /** Such as `bridge`, `OVSBridge` or `vnet`. */
  readonly type: string;
  readonly address?: string;
  readonly bridge_vlan_aware?: number;
  /** As `bridge_vlan_aware`, for a VNet. */
  readonly vlanaware?: number;
  /** The lines of /etc/network/interfaces that Proxmox does not interpret, such as `post-up`. */
  readonly options?: readonly string[];
}

export interface Zone {
  readonly zone: string;
  /** Such as `simple`, `vlan`, `vxlan` or `evpn`. */
  readonly type: string;
  /** The bridge below a VLAN zone. */
  readonly bridge?: string;
}

export const readStorages = (api: ProxmoxApi, host: string): Promise<Storage[]> =>
  api.get(`/nodes/${host}/storage`);

export const findStorage = (all: readonly Storage[], name: string, content: string): Storage | undefined =>
  all.find((one) => one.storage === name && one.active === 1 && one.content.split(',').includes(content));

/** The bridges and VNets that the token may use or audit. */
export const readBridges = (api: ProxmoxApi, host: string): Promise<NetworkInterface[]> =>
  api.get(`/nodes/${host}/network`, { type: 'any_bridge' });

/** Proxmox omits VNets, and the bridges on which the token has neither SDN.Audit nor SDN.Use. */
export const readInterfaces = (api: ProxmoxApi, host: string): Promise<NetworkInterface[]> =>
  api.get(`/nodes/${host}/network`);

/** The host's static IPv4 addresses. */
export async function readAddresses(api: ProxmoxApi, host: string): Promise<string[]> {
  return (await readInterfaces(api, host)).flatMap(({ address }) => address ?? []);
}

/** The zone of a VNet, as it is applied to the hosts. Undefined if there is no such VNet. */
export async function readZoneOf(api: ProxmoxApi, name: string): Promise<Zone | undefined> {
  const vnets = await api.get<{ vnet: string; zone: string }[]>('/cluster/sdn/vnets', { running: 1 });
  const id = vnets.find(({ vnet }) => vnet === name)?.zone;
  const zones = id === undefined ? [] : await api.get<Zone[]>('/cluster/sdn/zones', { running: 1 });
  return zones.find(({ zone }) => zone === id);
}

/** Such as 8.4. */
export interface Release {
  readonly major: number;
  readonly minor: number;
}

export async function readRelease(api: ProxmoxApi, host?: string): Promise<Release> {
  const { release } = await api.get<{ release: string }>(
    `${host === undefined ? '' : `/nodes/${host}`}/version`,
  );
  const [major = 0, minor = 0] = release.split('.').map(Number);
  return { major, minor };
}
