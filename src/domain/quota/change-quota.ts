/** A partial update of a quota. Whatever it does not name stays as it is. */
import { QUOTA_KINDS, type QuotaDefaults, type QuotaKind } from './check-quota';
import type { SizeLimits } from './size-quotas';

/** Removes a limit, so that its default applies. */
export const USE_DEFAULT = 'default';

type Changed<T> = T | typeof USE_DEFAULT;
type Entries<T> = Readonly<Record<string, T>>;
type StoredAmounts = Omit<QuotaDefaults, 'sizes'>;

export type QuotaChange = Readonly<Partial<Record<QuotaKind, Changed<number> | undefined>>> & {
  readonly classes?: Entries<Changed<number>> | undefined;
  /** Null is no limit. */
  readonly sizes?: Entries<Changed<number | null>> | undefined;
};

export function changeAmounts(
  stored: StoredAmounts,
  change: QuotaChange,
  defaults: StoredAmounts,
): StoredAmounts {
  const amounts = QUOTA_KINDS.map((kind) => {
    const wanted = change[kind] ?? stored[kind];
    return [kind, wanted === USE_DEFAULT ? defaults[kind] : wanted];
  });
  return Object.fromEntries(amounts) as StoredAmounts;
}

/** Changes the limits of sizes or classes by name. */
export function changeLimits<T>(stored: Entries<T>, change: Entries<Changed<T>> = {}): Entries<T> {
  const merged = Object.entries({ ...stored, ...change });
  return Object.fromEntries(merged.filter(([, limit]) => limit !== USE_DEFAULT)) as Entries<T>;
}

export type QuotaLimits = Readonly<Partial<Record<QuotaKind, number | undefined>>> & {
  /** Replaces the limits for offered classes; absent keeps them. */
  readonly classes?: Readonly<Record<string, number>> | undefined;
  /** Likewise for control-plane sizes. */
  readonly sizes?: SizeLimits | undefined;
};
