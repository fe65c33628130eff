import { MINUTE_MS } from '../domain/shared/units';
import { UPGRADE_LIMIT_MS } from '../domain/shared/upgrade-limit';

/** How long `--wait` waits: one time limit each for the work before a failing machine, its upgrade and its rollback. */
export const WAIT_MINUTES = (3 * UPGRADE_LIMIT_MS) / MINUTE_MS;
