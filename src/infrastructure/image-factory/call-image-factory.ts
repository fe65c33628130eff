import { DomainError } from '../../domain/shared/errors';
import { drillMode } from '../../platform/drill-mode';
import { fetchThrough } from '../../platform/network/proxy/fetch-through';
import type { HttpProxy } from '../../platform/network/proxy/http-proxy';
import { parseJson } from '../../platform/plumbing/parse-json';
import { readAtMost } from '../../platform/plumbing/read-at-most';
import { withTimeout } from '../../platform/with-timeout';

export interface ImageFactoryOptions {
  readonly url: string;
  readonly timeoutMs?: number;
  readonly proxy?: HttpProxy | undefined;
}

export interface FactoryCall {
  /** A path relative to the Image Factory URL, without a leading slash. */
  readonly path: string;
  /** The raw request body; absent for a GET. */
  readonly body?: string;
  readonly signal?: AbortSignal;
}

const TIMEOUT_MS = 15_000;
/** The response limit. A list of all releases takes only a few kilobytes. */
const MAX_BYTES = 1024 * 1024;

/**
 * Returns the factory's JSON response.
 * @throws DomainError `unavailable` IMAGE_FACTORY_UNAVAILABLE if there is no valid response.
 */
export const callImageFactory = async (options: ImageFactoryOptions, call: FactoryCall): Promise<unknown> =>
  parseJson(await fetchText(options, call));

/** Returns a response of limited size. Throws as `callImageFactory` does. */
export async function fetchText(
  { url, timeoutMs = TIMEOUT_MS, proxy }: ImageFactoryOptions,
  { path, body, signal }: FactoryCall,
): Promise<string> {
  drillMode.refuse('contact the Image Factory or a release feed');
  try {
    const response = await fetchThrough(proxy, new URL(path, url.endsWith('/') ? url : `${url}/`), {
      // A redirect could lead to an internal or plaintext address.
      redirect: 'error',
      headers: { accept: 'application/json', ...(body !== undefined && { 'content-type': 'text/yaml' }) },
      signal: withTimeout(timeoutMs, signal === undefined ? [] : [signal]),
      ...(body !== undefined && { method: 'POST', body }),
    });
    if (!response.ok) {
      await response.body?.cancel();
      throw unavailable(`it returned HTTP ${response.status}`);
    }
    const bytes = response.body === null ? '' : await readAtMost(response.body, MAX_BYTES);
    if (bytes === undefined) {
      throw unavailable(`the response exceeds ${MAX_BYTES} bytes`);
    }
    return bytes.toString();
  } catch (error) {
    throw error instanceof DomainError ? error : unavailable(reasonOf(error), error);
  }
}

/** Node's `fetch failed` error holds the real reason in its `cause`. */
function reasonOf(error: unknown): string {
  const { cause } = error as { readonly cause?: unknown };
  const source = cause instanceof Error ? cause : error;
  return source instanceof Error ? source.message : String(source);
}

export const unavailable = (message: string, cause?: unknown): DomainError =>
  new DomainError('unavailable', 'IMAGE_FACTORY_UNAVAILABLE', message, { cause });
