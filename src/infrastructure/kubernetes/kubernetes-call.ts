import { request, type Agent } from 'node:https';
import { checkServerIdentity, type PeerCertificate } from 'node:tls';
import { contextOf, type ClientIdentity } from '../talos/connection/talos-connection';
import {
  isStaleConnection,
  KEPT_FOR_NEXT_MINUTE,
  MachineAgent,
  type MachineRequestOptions,
} from './machine-agent';

export interface KubernetesTarget {
  readonly host: string;
  readonly port: number;
  /** The client identity, including the CA of the Kubernetes API. */
  readonly identity: ClientIdentity;
  /** How long a new connection may take, if longer than usual. */
  readonly connectMs?: number | undefined;
  /** The call is part of an idle check, and may use the connection of the check before. */
  readonly isIdleCheck?: boolean | undefined;
}

export interface KubernetesResponse {
  readonly status: number;
  readonly body: string;
  /** The server's Date header. */
  readonly date?: string | undefined;
}

export interface KubernetesCall {
  readonly method: 'GET' | 'POST' | 'PATCH' | 'DELETE';
  readonly path: string;
  readonly accept?: string;
  /** Keeps only lines with this prefix, so that the response may be any size. */
  readonly lines?: string;
  readonly type?: string;
  readonly body?: object;
}

/** A name that Talos puts into the certificate of every API server. */
const SERVICE_NAME = 'kubernetes';
/** The response limit fits the pod list of any node. */
const BODY_LIMIT = 16 * 1024 * 1024;
/** The length limit of an incomplete line. */
const LINE_LIMIT = 64 * 1024;

/**
 * Reuses connections across the reconciles of a busy worker, because a handshake costs more than a call. Idle checks have
 * their own, so that the reconcile after a failure still finds out whether a new client could connect.
 */
const KEEP_MS = 30_000;
const agents = {
  reconciles: new WeakMap<ClientIdentity, Agent>(),
  idleChecks: new WeakMap<ClientIdentity, Agent>(),
};

function agentOf(identity: ClientIdentity, isIdleCheck = false): Agent {
  const known = isIdleCheck ? agents.idleChecks : agents.reconciles;
  const keeping = isIdleCheck ? KEPT_FOR_NEXT_MINUTE : { keepAlive: true, timeout: KEEP_MS };
  const agent = known.get(identity) ?? new MachineAgent({ ...keeping, secureContext: contextOf(identity) });
  known.set(identity, agent);
  return agent;
}

export const connectionTo = ({
  host,
  port,
  identity,
  connectMs,
  isIdleCheck,
}: KubernetesTarget): MachineRequestOptions => ({
  host,
  port,
  connectMs,
  agent: agentOf(identity, isIdleCheck),
  servername: SERVICE_NAME,
  checkServerIdentity: (_: string, certificate: PeerCertificate) =>
    checkServerIdentity(SERVICE_NAME, certificate),
});

/**
 * Calls the API server of one machine. Rejects if it is unreachable. The request may arrive twice: it is retried when a
 * reused connection closes.
 */
export function callKubernetes(
  target: KubernetesTarget,
  wanted: KubernetesCall,
  deadline: number,
): Promise<KubernetesResponse> {
  const { method, path, accept = 'application/json', lines, type, body: sent } = wanted;
  return new Promise((resolve, reject) => {
    const call = request({
      ...connectionTo(target),
      method,
      path,
      headers: { accept, ...(type !== undefined && { 'content-type': type }) },
    });
    const giveUp = (): void => {
      const late = new Error('the request timed out');
      reject(late);
      call.destroy(late);
    };
    // Unlike that of `AbortSignal.timeout`, this timer does not fire after the call has ended.
    const timer = setTimeout(giveUp, Math.max(1, deadline - Date.now())).unref();
    call.on('close', () => clearTimeout(timer));
    call.on('error', (error: NodeJS.ErrnoException) =>
      isStaleConnection(call, error) ? resolve(callKubernetes(target, wanted, deadline)) : reject(error),
    );
    call.on('response', (response) => {
      const parts: string[] = [];
      const taken = lines === undefined ? (part: string) => part : linesThatBegin(lines);
      let length = 0;
      response.setEncoding('utf8');
      response.on('data', (chunk: string) => {
        const part = taken(chunk);
        length += part.length;
        if (length > BODY_LIMIT) {
          response.destroy(new Error('the response is too large'));
        }
        if (part !== '') {
          parts.push(part);
        }
      });
      response.on('end', () =>
        resolve({ status: response.statusCode ?? 0, body: parts.join(''), date: response.headers.date }),
      );
      response.on('error', reject);
      response.on('close', () => reject(new Error('the connection was closed')));
    });
    call.end(sent === undefined ? undefined : JSON.stringify(sent));
  });
}

/** Filters the complete lines of a chunked text by prefix, and drops those that reach the length limit. */
export function linesThatBegin(start: string): (part: string) => string {
  let rest = '';
  return (part) => {
    const lines = (rest + part).split('\n');
    rest = (lines.pop() ?? '').slice(0, LINE_LIMIT);
    return lines
      .flatMap((line) => (line.startsWith(start) && line.length < LINE_LIMIT ? [`${line}\n`] : []))
      .join('');
  };
}
