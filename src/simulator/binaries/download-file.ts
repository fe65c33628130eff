import { createHash } from 'node:crypto';
import { createWriteStream } from 'node:fs';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { fetchThrough } from '../../platform/network/proxy/fetch-through';
import { environmentProxy, explainIgnoredProxy } from '../../platform/network/proxy/http-proxy';
import type { Environment } from '../../platform/supervised-process';

const STALL_MS = 20_000;
const PROGRESS_MS = 5_000;

export interface Transfer {
  readonly progress: (message: string) => void;
  readonly signal: AbortSignal;
  /** For `HTTPS_PROXY` and `NO_PROXY`. */
  readonly env: Environment;
}

/** The checksum file holds either one digest or `digest  name` lines. */
export async function downloadFile(
  url: string,
  checksumUrl: string,
  file: string,
  transfer: Transfer,
): Promise<void> {
  const name = path.posix.basename(url);
  const expected = (await text(read(checksumUrl, transfer)))
    .split('\n')
    .map((line) => /^([0-9a-f]{64})(?:\s+\*?(\S+))?$/.exec(line.trim()))
    .find((match) => match !== null && (match[2] ?? name) === name)?.[1];
  if (expected === undefined) {
    throw new Error(`${checksumUrl} has no checksum for ${name}`);
  }
  transfer.progress(`downloading ${url} ...`);
  const hash = createHash('sha256');
  await pipeline(
    async function* () {
      for await (const chunk of read(url, transfer)) {
        hash.update(chunk);
        yield chunk;
      }
    },
    createWriteStream(file, { mode: 0o755 }),
  );
  if (hash.digest('hex') !== expected) {
    throw new Error(`checksum mismatch for ${url}`);
  }
}

async function* read(url: string, { progress, signal, env }: Transfer): AsyncIterable<Uint8Array> {
  const stalled = new AbortController();
  const watchdog = setTimeout(() => stalled.abort(new Error(`no data for ${STALL_MS / 1000} s`)), STALL_MS);
  let received = 0;
  let total = '';
  const ticker = setInterval(
    () => progress(`${path.posix.basename(url)}: ${megabytes(received)}${total} MB`),
    PROGRESS_MS,
  );
  try {
    const response = await fetchThrough(environmentProxy(env, new URL(url)), url, {
      signal: AbortSignal.any([signal, stalled.signal]),
    });
    if (!response.ok || response.body === null) {
      await response.body?.cancel();
      throw new Error(`HTTP ${response.status}`);
    }
    const length = Number(response.headers.get('content-length'));
    total = length > 0 ? ` of ${megabytes(length)}` : '';
    for await (const chunk of response.body as AsyncIterable<Uint8Array>) {
      watchdog.refresh();
      received += chunk.length;
      yield chunk;
    }
  } catch (error) {
    const { message, cause } = error as Error & { cause?: Error };
    const hint = explainIgnoredProxy(env, new URL(url));
    throw new Error(`${url}: ${cause?.message || message}${hint === undefined ? '' : `; ${hint}`}`, {
      cause: error,
    });
  } finally {
    clearTimeout(watchdog);
    clearInterval(ticker);
  }
}

const megabytes = (bytes: number): number => Math.round(bytes / 1e6);
