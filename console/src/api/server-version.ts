/** During a rolling upgrade, the new console's requests also reach old servers, which lack its newer fields and routes. */
import { ApiProblem } from './problem';

const releaseOf = (version: string): string => version.replace(/[-+].*/, '');

export function isFromOlderServer({ headers, status }: Response, consoleVersion: string): boolean {
  const version = headers.get('x-quorate-version');
  if (version === null) {
    // Releases up to 0.6.0 send no version. Nor does a proxy in its own errors, which may have a request ID too.
    return headers.has('x-request-id') && (status < 300 || status === 404);
  }
  return releaseOf(version).localeCompare(releaseOf(consoleVersion), 'en', { numeric: true }) < 0;
}

/** Whether the request is a read or a preview, so that its response can be discarded. */
export function changesNothing({ method, url }: Request): boolean {
  const { pathname, searchParams } = new URL(url);
  return method === 'GET' || /:(preview|plan)$/.test(pathname) || searchParams.get('dryRun') === 'true';
}

export const olderServer = (): ApiProblem =>
  new ApiProblem({
    title: 'Quorate is being upgraded',
    detail: 'A server of an earlier release responded.',
    code: 'OLDER_SERVER',
    help: 'Your clusters keep running. This page retries automatically. If the error persists, reload it.',
    retryable: true,
  });
