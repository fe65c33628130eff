/** A machine's record in the discovery service. Its data and endpoints are encrypted with the cluster's secret. */
import { DomainError } from '../shared/errors';

export const MAX_AFFILIATES = 2048;
const MAX_DATA_BYTES = 2048;
const MAX_ENDPOINT_BYTES = 32;
const MAX_ENDPOINTS = 64;
export const MAX_TTL_MS = 30 * 60_000;

export interface StoredAffiliate {
  readonly id: string;
  readonly data: Uint8Array;
  /** Each endpoint in hex, with its expiry in epoch milliseconds. */
  readonly endpoints: Readonly<Record<string, number>>;
  readonly expiresAt: Date;
}

export interface AffiliateUpdate {
  readonly id: string;
  /** The encrypted record. Undefined when a peer only reports the machine's endpoints. */
  readonly data: Uint8Array | undefined;
  /** Encrypted endpoints, in hex. */
  readonly endpoints: readonly string[];
  readonly ttlMs: number;
}

function demand(holds: boolean, message: string): void {
  if (!holds) {
    throw new DomainError('invalid', 'REQUEST_INVALID', message);
  }
}

export function checkAffiliateId(id: string): void {
  demand(/^[ -~]{1,256}$/.test(id), 'affiliate_id must be 1 to 256 printable ASCII characters');
}

export function checkUpdate({ id, data, endpoints, ttlMs }: AffiliateUpdate): void {
  checkAffiliateId(id);
  demand((data?.length ?? 0) <= MAX_DATA_BYTES, `affiliate_data must be at most ${MAX_DATA_BYTES} bytes`);
  demand(
    endpoints.every((hex) => hex !== '' && hex.length <= 2 * MAX_ENDPOINT_BYTES),
    `an endpoint must be 1 to ${MAX_ENDPOINT_BYTES} bytes`,
  );
  demand(ttlMs > 0 && ttlMs <= MAX_TTL_MS, 'ttl must be positive and at most 30 minutes');
}

/**
 * Updates a discovery record. Too many endpoints evict the oldest instead of failing, because Talos stops watching for
 * up to 15 minutes after a refused update.
 */
export function updatedAffiliate(
  before: StoredAffiliate | undefined,
  update: AffiliateUpdate,
  now: Date,
): StoredAffiliate {
  const expiry = now.getTime() + update.ttlMs;
  const endpoints = Object.entries({
    ...before?.endpoints,
    ...Object.fromEntries(update.endpoints.map((hex) => [hex, expiry])),
  })
    .sort(([, a], [, b]) => b - a)
    .slice(0, MAX_ENDPOINTS);
  // Only an update from the machine itself extends its record's expiry.
  const record =
    update.data === undefined && before !== undefined && before.data.length > 0
      ? before
      : { data: update.data ?? new Uint8Array(), expiresAt: new Date(expiry) };
  return { ...record, id: update.id, endpoints: Object.fromEntries(endpoints) };
}
