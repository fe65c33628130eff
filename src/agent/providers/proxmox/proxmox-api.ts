/** Calls of the Proxmox API, and the tasks that they start. */
import { randomUUID } from 'node:crypto';
import { parseJson } from '../../../platform/plumbing/parse-json';
import { ProviderError, type ProviderErrorCode } from '../../sdk/infra-provider';
import { messageOf } from '../../sdk/provider-connection';
import { limitTime, pause, throwIfAborted, unlessAborted } from '../../sdk/wait';
import { ConnectError, type HttpReply, type ProxmoxConnections } from './proxmox-connection';
import type { ProxmoxAccess } from './proxmox-options';

const CALL_MS = 40_000;
const TASK_MS = 5 * 60_000;
const PARALLEL_CALLS = 8;
const LACK_OF_ROOM = /no space left|out of space|insufficient free|not enough|cannot allocate memory/i;
/** Proxmox gives up a task before it has begun if another task ends at that moment. The call can be repeated. */
const NOT_STARTED = 'got no worker upid';
const ATTEMPTS = 3;
/** Proxmox returns 50 lines of a task's log unless it is asked for more. */
const LOG_LINES = 1_000;
/** How many of a failed task's last lines are quoted. */
const QUOTED_LINES = 4;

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

/** Proxmox closed the connection without an answer, as it does after five seconds in which it has read nothing. */
class HangUpError extends ProviderError {}

/** A change that got no answer may have taken effect, so only a read is repeated then. */
const mayRepeat = (method: Method, error: unknown): boolean =>
  error instanceof HangUpError
    ? method === 'GET'
    : error instanceof ProxmoxError && error.message.includes(NOT_STARTED);

/** The creation of a VM was refused because another guest has its ID. */
export const isIdTaken = (error: unknown): boolean =>
  error instanceof ProxmoxError && error.status === 500 && error.message.includes('already exists');

/** Another task holds the lock file of the VM's ID, so nothing was changed. */
export const isIdBusy = (error: unknown): boolean =>
  error instanceof ProxmoxError && /can't lock file .* got timeout/.test(error.message);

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

/** An entry of `/cluster/status`: the cluster itself, or one of its hosts. */
export interface StatusEntry {
  readonly type: string;
  readonly name: string;
  readonly ip?: string;
  readonly online?: number;
  readonly quorate?: number;
  /** This host answered. */
  readonly local?: number;
}

/** The API for one operation, which stays with one host until that fails. No call starts after `signal` is aborted. */
export class ProxmoxApi {
  private url: string;

  constructor(
    private readonly access: ProxmoxAccess,
    private readonly connections: ProxmoxConnections,
    readonly signal: AbortSignal,
    private readonly pollMs = 1_000,
  ) {
    this.url = connections.urls[0] ?? '';
  }

  /** Sends this operation's further calls, and those of later operations, to another host. */
  handOver(): void {
    this.connections.demote(this.url);
    this.url = this.connections.urls[0] ?? '';
  }

  /** Runs `read` on one host after another until it succeeds. */
  async onFirstHost<T>(read: () => Promise<T>): Promise<T> {
    const failures = new Map<string, ProviderError>();
    while (!failures.has(this.url)) {
      try {
        return await read();
      } catch (error) {
        if (!(error instanceof ProviderError)) {
          throw error;
        }
        failures.set(this.url, error);
        this.handOver();
      }
    }
    const errors = [...failures.values()];
    const reasons = new Set(errors.map(({ message }) => message));
    throw new ProviderError(errors[0]?.code ?? 'DEPENDENCY', [...reasons].join('; '));
  }

  get<T>(path: string, parameters?: Parameters): Promise<T> {
    return this.call('GET', path, parameters) as Promise<T>;
  }

  /** Makes a change. If Proxmox starts a task for it, waits until that has succeeded. */
  async change(method: Method, path: string, parameters?: Parameters, limitMs = TASK_MS): Promise<void> {
    await this.awaitTask(await this.call(method, path, parameters), limitMs);
  }

  /** Makes a change that starts a task, and returns the task's log once it has succeeded, with or without warnings. */
  async changeAndReadLog(method: Method, path: string, parameters?: Parameters): Promise<string[]> {
    const task = await this.call(method, path, parameters);
    await this.awaitTask(task, TASK_MS);
    return this.readLog(String(task));
  }

  /** @param id is a task's. */
  async readLog(id: string): Promise<string[]> {
    const lines = await this.get<{ t: string }[]>(`${taskPathOf(id)}/log`, { limit: LOG_LINES });
    return lines.map(({ t }) => t.trim()).filter(Boolean);
  }

