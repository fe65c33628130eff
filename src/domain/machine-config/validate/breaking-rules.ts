/** Finds config values that Talos accepts, but with which a machine does not boot or Kubernetes does not start. */
import { overlaps, parsePrefix, type Prefix } from '../../shared/ip-address';
import { valueAt, type ConfigMap, type ConfigValue } from '../config-document';
import { subnetsOf } from '../subnets';
import {
  itemsIn,
  mustBe,
  needs,
  numberIn,
  ofMap,
  oneOf,
  textIn,
  unlessEmpty,
  type Check,
  type FieldRule,
  type RuleContext,
} from './field-rule';
import { CIDR } from './value-formats';

/** The paths where Talos can create `machine.files`. Source: `WriteUserFiles` in Talos. */
const CREATABLE =
  /^\/*var\/|^\/etc\/kubernetes\/manifests\/[^/]+$|^\/etc\/cri\/conf\.d\/20-customization\.part$/;

const checkFile: Check<ConfigMap> = ({ op, path }) =>
  op === 'create' &&
  (!CREATABLE.test(textIn(path)) || textIn(path).includes('var/../')) &&
  `creates ${textIn(path).slice(0, 200)} outside /var, which makes the machine reboot in a loop`;

const checkExemptions: Check<ConfigValue> = (list) => {
  const twice = itemsIn(list)
    .map(textIn)
    .sort()
    .find((name, i, all) => all[i + 1] === name);
  return twice !== undefined && `lists "${twice}" twice after merging, so kube-apiserver would not start`;
};

const prefixesIn = (list: ConfigValue | undefined): Prefix[] =>
  itemsIn(list)
    .slice(0, 10)
    .flatMap((cidr) => parsePrefix(textIn(cidr)) ?? []);

const checkFamilies: Check<ConfigValue> = (list) => {
  const families = prefixesIn(list).map(({ bytes }) => bytes.length);
  return new Set(families).size < families.length && 'can have only one IPv4 and one IPv6 subnet';
};

const checkOverlap: Check<ConfigMap> = (network) => {
  const { podSubnets, serviceSubnets } = subnetsOf(network);
  return (
    prefixesIn(podSubnets).some((pods) =>
      prefixesIn(serviceSubnets).some((services) => overlaps(pods, services)),
    ) &&
    `has pod subnets (${podSubnets.join(', ')}) that overlap its service subnets (${serviceSubnets.join(', ')})`
  );
};

/** kube-controller-manager exits if it cannot split the pod subnet into node subnets. */
const checkNodeMask: Check<ConfigValue> = (cidr, { main }) => {
  const prefix = parsePrefix(textIn(cidr));
  const flag = (name: string): ConfigValue | undefined =>
    valueAt(main, `cluster.controllerManager.extraArgs.${name}`);
  if (
    prefix === undefined ||
    valueAt(main, 'machine.type') === 'worker' ||
    textIn(flag('allocate-node-cidrs')) === 'false'
  ) {
    return false;
  }
  const isV4 = prefix.bytes.length === 4;
  const mask = numberIn(
    flag(`node-cidr-mask-size-ipv${isV4 ? 4 : 6}`) ?? flag('node-cidr-mask-size') ?? (isV4 ? 24 : 64),
  );
  return (
    (prefix.bits > mask || (!isV4 && mask - prefix.bits > 16)) &&
    `cannot be split into node subnets of size /${mask}`
  );
};

/** The DNS Service takes the tenth address of the service subnet. */
const checkServiceSize: Check<ConfigValue> = (cidr) =>
  prefixesIn([cidr]).some(({ bytes, bits }) => 8 * bytes.length - bits < 4) &&
  'is too small for the address of the DNS service';

const HOSTNAME = unlessEmpty(
  mustBe('a hostname with at most 63 characters before the first dot', /^[^.]{1,63}(?:\.|$)/),
);

export const BREAKING_RULES: readonly FieldRule[] = [
  ['machine.files.*', ofMap(checkFile), 'Create it below /var, or use op: overwrite for a file that exists.'],
  ['machine.files.*', needs('path', 'op'), 'Set both; op is create, overwrite or append.'],
  ['machine.network.hostname', HOSTNAME],
  ...['cluster.apiServer.admissionControl.*.', 'KubeAdmissionControlConfig:'].flatMap(
    (plugin): FieldRule[] => [
      [
        `${plugin}configuration.exemptions.*`,
        checkExemptions,
        'Remove it from the patch. Patches append to this list, and kube-system is exempt by default.',
      ],
      [`${plugin}configuration.defaults.enforce|audit|warn`, oneOf('privileged baseline restricted')],
    ],
  ),
  ...['cluster.network.', 'KubeNetworkConfig:'].flatMap((network): FieldRule[] => [
    [`${network}podSubnets|serviceSubnets.*`, CIDR],
    [`${network}podSubnets|serviceSubnets`, checkFamilies],
    [`${network}serviceSubnets.*`, checkServiceSize],
    [network.replace(/\.$/, ''), ofMap(checkOverlap), 'Choose subnets that do not overlap.'],
  ]),
  [
    'cluster.network.podSubnets.*',
    checkNodeMask,
    'Change its size, or set node-cidr-mask-size-ipv4 or -ipv6 for the controller manager.',
  ],
  [
    'KubeSpanConfig:enabled',
    (enabled: ConfigValue, { main }: RuleContext): string | false =>
      enabled === true &&
      valueAt(main, 'cluster.discovery.enabled') === false &&
      'requires cluster discovery',
  ],
];
