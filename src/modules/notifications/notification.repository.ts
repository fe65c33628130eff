import { Injectable } from '@nestjs/common';
import type { Notification } from '../../domain/notifications/notification';
import {
  CLUSTER_CREATED,
  CLUSTER_DELETED,
  CLUSTER_READY,
  SUPPORT_SESSION_OPENED,
} from '../../domain/notifications/notification-table';
import type { PublishedEvent, RoutedNotification, Subscriber } from '../../domain/notifications/route-event';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { newId } from '../../platform/ids';
import { LINE, nextDeliveries } from './next-deliveries.repository';
import { SECRET_PREFIX } from './webhook-secrets';
import type { WebhookRow } from './webhook.repository';

/** The outbox rows with sequence numbers above `from`, up to `to`. */
export interface OutboxRange {
  readonly from: bigint;
  readonly to: bigint;
}

export interface ClaimedDelivery extends Pick<
  WebhookRow,
  'url' | 'secretId' | 'authHeaderName' | 'authSecretId'
> {
  readonly id: string;
  readonly webhookId: string;
  readonly inPlatform: boolean;
  readonly notification: Notification;
  /** Includes this attempt. */
  readonly attempts: number;
  /** How many of those the retry schedule called for. */
  readonly scheduledAttempts: number;
  /** This attempt is ahead of the schedule, because a later delivery waits for it. */
  readonly isEarly: boolean;
}

export interface AttemptResult {
  readonly responseStatus: number | null;
  /** Null if the receiver accepted the notification. */
  readonly error: string | null;
  /** How long the receiver asked to get no request. */
  readonly pauseMs?: number;
}

const RANGE_ROWS = 1_000;
/** The limits of each webhook's log. */
const MAX_PENDING = 1_000;
const MAX_FINISHED = 200;
const KEPT_DAYS = 30;

/** The worker's view of the outbox and of all tenants' deliveries. */
@Injectable()
export class NotificationRepository {
  constructor(private readonly prisma: SystemPrisma) {}

  /** The next rows that have not been turned into deliveries; undefined if there are none. */
  async unread(): Promise<OutboxRange | undefined> {
    const [range] = await this.prisma.$queryRaw<OutboxRange[]>`
      SELECT c.seq AS "from", max(o.seq) AS "to"
      FROM notification_cursor c, LATERAL (SELECT seq FROM outbox WHERE seq > c.seq ORDER BY seq LIMIT ${RANGE_ROWS}) o
      GROUP BY c.seq`;
    return range;
  }

  /**
   * The range's events that have one of these reasons, in order. The event and its cluster must still be in the outbox
   * row's tenant, so a new owner gets no earlier events. The name of a deleted cluster comes from its backup schedule or
   * its operations, which outlast it.
   */
  events({ from, to }: OutboxRange, reasons: readonly string[]): Promise<PublishedEvent[]> {
    return this.prisma.$queryRaw<PublishedEvent[]>`
      SELECT t.id::text AS "tenantId", t.name AS tenant, t.kind AS "tenantKind", o.created_at AS at,
             o.seq::text AS "outboxSeq", found.*,
             ARRAY(
               SELECT e.reason FROM events e
               WHERE found.reason = ${CLUSTER_DELETED} AND e.tenant_id = o.tenant_id AND e.cluster_id = o.object_id
               GROUP BY e.reason ORDER BY max(e.last_at)
             ) AS "earlierReasons"
      FROM outbox o JOIN tenants t ON t.id = o.tenant_id, LATERAL (
        SELECT named.cluster, CASE e.reason WHEN ${CLUSTER_READY} THEN e.cluster_id::text END AS "clusterId",
               e.reason, e.message, e.topic,
               e.cluster_id IS NOT NULL AND (c.id IS NULL OR c.delete_requested_at IS NOT NULL) AS "isDeleting"
        FROM events e LEFT JOIN clusters c ON c.id = e.cluster_id, LATERAL (
          SELECT coalesce(
            c.name,
            (SELECT b.cluster_name FROM backup_schedules b WHERE b.tenant_id = e.tenant_id AND b.cluster_id = e.cluster_id),
            (SELECT p.cluster_name FROM operations p WHERE p.tenant_id = e.tenant_id AND p.cluster_id = e.cluster_id
             ORDER BY p.created_at DESC LIMIT 1)
          ) AS cluster
        ) named
        WHERE o.kind = 'Event' AND e.id = o.object_id AND e.tenant_id = o.tenant_id
          AND (c.id IS NULL OR c.tenant_id = e.tenant_id) AND (e.cluster_id IS NULL OR named.cluster IS NOT NULL)
        UNION ALL
        (SELECT p.cluster_name, o.object_id::text,
           CASE o.change WHEN 'created' THEN ${CLUSTER_CREATED}::text ELSE ${CLUSTER_DELETED}::text END, '', NULL::text, false
         FROM operations p
         WHERE o.kind = 'Cluster' AND o.change <> 'updated' AND p.tenant_id = o.tenant_id AND p.cluster_id = o.object_id
         ORDER BY p.created_at DESC LIMIT 1)
        UNION ALL
        SELECT NULL, NULL, ${SUPPORT_SESSION_OPENED}::text, format('%s opened a support session on %s: %s', s.staff,
          (SELECT string_agg(named ->> 'name', ', ') FROM jsonb_array_elements(s.clusters) named), s.reason), NULL, false
        FROM support_sessions s WHERE o.kind = 'SupportSession' AND o.change = 'created' AND s.id = o.object_id
      ) found
      WHERE o.seq > ${from} AND o.seq <= ${to} AND found.reason = ANY (${[...reasons]}::text[])
      ORDER BY o.seq`;
  }

