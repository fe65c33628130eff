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

  /**
   * Each key has the result of its last reconcile, so this finds only a failure that no success has followed. An error's
   * message can quote a tenant's patch, so only its code is read.
   */
  async ofReconciles(): Promise<JobRun> {
    const [run] = await this.prisma.$queryRaw<[JobRun]>`
      SELECT latest.at AS "ranAt", failed.at AS "failedAt", failed.code || ' in ' || failed.subject AS error
      FROM (SELECT max(finished_at) AS at FROM reconcile_keys) latest
      LEFT JOIN (
        SELECT k.finished_at AS at, coalesce(substring(k.last_error FROM '^[[:alnum:]_]+(?=:)'), 'Error') AS code,
               coalesce('cluster ' || t.name || '/' || c.name, k.key) AS subject
        FROM reconcile_keys k
        LEFT JOIN clusters c ON k.key = 'cluster:' || c.id
        LEFT JOIN tenants t ON t.id = c.tenant_id
        WHERE k.last_error IS NOT NULL AND k.finished_at IS NOT NULL
        ORDER BY k.finished_at DESC LIMIT 1
      ) failed ON true`;
    return run;
  }
}
