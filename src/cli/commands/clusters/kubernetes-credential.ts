/**
 * The kubectl credential plugin. A certificate is cached for half its lifetime, or until it expires if the API is
 * unavailable. If the same process asks again early, its certificate was refused, so a new one is fetched:
 * client-go runs the plugin again after a 401, although it does not repeat the request.
 */
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { userOfEntry } from '../../../domain/shared/kubeconfig-user';
import { isTransient } from '../../api/read-problem';
import type { Target } from '../../api/target';
import { cachePath, writePrivateFile } from '../../config/config-file';
import type { Terminal } from '../../terminal/terminal';
import type { Session } from '../session';
import { CliError } from '../../cli-error';
import { EXIT } from '../../exit-codes';

const TTL_SECONDS = 3600;
const REMEMBERED_CALLERS = 100;

interface Credential {
  readonly issuedAt: number;
  readonly expiresAt: number;
  readonly certificate: string;
  readonly key: string;
  /** The IDs of the last processes that received this certificate. Several may run at the same time. */
  readonly callerIds?: readonly number[];
}

interface Wanted {
  readonly cluster: string;
  /** Kubeconfigs from earlier releases name no user. */
  readonly user?: string;
}

export async function kubernetes(session: Session, wanted: Wanted): Promise<void> {
  const file = fileFor(session.terminal, await session.api.target(), wanted);
  const kept = read(file);
  const left = (kept?.expiresAt ?? 0) - session.now;
  const { callerId } = session.terminal;
  const callerIds = kept?.callerIds ?? [];
  const wasRefused = left > 0 && callerIds.includes(callerId);
  if (wasRefused && wanted.user === undefined) {
    session.terminal.err(
      `If kubectl is still refused, replace this kubeconfig: ${mergeCommand(wanted.cluster)}\n`,
    );
  }
  const isFresh = kept !== undefined && left > (kept.expiresAt - kept.issuedAt) / 2 && !wasRefused;
  const credential = isFresh
    ? keep(file, { ...kept, callerIds: [...callerIds, callerId].slice(-REMEMBERED_CALLERS) })
    : await issue(session, wanted, left > 0).then(
        (issued) => keep(file, { ...issued, callerIds: [callerId] }),
        (error: unknown) => {
          if (kept !== undefined && left > 0 && isTransient(error)) {
            return kept;
          }
          throw error;
        },
      );
  const status = {
    expirationTimestamp: new Date(credential.expiresAt).toISOString(),
    clientCertificateData: credential.certificate,
    clientKeyData: credential.key,
  };
  const answer = { apiVersion: 'client.authentication.k8s.io/v1', kind: 'ExecCredential', status };
  session.terminal.out(`${JSON.stringify(answer)}\n`);
}

/** The certificate cache file is named by API token and user, so that neither ever gets another's certificate. */
function fileFor(terminal: Terminal, { endpoint, tenant, token }: Target, { cluster, user }: Wanted): string {
  const name = createHash('sha256')
    .update(JSON.stringify([endpoint, tenant, token, cluster, ...(user === undefined ? [] : [user])]))
    .digest('hex');
  return cachePath(terminal, 'kubernetes', `${name}.json`);
}

function read(file: string): Credential | undefined {
  try {
    return JSON.parse(readFileSync(file, 'utf8')) as Credential;
  } catch {
    return undefined;
  }
}

function keep(file: string, credential: Credential): Credential {
  try {
    mkdirSync(path.dirname(file), { recursive: true, mode: 0o700 });
    writePrivateFile(file, JSON.stringify(credential));
  } catch {
    // If the certificate cache cannot be written, the next command fetches a new certificate.
  }
  return credential;
}

const mergeCommand = (cluster: string): string => `quorate cluster kubeconfig ${cluster} --merge`;

/** The kubeconfig is for another user, or for the other kind of certificate. */
function mismatch(cluster: string, wanted: string, found: string, { source }: Target): CliError {
  if (wanted === found) {
    return new CliError('this kubeconfig has a server name and CA that no longer fit its certificates', {
      exitCode: EXIT.denied,
      why: ['Quorate was upgraded or rolled back after the kubeconfig was created'],
      next: `replace it: ${mergeCommand(cluster)}`,
    });
  }
  return new CliError(`this kubeconfig is for ${wanted}, but the token in use gives ${found}`, {
    exitCode: EXIT.denied,
    why: [`the token comes from ${source}`],
    next: `use the token that created this kubeconfig, or replace it: ${mergeCommand(cluster)}`,
  });
}

async function issue(session: Session, { cluster, user }: Wanted, hasValidOne: boolean): Promise<Credential> {
  const { parse } = await import('yaml');
  const issued = await session.api.post('clusters/{cluster}/kubeconfig', {
    cluster,
    // kubectl must not wait for a busy proxy while its cached certificate works.
    retryForMs: hasValidOne ? 0 : undefined,
    body: {
      ttlSeconds: TTL_SECONDS,
    },
  });
  const { users } = parse(issued.kubeconfig) as { users: { name: string; user: Record<string, string> }[] };
  const found = users[0]?.name ?? '';
  if (user !== undefined && found !== user) {
    throw mismatch(cluster, userOfEntry(user), userOfEntry(found), await session.api.target());
  }
  const pem = (name: string): string => Buffer.from(users[0]?.user[name] ?? '', 'base64').toString('utf8');
  return {
    issuedAt: session.now,
    expiresAt: Date.parse(issued.expiresAt),
    certificate: pem('client-certificate-data'),
    key: pem('client-key-data'),
  };
}
