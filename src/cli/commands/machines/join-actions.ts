import type { KernelLog, Machine, MachineJoin, MachineJoinToken } from '../../api/api-types';
import { usageError } from '../../cli-error';
import { labelsText, parseLabels } from '../../output/labels';
import { printList, printOne, type ListShape } from '../../output/print-result';
import { machineShape } from '../../output/shapes';
import type { Terminal } from '../../terminal/terminal';
import { openSession, secondsFlag, type SessionFlags } from '../session';
import { featuresOf } from './machine-hints';

export interface JoinFlags extends SessionFlags {
  readonly ttl: string;
  readonly label?: readonly string[];
  readonly talos?: string;
  readonly grpcTunnel?: boolean;
  readonly images: boolean;
  readonly print?: 'kernel-args' | 'config';
}

const TOKENS: ListShape<MachineJoinToken> = {
  noun: 'join-token',
  name: (t) => t.id,
  none: 'No join tokens. Create one: quorate machine join',
  columns: [
    { title: 'ID', cell: (t) => t.id },
    { title: 'STATE', cell: (t) => t.state },
    { title: 'EXPIRES', cell: (t) => t.expiresAt },
    { title: 'CREATED BY', cell: (t) => t.createdBy },
    { title: 'LABELS', cell: (t) => labelsText(t.labels) },
  ],
};

const machinePath = (id: string): string => `machines/${encodeURIComponent(id)}`;

export async function join(terminal: Terminal, flags: JoinFlags): Promise<void> {
  const body = {
    ttlSeconds: secondsFlag('--ttl', flags.ttl),
    labels: parseLabels(flags.label ?? []),
    talosVersion: flags.talos,
    grpcTunnel: flags.grpcTunnel,
    images: flags.images && flags.print === undefined,
  };
  const { api, format } = await openSession(terminal, flags);
  const created = await api.post<MachineJoin>(api.inTenant('machine-join-tokens'), body);
  await printOne(terminal, format, created, TOKENS, () => joinText(created, flags));
  created.warnings.forEach((warning) => terminal.err(`warning: ${warning}\n`));
  terminal.err(
    `Keep this secret: it lets any machine join until ${created.expiresAt}.\nNext: quorate machine list --watch\n`,
  );
}

function joinText({ images, kernelArgs, configDocuments }: MachineJoin, { print }: JoinFlags): string {
  const args = `${kernelArgs.join(' ')}\n`;
  if (print !== undefined) {
    return print === 'config' ? configDocuments : args;
  }
  return [
    'Boot Talos with one of these.\n',
    ...(images.length === 0 ? [] : [`An image:\n\n${images.map(({ url }) => `${url}\n`).join('')}`]),
    `Kernel arguments:\n\n${args}`,
    `User data:\n\n${configDocuments}\n`,
  ].join('\n');
}

export async function listTokens(terminal: Terminal, flags: SessionFlags): Promise<void> {
  const session = await openSession(terminal, flags);
  const tokens = await session.api.list<MachineJoinToken>(session.api.inTenant('machine-join-tokens'));
  const isOff = tokens.length === 0 && (await featuresOf(session)).machineJoining === false;
  const none = isOff ? 'No join tokens. Joining machines is turned off on this installation.' : TOKENS.none;
  await printList(terminal, session.format, tokens, { ...TOKENS, none });
}

export async function revokeToken(terminal: Terminal, id: string, flags: SessionFlags): Promise<void> {
  // Refuse a token's secret given in place of an ID: it would be sent in a URL and end up in proxy logs.
  if (id.startsWith('qm_')) {
    throw usageError('expected the ID of the join token, not its secret', 'quorate machine tokens');
  }
  const { api } = await openSession(terminal, flags);
  await api.delete(api.inTenant(`machine-join-tokens/${encodeURIComponent(id)}`));
  terminal.err(`Revoked join token ${id}. Machines that have joined stay connected.\n`);
}

export async function label(
  terminal: Terminal,
  [id = '', ...changes]: readonly string[],
  flags: SessionFlags,
): Promise<void> {
  const removals = changes.filter((change) => /^[^=]+-$/.test(change));
  const labels = {
    ...parseLabels(changes.filter((change) => !removals.includes(change))),
    ...Object.fromEntries(removals.map((change) => [change.slice(0, -1), null])),
  };
  const { api, format, now } = await openSession(terminal, flags);
  const machine = await api.post<Machine>(api.inTenant(`${machinePath(id)}:label`), { labels });
  await printOne(terminal, format, machine, machineShape(now));
}

export async function remove(terminal: Terminal, id: string, flags: SessionFlags): Promise<void> {
  const { api } = await openSession(terminal, flags);
  await api.delete(api.inTenant(machinePath(id)));
  terminal.err(`Removed machine ${id}. It joins again if it keeps running with a valid join token.\n`);
}

export async function logs(terminal: Terminal, id: string, flags: SessionFlags): Promise<void> {
  const { api, format } = await openSession(terminal, flags);
  const log = await api.get<KernelLog>(api.inTenant(`${machinePath(id)}/kernel-log`));
  await printOne(terminal, format, log, { noun: 'machine', name: () => id, columns: [] }, ({ text }) => text);
  if (log.text === '') {
    terminal.err('No kernel log. Only machines that connect by SideroLink send one.\n');
  }
}
