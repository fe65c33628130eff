/**
 * Decides when a cluster's lifetime deletes it. The clock alone never does. Its template and its row must both have the
 * lifetime, its end must have passed, the workers must have seen a whole notice pass without a hold or a jump in time,
 * and a backup from after the notice must exist.
 */
import type { EventDraft } from '../shared/event-draft';
import { EXPIRY_BLOCKER_TEXTS, type ExpiryBlocker } from '../shared/cluster-expiry';
import { formatTime } from '../shared/format-time';
import { HOUR_MS, MINUTE_MS, SECOND_MS } from '../shared/units';
import {
  checkEveryMs,
  currentEnd,
  hasTimeJumped,
  NO_LIFETIME,
  sinceCheckMs,
  type ExpiryRecord,
  type Lifetime,
  type LifetimeColumns,
} from './lifetime';

export const EXPIRY_EVENTS = {
  notice: 'Expiring',
  blocked: 'ExpiryBlocked',
  moved: 'ExpiryMoved',
  dropped: 'LifetimeRemoved',
  expired: 'Expired',
} as const;

export interface ExpiryFacts {
  readonly name: string;
  readonly lifetime: Lifetime;
  /** A server of 0.8.0 writes templates without `ttl`, and leaves the stored end. */
  readonly isInTemplate: boolean;
  readonly hold: Exclude<ExpiryBlocker, 'BackupMissing'> | undefined;
  /** Undefined if the cluster gets no backups, or has no etcd yet. */
  readonly backups: { readonly newestAt: string | null; readonly areFailing: boolean } | undefined;
  readonly now: Date;
}

export interface ExpiryPlan {
  readonly lifetime: LifetimeColumns;
  readonly event?: EventDraft;
  readonly action?: 'back-up' | 'delete';
}

/** How much later than its time a check usually runs. */
const CHECK_DELAY_MS = 10 * SECOND_MS;
/** How long a final backup may keep failing, and how long it may be queued or run. */
const FAILING_LIMIT_MS = 15 * MINUTE_MS;
const BACKUP_LIMIT_MS = HOUR_MS;

export const isCheckDue = (expiry: ExpiryRecord, now: Date): boolean =>
  Math.abs(sinceCheckMs(expiry, now)) >= checkEveryMs(expiry);

export function planExpiry(facts: ExpiryFacts): ExpiryPlan {
  const { lifetime, hold, now } = facts;
  const { noticeLeftMs, blocker } = lifetime.expiry;
  if (!facts.isInTemplate) {
    const message =
      'the cluster no longer expires, because an earlier release wrote its template without ttl';
    return { lifetime: NO_LIFETIME, event: { type: 'Warning', reason: EXPIRY_EVENTS.dropped, message } };
  }
  if (hasTimeJumped(lifetime.expiry, now)) {
    const expiresAt = currentEnd(lifetime, now);
    const message = `the end of the lifetime moved to ${formatTime(expiresAt)}, because the platform's clock jumped or its workers did not run`;
    return {
      lifetime: { expiresAt, expiry: withoutNotice(facts) },
      event: { type: 'Normal', reason: EXPIRY_EVENTS.moved, message },
    };
  }
  if (hold !== undefined) {
    return block(facts, hold);
  }
  if (blocker === 'BackupMissing' && !hasAwaitedBackup(facts)) {
    return block(facts, blocker);
  }
  return noticeLeftMs === undefined ? beginNotice(facts) : continueNotice(facts, noticeLeftMs);
}

const withoutNotice = ({ lifetime, now }: ExpiryFacts): ExpiryRecord => ({
  checkedAt: now.toISOString(),
  noticeMs: lifetime.expiry.noticeMs,
});

