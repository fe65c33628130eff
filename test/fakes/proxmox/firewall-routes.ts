/** A VM's firewall. Only its options need the VM's host. */
import { networkOf } from '../../../src/agent/providers/proxmox/address-range';
import { ApiError, badParameter, digestOf, type Firewall } from './cluster';
import { reachVm, requireDigest, requireQuorum, withNumbers, without, type Call, type Routes } from './route';

const FIREWALL = '/nodes/{node}/qemu/{vmid}/firewall';

function open({ cluster, given: { vmid = '' } }: Call, privilege = 'VM.Audit'): Firewall {
  cluster.require(`/vms/${vmid}`, privilege);
  return cluster.vms.get(Number(vmid))?.firewall ?? { options: {}, rules: [], sets: new Map() };
}

function edit(call: Call, change: (firewall: Firewall) => unknown): null {
  requireQuorum(call, call.serving);
  change(open(call, 'VM.Config.Network'));
  return null;
}

function setOf({ sets }: Firewall, { given: { name = '' } }: Call): string[] {
  const set = sets.get(name);
  if (set === undefined) {
    throw new ApiError(500, `no such IPSet ${name}`);
  }
  return set;
}

export const FIREWALL_ROUTES: Routes = {
  [`GET ${FIREWALL}/options`]: (call) =>
    withNumbers(
      reachVm(call, 'VM.Audit').firewall.options,
      'enable',
      'macfilter',
      'ipfilter',
      'dhcp',
      'ndp',
      'radv',
    ),
  [`PUT ${FIREWALL}/options`]: (call) => {
    reachVm(call, 'VM.Config.Network');
    return edit(call, ({ options }) => Object.assign(options, without(call.given, 'node', 'vmid')));
  },
  [`GET ${FIREWALL}/rules`]: (call) => {
    const { rules } = open(call);
    return rules.map((rule, pos) => ({ ...withNumbers(rule, 'enable'), pos, digest: digestOf(rules) }));
  },
  // A new rule comes first, and is disabled unless the call enables it.
  [`POST ${FIREWALL}/rules`]: (call) =>
    edit(call, ({ rules, sets }) => {
      for (const key of ['source', 'dest']) {
        const name = /^\+guest\/(.+)/.exec(call.given[key] ?? '')?.[1];
        if (name !== undefined && !sets.has(name)) {
          throw badParameter(key, `the set ${name} is missing`);
        }
        const cidr = /^[\d.]+\/\d+$/.exec(call.given[key] ?? '')?.[0];
        if (cidr !== undefined && cidr !== networkOf(cidr)) {
          throw badParameter(key, 'invalid IP address: Invalid prefix');
        }
      }
      rules.unshift({ enable: '0', ...without(call.given, 'node', 'vmid') });
    }),
  [`PUT ${FIREWALL}/rules/{pos}`]: (call) =>
    edit(call, ({ rules }) => {
      requireDigest(call, digestOf(rules));
      const pos = Number(call.given['pos']);
      rules[pos] = { ...rules[pos], ...without(call.given, 'node', 'vmid', 'pos', 'digest') };
    }),
  [`DELETE ${FIREWALL}/rules/{pos}`]: (call) =>
    edit(call, ({ rules }) => {
      requireDigest(call, digestOf(rules));
      rules.splice(Number(call.given['pos']), 1);
    }),
  [`GET ${FIREWALL}/ipset`]: (call) =>
    [...open(call).sets.keys()].map((name) => ({ name, digest: digestOf(name) })),
  [`POST ${FIREWALL}/ipset`]: (call) =>
    edit(call, ({ sets }) => {
      const { name = '' } = call.given;
      if (sets.has(name)) {
        throw badParameter('name', 'the set is already there');
      }
      sets.set(name, []);
    }),
  [`GET ${FIREWALL}/ipset/{name}`]: (call) => {
    const set = setOf(open(call), call);
    return set.map((cidr) => ({ cidr, digest: digestOf(set) }));
  },
  [`POST ${FIREWALL}/ipset/{name}`]: (call) =>
    edit(call, (firewall) => {
      const { cidr = '' } = call.given;
      if (setOf(firewall, call).includes(cidr)) {
        throw badParameter('cidr', 'the address is already there');
      }
      setOf(firewall, call).push(cidr);
    }),
  [`DELETE ${FIREWALL}/ipset/{name}/{cidr}`]: (call) =>
    edit(call, (firewall) => {
      const { name = '', cidr } = call.given;
      firewall.sets.set(
        name,
        setOf(firewall, call).filter((one) => one !== cidr),
      );
    }),
};
