import { MINUTE_MS } from './units';

/** How long a machine may take from the call for a Talos upgrade, or for its rollback, until it is ready. */
export const UPGRADE_LIMIT_MS = 15 * MINUTE_MS;
