/** Uses node:http, because loading `fetch` takes longer than the rest of a command. */
import type { IncomingMessage } from 'node:http';
import type { Agent, RequestOptions } from 'node:https';
import { buffer } from 'node:stream/consumers';
import { environmentProxy } from '../../platform/network/proxy/http-proxy';
import type * as agents from '../../platform/network/proxy/tunneling-agents';
import { noteServerVersion } from './name-versions';

export interface Server {
  readonly endpoint: string;
  /** The PEM of a private root CA, which is then the only one that is trusted. */
  readonly ca?: string;
}

interface Request {
  readonly method?: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly tls: Pick<RequestOptions, 'ca' | 'rejectUnauthorized'>;
}

/** Does not follow redirects, which could send the token to another server. */
export async function sendRequest(
  url: URL,
  { method = 'GET', headers, body, signal, tls }: Request,
): Promise<IncomingMessage> {
  const { request } = url.protocol === 'https:' ? await import('node:https') : await import('node:http');
  const agent = agentFor(url);
  return new Promise((resolve, reject) => {
    // No keep-alive: the server could close a reused connection mid-request.
    const sent = request(url, { method, headers, agent, ...tls, ...(signal && { signal }) }, resolve);
    sent.on('response', noteServerVersion);
    sent.on('error', reject);
    sent.end(body);
  });
}

function agentFor(url: URL): Agent | false {
  const proxy = environmentProxy(process.env, url);
  if (proxy === undefined) {
    return false;
  }
  // Loaded on demand, like node:https itself.
  const { proxyAgents } = require('../../platform/network/proxy/tunneling-agents') as typeof agents;
  return proxyAgents(proxy).httpsAgent;
}

export const isOk = ({ statusCode = 0 }: IncomingMessage): boolean => statusCode >= 200 && statusCode < 300;

export const textOf = async (response: IncomingMessage): Promise<string> => String(await buffer(response));
