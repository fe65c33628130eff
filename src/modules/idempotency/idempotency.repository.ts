import type { TenantTx } from '../tenancy/tenant-unit-of-work';

/** Identifies an idempotent request. The key is kept for 24 hours from its first use. */
export interface IdempotencyScope {
  /** The caller's token ID. */
  readonly principal: string;
  /** The request's method and path. */
  readonly route: string;
  readonly key: string;
}

export type IdempotencyClaim =
  | { readonly kind: 'first' }
  | { readonly kind: 'running' }
  | { readonly kind: 'mismatch' }
  | { readonly kind: 'done'; readonly status: number; readonly response: unknown };

export abstract class IdempotencyRepository {
  abstract claim(
    tx: TenantTx,
    scope: IdempotencyScope,
    requestHash: Uint8Array<ArrayBuffer>,
    now: Date,
  ): Promise<IdempotencyClaim>;
  abstract complete(tx: TenantTx, scope: IdempotencyScope, status: number, response: unknown): Promise<void>;
  /** Frees the key after a failed request. */
  abstract release(tx: TenantTx, scope: IdempotencyScope): Promise<void>;
}
