/** One lease on a provider's state. Unlike a request's lease it survives a server outage, unless another agent takes it. */
import { status } from '@grpc/grpc-js';
import {
  ProviderServiceService,
  type LeaseStateResponse,
} from '../../generated/proto/quorate/provider/v1/provider';
import type { UnaryMethod } from '../../platform/plumbing/grpc-unary';
import { oneAtATime } from '../../platform/plumbing/one-at-a-time';
import type { AgentSession } from './agent-session';
import { BackOff } from './back-off';
import type { JoinSigning, ProviderState } from './infra-provider';
import { isTransient, statusOf } from './provider-connection';
import { limitTime, pause, throwIfAborted } from './wait';

const CALL_MS = 5_000;
const RELEASE_MS = 2_000;
const LOST: number = status.FAILED_PRECONDITION;
const FULL: number = status.RESOURCE_EXHAUSTED;

export class HeldState implements ProviderState {
  readonly entries = new Map<string, Uint8Array>();
  readonly signal: AbortSignal;
  isExpired = false;
  signing: JoinSigning | undefined;
  private readonly ended = new AbortController();
  private readonly listeners: (() => void)[] = [];
  private fencingToken = 0n;
  private durationMs = 0;
  private expiry: NodeJS.Timeout | undefined;
  private sequence = 0;
  private readonly inTurn = oneAtATime();

  /** After `stop` the provider is told to finish, and can still write until `release`. */
  constructor(
    private readonly session: Pick<AgentSession, 'call'>,
    stop: AbortSignal,
  ) {
    this.signal = AbortSignal.any([stop, this.ended.signal]);
  }

  /** Takes the lease and loads the entries. Rejects with FAILED_PRECONDITION if another agent holds it. */
  async take(): Promise<void> {
    await this.lease(this.signal);
    void this.keep();
    const { fencingToken } = this;
    for (let afterKey: string | undefined = ''; afterKey !== undefined;) {
      const request: { fencingToken: bigint; afterKey: string } = { fencingToken, afterKey };
      const { entries } = await this.retry(this.signal, () =>
        this.call(ProviderServiceService.listState, request, this.signal),
      );
      entries.forEach(({ key, value }) => this.entries.set(key, value));
      afterKey = entries.at(-1)?.key;
    }
  }

  onChange(listener: () => void): void {
    this.listeners.push(listener);
  }

  write(key: string, value: Uint8Array | undefined): Promise<void> {
    const { signal } = this.ended;
    this.sequence += 1;
    const { fencingToken, sequence } = this;
    const request = { fencingToken, sequence, key, value: value && Buffer.from(value) };
    return this.inTurn(async () => {
      await this.retry(signal, () => this.call(ProviderServiceService.writeState, request, signal));
    });
  }

  /** Never rejects: a lease that is not released expires. */
  async release(): Promise<void> {
    const { fencingToken } = this;
    this.end('the lease was released');
    if (fencingToken !== 0n) {
      const { signal, end } = limitTime(RELEASE_MS, []);
      await this.call(ProviderServiceService.releaseState, { fencingToken }, signal).then(end, end);
    }
  }

  private async keep(): Promise<void> {
    const { signal } = this.ended;
    try {
      for (;;) {
        await pause(this.durationMs / 3, signal);
        await this.retry(signal, () => this.lease(signal));
      }
    } catch {
      this.end("the lease on the provider's state is lost");
    }
  }

  private async lease(signal: AbortSignal): Promise<void> {
    const askedAtMs = performance.now();
    const request = { fencingToken: this.fencingToken };
    const { lease, signing }: LeaseStateResponse = await this.call(
      ProviderServiceService.leaseState,
      request,
      signal,
    );
    this.fencingToken = lease?.fencingToken ?? 0n;
    this.durationMs = Math.max(1, lease?.durationSeconds ?? 0) * 1000;
    this.signing = signing;
    clearTimeout(this.expiry);
    this.expiry = setTimeout(() => this.announce(true), askedAtMs + this.durationMs - performance.now());
    this.announce(false);
  }

  private announce(isExpired: boolean): void {
    this.isExpired = isExpired;
    this.listeners.forEach((listener) => listener());
  }

  private end(reason: string): void {
    clearTimeout(this.expiry);
    this.ended.abort(new Error(reason));
  }

  private async retry<T>(signal: AbortSignal, attempt: () => Promise<T>): Promise<T> {
    const backOff = new BackOff({ firstMs: 250, maxMs: 2_000 });
    for (;;) {
      throwIfAborted(signal);
      try {
        return await attempt();
      } catch (error) {
        if (statusOf(error) === LOST) {
          this.end("the lease on the provider's state is lost");
        }
        // Waiting for room would also block the deletions that make room.
        if (!isTransient(error) || statusOf(error) === FULL) {
          throw error;
        }
        await pause(backOff.nextMs(), signal);
      }
    }
  }

  private call<Req, Res>(method: UnaryMethod<Req, Res>, request: Req, signal: AbortSignal): Promise<Res> {
    return this.session.call(method, request, { timeoutMs: CALL_MS, signal });
  }
}
