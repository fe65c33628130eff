import { createHmac, randomBytes } from 'node:crypto';
import { slackMessage } from '../../domain/notifications/slack-message';
import type { ClaimedDelivery } from './notification.repository';

export interface WebhookRequest {
  readonly url: string;
  readonly inPlatform: boolean;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

const SECRET_PREFIX = 'whsec_';

export const newSigningSecret = (): string => SECRET_PREFIX + randomBytes(32).toString('base64');

/** `secret` is the Slack URL, or the key that signs the request by the Standard Webhooks scheme. */
export function webhookRequest(delivery: ClaimedDelivery, secret: string, now: Date): WebhookRequest {
  const { id, url, inPlatform, notification } = delivery;
  if (url === null) {
    return { url: secret, inPlatform, headers: {}, body: JSON.stringify(slackMessage(notification, now)) };
  }
  const body = JSON.stringify(notification);
  const timestamp = String(Math.floor(now.getTime() / 1000));
  const key = Buffer.from(secret.slice(SECRET_PREFIX.length), 'base64');
  const signature = createHmac('sha256', key).update(`${id}.${timestamp}.${body}`).digest('base64');
  const headers = {
    'webhook-id': id,
    'webhook-timestamp': timestamp,
    'webhook-signature': `v1,${signature}`,
  };
  return { url, inPlatform, headers, body };
}
