import { Injectable } from '@nestjs/common';
import { SystemPrisma } from '../../database/prisma/prisma-clients';

export interface JobRun {
  readonly ranAt: Date | null;
  readonly failedAt: Date | null;
  readonly error: string | null;
}

@Injectable()
export class JobRunRepository {
  constructor(private readonly prisma: SystemPrisma) {}

  async list(): Promise<ReadonlyMap<string, JobRun>> {
    return new Map((await this.prisma.jobRun.findMany()).map(({ name, ...run }) => [name, run]));
  }

  /** Each key has the result of its last reconcile, so this finds only a failure that no success has followed. */
  async ofReconciles(): Promise<JobRun> {
    const [run] = await this.prisma.$queryRaw<[JobRun]>`
      SELECT latest.at AS "ranAt", failed.finished_at AS "failedAt", failed.last_error AS error
      FROM (SELECT max(finished_at) AS at FROM reconcile_keys) latest
      LEFT JOIN (SELECT finished_at, last_error FROM reconcile_keys WHERE last_error IS NOT NULL AND finished_at IS NOT NULL
                 ORDER BY finished_at DESC LIMIT 1) failed ON true`;
    return run;
  }
}
