import { NOTIFICATION_TABLE } from '../../domain/notifications/notification-table';
import { routeEvent } from '../../domain/notifications/route-event';
import type { NotificationRepository } from './notification.repository';

const REASONS = NOTIFICATION_TABLE.map(({ reason }) => reason);
/** Limits one run, so that a backlog in the outbox does not hold up deliveries. */
const MAX_RANGES = 10;

/** Turns newly published events into deliveries. Each event is queued once, however many workers run this. */
export async function queueNotifications(repository: NotificationRepository): Promise<void> {
  for (let count = 0; count < MAX_RANGES; count += 1) {
    const range = await repository.unread();
    if (range === undefined) {
      return;
    }
    const events = await repository.events(range, REASONS);
    const subscribers =
      events.length === 0 ? [] : await repository.subscribers(events.map(({ tenantId }) => tenantId));
    await repository.queue(
      range,
      events.flatMap((event) => routeEvent(event, subscribers)),
    );
  }
}