  /** Another host passes an upload on over SSH, and its API server waits only five seconds for that to begin. */
  async uploadIso(host: string, storage: string, filename: string, iso: Buffer): Promise<void> {
    const boundary = randomUUID();
    const part = `--${boundary}\r\nContent-Disposition: form-data; name=`;
    // Proxmox reads the parts in this order.
    const head = `${part}"content"\r\n\r\niso\r\n${part}"filename"; filename="${filename}"\r\nContent-Type: application/octet-stream\r\n\r\n`;
    const content = Buffer.concat([Buffer.from(head), iso, Buffer.from(`\r\n--${boundary}--\r\n`)]);
    const type = `multipart/form-data; boundary=${boundary}`;
    const path = `/nodes/${host}/storage/${storage}/upload`;
    const url = await this.urlOf(host);
    try {
      await this.awaitTask(await this.send('POST', path, { type, content }, url), TASK_MS);
    } catch (error) {
      if (url === undefined && error instanceof ProviderError && error.code === 'DEPENDENCY') {
        const fix = `add the URL of ${host} to PROXMOX_URL, or check SSH between the hosts`;
        throw new ProviderError('DEPENDENCY', `${error.message}; ${fix}`);
      }
      throw error;
    }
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

  /** The configured URL at which the host answers, if there is one. */
  private async urlOf(host: string): Promise<string | undefined> {
    const { urls, hostNames } = this.connections;
    for (const url of urls.filter((one) => (hostNames.get(one) ?? host) === host)) {
      const entries = await this.send('GET', '/cluster/status', undefined, url).catch(() => []);
      const name = (entries as StatusEntry[]).find(({ local }) => local === 1)?.name;
      if (name !== undefined) {
        hostNames.set(url, name);
      }
      if (name === host) {
        return url;
      }
    }
    return undefined;
  }

  private async awaitTask(id: unknown, limitMs: number): Promise<void> {
    if (typeof id !== 'string' || !id.startsWith('UPID:')) {
      return;
    }
    const [, host = '', , , , type = ''] = id.split(':');
    const hasEnded = await this.until(limitMs, async () => {
      const { status, exitstatus = '' } = await this.get<{ status: string; exitstatus?: string }>(
        `${taskPathOf(id)}/status`,
      );
      if (status === 'stopped' && !/^(OK|WARNINGS: \d+)$/.test(exitstatus)) {
        // The exit status often has only a program's exit code, and the log has the cause.
        const log = await this.readLog(id).catch(() => []);
        const lines = log.filter((line) => !line.startsWith('TASK ')).slice(-QUOTED_LINES);
        const cause = lines.length === 0 ? '' : ` (${lines.join('; ')})`;
        throw new ProxmoxError(0, `the Proxmox task ${type} failed on ${host}: ${exitstatus}${cause}`);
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

  /** @param url is used instead of the operation's host, and no other host is tried. */
  private async send(method: Method, path: string, body?: Body, url?: string): Promise<unknown> {
    for (let attempt = 1; ; attempt += 1) {
      try {
        return await this.sendOnce(method, path, body, url);
      } catch (error) {
        if (!mayRepeat(method, error) || attempt === ATTEMPTS) {
          throw error;
        }
      }
    }
  }

  private async sendOnce(method: Method, path: string, body?: Body, url?: string): Promise<unknown> {
    throwIfAborted(this.signal);
    const { signal, end } = limitTime(CALL_MS, [this.signal], () => new Error('the call timed out'));
    const headers = {
      Authorization: `PVEAPIToken=${this.access.token}`,
      ...(body && { 'Content-Type': body.type, 'Content-Length': String(body.content.length) }),
    };
    const exchange = (base: string): Promise<HttpReply> =>
      this.connections.exchange(
        { method, url: new URL(`/api2/json${path}`, base), headers, body: body?.content },
        signal,
      );
    let response: HttpReply;
    try {
      response = await unlessAborted(url === undefined ? this.connectToAny(exchange) : exchange(url), signal);
    } catch (error) {
      throwIfAborted(this.signal);
      const call = error instanceof ConnectError ? '' : `${method} ${path} failed: `;
      const Failure = (error as NodeJS.ErrnoException).code === 'ECONNRESET' ? HangUpError : ProviderError;
      throw new Failure('DEPENDENCY', `cannot reach Proxmox: ${call}${messageOf(error)}`);
    } finally {
      end();
    }
    return dataOf(`${method} ${path}`, response);
  }

  private async connectToAny(exchange: (url: string) => Promise<HttpReply>): Promise<HttpReply> {
    const failures: string[] = [];
    for (const url of new Set([this.url, ...this.connections.urls])) {
      try {
        const response = await exchange(url);
        this.url = failures.length === 0 ? this.url : url;
        return response;
      } catch (error) {
        if (!(error instanceof ConnectError)) {
          throw error;
        }
        failures.push(error.message);
        this.connections.demote(url);
      }
    }
    throw new ConnectError(failures.sort().join('; '));
  }
}

/** An upload runs on the host that received it, so a task's host comes from its ID. */
const taskPathOf = (id: string): string => `/nodes/${id.split(':')[1] ?? ''}/tasks/${encodeURIComponent(id)}`;

function dataOf(call: string, { statusCode, statusMessage, body }: HttpReply): unknown {
  const answer: Answer = { ...(parseJson(body) as Answer | undefined) };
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

/** Maps with a few calls at a time, because Proxmox has only a few API workers. */
export async function inBatches<T, R>(items: readonly T[], call: (item: T) => Promise<R>): Promise<R[]> {
  const results: R[] = [];
  for (let at = 0; at < items.length; at += PARALLEL_CALLS) {
    results.push(...(await Promise.all(items.slice(at, at + PARALLEL_CALLS).map(call))));
  }
  return results;
}
