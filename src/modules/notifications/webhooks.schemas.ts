import { z } from 'zod';
import {
  CLUSTER_INCIDENTS,
  NOTIFICATION_TYPES,
  TEST_TYPE,
  TYPES_WITH_INCIDENT,
} from '../../domain/notifications/notification';
import {
  DELIVERY_STATES,
  isReservedHeader,
  MAX_WEBHOOKS,
  splitHeader,
  WEBHOOK_FORMATS,
} from '../../domain/notifications/webhook';
import { Count, Name, optionalTimeOf, PathName, TenantParams, Time, timeOf } from '../../platform/http/names';
import { pageOf, PageQuery } from '../../platform/http/paging';
import { declareRoute } from '../../platform/http/route';
import type { DeliveryRow, WebhookRow } from './webhook.repository';

const Url = z
  .url({ protocol: /^https?$/, error: 'must be an http or https URL', abort: true })
  .max(2000)
  .refine(
    (text) => /^https?:\/\/[^/?#@\\\s\p{Cc}]+([/?][^#\s\p{Cc}]*)?$/iu.test(text),
    'must have no user name, password, fragment or white space',
  )
  .describe("Where notifications are posted. In Slack's format, it is a secret and is never shown again.");

const Format = z
  .enum(WEBHOOK_FORMATS)
  .describe("standard: JSON signed by the Standard Webhooks scheme. slack: Slack's incoming-webhook format.");

const Events = z
  .array(z.enum(NOTIFICATION_TYPES))
  .max(100)
  .describe(
    'The notification types to send. An empty list means all of them, including future ones, except cluster.created, cluster.ready and cluster.deleted.',
  );

const Enabled = z.boolean().describe('A disabled webhook gets no new notifications, except for tests.');

const AuthHeader = z
  .string()
  .max(4000)
  .regex(
    /^[A-Za-z][\w-]{0,99}: *[!-~][ -~]*$/,
    'must be one line of ASCII text, such as "Authorization: Bearer TOKEN"',
  )
  .refine(
    (line) => !isReservedHeader(splitHeader(line).name),
    'names a header that Quorate sets; use another',
  )
  .nullable()
  .optional()
  .describe(
    'A header for every request, as NAME: VALUE. The value is stored encrypted and never shown again. Null means none.',
  );

const WebhookView = z
  .strictObject({
    id: z.uuid(),
    name: z.string(),
    format: Format,
    url: z.string().nullable().describe("Null in Slack's format, where the URL is a secret."),
    host: z.string(),
    authHeaderName: z.string().nullable(),
    events: Events,
    enabled: Enabled,
    createdBy: z.string(),
    createdAt: Time,
  })
  .meta({ id: 'Webhook' });

const CreatedWebhookView = WebhookView.extend({
  signingSecret: z
    .string()
    .nullable()
    .describe("Shown only once. Null in Slack's format, which is not signed."),
}).meta({ id: 'CreatedWebhook' });

const NotificationView = z
  .strictObject({
    type: z.enum([...NOTIFICATION_TYPES, TEST_TYPE]),
    timestamp: Time,
    data: z.strictObject({
      tenant: z.string(),
      cluster: z.string().nullable(),
      clusterId: z
        .string()
        .optional()
        .describe('Only in cluster.created, cluster.ready and cluster.deleted.'),
      incident: z
        .enum(CLUSTER_INCIDENTS)
        .optional()
        .describe(`Only in ${TYPES_WITH_INCIDENT.join(', ')}.`),
      summary: z.string(),
      detail: z.string().nullable(),
    }),
  })
  .meta({ id: 'Notification' });

const DeliveryView = z
  .strictObject({
    id: z.uuid().describe('Sent in the webhook-id header of every attempt.'),
    notification: NotificationView,
    state: z.enum(DELIVERY_STATES),
    attempts: Count,
    createdAt: Time,
    lastAttemptAt: Time.nullable(),
    nextAttemptAt: Time.nullable(),
    responseStatus: z.int().nullable().describe('The HTTP status of the last attempt, if it got a response.'),
    error: z.string().nullable().describe('Why the last attempt failed.'),
  })
  .meta({ id: 'WebhookDelivery' });

export const presentWebhook = (row: WebhookRow): z.output<typeof WebhookView> => ({
  id: row.id,
  name: row.name,
  format: row.format,
  url: row.url,
  host: row.host,
  authHeaderName: row.authHeaderName,
  events: [...row.events],
  enabled: row.enabled,
  createdBy: row.createdBy,
  createdAt: timeOf(row.createdAt),
});

export const presentDelivery = (row: DeliveryRow): z.output<typeof DeliveryView> => ({
  id: row.id,
  notification: row.notification,
  state: row.state,
  attempts: row.attempts,
  createdAt: timeOf(row.createdAt),
  lastAttemptAt: optionalTimeOf(row.lastAttemptAt),
  nextAttemptAt: optionalTimeOf(row.nextAttemptAt),
  responseStatus: row.responseStatus,
  error: row.error,
});

const tag = 'Notifications';
const collection = 'tenants/{tenant}/webhooks';
const item = `${collection}/{webhook}`;
const WebhookParams = TenantParams.extend({ webhook: PathName });

export const listWebhooks = declareRoute({
  id: 'listWebhooks',
  method: 'GET',
  path: collection,
  tag,
  summary: "Lists the tenant's webhooks",
  access: { resource: 'webhook', verb: 'list' },
  params: TenantParams,
  response: z.strictObject({ items: z.array(WebhookView) }),
});

export const createWebhook = declareRoute({
  id: 'createWebhook',
  method: 'POST',
  path: collection,
  tag,
  summary: 'Registers a webhook for notifications',
  description: `A tenant can have ${MAX_WEBHOOKS} webhooks. Those of the tenant platform are notified about all tenants.`,
  access: { resource: 'webhook', verb: 'create' },
  params: TenantParams,
  body: z.strictObject({
    name: Name,
    url: Url,
    format: Format.default('standard'),
    events: Events.default([]),
    enabled: Enabled.default(true),
    authHeader: AuthHeader,
  }),
  status: 201,
  response: CreatedWebhookView,
  secret: true,
});

export const getWebhook = declareRoute({
  id: 'getWebhook',
  method: 'GET',
  path: item,
  tag,
  summary: 'Shows a webhook',
  access: { resource: 'webhook', verb: 'get' },
  params: WebhookParams,
  response: WebhookView,
});

export const updateWebhook = declareRoute({
  id: 'updateWebhook',
  method: 'PUT',
  path: item,
  tag,
  summary: 'Changes a webhook',
  description:
    'Omitted fields keep their values. The name, format and signing secret cannot be changed. A URL on another server needs authHeader again, if the webhook has one.',
  access: { resource: 'webhook', verb: 'update' },
  params: WebhookParams,
  body: z.strictObject({
    url: Url.optional(),
    events: Events.optional(),
    enabled: Enabled.optional(),
    authHeader: AuthHeader,
  }),
  response: WebhookView,
});

export const deleteWebhook = declareRoute({
  id: 'deleteWebhook',
  method: 'DELETE',
  path: item,
  tag,
  summary: 'Deletes a webhook and its pending deliveries',
  access: { resource: 'webhook', verb: 'delete' },
  params: WebhookParams,
});

export const testWebhook = declareRoute({
  id: 'testWebhook',
  method: 'POST',
  path: `${item}:test`,
  tag,
  summary: 'Queues a test notification',
  description: 'A worker sends it once, without retries. The list of deliveries shows the result.',
  access: { resource: 'webhook', verb: 'test' },
  params: WebhookParams,
  body: z.strictObject({}),
  status: 202,
  response: DeliveryView,
});

export const listWebhookDeliveries = declareRoute({
  id: 'listWebhookDeliveries',
  method: 'GET',
  path: `${item}/deliveries`,
  tag,
  summary: "Lists a webhook's deliveries, newest first",
  access: { resource: 'webhook', verb: 'get' },
  params: WebhookParams,
  query: z.strictObject(PageQuery),
  response: pageOf(DeliveryView),
});
