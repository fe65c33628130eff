import { Injectable } from '@nestjs/common';
import type { ProviderAlerts } from '../../domain/providers/provider-alerts';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { INSERT_OUTBOX } from '../../database/statements/write-outbox';
import { newId } from '../../platform/ids';
import type { PlatformProvider } from './capacity.repository';
import type { EventDraft } from '../../domain/shared/event-draft';

@Injectable()
export class ProviderAlertRepository {
  constructor(private readonly prisma: SystemPrisma) {}

  /** Stores the alerts together with their events. Does nothing if another worker has changed them since they were read. */
  async record(
    before: PlatformProvider,
    alerts: ProviderAlerts,
    events: readonly EventDraft[],
  ): Promise<void> {
    const rows = JSON.stringify(events.map((event) => ({ id: newId(), ...event })));
    await this.prisma.$executeRaw`
      WITH changed AS (
        UPDATE providers SET alerts = ${JSON.stringify(alerts)}::jsonb
        WHERE id = ${before.id}::uuid AND coalesce(alerts, '{}') = ${JSON.stringify(before.alerts)}::jsonb
        RETURNING tenant_id, id
      ),
      recorded AS (
        INSERT INTO events (id, tenant_id, type, reason, message, topic)
        SELECT given.id, changed.tenant_id, given.type, given.reason, given.message, changed.id::text
        FROM changed, jsonb_to_recordset(${rows}::jsonb) AS given (id uuid, type text, reason text, message text)
        RETURNING tenant_id, id
      )
      ${INSERT_OUTBOX}
      SELECT tenant_id, 'Event', id, 'created', NULL FROM recorded
      UNION ALL SELECT tenant_id, 'Provider', id, 'updated', NULL FROM changed`;
  }
}
