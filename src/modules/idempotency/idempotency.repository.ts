import type { TenantTx } from '../tenancy/tenant-unit-of-work';

/** Identifies an idempotent request. The key is kept for 24 hours from its first use. */
interface IdempotencyScope {
  /** The caller's token ID. */
  readonly principal: string;
  /** The request's method and path. */
  readonly route: string;
  readonly key: string;
}

/** One attempt's hold on a key. After a minute without a commit, a retry may take the key over. */
export interface HeldKey extends IdempotencyScope {
  readonly createdAt: Date;
}

export type IdempotencyClaim =
  | { readonly kind: 'first' }
  | { readonly kind: 'running' }
  | { readonly kind: 'mismatch' }
  /** The request committed, but its response was never stored. */
  | { readonly kind: 'lost' }
  | { readonly kind: 'done'; readonly status: number; readonly response: unknown };

export abstract class IdempotencyRepository {
  abstract claim(
    tx: TenantTx,
    held: HeldKey,
    requestHash: Uint8Array<ArrayBuffer>,
  ): Promise<IdempotencyClaim>;
  /** Call it in the request's own transaction. Returns false if a retry has taken the key over. */
  abstract markCommitted(tx: TenantTx, held: HeldKey): Promise<boolean>;
  abstract complete(tx: TenantTx, held: HeldKey, status: number, response: unknown): Promise<void>;
  /** Frees the key after a failed request. */
  abstract release(
    tx: TenantTx,
    held: HeldKey,
    options: { readonly evenIfCommitted: boolean },
  ): Promise<void>;
}
