/** Validates addresses, routes, links and names in the v1alpha1 document as Talos does. */
import { isAddress, isSubnet } from './check-shape';
import { isMap, textOf, valueAt, type ConfigMap, type ConfigValue } from '../config-document';
import { invalid, isFilled, listAt, listOf, type Finding } from './finding';

const LABEL = '[A-Za-z0-9_](?:[-A-Za-z0-9_]*[A-Za-z0-9_])?';
const DNS_NAME = new RegExp(String.raw`^${LABEL}(?:\.${LABEL})*\.?$`);
const MIN_KUBESPAN_MTU = 1280;

export function checkNetworkValues(document: ConfigMap): Finding[] {
  return [
    ...SUBNET_LISTS.flatMap((path) => checkSubnets(document, path)),
    ...checkLinks(document),
    ...checkBonds(document),
    ...checkDnsDomain(document),
    ...checkKubeSpan(document),
  ];
}

/** Config fields that list subnets, in which a leading `!` excludes a subnet. */
const SUBNET_LISTS = [
  'machine.kubelet.nodeIP.validSubnets',
  'cluster.etcd.advertisedSubnets',
  'cluster.etcd.listenSubnets',
];

function checkSubnets(document: ConfigMap, path: string): Finding[] {
  return textsAt(document, path).flatMap((text, i) =>
    isSubnet(text.replace(/^!/, '')) || isAddress(text.replace(/^!/, ''))
      ? []
      : [
          invalid(
            `${path}.${i}`,
            `"${text}" is not a valid subnet`,
            'Use CIDR notation, such as 192.0.2.0/24.',
          ),
        ],
  );
}

function checkLinks(document: ConfigMap): Finding[] {
  const at = 'machine.network.interfaces';
  return listAt(document, at).flatMap((device, i) => [
    ...checkLink(device, `${at}.${i}`),
    ...(isMap(device['deviceSelector']) && Object.keys(device['deviceSelector']).length === 0
      ? [invalid(`${at}.${i}.deviceSelector`, 'is an empty selector', 'Set at least one field.')]
      : []),
    ...listOf(device['vlans']).flatMap((vlan, j) => checkLink(vlan, `${at}.${i}.vlans.${j}`)),
  ]);
}

function checkLink(link: ConfigMap, at: string): Finding[] {
  const vip = isMap(link['vip']) ? link['vip']['ip'] : undefined;
  const addresses = textsOf(link['addresses']).flatMap((text, i) =>
    (isAddress(text) && !text.includes('%')) || isSubnet(text)
      ? []
      : [
          invalid(
            `${at}.addresses.${i}`,
            `"${text}" is not a valid IP address`,
            'Use CIDR notation, such as 192.0.2.5/24.',
          ),
        ],
  );
  return [
    ...addresses,
    ...(isFilled(vip) && !isAddress(textOf(vip ?? ''))
      ? [invalid(`${at}.vip.ip`, 'is not a valid IP address', 'Specify the virtual IP.')]
      : []),
    ...listOf(link['routes']).flatMap((route, i) => checkRoute(route, `${at}.routes.${i}`)),
  ];
}

function checkRoute({ network, gateway }: ConfigMap, at: string): Finding[] {
  if (!isFilled(network) && !isFilled(gateway)) {
    return [invalid(at, 'has neither network nor gateway', 'Set one of them.')];
  }
  return [
    ...(isFilled(network) && !isSubnet(textOf(network ?? ''))
      ? [invalid(`${at}.network`, 'is not a valid subnet', 'Use CIDR notation, such as 0.0.0.0/0.')]
      : []),
    ...(isFilled(gateway) && !isAddress(textOf(gateway ?? ''))
      ? [invalid(`${at}.gateway`, 'is not a valid IP address', 'Specify the gateway address.')]
      : []),
  ];
}

/** A link can be in only one bond, and an interface cannot be both a bond and a bridge. */
function checkBonds(document: ConfigMap): Finding[] {
  const at = 'machine.network.interfaces';
  const owners = new Map<string, number>();
  return listAt(document, at).flatMap((device, i) => {
    const { bond, bridge } = device;
    const members = [bond, bridge].flatMap((part) => (isMap(part) ? textsOf(part['interfaces']) : []));
    const taken = members.filter((name) => owners.has(name));
    members.forEach((name) => owners.set(name, owners.get(name) ?? i));
    return [
      ...(isMap(bond) && isMap(bridge)
        ? [invalid(`${at}.${i}`, 'is both a bond and a bridge', 'Keep one of the two.')]
        : []),
      ...taken.map((name) =>
        invalid(`${at}.${i}`, `"${name}" already belongs to another link`, 'List it in only one link.'),
      ),
    ];
  });
}

function checkDnsDomain(document: ConfigMap): Finding[] {
  const at = 'cluster.network.dnsDomain';
  const domain = valueAt(document, at);
  return isFilled(domain) && !DNS_NAME.test(textOf(domain ?? ''))
    ? [
        invalid(
          at,
          'is not a valid DNS name',
          'Use lower-case letters, digits, - and dots, such as cluster.local.',
        ),
      ]
    : [];
}

function checkKubeSpan(document: ConfigMap): Finding[] {
  const at = 'machine.network.kubespan';
  const mtu = valueAt(document, `${at}.mtu`);
  return valueAt(document, `${at}.enabled`) === true && typeof mtu === 'number' && mtu < MIN_KUBESPAN_MTU
    ? [invalid(`${at}.mtu`, `is below ${MIN_KUBESPAN_MTU}`, `Use at least ${MIN_KUBESPAN_MTU}.`)]
    : [];
}

const textsOf = (value: ConfigValue | undefined): readonly string[] =>
  Array.isArray(value) ? value.map((item) => (typeof item === 'string' ? item : '')) : [];
const textsAt = (document: ConfigMap, path: string): readonly string[] => textsOf(valueAt(document, path));
