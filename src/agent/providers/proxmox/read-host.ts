/** A host's storage and network. */
import type { ProxmoxApi } from './proxmox-api';

export interface Storage {
  readonly storage: string;
  readonly content: string;
  readonly active?: number;
  readonly avail?: number;
}

interface NetworkInterface {
  readonly iface: string;
  readonly address?: string;
}

export const readStorages = (api: ProxmoxApi, host: string): Promise<Storage[]> =>
  api.get(`/nodes/${host}/storage`);

export const findStorage = (all: readonly Storage[], name: string, content: string): Storage | undefined =>
  all.find((one) => one.storage === name && one.active === 1 && one.content.split(',').includes(content));

/** The bridges and VNets that the token may use. */
export async function readBridges(api: ProxmoxApi, host: string): Promise<string[]> {
  const bridges = await api.get<NetworkInterface[]>(`/nodes/${host}/network`, { type: 'any_bridge' });
  return bridges.map(({ iface }) => iface);
}

/** The host's static IPv4 addresses. Proxmox omits the bridges on which the token has neither SDN.Audit nor SDN.Use. */
export async function readAddresses(api: ProxmoxApi, host: string): Promise<string[]> {
  const interfaces = await api.get<NetworkInterface[]>(`/nodes/${host}/network`);
  return interfaces.flatMap(({ address }) => address ?? []);
}
