import { DomainError } from '../shared/errors';
import { PLATFORM_NOTIFICATION_TYPES, type NotificationType } from './notification';

export const WEBHOOK_FORMATS = ['standard', 'slack'] as const;
export type WebhookFormat = (typeof WEBHOOK_FORMATS)[number];

export const DELIVERY_STATES = ['Pending', 'Delivered', 'Failed'] as const;
export type DeliveryState = (typeof DELIVERY_STATES)[number];

export const MAX_WEBHOOKS = 10;

export function admitAnotherWebhook(existing: number): void {
  if (existing >= MAX_WEBHOOKS) {
    throw new DomainError(
      'refused',
      'TOO_MANY_WEBHOOKS',
      `a tenant can have at most ${MAX_WEBHOOKS} webhooks`,
    );
  }
}

/** Refuses a tenant's subscription to a type that it would never receive. */
export function admitSubscription(events: readonly NotificationType[], inPlatform: boolean): void {
  const refused: readonly string[] = inPlatform ? [] : PLATFORM_NOTIFICATION_TYPES;
  const violations = events.flatMap((type, index) =>
    refused.includes(type)
      ? {
          path: `/events/${index}`,
          code: 'FIELD_INVALID',
          reason: `${type} is sent only to the platform's webhooks`,
          remedy: type.startsWith('cluster.')
            ? 'Remove it. A watch reports the creation and deletion of your own clusters.'
            : 'Remove it. Your own clusters send upgrade.finished and upgrade.halted.',
        }
      : [],
  );
  if (violations.length > 0) {
    throw new DomainError('invalid', 'REQUEST_INVALID', 'the body is not valid', { violations });
  }
}

/** Splits a line of the form `NAME: VALUE`. */
export function splitHeader(line: string): { readonly name: string; readonly value: string } {
  const [name = '', ...rest] = line.split(':');
  return { name, value: rest.join(':').trim() };
}

/** Headers that HTTP, the signature or the sender needs for itself. */
export const isReservedHeader = (name: string): boolean =>
  /^(?:host|connection|keep-alive|te|trailer|transfer-encoding|upgrade|expect|user-agent|(?:content|proxy|webhook)-.*)$/i.test(
    name,
  );

/** A stored header is never shown again, so it must not follow the webhook to a server of the editor's choice. */
export function admitMoveWithHeader(fromOrigin: string, toOrigin: string): void {
  if (fromOrigin !== toOrigin) {
    const violation = {
      path: '/authHeader',
      code: 'FIELD_INVALID',
      reason: 'the stored authentication header is not sent to another server',
      remedy: 'Give the header again with the new URL, or remove it.',
    };
    throw new DomainError('invalid', 'REQUEST_INVALID', 'the body is not valid', { violations: [violation] });
  }
}
