/** Resolves the server, tenant and token. Precedence: flags, environment, context, quickstart. */
import type { Server } from '../api/send-request';
import type { Target } from '../api/target';
import { CliError, usageError } from '../cli-error';
import { EXIT } from '../exit-codes';
import type { Terminal } from '../terminal/terminal';
import { readConfigFile, type ConfigFile, type Context } from './config-file';
import type * as jobLogins from './job-login';
import { quickstartPath, readQuickstart, type Quickstart } from './quickstart';
import { contextRemedy, ENVIRONMENT_REMEDY, JOB_REMEDY } from './token-remedies';

export interface TargetFlags {
  readonly endpoint?: string;
  readonly tenant?: string;
  readonly context?: string;
  /** Set for operator commands, for which a local installation uses its operator token. */
  readonly asOperator?: boolean | undefined;
  /** Suppresses notices: kubectl shows a credential plugin's stderr on every command. */
  readonly isQuiet?: boolean;
}

const LOG_IN = 'quorate login <url> --token-stdin';
export const filled = (text: string | undefined): string | undefined => (text === '' ? undefined : text);

export function endpointOf(text: string): string {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url === undefined || !/^https?:$/.test(url.protocol)) {
    throw usageError(`"${text}" is not a valid server URL`, 'use a URL such as https://quorate.example.com');
  }
  return url.href.replace(/\/+$/, '');
}

/** The private CA that the latest login to this server verified, whichever context or token is in use. */
export function savedCaOf(contexts: readonly Context[], endpoint: string): Pick<Server, 'ca'> {
  const ca = contexts.findLast((one) => one.endpoint === endpoint && one.ca !== undefined)?.ca;
  return ca === undefined ? {} : { ca };
}

function chosenContext(
  { contexts, currentContext }: ConfigFile,
  name: string | undefined,
): Context | undefined {
  const wanted = name ?? currentContext;
  const found = contexts.find((context) => context.name === wanted);
  if (name !== undefined && found === undefined) {
    const known = contexts.map((context) => context.name).join(', ') || 'none';
    throw new CliError(`context "${name}" not found`, {
      exitCode: EXIT.usage,
      why: [`known contexts: ${known}`],
      next: LOG_IN,
    });
  }
  return found;
}

/** Sends a token only to the server that it was saved for, unless the environment overrides that. */
function tokenFor(
  terminal: Terminal,
  { endpoint, tenant, asOperator }: Pick<Target, 'endpoint' | 'tenant'> & Pick<TargetFlags, 'asOperator'>,
  context: Context | undefined,
  envToken: string | undefined,
): string {
  if (envToken !== undefined) {
    return envToken;
  }
  if (context !== undefined && endpointOf(context.endpoint) === endpoint) {
    return context.token;
  }
  const quickstart = readQuickstart(terminal);
  if (quickstart !== undefined && endpointOf(quickstart.url) === endpoint) {
    return quickstartToken(quickstart, tenant, asOperator).token;
  }
  throw new CliError(`no token for ${endpoint}`, {
    exitCode: EXIT.denied,
    next: `set QUORATE_TOKEN, or: ${LOG_IN}`,
  });
}

/** Uses the operator token for operator commands, and for every tenant but the demo. */
function quickstartToken(
  { tenant: demo, token, operatorToken }: Quickstart,
  tenant: string,
  asOperator: boolean | undefined,
): { readonly token: string; readonly isOperator: boolean } {
  const isOperator = (asOperator === true || tenant !== demo) && operatorToken !== undefined;
  return { token: isOperator ? operatorToken : token, isOperator };
}

function fromQuickstart(
  terminal: Terminal,
  tenantWanted: string | undefined,
  { asOperator, isQuiet }: TargetFlags,
): Target {
  const quickstart = readQuickstart(terminal);
  if (quickstart === undefined) {
    throw new CliError('you are not logged in to any server', {
      exitCode: EXIT.denied,
      why: [`no local installation found at ${quickstartPath(terminal)}`],
      next: `set QUORATE_DATA_DIR to the data directory of quorate start, or: ${LOG_IN}`,
    });
  }
  const tenant = tenantWanted ?? quickstart.tenant;
  const { token, isOperator } = quickstartToken(quickstart, tenant, asOperator);
  // Report only a surprising identity: the operator acting in a tenant, or an ignored QUORATE_TOKEN.
  const isSurprising =
    (isOperator && tenant !== 'platform') || filled(terminal.env['QUORATE_TOKEN']) !== undefined;
  if (isSurprising && isQuiet !== true) {
    const who = isOperator ? 'operator' : tenant;
    terminal.err(`Using the local installation at ${quickstart.url} with its ${who} token\n`);
  }
  return { endpoint: endpointOf(quickstart.url), tenant, token, source: quickstart.file };
}

/** A job's settings are explicit: any tenant can grant its subject a role, so none may be guessed. */
async function fromJob(
  terminal: Terminal,
  { contexts }: ConfigFile,
  { idToken, named, tenant }: { idToken: string; named: string | undefined; tenant: string | undefined },
): Promise<Target> {
  if (named === undefined || tenant === undefined) {
    const missing = named === undefined ? 'QUORATE_ENDPOINT' : 'QUORATE_TENANT';
    throw usageError(`QUORATE_ID_TOKEN is set, but ${missing} is not`, `set ${missing} in the job`);
  }
  const endpoint = endpointOf(named);
  const server = { endpoint, ...savedCaOf(contexts, endpoint) };
  // A job of the platform acts in other tenants with its own login.
  const loginTenant = terminal.env['QUORATE_TENANT'] === 'platform' ? 'platform' : tenant;
  const { logInJob } = require('./job-login') as typeof jobLogins;
  const login = await logInJob(terminal, server, loginTenant, idToken.trim());
  return { ...server, ...login, tenant, source: 'QUORATE_ID_TOKEN', remedy: JOB_REMEDY };
}

export async function resolveTarget(terminal: Terminal, flags: TargetFlags): Promise<Target> {
  const { env } = terminal;
  // An explicit --context overrides the whole environment.
  const explicit = flags.context !== undefined;
  const read = (name: string): string | undefined => (explicit ? undefined : filled(env[name]));
  const file = await readConfigFile(terminal);
  const context = chosenContext(file, flags.context ?? filled(env['QUORATE_CONTEXT']));
  const named = flags.endpoint ?? read('QUORATE_ENDPOINT') ?? context?.endpoint;
  const tenantWanted = flags.tenant ?? read('QUORATE_TENANT');
  const idToken = read('QUORATE_TOKEN') === undefined ? read('QUORATE_ID_TOKEN') : undefined;
  if (idToken !== undefined) {
    return fromJob(terminal, file, { idToken, named, tenant: tenantWanted });
  }
  if (named === undefined) {
    return fromQuickstart(terminal, tenantWanted, flags);
  }
  const endpoint = endpointOf(named);
  const tenant = tenantWanted ?? context?.tenant ?? '';
  const token = tokenFor(
    terminal,
    { endpoint, tenant, asOperator: flags.asOperator },
    context,
    read('QUORATE_TOKEN'),
  );
  const server = { endpoint, ...savedCaOf(file.contexts, endpoint) };
  return context?.token === token
    ? {
        ...server,
        tenant,
        token,
        source: `context ${context.name}`,
        context: context.name,
        remedy: contextRemedy(context),
      }
    : {
        ...server,
        tenant,
        token,
        source: 'the environment',
        ...(token === read('QUORATE_TOKEN') && { remedy: ENVIRONMENT_REMEDY }),
      };
}
