/** Brings one VM's firewall to the wanted state, with no change if it is already there. */
import { ProviderError } from '../../sdk/infra-provider';
import { FIREWALL_OPTIONS, type FirewallRule } from './firewall-rules';
import type { OwnedVm } from './owned-vm';

const RULE_FIELDS = [
  'type',
  'action',
  'source',
  'dest',
  'proto',
  'dport',
  'sport',
  'macro',
  'iface',
  'enable',
];

export interface WantedSet {
  readonly name: string;
  readonly addresses: readonly string[];
  /** The list may be incomplete, so no entry is removed. */
  readonly isPartial: boolean;
}

export interface SetEntry {
  readonly cidr: string;
  readonly nomatch?: number;
}

export async function syncFirewall(
  vm: OwnedVm,
  sets: readonly WantedSet[],
  rules: readonly FirewallRule[],
): Promise<void> {
  // Proxmox refuses a rule that names a missing set.
  const existing = await vm.get<{ name: string }[]>('/firewall/ipset');
  for (const set of sets) {
    if (existing.every(({ name }) => name !== set.name)) {
      await vm.changeFirewall('POST', '/ipset', { name: set.name });
    }
    await syncSet(vm, set);
  }
  await syncRules(vm, rules);
  const options = await vm.get<Record<string, unknown>>('/firewall/options');
  if (Object.entries(FIREWALL_OPTIONS).some(([key, value]) => String(options[key]) !== String(value))) {
    await vm.changeFirewall('PUT', '/options', FIREWALL_OPTIONS);
  }
}

async function syncSet(vm: OwnedVm, { name, addresses, isPartial }: WantedSet): Promise<void> {
  const entries = await vm.get<SetEntry[]>(`/firewall/ipset/${name}`);
  const kept = entries.filter(
    ({ cidr, nomatch }) => nomatch !== 1 && (isPartial || addresses.includes(cidr)),
  );
  for (const { cidr } of entries.filter((entry) => !kept.includes(entry))) {
    await vm.changeFirewall('DELETE', `/ipset/${name}/${encodeURIComponent(cidr)}`);
  }
  for (const cidr of new Set(addresses)) {
    if (kept.every((entry) => entry.cidr !== cidr)) {
      await vm.changeFirewall('POST', `/ipset/${name}`, { cidr });
    }
  }
}

/** Proxmox puts a new rule first. The old rules are deleted last, so that the VM is never without rules. */
async function syncRules(vm: OwnedVm, rules: readonly FirewallRule[]): Promise<void> {
  const wanted = rules.map((rule) => ({ ...rule, enable: 1 }));
  const read = (): Promise<{ digest?: string }[]> => vm.get('/firewall/rules');
  const startsRight = (all: readonly object[]): boolean =>
    JSON.stringify(all.slice(0, wanted.length), RULE_FIELDS) === JSON.stringify(wanted, RULE_FIELDS);
  let current = await read();
  if (!startsRight(current)) {
    for (const rule of [...wanted].reverse()) {
      await vm.changeFirewall('POST', '/rules', rule);
    }
    current = await read();
  }
  // The digest fails the deletion if another agent has moved the rules.
  while (current.length > wanted.length && startsRight(current)) {
    await vm.changeFirewall('DELETE', `/rules/${wanted.length}`, { digest: current[0]?.digest });
    current = await read();
  }
  if (!startsRight(current)) {
    throw new ProviderError(
      'DEPENDENCY',
      `the firewall rules of ${vm.label} changed while they were written`,
    );
  }
}
