import type { JoinToken, Machine, MachineClass, Provider, ProviderAgent } from '../../api/api-types';
import { usageError } from '../../cli-error';
import { printList, printOne, type ListShape } from '../../output/print-result';
import { relativeAge } from '../../output/relative-age';
import { machineClassShape, machineShape, providerAgentShape, providerShape } from '../../output/shapes';
import type { Terminal } from '../../terminal/terminal';
import { showList, type WatchFlags } from '../../watch/show';
import { openSession, secondsFlag, type SessionFlags } from '../session';
import { parseLabels } from '../../output/labels';
import { featuresOf, noClasses, noMachines, noProviders } from './machine-hints';

const GIB = 1024 ** 3;

export interface MachineFlags extends WatchFlags {
  readonly search?: string;
  readonly provider?: string;
  readonly contact?: string;
  readonly free?: boolean;
}

export async function listMachines(
  terminal: Terminal,
  { search, provider, contact, free, ...flags }: MachineFlags,
): Promise<void> {
  const session = await openSession(terminal, flags);
  const { api } = session;
  const input = { search, provider, contact, free: free === true ? 'true' : undefined };
  const read = () => api.list<Machine>(api.inTenant('machines'), input);
  const isFiltered = Object.values(input).some((value) => value !== undefined);
  const none = isFiltered ? 'No matching machines.' : noMachines(await featuresOf(session));
  const shape = (now: number) => ({ ...machineShape(now), none });
  await showList(session, { kinds: ['Machine'], read, shape }, flags);
}

export async function listClasses(terminal: Terminal, flags: SessionFlags): Promise<void> {
  const session = await openSession(terminal, flags);
  const { api, format, now } = session;
  const found = await api.list<MachineClass>(api.inTenant('machine-classes'));
  const none = found.length === 0 ? noClasses(await featuresOf(session)) : '';
  await printList(terminal, format, found, { ...machineClassShape(now), none });
}

export function numberFlag(flag: string, text: string): number {
  const value = Number(text);
  if (!Number.isInteger(value) || value < 1) {
    throw usageError(`${flag} ${text} is not a positive integer`);
  }
  return value;
}

export interface ShapeFlags {
  readonly cpus: string;
  readonly memoryGib: string;
  readonly diskGib: string;
}

export const shapeOf = (flags: ShapeFlags): Pick<MachineClass, 'cpus' | 'memoryBytes' | 'diskBytes'> => ({
  cpus: numberFlag('--cpus', flags.cpus),
  memoryBytes: numberFlag('--memory-gib', flags.memoryGib) * GIB,
  diskBytes: numberFlag('--disk-gib', flags.diskGib) * GIB,
});

export interface ClassFlags extends SessionFlags, ShapeFlags {
  readonly provider?: string;
  readonly selector?: string;
}

export async function createClass(terminal: Terminal, name: string, flags: ClassFlags): Promise<void> {
  if ((flags.provider === undefined) === (flags.selector === undefined)) {
    throw usageError('specify either --provider or --selector');
  }
  const body =
    flags.selector !== undefined
      ? { name, selector: parseLabels([flags.selector]) }
      : {
          name,
          provider: flags.provider,
          ...shapeOf(flags),
        };
  const { api, format, now } = await openSession(terminal, flags);
  const created = await api.post<MachineClass>(api.inTenant('machine-classes'), body);
  await printOne(terminal, format, created, machineClassShape(now));
}

export async function deleteClass(terminal: Terminal, name: string, flags: SessionFlags): Promise<void> {
  const { api } = await openSession(terminal, flags);
  await api.delete(api.inTenant(`machine-classes/${encodeURIComponent(name)}`));
  terminal.err(`Deleted the machine class ${name}\n`);
}

