/**
 * Judges the settings that may fit only the machines and the site that a template was written for. Those with which
 * another machine would not boot or join are dropped. Every other value is examined, and kept with a note.
 */
import { counted } from '../../shared/counted';
import { GIB, MIB } from '../../shared/units';
import { totalDiskBytes, type MachineShape } from '../../sizes/size-tiers';
import type { Judge, PatchField } from './filter-patch';
import { hostOfUrl, textsIn, type NamesSite } from './site-addresses';

const LINK_KINDS = 'Link|LinkAlias|Bond|Bridge|VLAN|VRF|Ethernet|DHCPv4|DHCPv6|Layer2VIP|HCloudVIP';
const KUBELET = '(machine.kubelet|KubeletConfig|KubeNodeConfig)';

/** Matches these fields and all below them. A dot in a pattern stands for itself. */
const below = (...patterns: string[]): RegExp =>
  new RegExp(`^(${patterns.join('|').replaceAll('.', '\\.')})(\\.|$)`);

const OF_MACHINES: readonly (readonly [RegExp, string])[] = [
  [
    below(
      'machine.(network.interfaces|certSANs)',
      `${KUBELET}.(nodeIP|extraArgs.node-ip)`,
      `(${LINK_KINDS})Config`,
    ),
    'it names the links or addresses of the original machines',
  ],
  [below('machine.(disks|install.disk|install.diskSelector)'), 'it names the disks of the original machines'],
  [below('PCIDriverRebindConfig'), 'it names a device of the original machines'],
  [
    below(
      'machine.(network.hostname|features.stableHostname)',
      `${KUBELET}.extraArgs.hostname-override`,
      'HostnameConfig',
    ),
    'the machines of a class get their names from the platform',
  ],
];

/** The servers that a machine needs in order to boot. Only the items that name the site are dropped. */
const SERVERS = below(
  'machine.(network.nameservers|network.extraHostEntries|time.servers)',
  'ResolverConfig.nameservers|TimeSyncConfig.ntp.servers',
  '(machine.env|EnvironmentConfig.variables).(https?_proxy|HTTPS?_PROXY)',
);
/** These are dropped whole, because their other fields depend on the server. */
const MIRRORS = /^(machine\.registries\.mirrors\.|(RegistryMirror|StaticHost)Config$)/;

const UNITS: Readonly<Record<string, number>> = { '': 0, k: 1, m: 2, g: 3, t: 4 };

/** Reads a size as Talos or Kubernetes writes it; 0 for any other text, such as a percentage. */
function bytesIn(value: unknown): number {
  const [, number = '0', unit = '', binary] =
    /^(\d+(?:\.\d+)?) ?([kmgt]?)(i)?b?$/i.exec(textsIn(value).join()) ?? [];
  return Number(number) * (binary === undefined ? 1000 : 1024) ** (UNITS[unit.toLowerCase()] ?? 0);
}

const inGib = (bytes: number): string => `${Number((bytes / GIB).toFixed(1))} GiB`;

const selectsDisk = ({ path, value }: PatchField): boolean =>
  /\.(disk|volume)Selector$/.test(path) && !textsIn(value).includes('system_disk');

export interface Move {
  readonly namesSite: NamesSite;
  /** The size of the class's machines, if they all have one. */
  readonly shape: MachineShape | undefined;
  /** All fields of the set's patches. */
  readonly fields: readonly PatchField[];
}

/** A firewall whose rules admit only the original network would also shut out Quorate. */
function judgeFirewall(field: PatchField, { namesSite, fields }: Move): string | undefined {
  const isOfSite = ({ path, value }: PatchField): boolean => path === 'NetworkRuleConfig' && namesSite(value);
  if (isOfSite(field)) {
    return `the firewall rule ${field.name} names the original private network`;
  }
  return field.path === 'NetworkDefaultActionConfig' && fields.some(isOfSite)
    ? 'the firewall has rules for the original private network, without which it would block the cluster'
    : undefined;
}

/** Talos does not boot without its system volumes. */
function judgeSystemVolume(field: PatchField, { shape }: Move): string | undefined {
  if (field.path === 'VolumeConfig.provisioning.diskSelector' && selectsDisk(field)) {
    return 'it names the disks of the original machines';
  }
  return field.path === 'VolumeConfig.provisioning.minSize' &&
    shape &&
    bytesIn(field.value) >= shape.diskBytes
    ? `it does not fit the class's disk of ${inGib(shape.diskBytes)}`
    : undefined;
}

