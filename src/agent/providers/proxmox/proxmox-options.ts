import { isIPv4 } from 'node:net';
import { isHttpUrl, type Reader } from '../../sdk/agent-settings';
import { readMemoryReserve, type MemoryReserve } from '../memory-reserve';
import {
  isBeside,
  isInSubnet,
  MAX_ADDRESSES,
  networkOf,
  parseAddressRange,
  type AddressRange,
} from './address-range';

export interface ProxmoxAccess {
  /** Hosts of one Proxmox cluster. The first one that answers and has quorum is used. */
  readonly urls: readonly string[];
  /** `USER@REALM!NAME=SECRET` */
  readonly token: string;
  /** SHA-256 fingerprints of the hosts' certificates. If there are none, the certificate chain is verified. */
  readonly fingerprints: readonly string[];
  /** Empty means the public CAs. */
  readonly caFile: string;
}

/** 0 removes a limit, and undefined leaves each VM as it is. */
export interface WorkerLimits {
  /** MiB a second, for each disk and direction. */
  readonly diskRate: number | undefined;
  /** Operations a second, for each disk and direction. */
  readonly diskIops: number | undefined;
  /** MiB a second, in each direction. */
  readonly networkRate: number | undefined;
}

export interface ProxmoxOptions extends ProxmoxAccess {
  readonly kind: 'proxmox';
  readonly pool: string;
  /** For the disks of control planes, and by default of workers too. */
  readonly storage: string;
  readonly workerStorage: string;
  /** The operator has declared that these storages zero their blocks, which Proxmox cannot tell. */
  readonly zeroedStorages: readonly string[];
  readonly workerLimits: WorkerLimits;
  readonly memoryReserve: MemoryReserve;
  /** The disks on a storage may add up to this many times its size. Undefined leaves it to `placementOf`. */
  readonly diskOvercommit: number | undefined;
  readonly isoStorage: string;
  /** QEMU's processor model. */
  readonly cpuType: string;
  readonly bridge: string;
  readonly sdnZone: string;
  /** Empty means untagged. */
  readonly vlan: string;
  readonly range: AddressRange;
  /** The VM with this ID gets the range's first address, the next ID the second, and so on. */
  readonly firstVmId: number;
  readonly gateway: string;
  readonly nameservers: readonly string[];
  /** The addresses that Quorate may assign to clusters' load balancers. */
  readonly serviceRange: readonly string[];
  /** Networks that may reach workers' Services. */
  readonly serviceCidrs: readonly string[];
  /** Private networks that machines may reach under strict isolation. */
  readonly egressCidrs: readonly string[];
  readonly imageFactory: string;
}

/** The options of one agent. */
export interface SiteOptions extends ProxmoxOptions {
  readonly site: string;
}

/** The options for one machine, whose disks belong on `storage`. */
export const forRole = <T extends ProxmoxOptions>(options: T, isControlPlane = false): T =>
  isControlPlane ? options : { ...options, storage: options.workerStorage };

export interface PlacementOptions extends SiteOptions {
  readonly diskOvercommit: number;
}

/** Under strict isolation, tenants who fill their disks cannot fill the storage of the control planes. */
export function placementOf(
  options: SiteOptions,
  isStrict: boolean,
  isControlPlane = false,
): PlacementOptions {
  const own = forRole(options, isControlPlane);
  const usual = isStrict && own.storage === options.storage ? 1 : 2;
  return { ...own, diskOvercommit: options.diskOvercommit ?? usual };
}

type Check = (value: string) => boolean;

const split = (value: string): string[] => value.split(/[\s,]+/).filter(Boolean);
const each =
  (is: Check): Check =>
  (value) =>
    split(value).length > 0 && split(value).every(is);
const between =
  (least: number, most: number): Check =>
  (value) =>
    /^[1-9]\d*$/.test(value) && Number(value) >= least && Number(value) <= most;

