import type { RoleBinding } from '../../api/api-types';
import { CliError, usageError } from '../../cli-error';
import { EXIT } from '../../exit-codes';
import { printList, printOne } from '../../output/print-result';
import { roleBindingShape } from '../../output/shapes';
import type { Terminal } from '../../terminal/terminal';
import { namesFlag, openSession, type SessionFlags } from '../session';

const read = async ({ api }: Awaited<ReturnType<typeof openSession>>): Promise<readonly RoleBinding[]> =>
  (await api.get<{ items: RoleBinding[] }>(api.inTenant('role-bindings'))).items;

export async function list(terminal: Terminal, flags: SessionFlags): Promise<void> {
  const session = await openSession(terminal, flags);
  await printList(terminal, session.format, await read(session), roleBindingShape(session.now));
}

export async function add(
  terminal: Terminal,
  member: string,
  flags: SessionFlags & { readonly role: string; readonly cluster?: string },
): Promise<void> {
  const at = member.indexOf(':');
  if (at < 1 || at === member.length - 1) {
    throw usageError(`${member} is not in ISSUER:GROUP format`, 'use a value such as corp:developers');
  }
  const { api, format, now } = await openSession(terminal, flags);
  const { role, cluster } = flags;
  const body = {
    issuer: member.slice(0, at),
    group: member.slice(at + 1),
    role,
    ...(cluster !== undefined && { clusters: namesFlag(cluster) }),
  };
  const created = await api.post<RoleBinding>(api.inTenant('role-bindings'), body);
  await printOne(terminal, format, created, roleBindingShape(now));
}

export async function remove(terminal: Terminal, member: string, flags: SessionFlags): Promise<void> {
  const session = await openSession(terminal, flags);
  const found = (await read(session)).find(({ issuer, group }) => `${issuer}:${group}` === member);
  if (found === undefined) {
    throw new CliError(`${member} has no role in this tenant`, {
      exitCode: EXIT.notFound,
      next: 'quorate member list',
    });
  }
  await session.api.delete(session.api.inTenant(`role-bindings/${found.id}`));
  terminal.err(`Removed the role of ${member} and ended the logins that used it\n`);
}
