import { renamingText } from '../../../domain/shared/access-labels';
import { ApiClient } from '../../api/api-client';
import type { CreatedInvitation, Invitation } from '../../api/api-types';
import { usageError } from '../../cli-error';
import { configPath, readConfigFile } from '../../config/config-file';
import { printList, printOne, type ListShape } from '../../output/print-result';
import { namesFlag, secondsFlag, type Session } from '../session';
import { saveContext } from '../identity/context-actions';
import { verifyServer } from '../identity/verify-server';

const SHAPE: ListShape<Invitation> = {
  noun: 'invitation',
  name: (i) => i.id,
  none: 'No invitations. Create one: quorate invitation create NAME --role ROLE',
  columns: [
    { title: 'ID', cell: (i) => i.id },
    { title: 'NAME', cell: (i) => i.name },
    { title: 'ROLE', cell: (i) => i.role },
    { title: 'CLUSTERS', cell: (i) => i.clusters?.join(',') ?? 'all' },
    { title: 'METHOD', cell: (i) => i.method },
    { title: 'STATE', cell: (i) => i.state },
    { title: 'LINK EXPIRES', cell: (i) => i.expiresAt },
    { title: 'BY', cell: (i) => i.createdBy, wide: true },
  ],
};

export async function list(session: Session): Promise<void> {
  await printList(session, await session.api.list('invitations'), SHAPE);
}

export interface CreateFlags {
  readonly role: string;
  readonly cluster?: string;
  readonly accessTtl?: string;
  readonly method?: string;
  readonly linkTtl: string;
  readonly ttl?: string;
}

export async function create(session: Session, name: string, flags: CreateFlags): Promise<void> {
  // In every other command that grants a role, --ttl ends the role.
  if (flags.ttl !== undefined) {
    throw usageError(
      '--ttl could mean the role or the link',
      'use --access-ttl to end the role, or --link-ttl to end the link',
    );
  }
  const body = {
    name,
    role: flags.role,
    ...(flags.cluster !== undefined && { clusters: namesFlag(flags.cluster) }),
    ...(flags.accessTtl !== undefined && {
      accessTtlSeconds: secondsFlag('--access-ttl', flags.accessTtl, '365d'),
    }),
    method: flags.method,
    ttlSeconds: secondsFlag('--link-ttl', flags.linkTtl, '30d'),
  };
  const created = await session.api.post('invitations', { body });
  await printOne<CreatedInvitation>(session, created, SHAPE, ({ url }) => `${url}\n`);
  if (created.name !== name) {
    session.terminal.err(`${renamingText(name, created.name)}\n`);
  }
  const end = flags.accessTtl === undefined ? 'has no end' : `ends ${flags.accessTtl} after the acceptance`;
  session.terminal.err(
    `Send this link to ${name}. It works once, until ${created.expiresAt}, and will not be shown again.\n` +
      `The role ${flags.role} ${end}.\n`,
  );
}

export async function revoke({ terminal, api }: Session, id: string): Promise<void> {
  // A link in place of the ID would be sent in a URL, and end up in proxy logs.
  if (id.includes('qv_')) {
    throw usageError('expected the ID of the invitation, not its link', 'quorate invitation list');
  }
  await api.delete('invitations/{invitation}', { invitation: id });
  terminal.err(`Revoked the invitation ${id}\n`);
}

/** The link is not an argument, so that it stays out of the shell's history and the process list. */
export async function accept(
  { terminal }: Session,
  flags: { readonly caFingerprint?: string },
): Promise<void> {
  const link = terminal.stdinIsTty
    ? await terminal.ask('Invitation link: ', true)
    : String(await terminal.readStdin());
  const [, endpoint, code = ''] = /^(https?:\/\/[^\s#]+?)\/#invitation=(\S+)$/.exec(link.trim()) ?? [];
  if (endpoint === undefined) {
    throw usageError('this is not an invitation link', 'paste the whole link, including the part after #');
  }
  // The link works once, so find an unreadable config file before using it.
  await readConfigFile(terminal);
  const server = await verifyServer(terminal, endpoint, flags.caFingerprint);
  const api = ApiClient.at(terminal, server);
  const { tenant, token } = await api.post('/invitations:accept', { body: { code } });
  await saveContext(terminal, { ...server, tenant, token }, undefined);
  terminal.err(
    `Your token is stored only in ${configPath(terminal)}. It also signs you in to the console.\n`,
  );
}
