/**
 * The lifetime of a cluster. Its template holds a duration, and its row holds the end, which a request can extend.
 * `plan-expiry.ts` decides when the cluster is deleted.
 */
import type { Violation } from '../shared/errors';
import { formatTime } from '../shared/format-time';
import { TEMPLATE_PATHS } from '../shared/name-inputs';
import type { ExpiryBlocker } from '../shared/cluster-expiry';
import { DAY_MS, MINUTE_MS, SECOND_MS } from '../shared/units';
import type { ClusterSpec } from './cluster-spec';
import { protectionAfterSync, type ProtectedCluster } from './deletion-protection';

/** What the workers have seen of a lifetime. Stored as `clusters.expiry`, with times in ISO 8601. */
export interface ExpiryRecord {
  readonly checkedAt: string;
  /** The length of a full notice. */
  readonly noticeMs: number;
  /** How much of the notice the workers have yet to see pass. Absent until the tenant is notified, and after a hold. */
  readonly noticeLeftMs?: number;
  /** The backup that was requested when the notice ended. It must be newer than `after`. */
  readonly awaitedBackup?: { readonly after: string | null; readonly waitedMs: number };
  /** Why the cluster still exists after its end. */
  readonly blocker?: ExpiryBlocker;
}

export interface Lifetime {
  readonly expiresAt: Date;
  readonly expiry: ExpiryRecord;
}

export interface LifetimeColumns {
  readonly expiresAt: Date | null;
  readonly expiry: ExpiryRecord | null;
}

type StoredCluster = ProtectedCluster & LifetimeColumns;

export const NO_LIFETIME: LifetimeColumns = { expiresAt: null, expiry: null };

export const lifetimeOf = ({ expiresAt, expiry }: LifetimeColumns): Lifetime | undefined =>
  expiresAt === null || expiry === null ? undefined : { expiresAt, expiry };

const SHORTEST_NOTICE_MS = 15 * SECOND_MS;

/** The notice is the last quarter of the time that is left, and at most a day. */
function endingAt(expiresAt: Date, now: Date): Lifetime {
  const quarter = Math.round((expiresAt.getTime() - now.getTime()) / 4);
  const noticeMs = Math.min(DAY_MS, Math.max(SHORTEST_NOTICE_MS, quarter));
  return { expiresAt, expiry: { checkedAt: now.toISOString(), noticeMs } };
}

const later = (time: Date, ms: number): Date => new Date(time.getTime() + ms);

export const checkEveryMs = ({ noticeMs }: ExpiryRecord): number => Math.min(MINUTE_MS, noticeMs / 10);

export const sinceCheckMs = ({ checkedAt }: ExpiryRecord, now: Date): number =>
  now.getTime() - Date.parse(checkedAt);

/** Whether the clock has stepped since the last check, the records are older ones, or no worker has run. */
export function hasTimeJumped(expiry: ExpiryRecord, now: Date): boolean {
  const ms = sinceCheckMs(expiry, now);
  return ms < -MINUTE_MS || ms > checkEveryMs(expiry) + MINUTE_MS;
}

/** A jump in time uses up none of a lifetime: the end moves with it, in either direction. */
export const currentEnd = ({ expiresAt, expiry }: Lifetime, now: Date): Date =>
  hasTimeJumped(expiry, now) ? later(expiresAt, sinceCheckMs(expiry, now)) : expiresAt;

/** A new `ttl` counts from now, and a changed one moves the end by the difference. Undefined if nothing changes. */
export function lifetimeAfterSync(
  existing: StoredCluster | undefined,
  { ttlSeconds }: ClusterSpec,
  now: Date,
): LifetimeColumns | undefined {
  if (ttlSeconds === undefined) {
    return NO_LIFETIME;
  }
  const before = existing?.spec.ttlSeconds;
  const stored = existing && lifetimeOf(existing);
  if (before === ttlSeconds) {
    return undefined;
  }
  return before === undefined || stored === undefined
    ? endingAt(later(now, ttlSeconds * SECOND_MS), now)
    : endingAt(later(currentEnd(stored, now), (ttlSeconds - before) * SECOND_MS), now);
}

/** Keeps a cluster for `seconds` from now. Undefined if it lives that long already. */
export function extendLifetime(lifetime: Lifetime, seconds: number, now: Date): Lifetime | undefined {
  const wanted = later(now, seconds * SECOND_MS);
  return wanted > currentEnd(lifetime, now) ? endingAt(wanted, now) : undefined;
}

/** Without `existing`, it checks only the template. */
export function refuseProtectedLifetime(
  existing: ProtectedCluster | undefined,
  spec: ClusterSpec,
): Violation[] {
  if (spec.ttlSeconds === undefined || !protectionAfterSync(existing, spec)) {
    return [];
  }
  return [
    {
      path: TEMPLATE_PATHS.ttl,
      code: 'LIFETIME_PROTECTED',
      reason: 'A cluster cannot have both a lifetime and deletion protection.',
      remedy:
        spec.features.deletionProtection === true
          ? 'Remove ttl or features.deletionProtection.'
          : `Leave it without a lifetime, or first run: quorate cluster unprotect ${spec.name}`,
    },
  ];
}

export function refusePastEnd(existing: StoredCluster, spec: ClusterSpec, now: Date): Violation[] {
  const end = lifetimeAfterSync(existing, spec, now)?.expiresAt ?? null;
  if (end === null || end > now) {
    return [];
  }
  return [
    {
      path: TEMPLATE_PATHS.ttl,
      code: 'LIFETIME_OVER',
      reason: `This lifetime would have ended at ${formatTime(end)}, because it counts from when the cluster first got one.`,
      remedy: `Choose a longer one. To delete the cluster now, run: quorate cluster delete ${spec.name}`,
    },
  ];
}
