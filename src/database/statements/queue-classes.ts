/** SQL that tells the class of a reconcile key `k`, and since when its work has waited. */

/** When an object that does bulk work must next be checked. With the delay of the sweep, that is once a minute. */
const CHECK_AT = `k.started_at + interval '50 seconds'`;

/** Whether the key's next reconcile is bulk work. */
export const IS_BULK = `(k.urgency = 'bulk'
  OR (k.urgency = 'bulk-with-checks' AND ${CHECK_AT} > greatest(now(), k.due_at)) IS TRUE)`;

const IS_WAITING = `k.due_at <= now() AND (k.owner IS NULL OR k.lease_expires_at < now())`;

/** Null if no urgent work of the key waits. */
export const URGENT_WAITS_SINCE = `CASE WHEN ${IS_WAITING} AND NOT ${IS_BULK}
  THEN greatest(k.due_at, CASE WHEN k.urgency = 'bulk-with-checks' THEN ${CHECK_AT} END) END`;

/** Null if no bulk work of the key waits. A check does not end the wait. */
export const BULK_WAITS_SINCE = `least(k.queued_since, CASE WHEN ${IS_WAITING} AND k.urgency <> 'urgent' THEN k.due_at END)`;
