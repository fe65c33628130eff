import type { MachineJoin, MachineJoinToken } from '../../api/api-types';
import { usageError } from '../../cli-error';
import { labelsText, parseLabels, parseLabelChanges } from '../../output/labels';
import { printList, printOne, printText, type ListShape } from '../../output/print-result';
import { machineShape } from '../../output/shapes';
import { secondsFlag, type Session } from '../session';
import { featuresOf } from '../machines/machine-hints';

export interface JoinFlags {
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

export async function join(session: Session, flags: JoinFlags): Promise<void> {
  const body = {
    ttlSeconds: secondsFlag('--ttl', flags.ttl),
    labels: parseLabels(flags.label ?? []),
    talosVersion: flags.talos,
    grpcTunnel: flags.grpcTunnel,
    images: flags.images && flags.print === undefined,
  };
  const created = await session.api.post('machine-join-tokens', { body });
  await printOne(session, created, TOKENS, () => joinText(created, flags));
  created.warnings.forEach((warning) => session.terminal.err(`warning: ${warning}\n`));
  session.terminal.err(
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

export async function listTokens(session: Session): Promise<void> {
  const tokens = await session.api.list('machine-join-tokens');
  const isOff = tokens.length === 0 && (await featuresOf(session)).machineJoining === false;
  const none = isOff ? 'No join tokens. Joining machines is turned off on this installation.' : TOKENS.none;
  await printList(session, tokens, { ...TOKENS, none });
}

export async function revokeToken({ terminal, api }: Session, id: string): Promise<void> {
  // Refuse a token's secret given in place of an ID: it would be sent in a URL and end up in proxy logs.
  if (id.startsWith('qm_')) {
    throw usageError('expected the ID of the join token, not its secret', 'quorate machine tokens');
  }
  await api.delete('machine-join-tokens/{joinToken}', { joinToken: id });
  terminal.err(`Revoked join token ${id}. Machines that have joined stay connected.\n`);
}

export async function label(session: Session, id: string, changes: readonly string[]): Promise<void> {
  const labels = parseLabelChanges(changes);
  const machine = await session.api.post('machines/{machine}:label', { machine: id, body: { labels } });
  await printOne(session, machine, machineShape(session.now));
}

export async function remove({ terminal, api }: Session, id: string): Promise<void> {
  await api.delete('machines/{machine}', { machine: id });
  terminal.err(`Removed machine ${id}. It joins again if it keeps running with a valid join token.\n`);
}

export async function logs(session: Session, id: string): Promise<void> {
  const log = await session.api.get('machines/{machine}/kernel-log', { machine: id });
  await printText(session, log, `machine/${id}`, ({ text }) => text);
  if (log.text === '') {
    session.terminal.err('No kernel log. Only machines that connect by SideroLink send one.\n');
  }
}
