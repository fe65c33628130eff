import { ApiError } from '../../api/read-problem';
import type { Removal } from '../../api/api-types';
import { confirmName, type Confirmation } from '../../terminal/confirm';
import type { Session } from '../session';

/** Sends a removal. If it would end the tenant's last admin, the user must confirm it with the tenant's name. */
export async function removeAccess(
  { api, terminal }: Session,
  flags: Confirmation,
  send: (query: { keepAdmin: boolean }) => Promise<Removal | undefined>,
): Promise<Removal | undefined> {
  try {
    return await send({ keepAdmin: true });
  } catch (error) {
    if (!(error instanceof ApiError) || error.problem.code !== 'LAST_ADMIN') {
      throw error;
    }
    const { detail = '', help = '' } = error.problem;
    await confirmName(terminal, (await api.target()).tenant, flags, {
      doing: 'removing the last admin of',
      danger: `Warning: ${detail}. ${help}`,
      noun: 'tenant',
    });
    return send({ keepAdmin: false });
  }
}
