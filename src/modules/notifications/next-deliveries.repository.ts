/**
 * Decides which delivery each webhook gets next. A webhook has one line of deliveries for each cluster, and one for each
 * tenant's other notifications. Lines go by name, because that is all that a receiver knows of a cluster.
 *
 * - Before any other delivery of a line is attempted, the first one is, even if it is not due.
 * - While a new delivery waits, each earlier one gets such an early attempt.
 * - A delivery passes those that still fail only after it has waited `ORDER_WAIT_MS`.
 */
import { TEST_TYPE } from '../../domain/notifications/notification';
import { ORDER_WAIT_MS } from '../../domain/notifications/retry-schedule';
import { Prisma } from '../../generated/prisma/client';

/** The line of the delivery `d`. */
export const LINE = Prisma.sql`concat_ws('/', d.notification #>> '{data,tenant}', d.notification #>> '{data,cluster}')`;

/** Selects at most one delivery of each webhook that has neither an attempt in progress nor a pause. */
export const nextDeliveries = (webhookId: string | undefined): Prisma.Sql => Prisma.sql`
  WITH free AS (
    SELECT w.id, w.enabled FROM webhooks w
    WHERE w.id IN (SELECT webhook_id FROM webhook_deliveries WHERE state = 'Pending' AND next_attempt_at <= now())
      AND w.id = coalesce(${webhookId ?? null}::uuid, w.id)
      AND NOT EXISTS (SELECT FROM webhook_deliveries busy WHERE busy.webhook_id = w.id AND busy.claimed_until > now())
  ),
  pending AS (
    SELECT d.id, d.webhook_id, d.tenant_id, d.outbox_seq, d.attempts, d.created_at, d.last_attempt_at, d.next_attempt_at,
           ${LINE} AS line, is_test, waits_until, d.next_attempt_at <= now() AS is_due,
           -- A clock that was set back must not prolong the wait.
           now() BETWEEN d.created_at - interval '1 second' AND waits_until AS is_new,
           -- An attempt that was interrupted, or answered with Retry-After, lets no other delivery pass.
           coalesce(CASE WHEN d.claimed_until IS NULL THEN d.last_attempt_at END, '-infinity') AS failed_at
    FROM free JOIN webhook_deliveries d ON d.webhook_id = free.id, LATERAL (
      SELECT d.notification ->> 'type' = ${TEST_TYPE} AS is_test,
             d.created_at + ${ORDER_WAIT_MS} * interval '1 millisecond' AS waits_until
    ) derived
    WHERE d.state = 'Pending' AND (free.enabled OR is_test)
  ),
  lined_up AS (
    SELECT *, lead(id) OVER later IS NULL AS is_first,
           max(greatest(next_attempt_at, CASE WHEN waits_until < now() THEN waits_until END))
             FILTER (WHERE is_due) OVER later AS later_due_at,
           max(created_at) FILTER (WHERE is_new) OVER later AS later_created_at
    FROM pending
    WINDOW later AS (
      PARTITION BY webhook_id, is_test, line ORDER BY outbox_seq DESC, id DESC
      ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING
    )
  ),
  next_in_line AS (
    SELECT DISTINCT ON (webhook_id, is_test, line) * FROM lined_up
    WHERE CASE WHEN is_first THEN is_due OR failed_at < later_due_at
               ELSE NOT is_new AND (is_due OR failed_at < later_created_at) END
    ORDER BY webhook_id, is_test, line, outbox_seq, id
  )
  -- The line that has waited longest goes first, so that one which keeps failing holds up no other.
  SELECT DISTINCT ON (webhook_id) id, tenant_id, attempts, least(next_attempt_at, later_due_at) AS due_at
  FROM next_in_line ORDER BY webhook_id, is_test DESC, coalesce(last_attempt_at, created_at), outbox_seq, id`;
