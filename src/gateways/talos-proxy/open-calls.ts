/** Tracks open calls: per-tenant limits, deadlines and reauthentication. */
import { status } from '@grpc/grpc-js';
import type { Http2Session } from 'node:http2';
import { DomainError } from '../../domain/shared/errors';
import { isRefusal } from '../../modules/access/lost-access';
import type { TalosCredential } from '../../modules/talos-access/talos-callers';
import { KeyedSemaphore } from '../../platform/keyed-semaphore';
import type { GrpcResponse } from './grpc-response';

export interface OpenCall {
  readonly credential: TalosCredential;
  /** The token that the credential stood for when the call was admitted. */
  readonly tokenId: string;
  readonly answer: GrpcResponse;
}

export interface OpenCallsOptions {
  readonly perTenant: number;
  /** Rejects once the caller has lost access. */
  readonly confirm: (credential: TalosCredential, tokenId: string) => Promise<void>;
  readonly refuse: (answer: GrpcResponse, error: unknown) => void;
}

export class OpenCalls {
  private readonly open = new Set<OpenCall>();
  private readonly places: KeyedSemaphore;

  constructor(private readonly options: OpenCallsOptions) {
    this.places = new KeyedSemaphore(options.perTenant);
  }

  areOn(session: Http2Session): boolean {
    return [...this.open].some(({ answer }) => answer.stream.session === session);
  }

  /** Registers an open call. Throws TALOS_CALL_LIMIT. */
  enter(call: OpenCall, tenantId: string, timeoutMs: number | undefined): void {
    const { answer } = call;
    const leave = this.places.take(tenantId);
    if (leave === undefined) {
      const message = `this tenant has reached its limit of ${this.options.perTenant} open calls`;
      throw new DomainError('limited', 'TALOS_CALL_LIMIT', message, { help: 'End some of them first.' });
    }
    const late = (): void => answer.fail(status.DEADLINE_EXCEEDED, 'the call to the machine timed out');
    const timer = timeoutMs === undefined ? undefined : setTimeout(late, timeoutMs);
    const end = (): void => {
      clearTimeout(timer);
      this.open.delete(call);
      leave();
    };
    if (answer.over.aborted) {
      end();
    } else {
      this.open.add(call);
      answer.over.addEventListener('abort', end);
    }
  }

  /** Ends the calls of those who have lost access. A certificate's own expiry ends none. */
  confirmAll(): void {
    for (const { credential, tokenId, answer } of this.open) {
      this.options
        .confirm(credential, tokenId)
        .catch((error: unknown) => isRefusal(error) && this.options.refuse(answer, error));
    }
  }
}
