/** Finds the processes of other releases by the names of their database sessions, as during a rolling upgrade or a rollback. */
import { Injectable } from '@nestjs/common';
import { DomainError } from '../domain/shared/errors';
import { RELEASE } from '../platform/release';
import { SystemPrisma } from './prisma/prisma-clients';
import { refusalOf } from './prisma/prisma-errors';

/** The end of the `application_name` of every process and every worker's session of this release. */
export const RELEASE_SUFFIX = ` release ${RELEASE}`;

/**
 * The names of a worker's own session, which bypasses a pooler. PostgreSQL ends it 30 seconds after the worker dies or
 * hangs. Every release must keep these beginnings, and that of `SERVER_SESSION`, because other releases look for them.
 */
export const WORKER_SESSIONS = {
  active: `quorate-active${RELEASE_SUFFIX}`,
  standby: `quorate-passive${RELEASE_SUFFIX}`,
} as const;

/** The beginning of the name of every process's pooled sessions. */
export const SERVER_SESSION = 'quorate-server';

/**
 * Patterns for the sessions of any release. Release 0.9.0 has the second name in each, and must not recognize today's
 * names: while it sees another release, it issues kubeconfigs that cannot be revoked.
 */
const ACTIVE_WORKER = '^quorate-(active|leader)';
export const ANY_WORKER = `${ACTIVE_WORKER}|^quorate-(passive|standby)`;
export const ANY_SERVER = `^(?:${SERVER_SESSION}|quorate) [0-9a-f]{8} `;

const hasOtherSession = (pattern: string): string => `EXISTS (
  SELECT FROM pg_stat_activity
  WHERE datname = current_database() AND application_name ~ '${pattern}' AND application_name NOT LIKE '%${RELEASE_SUFFIX}')`;

/** An SQL condition: an active worker of another release has a session. */
export const OTHER_WORKER_IS_ACTIVE = hasOtherSession(ACTIVE_WORKER);
const OTHER_SERVER_RUNS = hasOtherSession(`${ANY_SERVER}|${ANY_WORKER}`);

@Injectable()
export class OtherReleases {
  constructor(private readonly prisma: SystemPrisma) {}

  /**
   * Guards a request that the previous release would carry out unsafely. Throws SERVERS_UPGRADING while a server of
   * another release runs. `refusal` says what cannot be done.
   */
  async refuse(refusal: string): Promise<void> {
    if (await this.areRunning()) {
      throw new DomainError(
        'unavailable',
        'SERVERS_UPGRADING',
        `${refusal} while servers of another release run`,
      );
    }
  }

  /** A transaction pooler can hide a process that is no worker. */
  areRunning(): Promise<boolean> {
    return this.holds(OTHER_SERVER_RUNS);
  }

  haveActiveWorker(): Promise<boolean> {
    return this.holds(OTHER_WORKER_IS_ACTIVE);
  }

  private async holds(condition: string): Promise<boolean> {
    try {
      const rows = await this.prisma.$queryRawUnsafe<unknown[]>(`SELECT 1 WHERE ${condition}`);
      return rows.length > 0;
    } catch (error) {
      throw refusalOf(error);
    }
  }
}
