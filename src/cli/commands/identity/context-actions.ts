import { roleText } from '../../../domain/shared/access-labels';
import { ApiClient } from '../../api/api-client';
import { ApiError } from '../../api/read-problem';
import type { Caller } from '../../api/api-types';
import type { Server } from '../../api/send-request';
import { CliError, usageError } from '../../cli-error';
import { readConfigFile, writeConfigFile, type ConfigFile, type Context } from '../../config/config-file';
import { endpointOf, filled } from '../../config/resolve-target';
import { EXIT } from '../../exit-codes';
import { printList, printText } from '../../output/print-result';
import type { Terminal } from '../../terminal/terminal';
import { logInByBrowser } from './browser-login';
import { logInByDevice } from './device-login';
import { endLogin } from './end-login';
import { verifyServer } from './verify-server';
import type { Session } from '../session';

interface LoginFlags {
  readonly tokenStdin?: boolean;
  readonly browser?: boolean;
  readonly device?: boolean;
  readonly issuer?: string;
  readonly tenant?: string;
  readonly cluster?: string;
  readonly context?: string;
  readonly caFingerprint?: string;
}

async function readToken(terminal: Terminal, fromStdin: boolean): Promise<string> {
  if (!fromStdin && !terminal.stdinIsTty) {
    throw usageError('login needs a token', 'pipe it in: quorate login <url> --token-stdin < token.txt');
  }
  const token = (fromStdin ? String(await terminal.readStdin()) : await terminal.ask('Token: ', true)).trim();
  if (token === '' || /\s/.test(token)) {
    throw usageError(token === '' ? 'the token is empty' : 'the token contains spaces or line breaks');
  }
  return token;
}

function tokenFor(terminal: Terminal, server: Server, flags: LoginFlags): Promise<string> {
  if (flags.device === true) {
    return logInByDevice(terminal, server, flags);
  }
  return flags.browser === true
    ? logInByBrowser(terminal, server, flags)
    : readToken(terminal, flags.tokenStdin === true);
}

/** A tenant's token reaches one tenant. An operator's token reaches several, so the operator must name one. */
async function checkedTenant(
  terminal: Terminal,
  server: Server,
  token: string,
  wanted: string | undefined,
): Promise<string> {
  const api = ApiClient.at(terminal, server, token);
  if (wanted !== undefined) {
    return (await api.get('/tenants/{tenant}', { tenant: wanted })).name;
  }
  const tenants = await api.list('/tenants', { limit: 2 });
  return tenants.length === 1 ? (tenants[0]?.name ?? '') : '';
}

export async function login({ terminal }: Session, url: string, flags: LoginFlags): Promise<void> {
  const server = await verifyServer(terminal, endpointOf(url), flags.caFingerprint);
  const token = await tokenFor(terminal, server, flags);
  const tenant = await checkedTenant(terminal, server, token, flags.tenant);
  const renewable = flags.browser === true || flags.device === true;
  await saveContext(terminal, { ...server, tenant, token, ...(renewable && { renewable }) }, flags.context);
}

export async function saveContext(
  terminal: Terminal,
  login: Omit<Context, 'name'>,
  named: string | undefined,
): Promise<void> {
  const { endpoint, tenant, token } = login;
  const { contexts } = await readConfigFile(terminal);
  const { hostname } = new URL(endpoint);
  // Two installations may share a tenant name.
  const isTaken = contexts.some((other) => other.name === tenant && other.endpoint !== endpoint);
  const usual = tenant === '' ? hostname : isTaken ? `${tenant}@${hostname}` : tenant;
  const name = named ?? usual;
  const others = contexts.filter((other) => other.name !== name);
  const replaced = contexts.find(
    (old) => old.name === name && old.token !== token && !others.some((other) => other.token === old.token),
  );
  const ending = replaced?.renewable === true ? await endLogin(terminal, replaced) : undefined;
  const kept =
    replaced === undefined || typeof ending === 'string'
      ? []
      : [{ ...replaced, name: unusedName(`${name}-previous`, contexts) }];
  const file = await writeConfigFile(terminal, {
    currentContext: name,
    contexts: [...others, ...kept, { name, ...login }],
  });
  if (typeof ending === 'string') {
    terminal.err(`${ending}\n`);
  }
  const where =
    tenant === '' ? "add --tenant NAME to act in a tenant other than the token's own" : `tenant ${tenant}`;
  terminal.err(`Logged in to ${endpoint} (${where}) as context ${name}, saved in ${file}\n`);
  kept.forEach((old) =>
    terminal.err(
      ending instanceof CliError
        ? `The login that it replaces was not ended (${ending.message}). To end it, run: quorate logout --context ${old.name}\n`
        : `The token that it replaces may have no other copy, so it is kept as context ${old.name}\n`,
    ),
  );
  terminal.err(`Next: quorate ${tenant === '' || tenant === 'platform' ? 'fleet status' : 'cluster list'}\n`);
}

function unusedName(wanted: string, contexts: readonly Context[], count = 1): string {
  const name = count === 1 ? wanted : `${wanted}-${count}`;
  return contexts.some((other) => other.name === name) ? unusedName(wanted, contexts, count + 1) : name;
}

