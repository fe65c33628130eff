/**
 * Brings one VM's firewall to the wanted state, with no change if it is already there. After each call, a packet passes
 * only if it passed before or will pass at the end, so a failure never leaves the firewall more open.
 */
import { ProviderError } from '../../../sdk/infra-provider';
import { FIREWALL_OPTIONS, type FirewallRule } from './firewall-rules';
import type { OwnedVm } from '../owned-vm';

const RULE_FIELDS = ['type', 'action', 'source', 'dest', 'proto', 'dport', 'sport', 'macro', 'iface'];

interface StoredRule {
  readonly enable?: number;
  /** Of the whole list. A change that names it fails if another agent has moved the rules. */
  readonly digest?: string;
}

export interface WantedSet {
  readonly name: string;
  readonly addresses: readonly string[];
  /** The list may be incomplete, so no entry is removed. */
  readonly isPartial: boolean;
  /** Further addresses, which are added only once the rules are in force. */
  readonly afterRules?: readonly string[];
}

export interface SetEntry {
  readonly cidr: string;
  readonly nomatch?: number;
}

export async function readSetNames(vm: Pick<OwnedVm, 'get'>): Promise<string[]> {
  return (await vm.get<{ name: string }[]>('/firewall/ipset')).map(({ name }) => name);
}

/** @param existing the names of the sets that the VM has. */
export async function syncFirewall(
  vm: OwnedVm,
  existing: readonly string[],
  sets: readonly WantedSet[],
  rules: readonly FirewallRule[],
): Promise<void> {
  // Proxmox refuses a rule that names a missing set.
  for (const set of sets) {
    if (!existing.includes(set.name)) {
      await vm.changeFirewall('POST', '/ipset', { name: set.name });
    }
    await syncSet(vm, set);
  }
  await putRulesFirst(vm, rules);
  const options = await vm.get<Record<string, unknown>>('/firewall/options');
  if (Object.entries(FIREWALL_OPTIONS).some(([key, value]) => String(options[key]) !== String(value))) {
    await vm.changeFirewall('PUT', '/options', FIREWALL_OPTIONS);
  }
  // From the last one upward, so that no old rule loses the one that overrode it.
  for (
    let stored = await expectFirst(vm, rules);
    stored.length > rules.length;
    stored = await expectFirst(vm, rules)
  ) {
    await vm.changeFirewall('DELETE', `/rules/${stored.length - 1}`, { digest: stored[0]?.digest });
  }
  for (const { afterRules = [], ...set } of sets) {
    if (afterRules.length > 0) {
      await syncSet(vm, { ...set, addresses: [...set.addresses, ...afterRules] });
    }
  }
}

/** Additions come first and exceptions (`nomatch`) go last, so that no address leaves or enters the set in between. */
async function syncSet(
  vm: OwnedVm,
  { name, addresses, isPartial, afterRules = [] }: WantedSet,
): Promise<void> {
  const entries = await vm.get<SetEntry[]>(`/firewall/ipset/${name}`);
  const add = (cidr: string): Promise<void> => vm.changeFirewall('POST', `/ipset/${name}`, { cidr });
  const remove = (cidr: string): Promise<void> =>
    vm.changeFirewall('DELETE', `/ipset/${name}/${encodeURIComponent(cidr)}`);
  for (const cidr of new Set(addresses)) {
    if (entries.every((entry) => entry.cidr !== cidr)) {
      await add(cidr);
    }
  }
  for (const { cidr, nomatch } of entries) {
    if (nomatch !== 1 && !isPartial && ![...addresses, ...afterRules].includes(cidr)) {
      await remove(cidr);
    }
  }
  for (const { cidr } of entries.filter(({ nomatch }) => nomatch === 1)) {
    await remove(cidr);
    if (addresses.includes(cidr)) {
      await add(cidr);
    }
  }
}

/**
 * Proxmox puts a new rule first, so the rules are written from the last to the first, and disabled. They are then enabled
 * from the top: the first rule that matches a packet is either its final one, or the one that it had before.
 */
async function putRulesFirst(vm: OwnedVm, rules: readonly FirewallRule[]): Promise<void> {
  let stored = await readRules(vm);
  if (!startsWith(stored, rules)) {
    // What a failed attempt wrote is still disabled, and would pile up.
    for (let pos = stored.findIndex(isDisabled); pos >= 0; pos = stored.findIndex(isDisabled)) {
      await vm.changeFirewall('DELETE', `/rules/${pos}`, { digest: stored[0]?.digest });
      stored = await readRules(vm);
    }
    for (const rule of [...rules].reverse()) {
      await vm.changeFirewall('POST', '/rules', { ...rule, enable: 0 });
    }
    stored = await expectFirst(vm, rules);
  }
  for (const pos of rules.keys()) {
    if (isDisabled(stored[pos] ?? {})) {
      await vm.changeFirewall('PUT', `/rules/${pos}`, { enable: 1, digest: stored[0]?.digest });
      stored = await expectFirst(vm, rules);
    }
  }
}

const readRules = (vm: OwnedVm): Promise<StoredRule[]> => vm.get('/firewall/rules');

/** The rules in force, as they would be written. */
export async function readEnabledRules(vm: OwnedVm): Promise<FirewallRule[]> {
  const enabled = (await readRules(vm)).filter((rule) => !isDisabled(rule));
  return JSON.parse(JSON.stringify(enabled, RULE_FIELDS)) as FirewallRule[];
}

const isDisabled = ({ enable }: StoredRule): boolean => enable !== 1;

const startsWith = (stored: readonly StoredRule[], rules: readonly FirewallRule[]): boolean =>
  JSON.stringify(stored.slice(0, rules.length), RULE_FIELDS) === JSON.stringify(rules, RULE_FIELDS);

/** Returns all stored rules, of which the wanted ones must be the first. */
async function expectFirst(vm: OwnedVm, rules: readonly FirewallRule[]): Promise<StoredRule[]> {
  const stored = await readRules(vm);
  if (!startsWith(stored, rules)) {
    const message = `the firewall rules of ${vm.label} changed while they were written`;
    throw new ProviderError('DEPENDENCY', message);
  }
  return stored;
}
