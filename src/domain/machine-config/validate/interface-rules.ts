/** Talos's rules for `machine.network.interfaces`. */
import { valueAt, type ConfigMap } from '../config-document';
import {
  atMostOne,
  between,
  isGiven,
  itemsIn,
  mapIn,
  mustBe,
  needs,
  numberIn,
  ofMap,
  oneOf,
  textIn,
  unlessEmpty,
  type Check,
  type FieldRule,
} from './field-rule';
import { ADDRESS, ADDRESS_OR_CIDR, CIDR, WIREGUARD_KEY } from './value-formats';

const ARP_MODES = 'balance-rr active-backup balance-xor broadcast';
const BALANCED_MODES = 'balance-tlb balance-alb';
/** The bonding modes in which each option of a network bond can be set. */
const BOND_OPTIONS: Readonly<Record<string, string>> = {
  lacpRate: '802.3ad',
  adActorSysPrio: '802.3ad',
  adUserPortKey: '802.3ad',
  arpValidate: ARP_MODES,
  arpInterval: ARP_MODES,
  primary: `active-backup ${BALANCED_MODES}`,
  tlbDynamicLb: BALANCED_MODES,
  packetsPerSlave: 'balance-rr',
  arpIPTarget: '',
  adActorSystem: '',
};

const checkBondOptions: Check<ConfigMap> = (bond) => {
  const mode = textIn(bond['mode']) || 'balance-rr';
  const isSet = (key: string): boolean =>
    isGiven(bond[key]) && bond[key] !== 0 && !(key === 'packetsPerSlave' && bond[key] === 1);
  const [option] =
    Object.entries(BOND_OPTIONS).find(([key, modes]) => isSet(key) && !modes.split(' ').includes(mode)) ?? [];
  return option !== undefined && `does not support ${option} in this mode`;
};

const checkBondDelays: Check<ConfigMap> = ({ miimon, updelay, downdelay }) =>
  [updelay, downdelay].map(numberIn).some((delay) => delay !== 0 && delay % numberIn(miimon) !== 0) &&
  'needs updelay and downdelay to be multiples of miimon';

const checkMember: Check<ConfigMap> = ({ interface: name, dhcp, cidr, addresses, vip }, { main }) =>
  (dhcp === true || [cidr, addresses, vip].some(isGiven)) &&
  itemsIn(valueAt(main, 'machine.network.interfaces')).some((other) =>
    ['bond', 'bridge'].some((kind) =>
      itemsIn(valueAt(mapIn(other), `${kind}.interfaces`)).includes(name ?? ''),
    ),
  ) &&
  'is part of a bond or bridge, so it cannot have addresses or DHCP';

const UINT32 = between(0, 2 ** 32 - 1);

const RULES: readonly FieldRule[] = [
  ['', ofMap(checkMember)],
  ...['', '.vlans.*'].flatMap((link): FieldRule[] => [
    [link, atMostOne('cidr', 'addresses')],
    [`${link}.cidr`, unlessEmpty(ADDRESS_OR_CIDR)],
    [`${link}.routes.*.metric|mtu`, UINT32],
    [`${link}.dhcpOptions.routeMetric`, UINT32],
  ]),
  [
    '.deviceSelector',
    (selector) => !isGiven(selector) && Object.keys(mapIn(selector)).length > 0 && 'is an empty selector',
  ],
  ['.vip', needs('ip')],
  ['.routes.*.source', unlessEmpty(ADDRESS)],
  ['.vlans.*.vlanId', between(0, 65_535)],
  ['.vlans.*.mtu', UINT32],
  [
    '.vlans.*.vip',
    (_, { main }) => valueAt(main, 'machine.type') === 'worker' && 'is not allowed on a worker',
  ],
  ['.bond', atMostOne('interfaces', 'deviceSelectors')],
  ['.bond', ofMap(checkBondOptions)],
  ['.bond', ofMap(checkBondDelays)],
  ['.bond.miimon|updelay|downdelay|arpInterval|minLinks', UINT32],
  ['.bond.mode', oneOf(`${ARP_MODES} 802.3ad ${BALANCED_MODES}`)],
  ['.bond.xmitHashPolicy', oneOf('layer2 layer3+4 layer2+3 encap2+3 encap3+4')],
  ['.bond.lacpRate', oneOf('slow fast')],
  ['.bond.arpValidate', oneOf('none active backup all filter filter-active filter-backup')],
  ['.bond.arpAllTargets', oneOf('any all')],
  ['.bond.primaryReselect', oneOf('always better failure')],
  ['.bond.failOverMac', oneOf('none active follow')],
  ['.bond.adSelect', oneOf('stable bandwidth count')],
  ['.wireguard', needs('privateKey')],
  ['.wireguard.privateKey', WIREGUARD_KEY],
  ['.wireguard.peers.*', needs('publicKey')],
  ['.wireguard.peers.*.publicKey', WIREGUARD_KEY],
  ['.wireguard.peers.*.endpoint', unlessEmpty(mustBe('host:port', /^(?:\[[^\]]*\]|[^:]*):[^:]*$/))],
  ['.wireguard.peers.*.allowedIPs.*', CIDR],
];

export const INTERFACE_RULES = RULES.map(([path, check]): FieldRule => [
  `machine.network.interfaces.*${path}`,
  check,
]);
