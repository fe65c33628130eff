/** A pause may hold back a deletion or a change, so only the side that set it may end or replace it. */
import { isPlatformRole, type AccessRole } from './roles';

/** The author of a platform operator's pause. The audit log names the operator. */
export const PLATFORM_OPERATOR = 'a platform operator';

interface Pause {
  readonly by: string;
}

export const isOperatorPause = (pause: Pause | null): boolean => pause?.by === PLATFORM_OPERATOR;

/** A support session acts for the tenant. */
export const mayChangePause = (role: AccessRole, pause: Pause | null): boolean =>
  pause === null || isOperatorPause(pause) === isPlatformRole(role);