export async function listProviders(terminal: Terminal, flags: WatchFlags): Promise<void> {
  const session = await openSession(terminal, flags);
  const { api } = session;
  const read = () => api.list<Provider>(api.inTenant('providers'));
  const none = noProviders(await featuresOf(session));
  await showList(
    session,
    { kinds: ['Provider'], read, shape: (now) => ({ ...providerShape(now), none }) },
    flags,
  );
}

export async function createProvider(
  terminal: Terminal,
  name: string,
  flags: SessionFlags & { readonly alias?: string },
): Promise<void> {
  const { api, format, now } = await openSession(terminal, flags);
  const body = { name, ...(flags.alias === undefined ? {} : { alias: flags.alias }) };
  const created = await api.post<Provider>(api.inTenant('providers'), body);
  await printOne(terminal, format, created, providerShape(now));
  terminal.err(`Next: quorate provider token ${name}\n`);
}

export async function listAgents(terminal: Terminal, name: string, flags: SessionFlags): Promise<void> {
  const { api, format, now } = await openSession(terminal, flags);
  const path = api.inTenant(`providers/${encodeURIComponent(name)}/agents`);
  const { items } = await api.get<{ items: readonly ProviderAgent[] }>(path);
  await printList(terminal, format, items, providerAgentShape(now));
}

export async function revokeAgent(
  terminal: Terminal,
  [provider, agent]: readonly [string, string],
  flags: SessionFlags,
): Promise<void> {
  const { api } = await openSession(terminal, flags);
  const [of, named] = [encodeURIComponent(provider), encodeURIComponent(agent)];
  await api.delete(api.inTenant(`providers/${of}/agents/${named}`));
  terminal.err(`Revoked the agent ${agent} of ${provider}\n`);
}

export async function createJoinToken(
  terminal: Terminal,
  name: string,
  flags: SessionFlags & { readonly ttl: string },
): Promise<void> {
  const ttlSeconds = secondsFlag('--ttl', flags.ttl);
  const { api, format } = await openSession(terminal, flags);
  const path = api.inTenant(`providers/${encodeURIComponent(name)}/join-tokens`);
  const created = await api.post<{ token: string; expiresAt: string }>(path, { ttlSeconds });
  const shape = { noun: 'provider', name: () => name, columns: [] };
  await printOne(terminal, format, created, shape, ({ token }) => `${token}\n`);
  terminal.err(`Join token for ${name}, valid until ${created.expiresAt}. It will not be shown again.\n`);
}

const joinTokenShape = (now: number): ListShape<JoinToken> => ({
  noun: 'join-token',
  name: (t) => t.id,
  none: 'No join tokens. Create one: quorate provider token NAME',
  columns: [
    { title: 'ID', cell: (t) => t.id },
    { title: 'STATE', cell: (t) => t.state },
    { title: 'EXPIRES', cell: (t) => t.expiresAt ?? 'never' },
    { title: 'AGE', cell: (t) => relativeAge(t.createdAt, now) },
  ],
});

export async function listJoinTokens(terminal: Terminal, name: string, flags: SessionFlags): Promise<void> {
  const { api, format, now } = await openSession(terminal, flags);
  const tokens = await api.list<JoinToken>(api.inTenant(`providers/${encodeURIComponent(name)}/join-tokens`));
  await printList(terminal, format, tokens, joinTokenShape(now));
}

export async function revokeJoinToken(
  terminal: Terminal,
  [provider, id]: readonly [string, string],
  flags: SessionFlags,
): Promise<void> {
  // Refuse a token's secret given in place of an ID: it would be sent in a URL and end up in proxy logs.
  if (id.startsWith('qj_')) {
    throw usageError(
      'expected the ID of the join token, not its secret',
      `quorate provider tokens ${provider}`,
    );
  }
  const { api } = await openSession(terminal, flags);
  await api.delete(
    api.inTenant(`providers/${encodeURIComponent(provider)}/join-tokens/${encodeURIComponent(id)}`),
  );
  terminal.err(`Revoked join token ${id}. Agents that already registered keep their access.\n`);
}
