/** One channel to the server; every call on it has a deadline and can be aborted. */
import { Client, status, type ChannelOptions } from '@grpc/grpc-js';
import { createTls } from '../../platform/network/grpc-tls';
import { unary, type UnaryMethod } from '../../platform/plumbing/grpc-unary';
import { reasonOf, throwIfAborted } from './wait';

/** Reconnect quickly, and detect a dead peer within a minute. */
const OPTIONS: ChannelOptions = {
  'grpc.keepalive_time_ms': 30_000,
  'grpc.keepalive_timeout_ms': 10_000,
  'grpc.initial_reconnect_backoff_ms': 100,
  'grpc.min_reconnect_backoff_ms': 100,
  'grpc.max_reconnect_backoff_ms': 2_000,
  'grpc.use_local_subchannel_pool': 1,
  'grpc.enable_http_proxy': 0,
};

export interface CallLimits {
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

export interface ClientKey {
  readonly keyPem: string;
  readonly certificatePem: string;
}

export class ProviderConnection {
  private readonly client: Client;
  private calls = 0;
  private isRetired = false;

  /** Without a client key, only `Register` succeeds. */
  constructor(endpoint: string, caPem: string, key?: ClientKey) {
    const ca = Buffer.from(caPem);
    const secure =
      key === undefined
        ? createTls(ca)
        : createTls(ca, Buffer.from(key.keyPem), Buffer.from(key.certificatePem));
    this.client = new Client(endpoint, secure, OPTIONS);
  }

  /** Makes a call. Rejects with gRPC's ServiceError, or with the signal's abort reason. */
  async call<Req, Res>(method: UnaryMethod<Req, Res>, request: Req, limits: CallLimits): Promise<Res> {
    const { timeoutMs, signal } = limits;
    throwIfAborted(signal);
    this.calls += 1;
    try {
      return await unary(this.client, method, request, Date.now() + timeoutMs, { signal });
    } catch (error) {
      throw signal.aborted ? reasonOf(signal) : error;
    } finally {
      this.calls -= 1;
      this.closeWhenUnused();
    }
  }

  /** Closes the connection once its calls in progress have ended. */
  retire(): void {
    this.isRetired = true;
    this.closeWhenUnused();
  }

  private closeWhenUnused(): void {
    if (this.isRetired && this.calls === 0) {
      this.client.close();
    }
  }
}

/** Returns the error's gRPC status code, if it has one. */
export function statusOf(error: unknown): number | undefined {
  const code: unknown = error instanceof Error && 'code' in error ? error.code : undefined;
  return typeof code === 'number' ? code : undefined;
}

/** The error message without its status prefix. For a failed `fetch`, its cause. */
export function messageOf(error: unknown): string {
  if (!(error instanceof Error)) {
    return String(error);
  }
  if ('details' in error && typeof error.details === 'string') {
    return error.details;
  }
  const cause = error.cause as NodeJS.ErrnoException | undefined;
  return cause?.message || cause?.code || error.message;
}

export function isTransient(error: unknown): boolean {
  switch (statusOf(error)) {
    case status.UNAVAILABLE:
    case status.DEADLINE_EXCEEDED:
    case status.CANCELLED:
    case status.INTERNAL:
    case status.UNKNOWN:
    case status.ABORTED:
    case status.RESOURCE_EXHAUSTED:
    case status.UNAUTHENTICATED: // the session gets a new certificate meanwhile
      return true;
    default:
      return false;
  }
}
