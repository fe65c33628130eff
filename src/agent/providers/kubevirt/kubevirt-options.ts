import { BlockList, isIP } from 'node:net';
import type { Reader } from '../../sdk/agent-settings';

export interface KubeVirtOptions {
  readonly kind: 'kubevirt';
  readonly namespace: string;
  /** Quorate's namespace. Empty if it runs outside the cluster. */
  readonly trustedNamespace: string;
  readonly ingressCidrs: readonly string[];
  readonly egressCidrs: readonly string[];
  /** Namespaces whose pods machines may reach, such as that of the ingress controller in front of Quorate's API. */
  readonly egressNamespaces: readonly string[];
  /** The guests' resolvers. Empty means the host cluster's DNS. */
  readonly nameservers: readonly string[];
  readonly zones: readonly string[];
  /** Empty means the default storage class. */
  readonly storageClass: string;
  /** If these are empty, CDI takes them from the class's StorageProfile, but strict isolation uses `Filesystem`. */
  readonly accessMode: string;
  readonly volumeMode: string;
  /** The operator has declared that a new `Block` volume holds only zeros. */
  readonly hasZeroedBlocks: boolean;
  /** The network binding: `bridge`, or the name of a plugin. */
  readonly binding: string;
  readonly requireSeparateHosts: boolean;
  readonly imageFactory: string;
}

type Check = (value: string) => boolean;

const isName: Check = (value) => /^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$/.test(value);
const isLabelValue: Check = (value) => /^[a-z0-9]([-\w.]{0,61}[a-z0-9])?$/i.test(value);
const split = (value: string): string[] => value.split(/[\s,]+/).filter(Boolean);

function isCidr(value: string): boolean {
  const [, address = '', bits] = /^(.+)\/(\d+)$/.exec(value) ?? [];
  return isIP(address) !== 0 && Number(bits) <= (isIP(address) === 4 ? 32 : 128);
}

/** A guest cluster's default Service and pod ranges. Its kube-proxy would capture queries to a resolver in them. */
const GUEST_RANGES = new BlockList();
GUEST_RANGES.addSubnet('10.96.0.0', 12);
GUEST_RANGES.addSubnet('10.244.0.0', 16);
/** The resolvers that Talos uses when the network names none. */
const PUBLIC_RESOLVERS = '1.1.1.1,8.8.8.8';
const HOST_DNS = 'cluster';
/** Kubernetes's limit for a pod. */
const MAX_NAMESERVERS = 3;

const isOutsideGuests: Check = (value) =>
  isIP(value) === 6 || (isIP(value) === 4 && !GUEST_RANGES.check(value));

/** By default guests use the host cluster's DNS only if the agent sees that its Service range is not theirs. */
function readNameservers(env: Reader): string[] {
  const hostService = env.optional('KUBERNETES_SERVICE_HOST', '', () => true, '');
  const value = env.optional(
    'KUBEVIRT_NAMESERVERS',
    isOutsideGuests(hostService) ? HOST_DNS : PUBLIC_RESOLVERS,
    (text) =>
      text === HOST_DNS || (split(text).length <= MAX_NAMESERVERS && split(text).every(isOutsideGuests)),
    `${HOST_DNS}, or up to ${MAX_NAMESERVERS} IP addresses outside 10.96.0.0/12 and 10.244.0.0/16`,
  );
  return value === HOST_DNS ? [] : split(value);
}

export function readKubeVirtOptions(env: Reader, imageFactory: string): KubeVirtOptions {
  const list = (key: string, is: Check, items: string): string[] =>
    split(env.optional(key, '', (value) => split(value).every(is), `comma-separated ${items}`));
  const oneOf = (key: string, otherwise: string, ...choices: string[]): string =>
    env.optional(key, otherwise, (value) => choices.includes(value), choices.join(' or '));
  const namespace = env.required('KUBEVIRT_NAMESPACE', isName, 'a namespace name');
  env.optional('AGENT_SITE', '', isLabelValue, 'a Kubernetes label value');
  return {
    kind: 'kubevirt',
    namespace,
    trustedNamespace: env.optional(
      'KUBEVIRT_TRUSTED_NAMESPACE',
      '',
      (value) => isName(value) && value !== namespace,
      'a namespace other than KUBEVIRT_NAMESPACE',
    ),
    ingressCidrs: list('KUBEVIRT_INGRESS_CIDRS', isCidr, 'CIDRs'),
    egressCidrs: list('KUBEVIRT_EGRESS_CIDRS', isCidr, 'CIDRs'),
    egressNamespaces: list(
      'KUBEVIRT_EGRESS_NAMESPACES',
      (value) => isName(value) && value !== namespace,
      'namespaces other than KUBEVIRT_NAMESPACE',
    ),
    nameservers: readNameservers(env),
    zones: list('KUBEVIRT_ZONES', isLabelValue, 'zone names'),
    storageClass: env.optional('KUBEVIRT_STORAGE_CLASS', '', isName, 'a StorageClass name'),
    accessMode: oneOf('KUBEVIRT_ACCESS_MODE', '', 'ReadWriteOnce', 'ReadWriteMany'),
    volumeMode: oneOf('KUBEVIRT_VOLUME_MODE', '', 'Filesystem', 'Block'),
    hasZeroedBlocks: oneOf('KUBEVIRT_ZEROED_BLOCKS', 'false', 'true', 'false') === 'true',
    binding: env.optional(
      'KUBEVIRT_NETWORK_BINDING',
      'bridge',
      (value) => isLabelValue(value) && value !== 'masquerade',
      'bridge or a binding plugin; with masquerade, all etcd members have the same address',
    ),
    requireSeparateHosts: oneOf('KUBEVIRT_ANTI_AFFINITY', 'required', 'required', 'preferred') === 'required',
    imageFactory: imageFactory.replace(/\/+$/, ''),
  };
}