/** Ends the notice. It is reported once the cluster should have expired. */
function block(facts: ExpiryFacts, blocker: ExpiryBlocker): ExpiryPlan {
  const { expiresAt, expiry: before } = facts.lifetime;
  if (facts.now < expiresAt) {
    return { lifetime: { expiresAt, expiry: withoutNotice(facts) } };
  }
  const { awaitedBackup } = before;
  const expiry = {
    ...withoutNotice(facts),
    blocker,
    ...(blocker === 'BackupMissing' && awaitedBackup && { awaitedBackup }),
  };
  const message = `the lifetime ended at ${formatTime(expiresAt)}, but the cluster is not deleted, because ${EXPIRY_BLOCKER_TEXTS[blocker]}. A new notice begins when that changes`;
  return {
    lifetime: { expiresAt, expiry },
    ...(before.blocker !== blocker && { event: { type: 'Warning', reason: EXPIRY_EVENTS.blocked, message } }),
  };
}

/** A notice that begins late moves the end, so that the tenant has all of it. */
function beginNotice(facts: ExpiryFacts): ExpiryPlan {
  const { name, lifetime, now } = facts;
  const { noticeMs } = lifetime.expiry;
  const leftMs = lifetime.expiresAt.getTime() - now.getTime();
  if (leftMs > noticeMs + checkEveryMs(lifetime.expiry) + CHECK_DELAY_MS) {
    return { lifetime: { expiresAt: lifetime.expiresAt, expiry: withoutNotice(facts) } };
  }
  const expiresAt = new Date(now.getTime() + Math.max(leftMs, noticeMs));
  const message = `the cluster will be deleted with all its machines at ${formatTime(expiresAt)}. To keep it longer: quorate cluster extend ${name} --ttl DURATION`;
  return {
    lifetime: { expiresAt, expiry: { ...withoutNotice(facts), noticeLeftMs: noticeMs } },
    event: { type: 'Warning', reason: EXPIRY_EVENTS.notice, message },
  };
}

/** One check counts for little more than its interval, so that a small step of the clock cannot end a notice either. */
function seenMs({ lifetime: { expiry }, now }: ExpiryFacts): number {
  const mostMs = Math.min(checkEveryMs(expiry) + CHECK_DELAY_MS, expiry.noticeMs / 2);
  return Math.max(0, Math.min(sinceCheckMs(expiry, now), mostMs));
}

function continueNotice(facts: ExpiryFacts, beforeMs: number): ExpiryPlan {
  const { backups, now } = facts;
  const { expiresAt, expiry: before } = facts.lifetime;
  const expiry = { ...withoutNotice(facts), noticeLeftMs: Math.max(0, beforeMs - seenMs(facts)) };
  if (expiry.noticeLeftMs > 0 || now < expiresAt) {
    return { lifetime: { expiresAt, expiry } };
  }
  if (backups === undefined || hasAwaitedBackup(facts)) {
    const message = `the lifetime ended at ${formatTime(expiresAt)}, so the cluster is deleted`;
    const event = { type: 'Normal', reason: EXPIRY_EVENTS.expired, message } as const;
    return { lifetime: { expiresAt, expiry }, event, action: 'delete' };
  }
  // A deletion goes on without its final backup if that fails, and cannot be undone. So an expiry takes one first.
  if (before.awaitedBackup === undefined) {
    const awaitedBackup = { after: backups.newestAt, waitedMs: 0 };
    return { lifetime: { expiresAt, expiry: { ...expiry, awaitedBackup } }, action: 'back-up' };
  }
  const waitedMs = before.awaitedBackup.waitedMs + seenMs(facts);
  const limitMs = backups.areFailing ? Math.min(before.noticeMs, FAILING_LIMIT_MS) : BACKUP_LIMIT_MS;
  return waitedMs >= limitMs
    ? block(facts, 'BackupMissing')
    : {
        lifetime: { expiresAt, expiry: { ...expiry, awaitedBackup: { ...before.awaitedBackup, waitedMs } } },
      };
}

/** It compares two backups' times, because the clocks of the workers and of the database may differ. */
function hasAwaitedBackup({ lifetime, backups }: ExpiryFacts): boolean {
  if (backups === undefined) {
    return true;
  }
  const { awaitedBackup } = lifetime.expiry;
  if (awaitedBackup === undefined || backups.newestAt === null) {
    return false;
  }
  return awaitedBackup.after === null || Date.parse(backups.newestAt) > Date.parse(awaitedBackup.after);
}