export const judgeUnportable =
  (move: Move): Judge =>
  (field) => {
    const { path, value, isLeaf } = field;
    if (((isLeaf && SERVERS.test(path)) || MIRRORS.test(path)) && move.namesSite(value)) {
      return 'it names a server in the original private network';
    }
    const [, why] = OF_MACHINES.find(([pattern]) => pattern.test(path)) ?? [];
    return why ?? judgeFirewall(field, move) ?? judgeSystemVolume(field, move);
  };

/** Lists of exceptions and comparisons do no harm in another network. */
const HARMLESS = /\.(no_proxy|NO_PROXY|dnsDomain|podSubnets|serviceSubnets)$/;

const OF_CLUSTER_NETWORK = /\.(podSubnets|serviceSubnets|clusterDNS)$/;

/** The cluster's own subnets move with it, but its new machines may lack their IP family. */
export const judgeIpFamily: Judge = ({ path, value }) =>
  OF_CLUSTER_NETWORK.test(path) && textsIn(value).some((text) => text.includes(':'))
    ? 'it uses IPv6, so each worker needs an IPv6 address; check that the new machines get one, or use only IPv4'
    : undefined;

export const judgeAddresses =
  (namesSite: NamesSite): Judge =>
  ({ path, value, isLeaf, name }) => {
    const isNamed = name !== '' && !path.includes('.');
    return !HARMLESS.test(path) && (isNamed ? namesSite(name) : isLeaf && namesSite([path, value]))
      ? 'it names the original private network; check that the new machines reach it'
      : undefined;
  };

const HARDWARE = below(
  'machine.(sysfs|udev|kernel.modules)',
  '(Sysfs|UdevRules|KernelModule|RAIDArray|LVMVolumeGroup|ExternalVolume)Config',
);
const DEVICE = /\/dev\/(?!null|u?random|shm|std|log|kmsg)|^tpm$/;

function judgeHardware(field: PatchField): string | undefined {
  const texts = field.isLeaf ? [...field.path.split('.').slice(-1), ...textsIn(field.value)] : [];
  if (HARDWARE.test(field.path) || selectsDisk(field) || texts.some((text) => DEVICE.test(text))) {
    return 'it may depend on the hardware of the original machines; check that the class has it';
  }
  const host = texts
    .map(hostOfUrl)
    .find((one) => one !== undefined && !/^(localhost|127\.|\[::1])/.test(one));
  return host && `check that the new machines reach ${host}`;
}

/** The volumes' least sizes, and what EPHEMERAL takes before the others get their turn. */
const isClaim = ({ path }: PatchField): boolean =>
  /^\w*VolumeConfig\.provisioning\.minSize$|^VolumeConfig\.provisioning\.maxSize$/.test(path);

function judgeSize(
  field: PatchField,
  shape: MachineShape,
  fields: readonly PatchField[],
): string | undefined {
  const { path, value } = field;
  if (isClaim(field)) {
    const claims = new Map<string, number>();
    for (const one of fields.filter(isClaim)) {
      claims.set(one.name, Math.max(claims.get(one.name) ?? 0, bytesIn(one.value)));
    }
    const total = [...claims.values()].reduce((sum, bytes) => sum + bytes, 0);
    const disks = shape.dataDiskBytes === undefined ? 'disk has' : 'disks have';
    return total >= totalDiskBytes(shape) && bytesIn(value) > 0
      ? `the volumes ask for ${inGib(total)}, and the class's ${disks} ${inGib(totalDiskBytes(shape))}`
      : undefined;
  }
  const [text = ''] = textsIn(value);
  if (path.endsWith('Reserved.cpu') && parseFloat(text) / (text.endsWith('m') ? 1000 : 1) >= shape.cpus) {
    return `it leaves nothing of the class's ${counted(shape.cpus, 'CPU')}`;
  }
  const hugePages = path.endsWith('.vm.nr_hugepages') ? Number(text) * 2 * MIB : 0;
  const memory = path.endsWith('Reserved.memory') ? bytesIn(value) : hugePages;
  return memory >= shape.memoryBytes / 2
    ? `it reserves ${inGib(memory)} of the class's ${inGib(shape.memoryBytes)} of memory`
    : undefined;
}

/** Objects to the settings that a user should check. */
export const judgeDoubtful =
  ({ namesSite, shape, fields }: Move): Judge =>
  (field) =>
    judgeAddresses(namesSite)(field) ??
    judgeIpFamily(field) ??
    judgeHardware(field) ??
    (shape && judgeSize(field, shape, fields));
