/** SQL that tells the class of a reconcile key `k`, and since when its work has waited. */

/** When an object that does bulk work must next be checked: once a minute with the sweep's delay, unless it is watched. */
const CHECK_AT = `coalesce(k.check_at, k.started_at + interval '50 seconds')`;

/** Whether the key's next reconcile is bulk work. */
export const IS_BULK = `(k.urgency = 'bulk'
  OR (k.urgency = 'bulk-with-checks' AND ${CHECK_AT} > greatest(now(), k.due_at)) IS TRUE)`;

const IS_FREE = `(k.owner IS NULL OR k.lease_expires_at < now())`;
const IS_WAITING = `k.due_at <= now() AND ${IS_FREE}`;

/** Null if no urgent work of the key waits. */
export const URGENT_WAITS_SINCE = `CASE WHEN ${IS_WAITING} AND NOT ${IS_BULK}
  THEN greatest(k.due_at, CASE WHEN k.urgency = 'bulk-with-checks' THEN ${CHECK_AT} END) END`;

/** Null if no bulk work of the key waits. Neither a check nor a reconcile in which the worker lagged ends the wait. */
export const BULK_WAITS_SINCE = `least(CASE WHEN ${IS_FREE} THEN k.queued_since END,
  CASE WHEN k.urgency = 'bulk' THEN k.unobserved_since END,
  CASE WHEN ${IS_WAITING} AND k.urgency <> 'urgent' THEN k.due_at END)`;
