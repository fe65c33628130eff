import { Resolver } from 'node:dns/promises';
import { request as httpRequest, type IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { GONE } from '../../domain/notifications/retry-schedule';
import { pauseAskedBy } from '../../domain/shared/retry-after';
import { DomainError } from '../../domain/shared/errors';
import type { AttemptResult } from '../../modules/notifications/notification.repository';
import type { WebhookSender } from '../../modules/notifications/webhook-deliveries';
import type { WebhookRequest } from '../../modules/notifications/webhook-request';
import { drillMode } from '../../platform/drill-mode';
import { guardedAgents, type Resolve } from '../../platform/network/guarded-agents';
import { ProxyError } from '../../platform/network/proxy/http-proxy';
import type { GuardedWebhookNetworks } from './guarded-webhook-networks';

/** Covers the lookup, the connection and the response's headers. */
const TIMEOUT_MS = 10_000;

/** Queries DNS directly. The system's resolver runs on a few shared threads, which one hanging name server would occupy. */
export const resolveInDns =
  (resolver = new Resolver({ timeout: 2_000, tries: 2 })): Resolve =>
  async (hostname) => {
    const answers =
      hostname === 'localhost'
        ? [['127.0.0.1'], ['::1']]
        : await Promise.all(
            [resolver.resolve4(hostname), resolver.resolve6(hostname)].map((query) => query.catch(() => [])),
          );
    return answers.flatMap((addresses, index) =>
      addresses.map((address) => ({ address, family: index === 0 ? 4 : 6 })),
    );
  };

export class HttpWebhookSender implements WebhookSender {
  constructor(
    private readonly networks: GuardedWebhookNetworks,
    private readonly resolve: Resolve = resolveInDns(),
    private readonly timeoutMs = TIMEOUT_MS,
  ) {}

  async send(request: WebhookRequest, signal: AbortSignal): Promise<AttemptResult> {
    try {
      const { statusCode: responseStatus = 0, headers } = await this.post(request, signal);
      const error = statusError(responseStatus);
      const pauseMs = error === null ? undefined : pauseAskedBy(headers['retry-after'], new Date());
      return { responseStatus, error, ...(pauseMs !== undefined && { pauseMs }) };
    } catch (error) {
      return { responseStatus: null, error: describeFailure(error) };
    }
  }

  /** Follows no redirect, and closes the connection without reading the body. */
  private post(
    { url, inPlatform, headers, body }: WebhookRequest,
    signal: AbortSignal,
  ): Promise<IncomingMessage> {
    drillMode.refuse('call a webhook');
    const target = new URL(url);
    const agents = guardedAgents(target, { ...this.networks.guardFor(inPlatform), resolve: this.resolve });
    const isTls = target.protocol === 'https:';
    return new Promise((resolve, reject) => {
      const sent = (isTls ? httpsRequest : httpRequest)(target, {
        method: 'POST',
        agent: isTls ? agents.httpsAgent : agents.httpAgent,
        headers: { ...headers, 'content-type': 'application/json', 'user-agent': 'Quorate' },
        signal,
      });
      const timer = setTimeout(() => {
        reject(Object.assign(new Error('timed out'), { code: 'ETIMEDOUT' }));
        sent.destroy();
      }, this.timeoutMs);
      sent.on('response', (response) => {
        resolve(response);
        response.destroy();
      });
      sent.on('error', reject);
      sent.on('close', () => {
        clearTimeout(timer);
        reject(new Error('closed without a response'));
      });
      sent.end(body);
    });
  }
}

function statusError(status: number): string | null {
  if (status >= 200 && status < 300) {
    return null;
  }
  if (status === GONE) {
    return `the receiver returned HTTP ${GONE}, so the webhook was disabled`;
  }
  return `the receiver returned HTTP ${status}${status >= 300 && status < 400 ? '; redirects are not followed' : ''}`;
}

/** Never quotes the error, which can hold an address or a Slack URL. */
function describeFailure(error: unknown): string {
  if (error instanceof DomainError || error instanceof ProxyError) {
    return error.message;
  }
  const { code = '' } = error as NodeJS.ErrnoException;
  if (/CERT|_SSL_|_TLS_|UNABLE_TO_VERIFY|EPROTO/.test(code)) {
    return `the TLS handshake failed: ${code}`;
  }
  return FAILURES[code] ?? 'the receiver is unreachable';
}

const FAILURES: Readonly<Record<string, string>> = {
  ENOTFOUND: 'the host name cannot be resolved',
  ETIMEDOUT: 'the receiver did not respond in time',
};
