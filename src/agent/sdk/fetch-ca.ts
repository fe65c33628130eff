/**
 * Fetches the server's CA and trusts it on first use, as SSH does. That server receives the join token. Over http:// only
 * the network prevents impersonation.
 */
import { existsSync } from 'node:fs';
import { mkdir, rename, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { checkUrlPort } from '../../domain/shared/blocked-ports';
import { certificatesOf } from './agent-identity';
import type { AgentLog } from './agent-log';
import { SettingsError } from './agent-settings';
import { BackOff } from './back-off';
import { messageOf } from './provider-connection';
import { isAborted, limitTime, pause } from './wait';

const CALL_MS = 10_000;

export interface CaSource {
  readonly caUrl: string;
  /** A later, different CA is refused until this file is removed. */
  readonly caFile: string;
  readonly log: AgentLog;
  readonly signal: AbortSignal;
  readonly backOff?: BackOff;
}

/**
 * Downloads the CA, retrying until the file exists or the signal is aborted.
 * @throws SettingsError if the file is missing, and no retry can reach the URL.
 */
export async function fetchCa({
  caUrl,
  caFile,
  log,
  signal,
  backOff = new BackOff({ firstMs: 500, maxMs: 10_000 }),
}: CaSource): Promise<void> {
  const blocked = checkUrlPort('AGENT_CA_URL', caUrl);
  if (blocked !== undefined && !existsSync(caFile)) {
    throw new SettingsError(`the agent cannot start:\n  ${blocked}, or set AGENT_CA_FILE instead`);
  }
  let said = '';
  while (!signal.aborted && !existsSync(caFile)) {
    try {
      const pem = await read(caUrl, signal);
      await keep(caFile, pem);
      const fingerprint = certificatesOf(pem)[0]?.fingerprint256;
      log.info('trusting the fetched server CA', { url: caUrl, file: caFile, fingerprint });
    } catch (error) {
      const reason = messageOf(error);
      if (reason !== said && !isAborted(signal)) {
        log.warn('cannot fetch the server CA, retrying', { url: caUrl, reason });
      }
      said = reason;
      await pause(backOff.nextMs(), signal);
    }
  }
}

async function read(url: string, signal: AbortSignal): Promise<string> {
  const limit = limitTime(CALL_MS, [signal]);
  try {
    const answer = await fetch(url, { signal: limit.signal });
    const text = await answer.text();
    if (!answer.ok) {
      throw new Error(`HTTP ${answer.status}`);
    }
    if (certificatesOf(text).length === 0) {
      throw new Error('the response contains no certificate');
    }
    return text;
  } finally {
    limit.end();
  }
}

async function keep(file: string, pem: string): Promise<void> {
  await mkdir(path.dirname(file), { recursive: true, mode: 0o700 });
  const next = `${file}.next`;
  await writeFile(next, pem);
  await rename(next, file);
}
