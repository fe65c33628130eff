/**
 * Serves kubectl for support sessions. Kubernetes cannot revoke a client certificate, so support holds one that only
 * this proxy accepts, and each request is checked against the session.
 */
import type { IncomingHttpHeaders, ServerHttp2Stream } from 'node:http2';
import type { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { DomainError, type ErrorKind } from '../../domain/shared/errors';
import { CONFIRM_MS } from '../../modules/access/lost-access';
import type { ControlPlane } from '../../modules/monitoring/control-planes';
import type { KubernetesAdmission } from '../../modules/talos-access/kubernetes-admission';
import type { TalosCredential } from '../../modules/talos-access/talos-callers';
import { PROBLEM_CODES } from '../../platform/http/problem-codes';
import { nameUnwritableDatabase } from '../../platform/unwritable-database';
import { actorOf } from '../../platform/http/request-context';

export interface KubernetesRead {
  readonly path: string;
  readonly accept: string;
  /** The user name for the cluster's own audit log. */
  readonly user: string;
  readonly signal: AbortSignal;
}

export interface KubernetesReadsOptions {
  readonly admission: KubernetesAdmission;
  /** Sends a GET to one of the cluster's API servers. */
  readonly read: (
    plane: ControlPlane,
    request: KubernetesRead,
  ) => Promise<{ readonly status: number; readonly contentType: string; readonly body: Readable }>;
  readonly onFault: (what: string, error: unknown) => void;
}

const STATUSES: Partial<Record<ErrorKind, readonly [code: number, reason: string]>> = {
  unauthenticated: [401, 'Unauthorized'],
  forbidden: [403, 'Forbidden'],
  'not-found': [404, 'NotFound'],
  limited: [429, 'TooManyRequests'],
};

/** Whether the request is for Kubernetes. gRPC always uses POST, and no service is under /api or /apis. */
export const isKubernetesRequest = (headers: IncomingHttpHeaders): boolean =>
  headers[':method'] !== 'POST' || /^\/apis?\//.test(headers[':path'] ?? '');

export class KubernetesReads {
  constructor(private readonly options: KubernetesReadsOptions) {}

  /** Serves one Kubernetes request. `onAdmitted` may throw to refuse it. */
  async serve(
    stream: ServerHttp2Stream,
    headers: IncomingHttpHeaders,
    credential: TalosCredential | undefined,
    onAdmitted: (tenantId: string, confirm: () => Promise<void>) => void,
  ): Promise<void> {
    const { admission, read } = this.options;
    const { ':method': method = '', ':path': path = '', accept = 'application/json' } = headers;
    const ended = new AbortController();
    stream
      .on('error', () => undefined)
      .once('close', () => ended.abort())
      .resume();
    if (credential === undefined) {
      this.refuse(stream, new DomainError('unauthenticated', 'SUPPORT_SESSION_ENDED', ''));
      return;
    }
    const confirm = (): Promise<void> => admission.confirm(credential);
    const timer = setInterval(() => void confirm().catch(() => stream.destroy()), CONFIRM_MS);
    try {
      const { principal, plane } = await admission.admit(credential, method, path);
      onAdmitted(principal.tenantId, confirm);
      const response = await read(plane, { path, accept, user: actorOf(principal), signal: ended.signal });
      stream.respond({ ':status': response.status, 'content-type': response.contentType });
      await pipeline(response.body, stream);
    } catch (error) {
      this.refuse(stream, error);
    } finally {
      clearInterval(timer);
    }
  }

  /** Answers with a Kubernetes Status, which kubectl prints. */
  private refuse(stream: ServerHttp2Stream, thrown: unknown): void {
    if (stream.headersSent || stream.closed || stream.destroyed) {
      stream.destroy();
      return;
    }
    const error = nameUnwritableDatabase(thrown);
    const known = error instanceof DomainError ? error : undefined;
    if (known === undefined) {
      this.options.onFault('Kubernetes API request', error);
    }
    const [code, reason] = STATUSES[known?.kind ?? 'unavailable'] ?? [503, 'ServiceUnavailable'];
    const message =
      known === undefined ? 'internal error' : known.message || PROBLEM_CODES[known.code]?.title;
    stream.respond({ ':status': code, 'content-type': 'application/json' });
    stream.end(
      JSON.stringify({ kind: 'Status', apiVersion: 'v1', status: 'Failure', code, reason, message }),
    );
  }
}
