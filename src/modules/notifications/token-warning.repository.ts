import { describeExpiry, TOKEN_EXPIRING, TOKEN_WARNING_MS } from '../../domain/notifications/token-warning';
import type { SystemPrisma } from '../../database/prisma/prisma-clients';
import { INSERT_OUTBOX } from '../../database/statements/write-outbox';
import { newId } from '../../platform/ids';

interface ExpiringToken {
  readonly id: string;
  readonly name: string;
  readonly expiresAt: Date;
}

/** The next run takes the rest. */
const TOKENS_AT_ONCE = 1_000;

export class TokenWarningRepository {
  constructor(private readonly prisma: SystemPrisma) {}

  /** Records one event for each API token that expires soon, however many workers run this. Logins get none. */
  async warn(now: Date): Promise<void> {
    const tokens = await this.prisma.$queryRaw<ExpiringToken[]>`
      SELECT id::text, name, expires_at AS "expiresAt" FROM api_tokens
      WHERE expires_at > ${now} AND expires_at <= ${new Date(now.getTime() + TOKEN_WARNING_MS)}
        AND subject IS NULL AND revoked_at IS NULL AND warned_of_expiry IS DISTINCT FROM expires_at
        AND expires_at - greatest(created_at, reissued_at, valid_from) > ${TOKEN_WARNING_MS} * interval '1 millisecond'
      ORDER BY expires_at LIMIT ${TOKENS_AT_ONCE}`;
    if (tokens.length === 0) {
      return;
    }
    const warnings = tokens.map(({ id, name, expiresAt }) => ({
      token: id,
      event: newId(),
      message: describeExpiry(name, expiresAt),
    }));
    await this.prisma.$executeRaw`
      WITH warned AS (
        UPDATE api_tokens k SET warned_of_expiry = k.expires_at
        FROM jsonb_to_recordset(${JSON.stringify(warnings)}::jsonb) AS given (token uuid, event uuid, message text)
        WHERE k.id = given.token AND k.warned_of_expiry IS DISTINCT FROM k.expires_at
        RETURNING k.tenant_id, given.event, given.message
      ),
      recorded AS (
        INSERT INTO events (id, tenant_id, type, reason, message)
        SELECT event, tenant_id, 'Warning', ${TOKEN_EXPIRING}, message FROM warned
        RETURNING tenant_id, id
      )
      ${INSERT_OUTBOX}
      SELECT tenant_id, 'Event', id, 'created', NULL FROM recorded`;
  }
}
