import type { ChangeSignal } from '../../../modules/watch/change-feed';
import { PgNotifications } from '../pg-notifications';

/** Listens for the outbox relay's notifications. While the connection is down, watches catch up on their heartbeat. */
export class PgChangeSignal extends PgNotifications implements ChangeSignal {
  constructor(url: string) {
    super(url, 'quorate_changes', 'quorate-watch');
  }

  /** Wakes the watches of the tenants whose IDs the payload lists, or of all tenants if it is empty. */
  protected override deliver(payload: string): void {
    if (payload === '') {
      this.wakeAll();
    } else {
      new Set(payload.split(',')).forEach((tenantId) => super.deliver(tenantId));
    }
  }
}
