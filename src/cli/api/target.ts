import type { Server } from './send-request';

export interface Target extends Server {
  /** Empty if no tenant is configured. */
  readonly tenant: string;
  readonly token: string;
  /** Where these settings came from, for `whoami`. */
  readonly source: string;
  /** The context that supplied the token, if any. */
  readonly context?: string;
  /** What to do if the server refuses the token. Absent if its kind is unknown. */
  readonly remedy?: string;
  /** When a job must renew its login, in Unix milliseconds. */
  readonly renewAt?: number;
}
