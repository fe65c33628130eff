import { DomainError } from '../../domain/shared/errors';
import { isUuid } from '../../platform/http/names';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import type { SupportSessionRepository, SupportSessionRow } from './support-session.repository';

export async function findSession(
  sessions: SupportSessionRepository,
  tx: TenantTx,
  id: string,
): Promise<SupportSessionRow> {
  const found = isUuid(id) ? await sessions.find(tx, id) : undefined;
  if (found === undefined) {
    throw new DomainError('not-found', 'SUPPORT_SESSION_NOT_FOUND', `there is no support session ${id}`);
  }
  return found;
}
