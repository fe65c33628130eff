/** Checks that one host can create a machine, and that the machine can reach its network from there. */
import { ProxmoxError, type ProxmoxApi } from '../providers/proxmox/proxmox-api';
import type { ProxmoxOptions } from '../providers/proxmox/proxmox-options';
import {
  findStorage,
  readBridges,
  readInterfaces,
  readStorages,
  readZoneOf,
} from '../providers/proxmox/read-host';
import { lack, type Lack } from './lack';

/** Without it, the firewall tracks a machine's connection before the host routes it, and the host then skips its NAT. */
const ZONE_RULE = 'iptables -t raw -I PREROUTING -i fwbr+ -j CT --zone 1';
const PUBLIC_FACTORY = 'https://factory.talos.dev';
/** The public Image Factory redirects downloads here, but not the HEAD requests with which Proxmox probes a URL. */
const PUBLIC_ASSETS = 'https://assets.factory.talos.dev';
/** The processor flag that sets each of QEMU's generic models apart from the one below it. */
const CPU_FLAGS: Partial<Record<string, string>> = {
  'x86-64-v2': 'sse4_2',
  'x86-64-v2-AES': 'aes',
  'x86-64-v3': 'avx2',
  'x86-64-v4': 'avx512f',
};
/** These models lack the instructions of x86-64-v2, without which Talos does not boot. */
const OLD_CPUS = /^(kvm|qemu)(32|64)$/;

/** Returns why the provider would never choose this host. */
export async function findUsabilityLacks(
  api: ProxmoxApi,
  host: string,
  { storage, isoStorage, bridge }: ProxmoxOptions,
  storageFlag: string,
): Promise<Lack[]> {
  const storages = await readStorages(api, host);
  const bridges = (await readBridges(api, host)).map(({ iface }) => iface);
  const lacks: Lack[] = [];
  if (findStorage(storages, storage, 'images') === undefined) {
    const problem = `${storage} is not an active storage for disk images. Name one with ${storageFlag}.`;
    lacks.push(lack(problem, 'pvesm status --content images'));
  }
  if (findStorage(storages, isoStorage, 'iso') === undefined) {
    const command = `pvesm add dir ${isoStorage} --path /var/lib/${isoStorage} --content iso`;
    lacks.push(lack(`${isoStorage} is not an active storage for ISO images.`, command));
  }
  if (!bridges.includes(bridge)) {
    const others = bridges.join(', ') || 'it has none';
    lacks.push(lack(`${host} has no bridge ${bridge}. Name one with --bridge: ${others}.`));
  }
  return lacks;
}

/** Returns why a machine on this host would not boot or join. */
export async function findHostLacks(api: ProxmoxApi, host: string, options: ProxmoxOptions): Promise<Lack[]> {
  const { imageFactory } = options;
  return [
    ...(await findCpuLack(api, host, options)),
    ...(await findDownloadLack(api, host, imageFactory)),
    ...(imageFactory === PUBLIC_FACTORY ? await findDownloadLack(api, host, PUBLIC_ASSETS) : []),
    ...(await findVlanLack(api, host, options)),
    ...(await findGatewayLacks(api, host, options)),
  ];
}

async function findCpuLack(api: ProxmoxApi, host: string, { cpuType }: ProxmoxOptions): Promise<Lack[]> {
  const models = await api.get<{ name: string }[]>(`/nodes/${host}/capabilities/qemu/cpu`);
  if (OLD_CPUS.test(cpuType) || models.every(({ name }) => name !== cpuType)) {
    return [
      lack(
        `Talos cannot run with --cpu-type ${cpuType}. Name a model such as x86-64-v2-AES, x86-64-v3 or host.`,
      ),
    ];
  }
  const { cpuinfo } = await api.get<{ cpuinfo: { flags?: string } }>(`/nodes/${host}/status`);
  const flag = CPU_FLAGS[cpuType];
  return flag !== undefined && cpuinfo.flags?.split(' ').includes(flag) === false
    ? [
        lack(
          `The processor of ${host} lacks ${flag}, which ${cpuType} needs. Name another model with --cpu-type.`,
        ),
      ]
    : [];
}

async function findDownloadLack(api: ProxmoxApi, host: string, server: string): Promise<Lack[]> {
  try {
    await api.get(`/nodes/${host}/query-url-metadata`, { url: `${server}/versions` });
    return [];
  } catch (error) {
    if (!(error instanceof ProxmoxError)) {
      throw error;
    }
    // Proxmox's HTTP client reports a failed connection as status 500. Any other status is the Image Factory's answer.
    const cause = /'500 (.*)'/.exec(error.message)?.[1];
    return cause === undefined
      ? []
      : [lack(`${host} cannot download Talos from ${server}: ${cause}. Fix its DNS, route or proxy.`)];
  }
}

async function findVlanLack(
  api: ProxmoxApi,
  host: string,
  { bridge, vlan }: ProxmoxOptions,
): Promise<Lack[]> {
  const found = (await readBridges(api, host)).find(({ iface }) => iface === bridge);
  return vlan !== '' && found?.type === 'vnet' && found.vlanaware !== 1
    ? [lack(`The VNet ${bridge} is not VLAN-aware, so a machine with a tag cannot start. Pass --vlan ''.`)]
    : [];
}

/** The gateway is the host itself on a private bridge that the host routes or masquerades, and in a routed SDN zone. */
async function findGatewayLacks(api: ProxmoxApi, host: string, options: ProxmoxOptions): Promise<Lack[]> {
  const { gateway, nameservers } = options;
  const interfaces = await readInterfaces(api, host);
  const routing = interfaces.find(({ address }) => address === gateway);
  const own = [...interfaces.map(({ address }) => address), ...(await readVnetGateways(api, options))];
  const lacks: Lack[] = [];
  if (nameservers.every((one) => own.includes(one))) {
    lacks.push(
      lack(
        `The machines' resolver ${nameservers.join(', ')} is a Proxmox host, which answers no DNS and whose firewall drops it. Name another with --nameservers.`,
      ),
    );
  }
  const { nftables } = await api.get<{ nftables?: number }>(`/nodes/${host}/firewall/options`);
  const hasRule = interfaces.some((one) => one.options?.some((line) => /fwbr\+.*CT --zone/.test(line)));
  if (routing !== undefined && nftables !== 1 && !hasRule) {
    lacks.push(
      lack(
        `The gateway ${gateway} is the host ${host}. With the firewall on, its NAT skips the machines unless it has this rule. Run it there, and add it as a post-up line of ${routing.iface} in /etc/network/interfaces.`,
        ZONE_RULE,
      ),
    );
  }
  return lacks;
}

/** The SDN adds the rule for its own NAT itself. */
async function readVnetGateways(
  api: ProxmoxApi,
  { bridge }: ProxmoxOptions,
): Promise<(string | undefined)[]> {
  const zone = await readZoneOf(api, bridge);
  if (zone?.type !== 'simple' && zone?.type !== 'evpn') {
    return [];
  }
  const subnets = await api.get<{ gateway?: string }[]>(`/cluster/sdn/vnets/${bridge}/subnets`, {
    running: 1,
  });
  return subnets.map(({ gateway }) => gateway);
}
