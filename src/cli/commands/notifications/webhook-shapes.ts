import type { Webhook, WebhookDelivery } from '../../api/api-types';
import type { ListShape } from '../../output/print-result';
import { duration, relativeAge } from '../../output/relative-age';

export const webhookShape = (now: number): ListShape<Webhook> => ({
  noun: 'webhook',
  name: (w) => w.name,
  none: 'No webhooks. Create one: quorate webhook create NAME --url URL',
  columns: [
    { title: 'NAME', cell: (w) => w.name },
    { title: 'FORMAT', cell: (w) => w.format },
    { title: 'STATE', cell: (w) => (w.enabled ? 'Enabled' : 'Disabled') },
    { title: 'HOST', cell: (w) => w.host },
    { title: 'AGE', cell: (w) => relativeAge(w.createdAt, now) },
    { title: 'EVENTS', cell: (w) => w.events.join(',') || 'all' },
  ],
});

export const deliveryShape = (now: number): ListShape<WebhookDelivery> => ({
  noun: 'delivery',
  name: (d) => d.id,
  none: 'No deliveries yet',
  columns: [
    { title: 'AGE', cell: (d) => relativeAge(d.createdAt, now) },
    { title: 'TYPE', cell: (d) => d.notification.type },
    { title: 'CLUSTER', cell: (d) => d.notification.data.cluster ?? '-' },
    { title: 'STATE', cell: (d) => d.state },
    { title: 'ATTEMPTS', cell: (d) => d.attempts },
    {
      title: 'NEXT',
      cell: (d) => (d.nextAttemptAt === null ? '-' : duration(Date.parse(d.nextAttemptAt) - now)),
    },
    { title: 'ID', cell: (d) => d.id, wide: true },
    {
      title: 'RESULT',
      cell: (d) => d.error ?? (d.responseStatus === null ? '-' : `HTTP ${d.responseStatus}`),
    },
  ],
});
