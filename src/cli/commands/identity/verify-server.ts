/** Finds out which private CA, if any, the CLI should trust for a server, before any token is sent to it. */
import { createHash, X509Certificate } from 'node:crypto';
import { readAtMost } from '../../../platform/plumbing/read-at-most';
import { UnreachableError } from '../../api/api-client';
import { isBusyStatus, toApiError } from '../../api/read-problem';
import { retryWhileBusy } from '../../api/retry-busy';
import { sendRequest, type Server } from '../../api/send-request';
import { CliError, usageError } from '../../cli-error';
import { readConfigFile } from '../../config/config-file';
import { savedCaOf } from '../../config/resolve-target';
import { EXIT } from '../../exit-codes';
import type { Terminal } from '../../terminal/terminal';

const TIMEOUT_MS = 30_000;
const MAX_BYTES = 16 * 1024;

/** Without a fingerprint, the server keeps the CA of an earlier login. */
export async function verifyServer(
  terminal: Terminal,
  endpoint: string,
  fingerprint: string | undefined,
): Promise<Server> {
  if (fingerprint === undefined) {
    return { endpoint, ...savedCaOf((await readConfigFile(terminal)).contexts, endpoint) };
  }
  const expected = fingerprint
    .replace(/^sha256[:=]/i, '')
    .replace(/[:\s]/g, '')
    .toLowerCase();
  if (!/^[0-9a-f]{64}$/.test(expected)) {
    throw usageError(
      '--ca-fingerprint is not a SHA-256 fingerprint',
      'use the 64 hexadecimal digits from your operator',
    );
  }
  if (!endpoint.startsWith('https:')) {
    throw usageError('--ca-fingerprint needs an https:// URL');
  }
  const root = await retryWhileBusy(terminal, { kind: 'read' }, () => fetchRoot(endpoint));
  const found = root && createHash('sha256').update(root.raw).digest('hex');
  if (root === undefined || found !== expected) {
    throw new CliError(`${endpoint} does not have the CA with that fingerprint, so nothing was sent to it`, {
      exitCode: EXIT.denied,
      why: [found === undefined ? 'it offers no private CA' : `it offers ${found}`],
      next: 'ask your operator for the address and the fingerprint',
    });
  }
  return { endpoint, ca: root.toString() };
}

/** Only this request is unverified. Its answer counts only if it has the fingerprint, and then verifies all later ones. */
async function fetchRoot(endpoint: string): Promise<X509Certificate | undefined> {
  let pem: Buffer | undefined;
  try {
    const url = new URL(`${endpoint}/api/v1/client-setup/root-ca`);
    const tls = { rejectUnauthorized: false };
    const response = await sendRequest(url, { headers: {}, tls, signal: AbortSignal.timeout(TIMEOUT_MS) });
    if (isBusyStatus(response.statusCode)) {
      // The text of an unverified answer is not shown.
      throw toApiError(response.destroy(), '');
    }
    pem = await readAtMost(response, MAX_BYTES);
  } catch (error) {
    throw error instanceof CliError ? error : new UnreachableError(endpoint, error);
  }
  try {
    return pem && new X509Certificate(pem.toString());
  } catch {
    return undefined;
  }
}