  /** The enabled webhooks of these tenants and of the platform. */
  subscribers(tenantIds: readonly string[]): Promise<Subscriber[]> {
    return this.prisma.$queryRaw<Subscriber[]>`
      SELECT w.id::text, t.id::text AS "tenantId", t.kind = 'platform' AS "inPlatform", w.events, w.created_at AS "createdAt"
      FROM webhooks w JOIN tenants t ON t.id = w.tenant_id
      WHERE w.enabled AND t.deleted_at IS NULL AND (t.kind = 'platform' OR t.id = ANY (${[...tenantIds]}::uuid[]))`;
  }

  /** Atomically creates the deliveries and marks the range as read. Does nothing if another worker was first. */
  async queue({ from, to }: OutboxRange, notifications: readonly RoutedNotification[]): Promise<void> {
    const rows = JSON.stringify(notifications.map((one) => ({ id: newId(), ...one })));
    await this.prisma.$executeRaw`
      WITH moved AS (UPDATE notification_cursor SET seq = ${to} WHERE seq = ${from} RETURNING seq)
      INSERT INTO webhook_deliveries (id, tenant_id, webhook_id, notification, outbox_seq, incident, ends_incident)
      SELECT given.* FROM moved, jsonb_to_recordset(${rows}::jsonb)
        AS given (id uuid, "tenantId" uuid, "webhookId" uuid, notification jsonb, "outboxSeq" bigint, incident text,
                  "endsIncident" boolean)`;
  }

  /** Claims at most one delivery of each webhook that has no attempt in progress. Tenants take turns. */
  claim(limit: number, claimMs: number, webhookId?: string): Promise<ClaimedDelivery[]> {
    return this.prisma.$queryRaw<ClaimedDelivery[]>`
      WITH heads AS (${nextDeliveries(webhookId)}),
      fair AS (
        SELECT id, attempts FROM heads
        ORDER BY row_number() OVER (PARTITION BY tenant_id ORDER BY due_at), due_at LIMIT ${limit}
      ),
      -- The number of attempts differs if another worker has claimed the delivery meanwhile.
      locked AS (
        SELECT d.id FROM webhook_deliveries d JOIN fair USING (id, attempts)
        WHERE d.state = 'Pending' FOR UPDATE OF d SKIP LOCKED
      )
      UPDATE webhook_deliveries d
      SET attempts = d.attempts + 1, early_attempts = d.early_attempts + (d.next_attempt_at > now())::int,
          last_attempt_at = now(), claimed_until = now() + ${claimMs} * interval '1 millisecond'
      FROM locked, webhooks w JOIN tenants t ON t.id = w.tenant_id
      WHERE d.id = locked.id AND w.id = d.webhook_id
      RETURNING d.id::text, w.id::text AS "webhookId", t.kind = 'platform' AS "inPlatform", d.notification, d.attempts,
                d.attempts - d.early_attempts AS "scheduledAttempts", d.next_attempt_at > now() AS "isEarly",
                w.url, w.secret_id::text AS "secretId", w.auth_header_name AS "authHeaderName",
                w.auth_secret_id::text AS "authSecretId"`;
  }

