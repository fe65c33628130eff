/** Removes the settings that fit only the machines and the site that a template was written for. Others may not boot with them. */
import type { YAMLMap } from 'yaml';
import { isInNetworks, parseNetworks } from '../../network/authorized-networks';
import { limited, OPEN, policyOf, reserved, rows, type PolicyRow } from '../../patch/field-policy';
import { findReservedOrRepeatedBelow } from '../../patch/find-reserved';
import type { YamlNode } from '../../yaml/yaml-tree';
import type { ConversionNote } from './convert-patches';
import { partitionPatch } from './partition-patch';
import { inlined, readEntry } from './patch-entry';

const NETWORK = reserved('it names the links or addresses of the original machines');
const DISKS = reserved('it names the disks of the original machines');
const HOSTNAME = reserved('the machines of a class get their names from the platform');
const LINK_KINDS = 'Link LinkAlias Bond Bridge VLAN VRF Ethernet DHCPv4 DHCPv6 Layer2VIP HCloudVIP';

const PRIVATE = parseNetworks(['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16', '100.64.0.0/10', 'fc00::/7']);

/** Whether any value is a private address, or a URL with one. */
function namesPrivateAddress(node: YamlNode): boolean {
  if (node.kind !== 'scalar') {
    return (node.kind === 'list' ? node.items : node.entries.map(({ value }) => value)).some(
      namesPrivateAddress,
    );
  }
  const host = URL.canParse(node.text) ? new URL(node.text).hostname.replace(/^\[|\]$/g, '') : '';
  return [node.text, host].some((text) => isInNetworks(text, PRIVATE));
}

const ELSEWHERE = limited(
  (value) => !namesPrivateAddress(value),
  'it names a server in the original private network',
);
const PROXIES = 'http_proxy https_proxy HTTP_PROXY HTTPS_PROXY';

const PORTABLE = policyOf(
  [
    ...rows('machine', 'network.interfaces kubelet.nodeIP certSANs', NETWORK),
    ['KubeNodeConfig.nodeIP', NETWORK],
    ...LINK_KINDS.split(' ').map((kind): PolicyRow => [`${kind}Config`, NETWORK]),
    ...rows('machine', 'disks install.disk install.diskSelector', DISKS),
    ...rows('machine', 'network.hostname kubelet.extraArgs.hostname-override', HOSTNAME),
    ['HostnameConfig', HOSTNAME],
    ...rows('machine', 'network.nameservers time.servers', ELSEWHERE),
    ['ResolverConfig.nameservers', ELSEWHERE],
    ['TimeSyncConfig.ntp.servers', ELSEWHERE],
    ...rows('machine.env', PROXIES, ELSEWHERE),
    ...rows('EnvironmentConfig.variables', PROXIES, ELSEWHERE),
  ],
  OPEN,
);

/** Returns the entries that replace a patch. `path` names it in the notes. */
export function withoutHardware(
  entry: YAMLMap,
  path: string,
  files: ReadonlyMap<string, string>,
): { readonly entries: YAMLMap[]; readonly notes: ConversionNote[] } {
  const { allowed, reasons } = partitionPatch(readEntry(entry, files), PORTABLE, findReservedOrRepeatedBelow);
  return {
    entries: reasons.length === 0 ? [entry] : inlined(entry, allowed),
    notes: reasons.map(({ field, why }) => ({ action: 'dropped', path: `${path}: ${field}`, reason: why })),
  };
}
