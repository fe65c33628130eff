import { isIPv4 } from 'node:net';
import path from 'node:path';
import { checkUrlPort } from '../domain/shared/blocked-ports';
import {
  isProxyUrl,
  outboundProxy,
  PROXY_URL_FORM,
  type HttpProxy,
} from '../platform/network/proxy/http-proxy';
import { readKubeVirtOptions, type KubeVirtOptions } from './providers/kubevirt/kubevirt-options';
import { readMemoryReserve, type MemoryReserve } from './providers/memory-reserve';
import { readOmniOptions, type OmniOptions } from './providers/omni/omni-options';
import { readProxmoxOptions, type ProxmoxOptions } from './providers/proxmox/proxmox-options';
import {
  HTTP_URL,
  isHttpUrl,
  readAgentSettings,
  Reader,
  type AgentSettings,
  type Environment,
} from './sdk/agent-settings';

export interface SimulatedOptions {
  readonly kind: 'simulated';
  readonly url: string;
  readonly token: string;
  readonly hosts?: number;
  readonly memoryGib?: number;
  readonly serviceRange?: { readonly first: string; readonly last: string };
}

export interface LibvirtOptions {
  readonly kind: 'libvirt';
  readonly uri: string;
  readonly network: string;
  readonly directory: string;
  readonly memoryReserve: MemoryReserve;
  readonly imageFactory: string;
}

export interface MainOptions extends AgentSettings {
  readonly provider: SimulatedOptions | LibvirtOptions | KubeVirtOptions | ProxmoxOptions | OmniOptions;
  /** For the Image Factory only. */
  readonly proxy: HttpProxy | undefined;
}

/** @throws SettingsError naming each missing or invalid variable, without values. */
export function readMainOptions(env: Environment): MainOptions {
  const reader = new Reader(env);
  const provider = readProvider(reader);
  const OUTBOUND_PROXY = reader.optional('OUTBOUND_PROXY', '', isProxyUrl, PROXY_URL_FORM);
  const OUTBOUND_NO_PROXY = reader.optional('OUTBOUND_NO_PROXY');
  const settings = readAgentSettings(reader);
  return { provider, ...settings, proxy: outboundProxy({ OUTBOUND_PROXY, OUTBOUND_NO_PROXY }) };
}

/**
 * Only a warning, because cached images still work. KubeVirt and Proxmox download their images themselves, from any port.
 */
export const checkFactoryPort = (provider: MainOptions['provider']): string | undefined =>
  provider.kind === 'libvirt' || provider.kind === 'omni'
    ? checkUrlPort('IMAGE_FACTORY_URL', provider.imageFactory)
    : undefined;

function readProvider(reader: Reader): MainOptions['provider'] {
  switch (reader.optional('AGENT_PROVIDER', 'simulated')) {
    case 'simulated':
      return readSimulated(reader);
    case 'libvirt':
      return readLibvirt(reader);
    case 'kubevirt':
      return readKubeVirtOptions(reader, readImageFactory(reader));
    case 'proxmox':
      requireLabelAsSite(reader);
      return readProxmoxOptions(reader, readImageFactory(reader));
    case 'omni':
      return readOmniOptions(reader, readImageFactory(reader));
    default:
      reader.problems.push(
        'AGENT_PROVIDER must be simulated or proxmox, or the experimental kubevirt, libvirt or omni',
      );
      return { kind: 'simulated', url: '', token: '' };
  }
}

function readSimulated(reader: Reader): SimulatedOptions {
  const url = reader.required('SIMULATOR_URL', isHttpUrl, HTTP_URL);
  const blocked = checkUrlPort('SIMULATOR_URL', url);
  if (blocked !== undefined) {
    reader.problems.push(blocked);
  }
  const token = reader.required('SIMULATOR_TOKEN');
  const isAmount = (value: string): boolean => /^[1-9]\d{0,5}$/.test(value);
  const memory = reader.optional('SIMULATOR_HOST_GIB', '', isAmount, 'a whole number of GiB');
  const isCount = (value: string): boolean => /^[1-9]\d?$/.test(value);
  const hosts = reader.optional('SIMULATOR_HOSTS', '', isCount, 'a number from 1 to 99');
  const isRange = (value: string): boolean =>
    /^[^-]+-[^-]+$/.test(value) && value.split('-').every((one) => isIPv4(one));
  const range = reader.optional('SIMULATOR_SERVICE_ADDRESSES', '', isRange, 'IPv4 addresses as FIRST-LAST');
  const [first = '', last = ''] = range.split('-');
  return {
    kind: 'simulated',
    url,
    token,
    ...(hosts !== '' && { hosts: Number(hosts) }),
    ...(memory !== '' && { memoryGib: Number(memory) }),
    ...(range !== '' && { serviceRange: { first, last } }),
  };
}

/** The site is part of the names of libvirt's domains and Proxmox's ISOs. */
function requireLabelAsSite(reader: Reader): void {
  reader.optional('AGENT_SITE', '', isLabel, 'lower-case letters, digits and hyphens');
}

function readLibvirt(reader: Reader): LibvirtOptions {
  requireLabelAsSite(reader);
  const directory = [
    '/var/lib/libvirt/images',
    (value: string) => path.isAbsolute(value),
    'an absolute path',
  ] as const;
  return {
    kind: 'libvirt',
    uri: reader.optional('LIBVIRT_URI', 'qemu:///system'),
    network: reader.optional('LIBVIRT_NETWORK', 'default'),
    directory: reader.optional('LIBVIRT_IMAGES_DIR', ...directory),
    memoryReserve: readMemoryReserve(reader, 'LIBVIRT_MEMORY_RESERVE', { hasHosts: false }),
    imageFactory: readImageFactory(reader),
  };
}

export function readImageFactory(reader: Reader): string {
  const expected = 'an https:// URL or a loopback http:// URL, because it serves boot images';
  return reader.optional('IMAGE_FACTORY_URL', 'https://factory.talos.dev', isSafeUrl, expected);
}

const isLabel = (value: string): boolean => /^[a-z0-9][-a-z0-9]{0,30}$/.test(value);

/** Plain HTTP can be tampered with, so it is allowed only on loopback. */
function isSafeUrl(value: string): boolean {
  const { protocol, hostname } = isHttpUrl(value) ? new URL(value) : { protocol: '', hostname: '' };
  return protocol === 'https:' || /^(localhost|127(\.\d+){3}|\[::1\])$/.test(hostname);
}