const isName: Check = (value) => /^[A-Za-z][-\w.]*$/.test(value);
const isRatio: Check = (value) => /^\d{1,3}(\.\d+)?$/.test(value) && Number(value) > 0;
const isCpuType: Check = (value) => /^[A-Za-z0-9][-\w.]*$/.test(value);
const isPool: Check = (value) => /^[-\w.]+(\/[-\w.]+){0,2}$/.test(value);
const isHostUrl: Check = (value) => isHttpUrl(value) && /^https:\/\/[^/?#]+\/?$/.test(value);
const isToken: Check = (value) => /^[^\s:/!='"$]+@[-\w.]+![-\w.]+=[-\w]+$/.test(value);
const isFingerprint: Check = (value) => /^[0-9a-f]{2}(:[0-9a-f]{2}){31}$/i.test(value);

function isCidr(value: string): boolean {
  const [, address = '', bits] = /^(.+)\/(\d{1,2})$/.exec(value) ?? [];
  return isIPv4(address) && Number(bits) <= 32;
}

export function readProxmoxOptions(env: Reader, imageFactory: string): ProxmoxOptions {
  const name = (key: string, otherwise: string, what: string): string =>
    env.optional(key, otherwise, isName, `the name of ${what}`);
  const storage = name('PROXMOX_STORAGE', 'local-lvm', 'a storage');
  const overcommit = env.optional('PROXMOX_DISK_OVERCOMMIT', '', isRatio, 'a ratio such as 1 or 2.5');
  const egress = env.optional('PROXMOX_EGRESS_CIDRS', '', each(isCidr), 'comma-separated IPv4 CIDRs');
  return {
    kind: 'proxmox',
    ...readAccess(env),
    pool: env.optional('PROXMOX_POOL', 'quorate', isPool, 'the name of a resource pool'),
    storage,
    workerStorage: name('PROXMOX_WORKER_STORAGE', '', 'a storage') || storage,
    zeroedStorages: split(
      env.optional('PROXMOX_ZEROED_STORAGES', '', each(isName), 'comma-separated names of storages'),
    ),
    workerLimits: readWorkerLimits(env),
    memoryReserve: readMemoryReserve(env, 'PROXMOX_MEMORY_RESERVE', { hasHosts: true }),
    diskOvercommit: overcommit === '' ? undefined : Number(overcommit),
    // Talos needs x86-64-v2. Unlike `host`, this model allows migration between different processors.
    cpuType: env.optional(
      'PROXMOX_CPU_TYPE',
      'x86-64-v2-AES',
      isCpuType,
      'a model such as x86-64-v3 or host',
    ),
    isoStorage: name('PROXMOX_ISO_STORAGE', 'quorate-iso', 'a storage'),
    bridge: name('PROXMOX_BRIDGE', 'vmbr0', 'a bridge or VNet'),
    sdnZone: name('PROXMOX_SDN_ZONE', 'localnetwork', 'an SDN zone'),
    vlan: env.optional('PROXMOX_VLAN', '', between(1, 4094), 'a VLAN tag from 1 to 4094'),
    firstVmId: Number(
      env.optional('PROXMOX_FIRST_VM_ID', '8000', between(100, 999_000_000), 'from 100 to 999000000'),
    ),
    ...readServices(env, readAddresses(env)),
    egressCidrs: split(egress).map(networkOf),
    imageFactory: imageFactory.replace(/\/+$/, ''),
  };
}

function readWorkerLimits(env: Reader): WorkerLimits {
  const limit = (key: string, unit: string): number | undefined => {
    const value = env.optional(
      key,
      '',
      (one) => /^\d{1,7}$/.test(one),
      `a whole number of ${unit} a second, or 0`,
    );
    return value === '' ? undefined : Number(value);
  };
  return {
    diskRate: limit('PROXMOX_WORKER_DISK_RATE', 'MiB'),
    diskIops: limit('PROXMOX_WORKER_DISK_IOPS', 'operations'),
    networkRate: limit('PROXMOX_WORKER_NETWORK_RATE', 'MiB'),
  };
}

function readAccess(env: Reader): ProxmoxAccess {
  const urls = env.required('PROXMOX_URL', each(isHostUrl), 'https://HOST:8006, or several with commas');
  const token = env.required('PROXMOX_TOKEN', isToken, 'an API token as USER@REALM!NAME=SECRET');
  const fingerprints = env.optional(
    'PROXMOX_FINGERPRINT',
    '',
    each(isFingerprint),
    'comma-separated SHA-256 fingerprints, as `pvenode cert info` prints them',
  );
  const caFile = env.optional('PROXMOX_CA_FILE');
  if (fingerprints !== '' && caFile !== '') {
    env.problems.push('set PROXMOX_FINGERPRINT or PROXMOX_CA_FILE, not both');
  }
  return { urls: split(urls), token, fingerprints: split(fingerprints.toUpperCase()), caFile };
}

type Network = Pick<ProxmoxOptions, 'range' | 'gateway' | 'nameservers'>;

/** Whether a cluster may have this as a service address, as far as the settings tell. */
export const mayServe = ({ range, gateway, nameservers }: Network, address: string): boolean =>
  isInSubnet(range, address) && address !== gateway && !nameservers.includes(address);

function readServices(
  env: Reader,
  network: Network,
): Network & Pick<ProxmoxOptions, 'serviceRange' | 'serviceCidrs'> {
  const { prefixLength, addresses } = network.range;
  const parse = (value: string): readonly string[] =>
    parseAddressRange(value.endsWith(`/${prefixLength}`) ? value : `${value}/${prefixLength}`)?.addresses ??
    [];
  const isFree = (value: string): boolean =>
    parse(value).length > 0 &&
    parse(value).every((one) => mayServe(network, one) && !addresses.includes(one));
  const range = env.optional(
    'PROXMOX_SERVICE_ADDRESSES',
    '',
    (value) => addresses.length === 0 || isFree(value),
    `FIRST-LAST: up to ${MAX_ADDRESSES} addresses of the machines' subnet, without their range, the gateway and the name servers`,
  );
  const cidrs = env.optional('PROXMOX_SERVICE_CIDRS', '', each(isCidr), 'comma-separated IPv4 CIDRs');
  if (range !== '' && cidrs === '') {
    env.problems.push('PROXMOX_SERVICE_CIDRS must name the networks that may reach the service addresses');
  }
  // Proxmox refuses a network with host bits.
  return { ...network, serviceRange: parse(range), serviceCidrs: split(cidrs).map(networkOf) };
}

function readAddresses(env: Reader): Network {
  const range = parseAddressRange(
    env.required(
      'PROXMOX_ADDRESSES',
      (value) => parseAddressRange(value) !== undefined,
      `up to ${MAX_ADDRESSES} host addresses of one IPv4 subnet, such as 192.168.1.200-192.168.1.249/24`,
    ),
  );
  const gateway = env.required(
    'PROXMOX_GATEWAY',
    (value) => range === undefined || isBeside(range, value),
    "an address in the machines' subnet, outside their range",
  );
  const nameservers = env.optional('PROXMOX_NAMESERVERS', '', each(isIPv4), 'comma-separated IPv4 addresses');
  return {
    range: range ?? { addresses: [], prefixLength: 0 },
    gateway,
    nameservers: split(nameservers || gateway),
  };
}
