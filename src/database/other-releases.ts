import { Injectable } from '@nestjs/common';
import { DomainError } from '../domain/shared/errors';
import { RELEASE } from '../platform/release';
import { SystemPrisma } from './prisma/prisma-clients';
import { refusalOf } from './prisma/prisma-errors';
import { WORKER_SESSION } from './statements/worker-sessions';

/** The end of the `application_name` of every process of this release. */
export const RELEASE_SUFFIX = ` release ${RELEASE}`;

/** Tells whether a server of another release still runs, as during a rolling upgrade or a rollback. */
@Injectable()
export class OtherReleases {
  constructor(private readonly prisma: SystemPrisma) {}

  /** Throws SERVERS_UPGRADING if one runs. `refusal` says what cannot be done. */
  async refuse(refusal: string): Promise<void> {
    if (await this.areRunning()) {
      throw new DomainError(
        'unavailable',
        'SERVERS_UPGRADING',
        `${refusal} while servers of another release run`,
      );
    }
  }

  /** A transaction pooler can hide a process's name, but not a worker's session, which bypasses the pooler. */
  async areRunning(): Promise<boolean> {
    try {
      const [{ found }] = await this.prisma.$queryRaw<[{ found: boolean }]>`
        SELECT EXISTS (
          SELECT FROM pg_stat_activity
          WHERE datname = current_database() AND (
            (application_name ~ '^quorate [0-9a-f]{8} ' AND application_name NOT LIKE ${`%${RELEASE_SUFFIX}`})
            OR (application_name LIKE 'quorate-leader%' AND application_name <> ${WORKER_SESSION}))
        ) AS found`;
      return found;
    } catch (error) {
      throw refusalOf(error);
    }
  }
}
