/** Calls of the Proxmox API, and the tasks that they start. */
import { randomUUID } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { request, type Agent } from 'node:https';
import { text } from 'node:stream/consumers';
import { ProviderError, type ProviderErrorCode } from '../../sdk/infra-provider';
import { messageOf } from '../../sdk/provider-connection';
import { limitTime, pause, throwIfAborted, unlessAborted } from '../../sdk/wait';
import type { ProxmoxAccess } from './proxmox-options';

const CALL_MS = 40_000;
const TASK_MS = 5 * 60_000;
const PARALLEL_CALLS = 8;
const LACK_OF_ROOM = /no space left|out of space|insufficient free|not enough|cannot allocate memory/i;

export type Method = 'GET' | 'POST' | 'PUT' | 'DELETE';
export type Parameters = Readonly<Record<string, string | number | undefined>>;

/** Proxmox answered with an error, or a task failed. */
export class ProxmoxError extends ProviderError {
  constructor(
    /** The HTTP status; 0 for a task. */
    readonly status: number,
    message: string,
  ) {
    super(codeOf(status, message), message);
  }
}

function codeOf(status: number, message: string): ProviderErrorCode {
  if (status === 401 || status === 403) {
    return 'INVALID_CONFIG';
  }
  return LACK_OF_ROOM.test(message) ? 'CAPACITY_DEPLETED' : 'DEPENDENCY';
}

interface Body {
  readonly type: string;
  readonly content: Buffer;
}

interface Answer {
  readonly data?: unknown;
  readonly message?: string;
  readonly errors?: Readonly<Record<string, string>>;
}

/** The API for one operation. No call starts after `signal` is aborted. */
export class ProxmoxApi {
  constructor(
    private readonly access: ProxmoxAccess,
    private readonly connections: Agent,
    readonly signal: AbortSignal,
    private readonly pollMs = 1_000,
  ) {}

  get<T>(path: string, parameters?: Parameters): Promise<T> {
    return this.call('GET', path, parameters) as Promise<T>;
  }

  /** Makes a change. If Proxmox starts a task for it, waits until that has succeeded. */
  async change(method: Method, path: string, parameters?: Parameters, limitMs = TASK_MS): Promise<void> {
    await this.awaitTask(await this.call(method, path, parameters), limitMs);
  }

  async uploadIso(path: string, filename: string, iso: Buffer): Promise<void> {
    const boundary = randomUUID();
    const part = `--${boundary}\r\nContent-Disposition: form-data; name=`;
    // Proxmox reads the parts in this order.
    const head = `${part}"content"\r\n\r\niso\r\n${part}"filename"; filename="${filename}"\r\nContent-Type: application/octet-stream\r\n\r\n`;
    const content = Buffer.concat([Buffer.from(head), iso, Buffer.from(`\r\n--${boundary}--\r\n`)]);
    const type = `multipart/form-data; boundary=${boundary}`;
    await this.awaitTask(await this.send('POST', path, { type, content }), TASK_MS);
  }

  /** Polls until `isDone`. Returns false if the time runs out. */
  async until(limitMs: number, isDone: () => Promise<boolean>): Promise<boolean> {
    const end = performance.now() + limitMs;
    while (!(await isDone())) {
      if (performance.now() >= end) {
        return false;
      }
      await this.pause();
    }
    return true;
  }

  async pause(ms = this.pollMs): Promise<void> {
    await pause(ms, this.signal);
    throwIfAborted(this.signal);
  }

  private async awaitTask(id: unknown, limitMs: number): Promise<void> {
    if (typeof id !== 'string' || !id.startsWith('UPID:')) {
      return;
    }
    // An upload runs on the host that received it, so the host comes from the task's ID.
    const [, host = '', , , , type = ''] = id.split(':');
    const hasEnded = await this.until(limitMs, async () => {
      const { status, exitstatus = '' } = await this.get<{ status: string; exitstatus?: string }>(
        `/nodes/${host}/tasks/${encodeURIComponent(id)}/status`,
      );
      if (status === 'stopped' && !/^(OK|WARNINGS: \d+)$/.test(exitstatus)) {
        throw new ProxmoxError(0, `the Proxmox task ${type} failed on ${host}: ${exitstatus}`);
      }
      return status === 'stopped';
    });
    if (!hasEnded) {
      throw new ProviderError('DEPENDENCY', `the Proxmox task ${type} on ${host} did not finish in time`);
    }
  }

  private call(method: Method, path: string, parameters: Parameters = {}): Promise<unknown> {
    const form = Object.entries(parameters)
      .flatMap(([key, value]) => (value === undefined ? [] : [`${key}=${encodeURIComponent(value)}`]))
      .join('&');
    return method === 'GET' || method === 'DELETE'
      ? this.send(method, form === '' ? path : `${path}?${form}`)
      : this.send(method, path, { type: 'application/x-www-form-urlencoded', content: Buffer.from(form) });
  }

  private async send(method: Method, path: string, body?: Body): Promise<unknown> {
    throwIfAborted(this.signal);
    const { signal, end } = limitTime(CALL_MS, [this.signal], new Error('the call timed out'));
    let response: IncomingMessage;
    let content: string;
    try {
      response = await unlessAborted(this.exchange(method, path, body, signal), signal);
      content = await text(response);
    } catch (error) {
      throwIfAborted(this.signal);
      throw new ProviderError('DEPENDENCY', `cannot reach Proxmox: ${messageOf(error)}`);
    } finally {
      end();
    }
    return dataOf(`${method} ${path}`, response, content);
  }

  private exchange(
    method: Method,
    path: string,
    body: Body | undefined,
    signal: AbortSignal,
  ): Promise<IncomingMessage> {
    const headers = {
      Authorization: `PVEAPIToken=${this.access.token}`,
      ...(body && { 'Content-Type': body.type, 'Content-Length': body.content.length }),
    };
    const url = new URL(`/api2/json${path}`, this.access.urls[0]);
    return new Promise((resolve, reject) => {
      request(url, { method, headers, signal, agent: this.connections }, resolve)
        .on('error', reject)
        .end(body?.content);
    });
  }
}

function dataOf(
  call: string,
  { statusCode = 0, statusMessage = '' }: IncomingMessage,
  body: string,
): unknown {
  const answer = parse(body);
  if (statusCode === 401) {
    throw new ProxmoxError(401, 'Proxmox rejected the API token; check PROXMOX_TOKEN and its expiry');
  }
  if (statusCode !== 200) {
    // Older releases give the reason only in the status line.
    const details = Object.entries(answer.errors ?? {}).map(([key, reason]) => ` ${key}: ${reason.trim()}`);
    const reason = `${(answer.message ?? statusMessage).trim()}${details.join(';')}`;
    throw new ProxmoxError(statusCode, `${call} failed with HTTP ${statusCode}: ${reason}`);
  }
  if (!('data' in answer)) {
    throw new ProviderError('DEPENDENCY', `${call} did not return a Proxmox answer; check PROXMOX_URL`);
  }
  return answer.data;
}

function parse(body: string): Answer {
  try {
    return { ...(JSON.parse(body) as Answer) };
  } catch {
    return {};
  }
}

/** Maps with a few calls at a time, because Proxmox has only a few API workers. */
export async function inBatches<T, R>(items: readonly T[], call: (item: T) => Promise<R>): Promise<R[]> {
  const results: R[] = [];
  for (let at = 0; at < items.length; at += PARALLEL_CALLS) {
    results.push(...(await Promise.all(items.slice(at, at + PARALLEL_CALLS).map(call))));
  }
  return results;
}
