import { ApiClient } from '../../api/api-client';
import type { AcceptedInvitation, CreatedInvitation, Invitation } from '../../api/api-types';
import { usageError } from '../../cli-error';
import { configPath, readConfigFile } from '../../config/config-file';
import { printList, printOne, type ListShape } from '../../output/print-result';
import type { Terminal } from '../../terminal/terminal';
import { openSession, secondsFlag, type SessionFlags } from '../session';
import { saveContext } from './context-actions';

const SHAPE: ListShape<Invitation> = {
  noun: 'invitation',
  name: (i) => i.id,
  none: 'No invitations. Create one: quorate invitation create NAME --role ROLE',
  columns: [
    { title: 'ID', cell: (i) => i.id },
    { title: 'NAME', cell: (i) => i.name },
    { title: 'ROLE', cell: (i) => i.role },
    { title: 'METHOD', cell: (i) => i.method },
    { title: 'STATE', cell: (i) => i.state },
    { title: 'EXPIRES', cell: (i) => i.expiresAt },
    { title: 'BY', cell: (i) => i.createdBy, wide: true },
  ],
};

export async function list(terminal: Terminal, flags: SessionFlags): Promise<void> {
  const { api, format } = await openSession(terminal, flags);
  await printList(terminal, format, await api.list<Invitation>(api.inTenant('invitations')), SHAPE);
}

export interface CreateFlags extends SessionFlags {
  readonly role: string;
  readonly method?: string;
  readonly ttl: string;
}

export async function create(terminal: Terminal, name: string, flags: CreateFlags): Promise<void> {
  const body = {
    name,
    role: flags.role,
    method: flags.method,
    ttlSeconds: secondsFlag('--ttl', flags.ttl, '30d'),
  };
  const { api, format } = await openSession(terminal, flags);
  const created = await api.post<CreatedInvitation>(api.inTenant('invitations'), body);
  await printOne<CreatedInvitation>(terminal, format, created, SHAPE, ({ url }) => `${url}\n`);
  terminal.err(
    `Send this link to ${name}. It works once, until ${created.expiresAt}, and will not be shown again.\n`,
  );
}

export async function revoke(terminal: Terminal, id: string, flags: SessionFlags): Promise<void> {
  // A link in place of the ID would be sent in a URL, and end up in proxy logs.
  if (id.includes('qv_')) {
    throw usageError('expected the ID of the invitation, not its link', 'quorate invitation list');
  }
  const { api } = await openSession(terminal, flags);
  await api.delete(api.inTenant(`invitations/${encodeURIComponent(id)}`));
  terminal.err(`Revoked the invitation ${id}\n`);
}

/** The link is not an argument, so that it stays out of the shell's history and the process list. */
export async function accept(terminal: Terminal): Promise<void> {
  const link = terminal.stdinIsTty
    ? await terminal.ask('Invitation link: ', true)
    : String(await terminal.readStdin());
  const [, endpoint, code] = /^(https?:\/\/[^\s#]+?)\/#invitation=(\S+)$/.exec(link.trim()) ?? [];
  if (endpoint === undefined) {
    throw usageError('this is not an invitation link', 'paste the whole link, including the part after #');
  }
  // The link works once, so find an unreadable config file before using it.
  await readConfigFile(terminal);
  const api = new ApiClient({ endpoint, token: '', tenant: '', source: 'invitation' });
  const { tenant, token } = await api.post<AcceptedInvitation>('invitations:accept', { code });
  await saveContext(terminal, { endpoint, tenant, token }, undefined);
  terminal.err(
    `Your token is stored only in ${configPath(terminal)}. It also signs you in to the console.\n`,
  );
}