export async function whoami(session: Session): Promise<void> {
  const { endpoint, source, tenant: wanted } = await session.api.target();
  const caller = await session.api.get('/whoami');
  const tenant = (await session.api.get('/tenants/{tenant}', { tenant: wanted })).name;
  const support = caller.support ?? null;
  const me = {
    endpoint,
    tenant,
    role: caller.role,
    clusters: caller.clusters,
    preview: caller.preview,
    expiresAt: caller.expiresAt,
    token: { name: caller.name, tenant: caller.tenant },
    support,
    source,
  };
  const text = [
    `endpoint  ${endpoint}`,
    `tenant    ${tenant}`,
    `role      ${roleText(caller)} (token ${caller.name} of tenant ${caller.tenant})`,
    ...(caller.clusters ? [`clusters  ${caller.clusters.join(', ')}`] : []),
    ...(caller.expiresAt ? [`expires   ${caller.expiresAt}`] : []),
    ...(support === null ? [] : [`support   ${supportText(support)}`]),
    `from      ${source}`,
  ];
  await printText(session, me, `tenant/${tenant}`, () => `${text.join('\n')}\n`);
}

/** Prints only the console login link on stdout, so that a script can open it. */
export async function printConsoleLink({ terminal, api }: Session): Promise<void> {
  try {
    const { url, expiresAt } = await api.post('/sign-in-links');
    terminal.out(`${url}\n`);
    terminal.err(`This sign-in link works once and expires at ${expiresAt}.\n`);
  } catch (error) {
    if (!(error instanceof ApiError) || error.problem.code !== 'SIGN_IN_LINKS_DISABLED') {
      throw error;
    }
    terminal.out(`${(await api.target()).endpoint}/\n`);
    terminal.err('This server does not issue sign-in links. Open the URL and sign in.\n');
  }
}

const supportText = ({ reason, expiresAt, clusters }: NonNullable<Caller['support']>): string => {
  const seen = clusters.map(({ name, elevated }) => (elevated ? `${name} (write access)` : name));
  return `in ${seen.join(', ')} until ${expiresAt}: ${reason}`;
};

export async function getContexts(session: Session): Promise<void> {
  const { contexts, currentContext } = await readConfigFile(session.terminal);
  const shown = contexts.map(({ name, endpoint, tenant }) => ({
    name,
    endpoint,
    tenant,
    current: name === currentContext,
  }));
  await printList(session, shown, {
    noun: 'context',
    name: (c) => c.name,
    none: 'No contexts. Create one: quorate login <url> --token-stdin',
    columns: [
      { title: 'CURRENT', cell: (c) => (c.current ? '*' : ' ') },
      { title: 'NAME', cell: (c) => c.name },
      { title: 'TENANT', cell: (c) => c.tenant },
      { title: 'ENDPOINT', cell: (c) => c.endpoint },
    ],
  });
}

function requireContext({ contexts }: ConfigFile, name: string): Context {
  const found = contexts.find((context) => context.name === name);
  if (found === undefined) {
    throw new CliError(`context "${name}" not found`, {
      exitCode: EXIT.notFound,
      next: 'quorate context get-contexts',
    });
  }
  return found;
}

export async function useContext({ terminal }: Session, name: string): Promise<void> {
  const config = await readConfigFile(terminal);
  requireContext(config, name);
  await writeConfigFile(terminal, { ...config, currentContext: name });
  terminal.err(`Using context ${name}\n`);
}

interface DeleteFlags {
  readonly local?: boolean;
}

/** Returns what became of the context's token. Throws if a login may still be valid, so that its context is kept. */
async function release(terminal: Terminal, context: Context, { local }: DeleteFlags): Promise<string> {
  const staysValid = 'stays valid until it expires or is revoked';
  if (local === true) {
    return `The server was not asked, so the token ${staysValid}`;
  }
  const outcome = await endLogin(terminal, context);
  if (typeof outcome === 'string') {
    return outcome;
  }
  if (context.renewable !== true) {
    return `The server could not be asked (${outcome.message}), so the token ${staysValid}`;
  }
  throw new CliError(`the login was not ended, so context ${context.name} is kept`, {
    exitCode: outcome.exitCode,
    cause: outcome,
    why: [outcome.message, ...(outcome.options.why ?? [])],
    next: 'try again, or add --local to remove the context and leave the login valid until it expires',
  });
}

export async function deleteContext({ terminal }: Session, name: string, flags: DeleteFlags): Promise<void> {
  const found = requireContext(await readConfigFile(terminal), name);
  const outcome = await release(terminal, found, flags);
  // Another command may have changed the file while the server was asked.
  const { contexts, currentContext } = await readConfigFile(terminal);
  const rest = contexts.filter((context) => context.name !== name);
  await writeConfigFile(terminal, {
    currentContext: currentContext === name ? undefined : currentContext,
    contexts: rest,
  });
  terminal.err(`Deleted context ${name}\n${outcome}\n`);
}

export async function logout(
  session: Session,
  flags: DeleteFlags & { readonly context?: string },
): Promise<void> {
  const { terminal } = session;
  const name =
    flags.context ??
    filled(terminal.env['QUORATE_CONTEXT']) ??
    (await readConfigFile(terminal)).currentContext;
  if (name === undefined) {
    throw new CliError('you are not logged in to any server', {
      exitCode: EXIT.denied,
      next: 'quorate context get-contexts',
    });
  }
  await deleteContext(session, name, flags);
}

/** Prints the CLI version, and the server's if one is configured and responds quickly. */
export const version =
  (client: string) =>
  async (session: Session, flags: { readonly client?: boolean }): Promise<void> => {
    const server = flags.client === true ? undefined : await serverVersion(session);
    const text = `client  ${client}\n${server === undefined ? '' : `server  ${server}\n`}`;
    await printText(session, { client, server: server ?? null }, `version/${client}`, () => text);
  };

async function serverVersion({ terminal, api }: Session): Promise<string | undefined> {
  try {
    const { info } = await api.get('/openapi.json', { timeoutMs: 2000 });
    return (info as { version?: string } | undefined)?.version;
  } catch (error) {
    terminal.err(
      `Cannot get the server version: ${error instanceof Error ? error.message : String(error)}\n`,
    );
    return undefined;
  }
}