  /**
   * Ends an attempt, unless another worker has taken it over. Without `retryInMs`, a failure is final. If the end of an
   * incident was delivered, it drops that incident's deliveries which the end has overtaken, and returns their number.
   */
  record(
    { id, attempts }: ClaimedDelivery,
    { responseStatus, error, pauseMs }: AttemptResult,
    retryInMs: number | undefined,
  ): Promise<number> {
    const state = error === null ? 'Delivered' : retryInMs === undefined ? 'Failed' : 'Pending';
    // A claim that lasts for the pause holds back all of the webhook's deliveries. An early attempt keeps the schedule.
    return this.prisma.$executeRaw`
      WITH recorded AS (
        UPDATE webhook_deliveries d
        SET state = ${state}, response_status = ${responseStatus}, error = ${error},
            claimed_until = now() + ${pauseMs ?? null}::int * interval '1 millisecond',
            next_attempt_at = CASE WHEN ${state === 'Pending'}
              THEN greatest(next_attempt_at, now() + ${retryInMs ?? null}::int * interval '1 millisecond') END
        WHERE id = ${id}::uuid AND attempts = ${attempts}
        RETURNING webhook_id, ${LINE} AS line, outbox_seq, state, incident, ends_incident
      )
      UPDATE webhook_deliveries d
      SET state = 'Failed', next_attempt_at = NULL, error = 'dropped, because the end of its incident was delivered first'
      FROM recorded r
      WHERE r.state = 'Delivered' AND r.ends_incident AND d.webhook_id = r.webhook_id AND d.state = 'Pending'
        AND ${LINE} = r.line AND d.incident = r.incident AND d.outbox_seq < r.outbox_seq`;
  }

  /** Disables the delivery's webhook, unless its URL has changed since the claim. */
  async disable({ webhookId: id, url, secretId }: ClaimedDelivery): Promise<void> {
    await this.prisma.webhook.updateMany({ where: { id, url, secretId }, data: { enabled: false } });
  }

  /** Enforces the limits of the delivery log and deletes unused secrets. Returns how many pending deliveries it dropped. */
  async prune(): Promise<number> {
    const dropped = await this.prisma.$executeRaw`
      UPDATE webhook_deliveries
      SET state = 'Failed', next_attempt_at = NULL, error = ${`dropped, because over ${MAX_PENDING} notifications were pending`}
      WHERE state = 'Pending' AND id IN (
        SELECT id FROM (
          SELECT id, row_number() OVER (PARTITION BY webhook_id ORDER BY id DESC) AS place
          FROM webhook_deliveries WHERE state = 'Pending'
        ) pending WHERE place > ${MAX_PENDING})`;
    await this.prisma.$executeRaw`
      DELETE FROM webhook_deliveries WHERE id IN (
        SELECT id FROM (
          SELECT id, webhook_id, state, created_at,
                 row_number() OVER (PARTITION BY webhook_id, state = 'Pending' ORDER BY id DESC) AS place
          FROM webhook_deliveries
        ) d
        WHERE (state <> 'Pending' AND place > ${MAX_FINISHED}) OR created_at < now() - ${KEPT_DAYS} * interval '1 day'
           OR NOT EXISTS (SELECT FROM webhooks w WHERE w.id = d.webhook_id))`;
    // A secret is stored before its webhook, so a new one is not yet unused.
    await this.prisma.$executeRaw`
      DELETE FROM secrets s
      WHERE starts_with(name, ${SECRET_PREFIX}) AND created_at < now() - interval '10 minutes'
        AND NOT EXISTS (SELECT FROM webhooks w WHERE s.name = ${SECRET_PREFIX} || w.secret_id::text)
        AND NOT EXISTS (SELECT FROM webhooks w WHERE s.name = ${SECRET_PREFIX} || w.auth_secret_id::text)`;
    return dropped;
  }
}
